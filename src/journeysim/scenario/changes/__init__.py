"""The changes of a scenario as they are typed, and whatever they do besides what they say.

- ``typed_changes`` and ``relative_changes``: their signs. ``shared_changes``: those that all options share.
- ``replacements``, ``misread_changes`` and ``roster_effects`` find side effects, and ``hint_lines`` writes
  the changes that avoid them.
"""
