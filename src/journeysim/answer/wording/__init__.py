"""The words for a decision.

``phrases`` and the modules named ``*_phrases`` have a template for each kind of finding. ``sentences`` fills
these in, and composes the few sentences that have too many forms for a template, with the help of
``settings`` and ``break_evens``.

``figures`` formats the numbers of a comparison, for sentences and tables alike.

This package decides nothing.
"""
