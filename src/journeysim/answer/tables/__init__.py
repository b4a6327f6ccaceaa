"""The tables of a run, as formatted text.

- ``summaries``, ``cases`` and ``funnel``: the detailed tables.
- ``by_name``: the tables by name. ``details``: the tables of ``--details``.
- ``breakdowns``: the rows and columns of the tables by need, step, outcome and segment.
"""
