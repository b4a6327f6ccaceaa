"""The folder of a saved run.

``store`` writes and reads it, and ``identity`` gives it its id. ``checksums`` records what was written,
and ``changed_files`` says what follows if it has changed.
"""
