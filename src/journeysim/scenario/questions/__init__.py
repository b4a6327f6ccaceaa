"""What a scenario asks for.

``parsing`` reads a question with the ``words`` for figures and the ``names`` of their parts. ``measures``
lists the figures and groups that can be taken from a run's records.
"""
