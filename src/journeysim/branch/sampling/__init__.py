"""Random inputs of a branch day: counter-based streams, arrivals, durations and staff absence.

Every draw is keyed by what it is for, so all options of a replication share common random numbers.
"""
