# A small market whose loan applications pass through a back office.
scenario: A small market with files
replications: 2

journey:
  journey: Small branch
  hours: {mon-fri: 09:00-17:00}
  arrivals: {per_hour: 5}
  segments:
    everyday: {share: 0.75, patience: 20 min, margin_per_year: 250}
    premium: {share: 0.25, patience: 12 min, margin_per_year: 800}
  needs:
    payment: {share: 0.7, start: till}
    loan: {share: 0.3, start: interview}
  staff:
    cashiers: {count: 1, serves: [till_line, files], cost_per_hour: 28}
    advisers: {count: 1, serves: [desk_line], cost_per_hour: 42}
    underwriters: {count: 1, serves: [files], cost_per_hour: 35}
  queues: {till_line: {}, desk_line: {}, files: {}}
  outcomes:
    granted: {kind: success, value: 150, score: 0.2}
    refused: {kind: loss, score: -0.5}
  touchpoints:
    till: {queue: till_line, service_time: 7 min, next: leave}
    interview:
      queue: desk_line
      service_time: 18 min
      next: [{to: leave, outcome: refused, probability: 0.25}, {to: underwrite}]
    underwrite:
      lane: back
      without_customer: true
      queue: files
      service_time: 35 min
      in_parallel: [bureau]
      next: [{to: contract, after: 1 day}]
    bureau: {lane: back, without_customer: true, service_time: {constant: 2 days}}
    contract: {queue: desk_line, service_time: 6 min, next: [{to: leave, outcome: granted}]}

market: {customers: 500, months: 2, warm_up_months: 1}

options:
  Today: {}
  Second cashier: {set: {staff.cashiers.count: 2}}
  Advertising: {new_customers: 30, cost_once: 800}
  Save calls: {set: {market.programmes.Calls: {win_back: 0.25, cost_each: 30}}}
