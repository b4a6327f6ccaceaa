"""Any declared figure by any declared group, computed from the records of a replay.

- ``lookup``: the table of a question, from memory, from the run's folder or from a replay.
- ``table``: that table, which presents and saves itself. ``groups``: its bands and their names.
- ``replaying``: the replay in the workers, and its cache. ``tabulation``: the records of a simulation.
- ``reading``: what a question means in a run. ``estimation``: the sums of the records, and their estimates.
- ``customer_months``: the one table of records that analysts get whole.

The measures and dimensions are declared in ``scenario/questions/measures.py``. Import this package only where
a question needs it, so that other runs do not pay for it.
"""
