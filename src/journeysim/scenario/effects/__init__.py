"""What the changes of a loaded option amount to.

- ``detection``: which of them can affect the simulation, by the tables in ``key_uses`` and
  ``prerequisites``.
- ``values_in_effect``: their old and new values. ``closures``: the branches that they close.
- ``sampled_parameters``: the uncertain parameters that a market's replications sample.
"""
