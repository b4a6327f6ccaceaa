"""The steps of a month in the market: visits, word of mouth, churn and choice of bank."""
