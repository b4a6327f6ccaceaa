"""The words for a decision.

``phrases`` and ``caveat_phrases`` have a template for each kind of finding. ``sentences`` fills these in, and
composes the few sentences that have too many forms for a template.

``figures`` formats the numbers of a comparison, for sentences and tables alike.

This package decides nothing.
"""
