"""Synthetic ticket logs for tests of calibration and table reading."""
