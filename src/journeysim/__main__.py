"""Entry point for ``python -m journeysim``, which is equivalent to the ``journeysim`` command."""

from journeysim.cli import main

if __name__ == "__main__":
    main()
