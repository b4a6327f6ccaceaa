# Small maps that between them give every key of the schema a value other than its default.
opening:
  journey: Opening
  country: DE
  day_types: {pay day: [10th]}
  hours: {open: "09:00", close: "17:00", at_close: leave}
  channels: {app: {hours: {open: "06:00", close: "22:00"}, out_of_hours_per_hour: 2}}
  arrivals:
    per_hour: {"09:00": 4, "12:00": 6}
    day_factor: {pay day: 2}
    volume_factor: 1.2
    visit_frequency: 0.8
    day_cv: 0.2
    steadiness: 3
    population: {count: 5, back_after: 5 h}
  margin_per_year: 300
  assumed: [margin_per_year]
  touchpoints:
    form: {channel: app, service_time: 3 min, cost: 2}

customers:
  journey: Customers
  patience: 20 min
  arrivals:
    per_day: 40
    day_of_week: {mon: 2}
    appointments: {every: 1 h, segment: gold, need: loan, taken: 0.8, no_show: 0.1, lateness: 2 min}
  segments:
    gold:
      share: 0.2
      day_factor: {mon: 2}
      priority: 0
      patience: 10 min
      acceptable_wait: 5 min
      margin_per_year: 900
      sales_factor: 1.1
      satisfied_sales_factor: 1.2
      encounter_weight: 1.5
      head_start: 2 min
      talkativeness: 3
    plain: {share: 0.8}
  needs:
    cash: {share: 0.7, start: sign, patience: 15 min}
    loan: {share: 0.3, start: desk, priority: -1, importance: 3}
  touchpoints:
    desk:
      served_by: [clerks]
      queue: {discipline: priority}
      service_time: {by_need: {loan: 6 min, cash: 2 min}}
      wrap_up: 1 min
      kano: must_be
      blame: product
      moment_of_truth: true
      meets_need: false
      next:
        - to: approval
          when: {segment: gold, need: loan, failed_before: false, waited_over: 5 min}
          probability: 0.5
          keep_server: true
        - {to: sign}
    approval: {served_by: managers, lane: back, service_time: 2 min, patience: 30 min, next: [{to: sign}]}
    sign: {served_by: clerks, service_time: {by_segment: {gold: 1 min, plain: 2 min}}, same_server: true}

staff:
  journey: Staff
  arrivals: {per_hour: 4, appointments: {per_day: 6}}
  staff:
    clerks:
      serves: [desk, {kiosk: {from_length: 3, from_wait: 2 min}}]
      takes: longest_wait
      shifts:
        early:
          {people: 2, "on": mon-thu, except: 10th, hours: "09:00-16:00", break: 30 min, between: "11:00-14:00"}
      more: {mon: 1}
      absent: {tue: 1}
      sickness_rate: 0.05
      cost_per_hour: 25
      time_factor: 1.2
      speeds_up: {from_length: 3, time_factor: 0.8}
      attentive_share: 0.6
    helpers: {serves: [desk], people: {Ada: {hours: 20, "on": {mon-thu: "until 15:00"}, also: clerks}}}
    tablets: {serves: [kiosk], kind: machine, count: 1}
    machines: {serves: [kiosk], kind: machine, count: 2, breakdown: {uptime: 20 h, repair: 30 min}}
  queues: {desk: {capacity: 9}}
  touchpoints:
    kiosk: {queue: kiosk, service_time: 2 min}
    desk: {queue: desk, service_time: 5 min}

queues:
  journey: Queues
  arrivals: 4 per hour
  segments: {gold: {share: 0.2, acceptable_wait: 5 min}, plain: {share: 0.8, acceptable_wait: 9 min}}
  staff: {clerks: {count: 2, cost_per_year: 32000, serves: [line, left, right, door]}}
  queues:
    line:
      discipline: shortest_service
      balk: {at_length: 5, expected_wait: true, probability: 0.5}
      patience: 10 min
      waiting_conditions: [informed]
      start_with: {touchpoint: desk, count: 2}
      extra_wait: {every_time: 1 min, once_per_visit: 2 min}
      call_ratio: {gold: 1, plain: 3}
      no_show_time: 1 min
      last_ticket: {before_close: 30 min}
      tickets_per_day: 100
      callback: {after: 1 min, probability: 0.6, acceptable_wait: 20 min}
    left: {line_group: tills}
    right: {line_group: tills}
    door: {last_ticket: {mon-fri: {before_close: 20 min}}}
  waiting_areas: {hall: {queues: [line], capacity: 30, seats: 12}}
  touchpoints:
    door: {queue: door, service_time: 1 min, next: desk}
    desk: {queue: line, service_time: 3 min, if_balked: till, if_abandoned: till, if_rejected: till, next: form}
    form: {queue: line, service_time: 1 min, next: till}
    till: {queue: tills, service_time: 1 min}

