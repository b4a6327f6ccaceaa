scenario: Returns step by step
journey: returns.yaml
replications: 2
days: 5
seed: 11
ask: [cases by contacts]
options:
  Today: {}
  Second clerk: {set: {staff.clerks.count: +1}}
