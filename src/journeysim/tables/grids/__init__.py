"""Readers for tables by day and time.

- Counts of arrivals or staff: ``count_tables``, using ``count_rows`` and ``count_columns``.
- Rosters of named employees: ``rosters`` and ``roster_teams``.
"""
