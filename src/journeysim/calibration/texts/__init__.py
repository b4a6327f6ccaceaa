"""The texts of a fit and of a backtest, alike on the command line and in Python."""
