"""Random inputs of a branch day: counter-based streams, arrivals, durations and staff absence.

Each draw is keyed by its purpose, so all options of a replication share common random numbers.
"""
