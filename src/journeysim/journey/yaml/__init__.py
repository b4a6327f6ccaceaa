"""Strict YAML: a reader that records the position of every value, error hints and scalar types."""
