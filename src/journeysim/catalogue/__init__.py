"""The lists of what exists, which every layer above can consult without importing the simulation.

- ``metric_table``: the names, units and directions of the metrics, from ``metrics.yaml``.
- ``word_of_mouth_models``: the models that a market can use.
- ``hints``: where a key or a metric belongs that was guessed in Python.
"""
