"""The state of each person in the market, and the effect of visits on satisfaction and loyalty."""
