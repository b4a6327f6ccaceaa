"""Cases that span several visits: follow-ups, delays, outcomes, totals and the warm-up period."""
