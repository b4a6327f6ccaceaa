"""Helpers that belong to no subject: units, atomic writes, tables of text, colours, caching and Python names.

They import only `journeysim.errors` and `journeysim.language`.
"""
