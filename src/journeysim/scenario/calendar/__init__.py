"""How the simulated days relate to a year.

``year`` says how often each of them occurs, ``typical_days`` whether they are typical, and ``special_days``
which days they miss.
"""
