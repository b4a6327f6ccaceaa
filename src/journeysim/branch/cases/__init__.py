"""Cases that take several visits: follow-ups, delays, outcomes, their totals and the warm-up."""
