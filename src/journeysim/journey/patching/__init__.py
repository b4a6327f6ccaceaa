"""Applying patches to a map or another document.

- ``route``: the whole way from a written map to a changed `Journey`. Start here.
- ``changes``: reads ``set``, ``add`` and ``remove`` as patches. ``edits``: their order, and what each did.
- ``documents``: applies one patch, whose sign ``schema.signs`` reads.
- ``restating``, ``daily_arrivals``, ``resizing``, ``whole_days``: find the value in effect in a map.
- ``draft``, ``paths``, ``arithmetic``, ``staff_counts``: write the new value.
- ``maps``: keeps a fitted map's records in line.

This stands above ``load``, because a change such as ``-20%`` can depend on the whole loaded map.
"""
