"""Helpers that run the examples in the documentation and check their output."""
