scenario: Two months at the desk
extends: desk.yaml
market: {customers: 800, months: 2, warm_up_months: 1}
set: {margin_per_year: 300}
