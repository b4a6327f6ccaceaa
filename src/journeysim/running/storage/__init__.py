"""The folder of a saved run.

``store`` writes and reads it, and ``identity`` gives it its id.
"""
