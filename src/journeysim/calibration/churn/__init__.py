"""Fitting churn and satisfaction parameters to a bank's customer counts and surveys."""
