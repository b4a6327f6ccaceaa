"""The figures of a run, by what they show: days, visits, waits, options, markets, curves and stories."""
