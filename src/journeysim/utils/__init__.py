"""Helpers that belong to no subject: units, styles of numbers, files, tables of text, colours and caching.

``code_inventory`` identifies a user's code, and ``code_pickling`` copies it.

They import only `journeysim.errors` and `journeysim.language`.
"""
