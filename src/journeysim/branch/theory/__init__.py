"""Closed-form and numerical queueing theory, against which the engines are verified."""
