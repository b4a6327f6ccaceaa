scenario: Card pickup
replications: 2
days: 5
seed: 8
journey:
  journey: Card desk
  currency: EUR
  hours: {open: 09:00, close: 12:00}
  arrivals: 5 per hour
  patience: 20 min
  margin_per_year: 200
  staff: {clerks: {count: 1, cost_per_hour: 20}}
  outcomes: {collected: {kind: success, value: 30}, declined: {kind: loss}}
  touchpoints:
    order:
      served_by: clerks
      service_time: 6 min
      next: [{to: leave, outcome: declined, probability: 0.2}, {to: collect, after: 2 days, patience: 10 days}]
    collect: {served_by: clerks, service_time: 4 min, next: [{to: leave, outcome: collected}]}
options:
  Today: {}
  Second clerk: {set: {staff.clerks.count: 2}}
