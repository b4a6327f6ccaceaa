"""Benchmarks that compare the speed of journeysim with textbook SimPy, Ciw and cimba.

``python -m bench`` (``make bench``) times the simulators on the same two models, checks that their waiting
times agree, prints the results and saves them in ``bench/results/``. The SimPy and Ciw models record the
same table of steps as journeysim.
"""

import os

os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")  # as in the journeysim command
