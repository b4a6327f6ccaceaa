"""The ``figures`` of both drawings, which are counted from a run's record of cases.

``sample`` obtains that record, for an older run from its ``saved_steps`` and ``saved_moments``. ``tally``
counts it, and ``falls`` finds where customers become dissatisfied.
"""
