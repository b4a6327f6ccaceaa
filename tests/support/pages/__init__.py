"""Inputs and checks for tests of figures, reports and the trainer's page."""
