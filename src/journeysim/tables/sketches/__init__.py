"""Readers for a designer's sketch of a journey: a table of steps, or a Mermaid journey or flowchart.

Each reader fills a `Sketch` (``model``), in which every line, row and column of the file is either used or
named as not used. ``documents`` finds the sketch in a file, and ``step_tables`` (with ``headings`` and
``next_steps``), ``journeys`` and ``flowcharts`` read it, sharing ``markup``, ``values``, ``subjects``
and ``words``.
"""
