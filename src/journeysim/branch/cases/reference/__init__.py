"""The scheduler of open cases in plain Python, which states the rules and which the SimPy engine uses.

Its state lasts from day to day (`open_cases`), and everything else is made anew each morning (`today`).
`bank_side` moves the files, `customer_side` handles patience, deadlines and contacts, and `scheduler` runs
both on one clock. `dated_waits` has the waits that need no clock. A rule that changes here must also change
in compiled/cases/.
"""
