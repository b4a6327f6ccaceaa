# yaml-language-server: $schema=../schemas/scenario.json
#
# What queue times do. The same customers meet six, five, four or three tellers, and each one fewer about
# triples the wait. Three cannot keep up, so the run warns of an overload. All figures are made up.
#   journeysim run how-many-tellers -o tellers.png

scenario: How many tellers?
description: What does each teller fewer do to the queue, to word of mouth and to profit?
journey:
  journey: Market Square
  currency: EUR
  hours: {mon-fri: 09:00-12:00}
  arrivals: 27 per hour           # work for 3.6 tellers
  patience: 20-60 min
  margin_per_year: 300
  staff: {tellers: {count: 6, cost_per_hour: 25}}
  touchpoints:
    counter: {served_by: tellers, service_time: 8 min}
market: {customers: 3000, months: 12}
options:
  6 tellers: {staff.tellers.count: 6}
  5 tellers: {staff.tellers.count: 5}
  4 tellers: {staff.tellers.count: 4}
  3 tellers: {staff.tellers.count: 3}

labels:                           # shown with --lang zh
  zh:
    description: 每少一名柜员，排队、口碑和收益会怎样？
    names: {"How many tellers?": 需要几名柜员？, Market Square: 广场支行, tellers: 柜员, counter: 柜台,
            6 tellers: 6 名柜员, 5 tellers: 5 名柜员, 4 tellers: 4 名柜员, 3 tellers: 3 名柜员}
