"""One replication of the market over its horizon: the monthly loop, its records, cash flows and metrics."""
