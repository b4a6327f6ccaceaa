"""Consistency checks of a loaded map, and the routing, workload and roster calculations behind them."""
