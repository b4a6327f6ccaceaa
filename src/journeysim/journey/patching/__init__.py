"""Applying patches to a map or another document.

This stands above ``load``, because a change such as ``-20%`` can depend on the whole loaded map.
"""
