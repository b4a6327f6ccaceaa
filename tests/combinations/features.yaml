# The first document is a tiny scenario, and the second has a patch to it for each feature.
scenario: Shop
journey:
  journey: Shop
  currency: CNY
  hours: {mon: 09:00-11:00, wed: 09:00-11:00}  # few days, because a market simulates 36 months
  segments:
    regular: {share: 0.7, margin_per_year: 900, patience: 15 min}
    vip: {share: 0.3, margin_per_year: 2000, patience: 10 min}
  needs:
    cash: {share: 0.6, start: door}
    loan: {share: 0.4, start: door}
  arrivals: {per_hour: 6}
  staff:
    clerks: {count: 1, serves: [line], cost_per_hour: 30}
  queues:
    line: {}
  touchpoints:
    door: {stage: Enter, service_time: 1 min, next: [{to: counter}]}
    counter: {stage: Serve, queue: line, service_time: 7 min, next: [{to: leave}]}
days: 5
replications: 2
options:
  Today: {}
  Same: {set: {staff.clerks.cost_per_hour: 30}, compare_only: true}
  Change: {set: {staff.clerks.time_factor: 0.7}, cost_per_year: 500}
---
# Mappings are merged, a list goes in front of the scenario's, and ~ deletes a key. `with` names the features that this
# one builds on, and `python` the arguments of `journeysim.run`. Data files and Python objects are defined in
# tests/support/combinations.py. Features that give one key different values are alternatives, and are never paired.
# `masks` names the features whose effect this one can hide, so that their other pairs are also tested without it.

# Arrivals
replayed log:
  masks: &rates [fixed population, steady arrivals, holidays, overnight hours, open round the clock, longer hours,
    peak day of a segment]
  journey: {arrivals: {per_hour: ~, from_log: {file: log.csv, time: at}}}
  days: 14
recorded days:
  masks: *rates
  journey: {recorded: {arrivals: {from_log: {file: log.csv, time: at}}}}
  days: 14
appointments:
  journey:
    arrivals: {appointments: {every: 1 h, taken: 0.7, need: pension, no_show: 0.1, lateness: 2 min}}
    needs: {pension: {share: 0, start: talk}}
    staff: {advisers: {count: 1, cost_per_hour: 50}}
    touchpoints: {talk: {served_by: advisers, service_time: 30 min}}
fixed population:
  masks: [steady arrivals, turning away]
  journey: {arrivals: {population: {count: 3, back_after: 2 h}}}
steady arrivals:
  journey: {arrivals: {steadiness: 4}}
more customers:
  options: {Change: {set: {arrivals.volume_factor: 1.3}}}
another mix of needs:
  options: {Change: {set: {needs.cash.share: 0.3, needs.loan.share: 0.7}}}
feelings from research:
  journey: {touchpoints: {door: {feeling: 4, thought: Hello}, counter: {feeling: 2, pain_point: Slow}}}

# Days and hours
holidays:
  journey:
    country: US
    day_types: {payday: [6th or before]}
    hours: {holiday: closed}  # such as Monday, 18 January
    arrivals: {day_factor: {payday: 1.5}}
peak day of a segment:
  journey: {segments: {vip: {day_factor: {mon: 2, 13th: 0}}}}
midday closure:
  journey: {hours: {mon: "09:00-10:00, 10:30-11:30", at_close: leave}}
overnight hours:
  journey: {hours: {fri: 22:00-01:00}}
open round the clock:
  masks: [evening shift on files, channel hours, longer hours]
  journey: {hours: {mon: ~, wed: ~, mon-fri: 00:00-24:00}}
closed day:
  options: {Change: {set: {hours.wed: closed}}}
longer hours:
  options: {Change: {set: {hours.mon: 09:00-12:00}}}

# Staff and queues
shifts and sickness:
  journey: {staff: {clerks: {sickness_rate: 0.2, shifts: {peak: {people: 1, on: mon, hours: 10:00-11:00}}}}}
named staff:
  journey: {staff: {helpers: {serves: [{line: {from_length: 2}}], cost_per_hour: 20, people: {Anna: 2, Ben: 3}}}}
machines:
  journey:
    staff: {kiosks: {count: 1, kind: machine, serves: [kiosk], breakdown: {uptime: 2 h, repair: 20 min}}}
    touchpoints:
      door: {next: [{to: kiosk, probability: 0.3}]}
      kiosk: {queue: kiosk, channel: self-service, service_time: 3 min, failure_rate: 0.2, if_failed: counter}
priorities and callbacks:
  journey:
    segments: {regular: {priority: 2}}
    queues: {line: {discipline: priority, callback: {after: 3 min, probability: 0.5}}}
turning away:
  journey:
    queues: {line: {balk: {at_length: 1, probability: 0.3}, tickets_per_day: 10}}
    waiting_areas: {hall: {queues: [line], capacity: 2, seats: 1}}
step costs and rework:
  journey: {touchpoints: {counter: {cost: 5, wrap_up: 1 min, failure_rate: 0.2, if_failed: counter}}}
conversation:
  journey:
    touchpoints:
      door: {next: [{to: identify, probability: 0.5}]}
      identify: {stage: Serve, queue: line, service_time: 2 min, next: [{to: counter}]}
      counter: {same_server: true}
new step:
  options:
    Change: {set: {touchpoints.desk: {queue: line, service_time: 2 min, next: door}, needs.loan.start: desk}}

