"""Helpers that belong to no subject: units, atomic writes, tables of text, colours, caching and Python names.

``code_inventory`` identifies a user's code, and ``code_pickling`` copies it.

They import only `journeysim.errors` and `journeysim.language`.
"""
