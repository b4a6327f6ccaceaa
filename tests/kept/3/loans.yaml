scenario: A quarter of loans
replications: 2
seed: 4
market: {customers: 300, months: 3}
journey:
  journey: Loan desk
  currency: GBP
  hours: {open: 09:00, close: 12:00}
  arrivals: 3 per day
  staff: {advisers: {count: 1, cost_per_hour: 30}}
  outcomes: {paid: {kind: success, value: 200}, declined: {kind: loss}}
  touchpoints:
    talk:
      served_by: advisers
      service_time: 30 min
      next: [{to: leave, outcome: declined, probability: 0.25}, {to: sign, after: 3 days}]
    sign: {served_by: advisers, service_time: 15 min, next: [{to: leave, outcome: paid}]}
options:
  Today: {}
  Second adviser: {set: {staff.advisers.count: 2}}
