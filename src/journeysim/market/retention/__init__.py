"""Retention: why and when customers leave, what keeps them, and what they are worth.

- ``churn``: one hazard for each reason to leave, with ``reference_churn`` as its plain Python version.
- ``tenure``: how churn falls with the years that a customer has stayed.
- ``programmes``: the bank's retention and marketing programmes.
- ``states``: what has become true of a customer, such as having a loan, and how it changes their churn.
- ``lifetime_value``: the value of a customer, for which ``state_outlook`` follows the states into the future.

`journeysim.market.dynamics` applies these rules each month, and `journeysim.calibration.churn` fits them.
"""
