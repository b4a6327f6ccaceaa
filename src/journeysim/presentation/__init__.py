"""How fits and searches are shown, alike on the command line and in Python.

- ``records``, ``searches`` and ``ranking``: the texts that the commands print. ``tornado``: a chart.
- ``results``: the text, table and picture of each result in Python.

This package must not import the command line.
"""
