"""The figures behind the answer, without any text.

- ``results``: means, confidence intervals and differences from the baseline.
- ``compared_run``: a run with these estimates, and the metrics observed in a recorded log.
- ``comparable_metrics``: metrics adjusted for options that admit different customers or open on other days.
- ``scorecard``: the figures behind every sentence and table of the answer. It builds on ``comparison`` (costs
  and volumes), ``effects`` (which differences count) and ``uncertainty`` (the distribution of the NPV).
- ``workloads``, ``backlogs`` and ``backlog_peaks``: the staff's time, and the files that wait for it.
- ``lost_work``: that time without the work of customers whom an option loses.
- ``needs_met``: the customers who are served in the end. ``yearly``: the year for which a run stands.
- ``rounded_sums``: totals and their parts, rounded so that they add up.
- ``break_even``: the effect that an option's programmes need in order to pay off.
"""
