"""How fits and searches are shown, alike on the command line and in Python.

- ``records``, ``searches`` and ``ranking``: the texts that the commands print. ``tornado``: a chart.
- ``results``: the text, table and picture of each result in Python.
- ``hints``: where a key, metric or table belongs that was guessed as a keyword or attribute.

This package must not import the command line.
"""
