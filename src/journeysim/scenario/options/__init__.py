"""The options of a scenario, each with the journey map that results from its changes.

- ``building`` makes them, with their shares in the baseline's ``written_order``.
- ``markets`` and ``network_market``: options in a market, and fitting the market to a user's network.
- ``variants``: the same options under other assumptions. ``sweeps``: the values of ``--grid``.
- ``circumstances``: the options that nobody chooses, such as a fall in demand.
"""
