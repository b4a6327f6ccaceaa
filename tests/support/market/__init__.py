"""Small markets, networks and independent reference models for tests of the market."""
