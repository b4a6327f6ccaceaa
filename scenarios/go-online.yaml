# yaml-language-server: $schema=../schemas/scenario.json
#
# Customers move online when that is easier. An app could serve 40% of the customers who come for cash
# transactions. How would that affect the branch and its customers, and what failure rate is acceptable?
#   journeysim run scenarios/go-online.yaml

scenario: Go online
description: Does an app relieve the branch, even if it sometimes fails?
journey: ../journeys/city-branch.yaml

seed: 7
target_wait: 10 min

market:
  customers: 12000
  months: 12

set:
  # Applies to every option: cash customers first choose a channel at home. Today, 5% use the app.
  needs.cash.start: at_home
  touchpoints.at_home:
    stage: At home
    service_time: {constant: 1 s}
    kano: must_be
    blame: product
    lane: back                    # no contact with the bank yet
    next:
      - {name: app, to: app, probability: 0.05}
      - {to: welcome}
  touchpoints.app:
    stage: At home
    action: Uses the app
    channel: app
    service_time: {lognormal: {mean: 4 min, cv: 0.6}}  # assumption
    failure_rate: 0.02
    if_failed: welcome
    kano: linear
    blame: product

options:
  Today: {}

  App:
    description: 40% of cash customers use the app. It fails for 2% of them, who then visit the branch.
    cost_per_year: 40000          # assumption: the branch's share of the cost of the app
    set:
      touchpoints.at_home.next.app.probability: 0.4

  Shaky app:
    description: The same app fails for 20% of its users.
    cost_per_year: 40000
    set:
      touchpoints.at_home.next.app.probability: 0.4
      touchpoints.app.failure_rate: 0.2

  App, one teller fewer after lunch:
    description: The app takes work from the counter, so one teller fewer works from 14:00.
    cost_per_year: 40000
    set:
      touchpoints.at_home.next.app.probability: 0.4
      staff.tellers.count: {09:00: 4, 12:00: 4, 14:00: 3}
    remove: [staff.tellers.shifts]    # the count of open windows replaces them

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 手机银行有时办不成，还能为网点减负吗？
    names:
      Go online: 业务上线
      Today: 现状
      App: 推广手机银行
      Shaky app: 手机银行不稳定
      App, one teller fewer after lunch: 推广手机银行并在午后减一位柜员
      At home: 在家
      at_home: 选择渠道
      app: 手机银行
    descriptions:
      App: 四成客户在手机银行办理；每五十次有一次办不成，转来网点。
      Shaky app: 同上，但每五次就有一次办不成。
      App, one teller fewer after lunch: 手机银行分担了柜台业务，14:00 起少排一位柜员。
    actions:
      app: 在手机银行办理
