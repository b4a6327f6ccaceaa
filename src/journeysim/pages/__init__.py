"""What the web pages have in common.

- ``assembly`` builds an interactive page as one file, from its scripts and the shared ones in ``assets/``.
- ``server`` serves the pages of ``teach``, ``explore`` and ``animate`` on the local machine.
- ``templates`` loads the templates of printable pages.
"""
