scenario: A quarter of returns
journey: returns.yaml
replications: 2
seed: 11
market: {customers: 600, months: 3}
options:
  Today: {}
  Save call: {set: {market.programmes.Call: {win_back: 0.3, cost_each: 10}}}
