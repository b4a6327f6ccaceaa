"""The year for which a run's simulated days stand.

``run_year`` builds it from the days of the ``year``, the ``settled_cases`` and the ``one_off_values``.
``kept_out`` counts the customers who cannot come on the days that an option closes.
"""
