"""The words for a decision.

``phrases`` and ``caveat_phrases`` have a template for each kind of finding. ``sentences`` fills these in, and
composes the few sentences that have too many forms for a template.

This package decides nothing, and reads no run.
"""