# Cases
outcomes:
  journey:
    outcomes: {sold: {kind: success}, declined: {kind: loss, score: -0.3}}
    touchpoints:
      counter: {next: [{to: leave, outcome: declined, probability: 0.2}, {to: leave, outcome: sold}]}
outcome values:
  with: [outcomes]
  journey: {outcomes: {sold: {value: 100}}}
return visits:
  journey:
    touchpoints:
      door: {next: [{to: counter, after: 2 days, probability: 0.2}]}
delays with patience:
  with: [outcomes]
  journey:
    touchpoints:
      counter: {next: [{to: sign, probability: 0.3, after: 2 working days, patience: 6 days, acceptable_wait: 2 days}]}
      sign: {queue: line, service_time: 3 min, next: [{to: leave, outcome: sold}]}
files:
  with: [outcomes]
  journey:
    staff: {checkers: {count: 1, serves: [files], cost_per_hour: 40}}
    touchpoints:
      counter: {next: [{to: check, when: {need: loan}}]}
      check: {lane: back, without_customer: true, queue: files, service_time: 25 min, next: [{to: leave, outcome: sold}]}
starting backlog:
  with: [files]
  journey: {touchpoints: {check: {starting_backlog: 12}}}
counter staff on files:
  with: [files]
  journey: {staff: {clerks: {serves: [files]}}}
parallel work and enquiries:
  with: [files]
  journey:
    touchpoints:
      counter: {next: [{to: check, probability: 0.3, status_enquiries: {to: status, per_week: [2]}}]}
      check: {in_parallel: [reply]}
      reply: {lane: back, without_customer: true, service_time: 2 days}
      status: {queue: line, service_time: 2 min}
deadlines:
  with: [files]
  journey: {needs: {loan: {promised_within: 1 day, score_if_late: -0.2, deadline: {after: 2 working days, outcome: declined}}}}
escalation:
  with: [files]
  journey:
    needs: {loan: {deadline: {after: 2 days, to: appeal}}}
    touchpoints: {appeal: {queue: line, service_time: 4 min, next: [{to: leave, outcome: declined}]}}
same-day contacts:
  journey:
    touchpoints:
      door: {next: [{to: counter, after: 20 min, probability: 0.2}]}
evening shift on files:
  with: [files]
  journey: {staff: {checkers: {shifts: {evening: {people: 1, on: mon-wed, hours: 18:00-20:00}}}}}
channel hours:
  journey:
    channels: {app: {hours: 06:00-23:00, out_of_hours_per_hour: 0.05}}
    needs: {cash: {start: form}}
    touchpoints: {form: {channel: app, service_time: 3 min, next: [{to: door, probability: 0.5}, {to: leave}]}}

# Markets
market:
  masks: all  # it has its own metrics and outputs
  market: {customers: 300, months: 2, warm_up_months: 1}
several branches:
  with: [market]
  market: {branches: {North: {customers: 200}, South: {customers: 100}}}
programmes:
  with: [market]
  options: {Change: {set: {market.programmes.Call: {win_back: 0.3, cost_each: 20}}}}
follow-up calls:
  with: [market]
  options: {Change: {set: {market.programmes.Sorry: {follow_up: 0.5, contacted_share: 30%, cost_each: 8}}}}
news and reviews:
  with: [market]
  market:
    word_of_mouth: {model: threshold, reviews: {}}
    events: {Video: {date: 2027-01-20, story: bad, reach: 50}}
own network:
  with: [market]
  market: {network: {file: ties.csv}}
new customers:
  with: [market]
  options: {Change: {new_customers: 30, cost_once: 1000}}
states:
  with: [market]
  market:
    states: {Upset: {bad_visits: 1, months: 2, initial_share: 0.1, churn_factor: 2, visit_factor: 0.5}}
  options: {Change: {set: {market.states.Savers: {entering_per_year: 0.2, margin_factor: 1.5}}}}
more stories about us:
  with: [market]
  options: {Change: {set: {market.word_of_mouth_factor.bad: 2}}}
survey of word of mouth:
  with: [market]
  market:
    survey: {recommended_us: 10%, respondents: 200, new_customers_by_recommendation: 20%, new_customers_asked: 80}
temporary change:
  with: [market]
  options: {Change: {period: {from: 2027-01-11, until: 2027-01-29}}}

# Scenarios
grid and contrast:
  grid: {segments.vip.patience: [30 min]}
  contrasts: {Net: {of: [Change, Today], less: [Same, Today]}}
variants:
  variants: {Usual: {}, Slow: {set: {touchpoints.door.service_time: 2 min}}}
stopping rule:
  replications: {until: {wait_mean_min: 5}, at_most: 3}
one replication:
  masks: all  # nothing varies between replications
  replications: 1
Chinese:
  journey:
    language: zh
    labels: {zh: {names: {counter: 柜台, clerks: 柜员, loan: 贷款}}}
  labels: {zh: {names: {Today: 现状, Change: 加快办理}}}
own words:
  journey: {words: {en: {place: clinic, customer: patient, staff: nurse}, zh: {place: 诊所, customer: 患者}}}

# Python
processes:
  masks: all  # the compiled engine is not used
  python: {processes: [open_another_window]}
paused and lent staff:
  masks: all
  journey:
    staff: {hosts: {count: 2, serves: [lobby], cost_per_hour: 20}}
    touchpoints: {door: {queue: lobby}}
  python: {processes: [cover_a_break]}
custom rules:
  python: {rules: QuickVips}
saved steps:
  python: {steps: true}
