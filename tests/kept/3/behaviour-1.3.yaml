# Written by journeysim 1.3.0, RESULTS 34
# Parameters fitted to your bank's own data. All others come from the preset; see `journeysim assumptions`.
behaviour: Rules of thumb, with the bank's own counts
preset: rules-of-thumb

churn:
  annual_rate: 0.105              # customers.csv: 293 accounts closed in 4 months, 2026-01 to 2026-04, n = 31840 customer-months; 95% confidence interval 0.0923 to 0.1175

survey:
  satisfied: 0.815                # customers.csv: mean of 4 months, 2026-01 to 2026-04; 95% confidence interval 0.794 to 0.836
