"""The checks before a release, and the runner behind ``make release-check``."""
