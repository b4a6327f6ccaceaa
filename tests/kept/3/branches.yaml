scenario: Half a year in three branches
replications: 2
seed: 11
market:
  months: 6
  branches:
    Centre: {customers: 500}
    Suburb: {customers: 300, count: 2}
journey:
  journey: Cash desk
  currency: EUR
  hours: {open: 09:00, close: 11:00}
  arrivals: 9 per hour
  patience: 15 min
  margin_per_year: 300
  staff: {cashiers: {count: 1, cost_per_hour: 20}}
  touchpoints:
    cash: {served_by: cashiers, service_time: 5 min}
options:
  Today: {}
  One suburb: {set: {branches.Suburb 2.staff.cashiers.count: +1}}
