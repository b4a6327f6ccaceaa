scenario: New Year in China
start_date: 2027-01-01
replications: 2
days: 4
seed: 9
journey:
  journey: Weekend branch
  country: CN
  currency: CNY
  hours:
    mon-fri: 09:00-12:00
    sat, sun: 10:00-12:00
    holiday: closed
  segments: {booked: {share: 0.2}, passing: {share: 0.8}}
  arrivals:
    per_hour: 8
    appointments: {every: 30 min, segment: booked}
  patience: 15 min
  staff: {cashiers: {count: 1, cost_per_hour: 60}}
  touchpoints:
    cash: {served_by: cashiers, service_time: 5 min}
options:
  Today: {}
  Second cashier: {set: {staff.cashiers: 2}}
