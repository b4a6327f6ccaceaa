scenario: Relative changes
replications: 2
days: 2
seed: 9
journey:
  journey: Cash desk
  currency: EUR
  hours: {open: 09:00, close: 12:00}
  arrivals: 10 per hour
  patience: 15 min
  staff: {cashiers: {count: 1, cost_per_hour: 20}}
  needs:
    cash: {share: 1, start: cash}
  touchpoints:
    cash: {served_by: cashiers, service_time: 5 min}
set: {arrivals.per_hour: +20%}
options:
  Today: {}
  Second cashier: {set: {staff.cashiers.count: +1}, add: {staff.cashiers.cost_per_hour: -2}}
  Quicker: {set: {touchpoints.cash.service_time: -1 min}}
  More patient: {set: {needs.cash.patience: +5 min}}
grid:
  touchpoints.cash.service_time: [+1 min, -20%]
