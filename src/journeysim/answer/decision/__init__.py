"""The decision that a run supports, as data without text.

- ``records``: the `Decision` and its parts. ``decide``: the function that assembles it.
- ``choice``: which option is chosen. ``assessment``: what is to be said of one option.
- ``caveats`` and ``npv_basis``: bottlenecks, and what the decision is based on.
- ``findings``: the single findings on which these draw.

This package must not import ``answer.wording`` or translate anything.
"""
