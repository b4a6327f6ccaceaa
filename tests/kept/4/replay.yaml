scenario: Three recorded mornings
replications: 2
seed: 9
journey:
  journey: Cash desk
  currency: EUR
  hours: {open: 09:00, close: 12:00}
  arrivals: {from_log: {file: tickets.csv, time: Arrived}}
  patience: 15 min
  staff: {cashiers: {count: 1, cost_per_hour: 20}}
  touchpoints:
    cash: {served_by: cashiers, service_time: 5 min}
options:
  Today: {}
  Second cashier: {set: {staff.cashiers.count: 2}}
