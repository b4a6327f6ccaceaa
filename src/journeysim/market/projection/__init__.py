"""A replication of the market over its horizon: the monthly loop, its records, money and metrics."""
