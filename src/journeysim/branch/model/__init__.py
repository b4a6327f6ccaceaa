"""The journey map compiled for simulation: flat arrays, routing tables, and daily hours and rosters."""
