"""What a map is expected to give, computed without simulation, for its checks, drawings and warm-up.

- ``routes``: how often each step is reached, from a Markov chain. ``withdrawals``, ``enquiries`` and
  ``endings`` add who withdraws during a delay, who asks about progress and how cases end.
- ``workload``: the arrivals and work of a day, and where staff are too few. ``server_flows``: who stays with
  a customer. ``attendance``: who is present after sick leave.
- ``closed_dates``, ``channel_hours`` and ``own_shifts``: when the branch, its channels and its back office
  are at work.
"""
