"""The findings from which a decision is assembled, with one module for each subject.

``by_branch`` merges those of several branches.
"""
