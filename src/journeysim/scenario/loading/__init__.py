"""The loading of a scenario, from a file or from Python.

- ``scenario_loader`` is the entry point, and ``revisions`` reloads with other changes or settings.
- ``python_values`` converts Python objects to the plain data of a file.
- ``outline`` recognises a file that mixes up a scenario and its map.
"""
