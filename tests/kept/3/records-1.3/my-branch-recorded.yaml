journey: My branch
assumed: []
validation_status: too-few-days
hours:
  mon-fri: "09:00-17:00"
segments:
  customer:
    share: 1
    patience:
      by_need:
        cash:
          empirical:
            file: my-branch-patience.csv
            column: "customer, cash"
            unit: s
        advice:
          empirical:
            file: my-branch-patience.csv
            column: "customer, advice"
            unit: s
        other:
          empirical:
            file: my-branch-patience.csv
            column: customer
            unit: s
needs:
  cash:
    share: 0.6949
    start: cash
  advice:
    share: 0.3051
    start: advice
arrivals:
  from_log:
    file: my-branch-arrivals.csv
    time: arrived
    segment: segment
    need: need
    observed:
      wait: wait_min
      outcome: outcome
    service:
      cash: cash service
      advice: advice service
staff:
  cash:
    shifts:
      full day:
        people: 1
        'on': mon-fri
      part of the day:
        people: 1
        'on': mon-fri
        hours: "11:00-14:00"
    serves:
    - cash line
    count:
      file: my-branch-roster.csv
      day: date
      time: from
      count: cash
      instead_of:
        full day:
          people: 1
          'on': mon-fri
        part of the day:
          people: 1
          'on': mon-fri
          hours: "11:00-14:00"
  advice:
    shifts:
      full day:
        people: 2
        'on': mon-fri
    serves:
    - advice line
    count:
      file: my-branch-roster.csv
      day: date
      time: from
      count: advice
      instead_of:
        full day:
          people: 2
          'on': mon-fri
queues:
  cash line: {}
  advice line: {}
touchpoints:
  cash:
    stage: Serve
    queue: cash line
    service_time:
      gamma:
        mean: 5.138 min
        shape: 2.07
  advice:
    stage: Serve
    queue: advice line
    service_time:
      lognormal:
        mean: 19.05 min
        sigma: 0.5391
