"""A small map in which customers apply at a desk, or on a web site that never closes."""

WEB_AND_DESK = """
journey: Permits
hours: {mon-fri: 10:00-16:00}
arrivals: {per_hour: 4}
channels:
  web: {hours: 00:00-24:00, out_of_hours_per_hour: 2}
segments:
  young: {share: 0.5, margin_per_year: 200}
  old: {share: 0.5, margin_per_year: 300}
needs:
  online: {share: 0.5, start: apply}
  in person: {share: 0.5, start: desk}
staff:
  clerks: {count: 2, cost_per_hour: 30}
  assessors: {count: 200}
outcomes: {issued: {kind: success}}
touchpoints:
  apply: {channel: web, service_time: {constant: 8 min}, next: assess}
  desk: {served_by: clerks, service_time: 6 min, next: assess}
  assess:
    lane: back
    without_customer: true
    served_by: assessors
    service_time: {constant: 5 min}
    next: confirm
  confirm: {channel: web, service_time: {constant: 3 min}, next: [{to: leave, outcome: issued}]}
"""
