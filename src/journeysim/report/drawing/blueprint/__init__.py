"""The diagram of the whole map.

``content`` collects what to show: the simulated ``results``, the ``levels`` of the curve, the map's
``guesses``, a saved ``golden`` point and the words for ``setbacks``. ``departures`` makes its counts add up.
``rows``, ``lanes``, ``emotion`` and ``layout`` position everything.
"""
