# Fitted by journeysim from tickets.csv:
# 898 customers on 9 usual days, 1 to 11 March 2027.
# Ranges in the comments are 95% confidence intervals. Values not found in the records are marked ASSUMED.

journey: My branch
assumed: []                       # arrivals and service times were measured, not assumed
validation_status: too-few-days   # the records cover too few days to tell whether the map is reliable enough for what-if analysis

hours:                            # the half hours in which customers arrived
  mon-fri: 09:00-17:00

segments:
  customer:
    share: 1
    patience:
      by_need:
        cash: {empirical: {file: "my-branch-patience.csv", column: "customer, cash", unit: s}}    # 44 of 624 abandoned the queue; Kaplan-Meier curve, because the best standard distribution is off by 4%
        advice: {empirical: {file: "my-branch-patience.csv", column: "customer, advice", unit: s}}    # 35 of 274 abandoned the queue; Kaplan-Meier curve, because the best standard distribution is off by 9%
        other: {empirical: {file: "my-branch-patience.csv", column: customer, unit: s}}    # 79 of 898 abandoned the queue; Kaplan-Meier curve, because the best standard distribution is off by 4%

needs:
  cash:
    share: 0.6949    # 0.6640 to 0.7241
    start: cash
  advice:
    share: 0.3051    # 0.2759 to 0.3360
    start: advice

arrivals:
  per_hour:
    # ASSUMED: weekdays with the same hours have the same arrivals; there are too few days to tell them apart.
    # 898 customers; each rate has a margin of error of at most 54%
    mon-fri: {09:00: 7.8, 09:30: 10.7, 10:00: 11.3, 10:30: 11.3, 11:00: 14.4, 11:30: 15.6, 12:00: 14.2, 12:30: 17.6, 13:00: 14.0, 13:30: 17.8, 14:00: 8.4, 14:30: 10.4, 15:00: 11.6, 15:30: 11.8, 16:00: 10.2, 16:30: 12.4}
  day_cv: 0.352    # daily variation beyond weekday and chance: 0.226 to 0.695, from 9 days

# Staff on duty were inferred from who served which customers, and when.
staff:
  cash:
    shifts:
      full day: {people: 1, on: mon-fri}
      part of the day: {people: 1, on: mon-fri, hours: 11:00-14:00}
    serves: [cash line]
  advice:
    shifts:
      full day: {people: 2, on: mon-fri}
    serves: [advice line]

# The recorded days, with all 898 customers. Runs use these days. If an option needs something that they do
# not cover, such as longer hours or different arrival rates, runs use the typical day above.
recorded:
  arrivals:
    from_log:
      file: "my-branch-arrivals.csv"
      time: arrived
      segment: segment
      need: need
      observed: {wait: wait_min, outcome: outcome}
      service:    # each customer's service time, as the share of similar services that were shorter
        cash: cash service
        advice: advice service
  staff:
    cash:
      count: {file: "my-branch-roster.csv", day: date, time: from, count: cash}
      shifts:
        full day: {people: 1, on: mon-fri}
        part of the day: {people: 1, on: mon-fri, hours: 11:00-14:00}
    advice:
      count: {file: "my-branch-roster.csv", day: date, time: from, count: advice}
      shifts:
        full day: {people: 2, on: mon-fri}

queues:
  cash line: {}
  advice line: {}

touchpoints:
  cash:
    stage: Serve
    queue: cash line
    service_time:
      gamma: {mean: 5.138 min, shape: 2.07}    # 579 services; mean 4.842 min to 5.434 min, shape 1.85 to 2.29
  advice:
    stage: Serve
    queue: advice line
    service_time:
      lognormal: {mean: 19.05 min, sigma: 0.5391}    # 239 services; mean 17.67 min to 20.43 min, sigma 0.491 to 0.587
