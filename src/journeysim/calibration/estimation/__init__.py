"""Estimators for the inputs of a map: arrivals, service times, patience, routing and staff on duty."""
