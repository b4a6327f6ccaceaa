"""The errors and warnings of a loaded map, which ``check`` collects from the other modules."""
