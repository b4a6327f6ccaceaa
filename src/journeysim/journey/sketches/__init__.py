"""The first map for a designer's sketch, which ``tables.sketches`` has read.

``plan`` and ``waits`` decide what the sketch leaves open, and ``map_text`` writes the map and a scenario.
"""
