"""The calls to the C engine, the steps that it and the SimPy engine return, and the hooks for custom rules.

An engine draws no random numbers: it is a deterministic function of the plan and the draws.
"""
