"""Demand under an option: shifted visits, appointments, unstaffed touchpoints and finite populations."""
