"""Which option is chosen.

``branch_choice`` decides without a market and ``market_choice`` with one, and both end with ``freed_choice``.
``target_choice`` serves a scenario with targets. ``score_rule`` is the choice by net benefit, on figures
alone.
"""
