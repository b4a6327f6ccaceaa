"""Runs of a lower results version, which show the answer that they stored.

Today's model would describe their numbers wrongly, so nothing here recomputes advice. ``reading`` opens such
a run through `journeysim.migration`, ``run`` and ``comparison`` are its objects, and ``stored_answer`` lays
out what it stored. This package must not know any particular release.
"""
