"""The forms in which people write a map, translated into those of the schema before validation.

``typed_values`` and ``short_forms`` respell values, ``other_forms`` restructures keys with a ``rewriter``
that can recover the user's version, and ``sketch`` completes a short map.
"""
