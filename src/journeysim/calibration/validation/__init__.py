"""Validation of a fitted map: recorded days are simulated again and compared with the records."""
