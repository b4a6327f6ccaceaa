"""The SimPy reference engine and the C engine, the steps that they return, and the hooks for custom rules.

An engine draws no random numbers: it is a deterministic function of the plan and the draws.
"""
