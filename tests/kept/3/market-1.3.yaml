scenario: A market in 1.3
extends: desk.yaml
market: {customers: 400, months: 3, warm_up_months: 1}
set: {margin_per_year: 300}
