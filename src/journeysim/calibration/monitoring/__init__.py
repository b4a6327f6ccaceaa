"""Monthly monitoring of all branches: which got worse, why, and what earlier changes achieved."""
