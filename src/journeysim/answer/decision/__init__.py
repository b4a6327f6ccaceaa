"""The decision that a run supports, as data without text.

- ``records``: the `Decision` and its parts. ``decide``: the function that assembles it.
- ``branch_choice`` and ``market_choice``: which option is chosen, without and with a market. Both end
  with ``freed_choice``. ``score_rule`` is the choice by net benefit, on figures alone.
- ``assessment``, ``changes``, ``staff_time``, ``side_effects``, ``closure_pay`` and ``process_pay``: the
  findings on one option. ``missing_costs``: the options that only seem free.
- ``adverse_effects`` and ``caveats``: who is worse off, bottlenecks, and what the decision is based on.
- ``by_branch``: merges the findings of several branches.

This package must not import ``answer.wording`` or translate anything.
"""
