"""A market does not accumulate the compiled durations of its finished replications."""

import pytest

import journeysim
from journeysim.branch.sampling.draws import _compile_durations


@pytest.mark.slow
@pytest.mark.rough_npv
def test_more_replications_leave_no_more_tables_of_durations():
    def count_tables(replications):
        _compile_durations.cache_clear()
        market = {"customers": 4000, "months": 1, "warm_up_months": 1}
        journeysim.run("advisers-help", market=market, replications=replications, jobs=1, reuse=False)
        return _compile_durations.cache_info().currsize

    assert count_tables(4) == count_tables(2) > 0
