scenario: Open cases in 1.3
journey: mortgage.yaml
replications: 2
days: 20
seed: 9
options:
  Today: {}
  Two advisers: {set: {staff.advisers.count: 2}}
