scenario: Holiday grid
start_date: 2027-02-04
replications: 2
days: 4
seed: 11
journey:
  journey: Cash desk
  country: CN
  currency: CNY
  hours: {mon-fri: 09:00-11:00, holiday: closed}
  arrivals: 8 per hour
  patience: 15 min
  staff: {cashiers: {count: 1, cost_per_hour: 60}}
  touchpoints:
    cash: {served_by: cashiers, service_time: 5 min}
set: {touchpoints.cash.service_time: +20%}
options:
  Today: {}
grid:
  touchpoints.cash.service_time: [+1 min, -50%]
