"""The reuse of earlier runs, so that a second question costs only its new options.

``lookup`` finds ``earlier_results`` by their ``option_keys``.
"""
