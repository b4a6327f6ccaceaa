journey: Permit desk
currency: EUR
hours: {open: 09:00, close: 11:00}
arrivals: 9 per hour
patience: 10 min
margin_per_year: 250
staff: {clerks: {count: 1, cost_per_hour: 20}}
outcomes: {issued: {kind: success, value: 15}, gone: {kind: loss}}
touchpoints:
  desk:
    served_by: clerks
    service_time: 6 min
    failure_rate: 0.1
    if_failed: [{to: desk, after: 2 days, probability: 80%}, {to: leave, outcome: gone}]
    if_abandoned: [{to: desk, after: 1 day, probability: 50%}, leave]
    next: [{to: leave, outcome: issued}]
