"""The door through which stored work of earlier releases enters: the only code that knows those releases.

Everything behind it sees today's names. It works in memory and never rewrites a user's files.

This package works on plain data and tables, so it must not import the model.
"""
