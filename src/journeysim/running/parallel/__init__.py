"""Where replications are simulated.

``processes`` splits a run into chunks for local ``workers`` or a Dask ``cluster``, and ``processors`` counts
the available cores.
"""
