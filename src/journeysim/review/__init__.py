"""``journeysim review``: each month, which of a bank's branches got worse, why, and what changes achieved.

- ``bank_month``: refits every branch's map to the new records, and saves the month's summary.
- ``attribution``, ``month_causes`` and ``service_pace``: why a branch's waits changed.
- ``other_branches``: gaps in one branch's export that the other branches reveal.
- ``realised_effects``: the effects of implemented options, compared with their forecasts.
- ``overview`` and ``summary``: the findings in words. ``page``: the same as a printable page.
"""