cases:
  journey: Cases
  arrivals: 4 per day
  segments: {gold: {share: 0.2}, plain: {share: 0.8}}
  needs:
    loan:
      share: 0.6
      start: call
      promised_within: 15 working days
      promised_from: call
      score_if_late: -0.2
      deadline: {after: 40 days, outcome: lost, from: call}
    claim: {share: 0.4, start: call, deadline: {after: 30 days, to: sign}}
  outcomes: {signed: {kind: success, value: 1800, score: 0.2}, lost: {kind: loss}}
  touchpoints:
    call:
      served_by: advisers
      service_time: 10 min
      failure_rate: 0.1
      if_failed:
        - to: call
          when: {segment: gold, need: loan, failed_before: false, waited_over: 5 min}
          probability: 0.5
          after: 1 day
          patience: 10 days
          acceptable_wait: 2 days
          rework: true
          status_enquiries: {to: status, per_week: [0.2]}
        - {to: leave, outcome: lost}
      next:
        - {to: leave, outcome: lost, probability: 0.1}
        - to: review
          after: 2 days
          patience: 30 days
          acceptable_wait: 10 days
          rework: true
          status_enquiries: {to: status, per_week: [0.1, 0.3]}
    review:
      served_by: reviewers
      lane: back
      without_customer: true
      service_time: 1 h
      in_parallel: [valuation]
      starting_backlog: 10
      next: sign
    valuation: {lane: back, without_customer: true, service_time: 5 days}
    sign: {served_by: advisers, service_time: 20 min, outcome: signed}
    status: {served_by: advisers, service_time: 2 min}

files:
  journey: Files
  arrivals: 4 per day
  outcomes: {done: {kind: success}}
  touchpoints:
    form: {channel: app, service_time: 2 min, next: review}
    review: {lane: back, without_customer: true, service_time: 1 h, in_parallel: [valuation], next: appeal}
    appeal: {lane: back, without_customer: true, service_time: 1 h, in_parallel: [valuation], next: filing}
    valuation: {lane: back, without_customer: true, service_time: 1 h}
    filing: {lane: back, without_customer: true, service_time: 1 h, outcome: done}

durations:
  journey: Durations
  arrivals: 4 per day
  touchpoints:
    a: {service_time: {constant: 4 min}}
    b: {service_time: {exponential: {mean: 4 min}}}
    c: {service_time: {uniform: {low: 1 min, high: 5 min}}}
    d: {service_time: {uniform: {mean: 4 min, cv: 0.3}}}
    e: {service_time: {triangular: {low: 1 min, mode: 3 min, high: 9 min}}}
    f: {service_time: {normal: {mean: 9 min, sd: 1 min}}}
    g: {service_time: {normal: {mean: 9 min, cv: 0.1}}}
    h: {service_time: {lognormal: {mean: 4 min, cv: 0.6}}}
    i: {service_time: {lognormal: {median: 4 min, sigma: 0.4}}}
    j: {service_time: {gamma: {mean: 4 min, cv: 0.6}}}
    k: {service_time: {gamma: {shape: 2, scale: 3 min}}}
    l: {service_time: {erlang: {mean: 4 min, k: 3}}}
    m: {service_time: {weibull: {mean: 4 min, cv: 0.6}}}
    n: {service_time: {weibull: {scale: 4 min, shape: 2}}}
    o: {service_time: {empirical: {values: [2, 3, 7], unit: min}}}
    p: {service_time: {empirical: {file: log.csv, column: rank, unit: min}}}
    q: {service_time: {mixture: [{share: 0.9, of: {constant: 4 min}}, {share: 0.1, of: {constant: 9 min}}]}}

log:
  journey: Log
  arrivals:
    from_log: &log
      file: log.csv
      time: time
      day: day
      date_order: ymd
      segment: segment
      need: need
      service: {desk: rank}
      instead: {cash: {loan: 0.3}}
      place: Mill Street
    appointments: {file: log.csv, time: time, day: day}
  segments: &segments {gold: {share: 0.2}, plain: {share: 0.8}}
  needs: &needs {cash: {share: 0.7, start: desk}, loan: {share: 0.3, start: desk}}
  staff:
    clerks:
      count: &rows
        file: rows.csv
        day: day
        time: time
        count: agents
        more: 1
        instead_of:
          early:
            {people: 1, "on": mon-thu, except: 10th, hours: "09:00-16:00", break: 30 min, between: "11:00-14:00"}
      shifts: {day: {people: 1, "on": mon-fri}}
    helpers: {count: &grid {file: grid.xlsx, sheet: staff, team: Counter}}
  touchpoints: &desk {desk: {served_by: [clerks, helpers], service_time: 5 min}}

recorded:
  journey: Recorded
  arrivals: {counts: {file: grid.xlsx, sheet: counts}}
  segments: *segments
  needs: *needs
  staff: {clerks: {count: 2}, helpers: {shifts: &shifts {day: {people: 1, "on": mon-fri}}}}
  touchpoints: *desk
  recorded:
    arrivals: {from_log: *log}
    staff: {clerks: {count: *rows, usual: 2}, helpers: {count: *grid, shifts: *shifts}}
