# Every kind of same-day contact, for comparing the compiled engine on Windows and on Linux.
scenario: Repair desk
journey:
  journey: Repair desk
  hours: {mon-fri: 09:00-17:00}
  arrivals: {per_hour: 20}
  patience: 15 min
  outcomes: {repaired: {kind: success}}
  staff: {clerks: {count: 3}, fitters: {count: 2}}
  touchpoints:
    desk:
      served_by: clerks
      service_time: 5 min
      next:
        - {to: repair, probability: 0.3}
        - {to: desk, probability: 0.2, after: 30 min}
        - {to: confirm, after: 10 min}
    repair: {lane: back, without_customer: true, served_by: fitters, service_time: 12 min, next: collect}
    collect: {served_by: clerks, service_time: 2 min, next: [{to: leave, outcome: repaired}]}
    confirm: {channel: app, service_time: 1 min, next: [{to: leave, outcome: repaired}]}
days: 5
options:
  Today: {}
  Fourth clerk: {set: {staff.clerks.count: 4}}
