# yaml-language-server: $schema=../schemas/scenario.json
#
# The README's example. Customers queue at the counter, and one in five then sees an adviser.
#   journeysim run scenarios/advisers-help.yaml

scenario: Who helps at the counter?
journey:
  journey: Market Square
  currency: EUR
  arrivals: 20 per hour      # by default Monday to Friday, 09:00-17:00
  patience: 10-40 min        # how long customers queue before they give up
  margin_per_year: 300       # what the bank earns from one customer
  staff:
    tellers: {count: 2, cost_per_hour: 25}
    advisers: {count: 2, cost_per_hour: 35}
  touchpoints:
    counter: {served_by: tellers, service_time: 5 min, next: {advice: 20%, leave: 80%}}
    advice: {served_by: advisers, service_time: 15 min}
market: {customers: 4000, months: 12}    # adds word of mouth and churn
options:
  Today: {}
  Advisers help: {set: {staff.advisers.serves: [advice, counter]}}

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    names:
      Who helps at the counter?: 谁来支援柜台？
      Market Square: 广场支行
      tellers: 柜员
      advisers: 理财经理
      counter: 柜台
      advice: 咨询
      Today: 照常安排
      Advisers help: 理财经理支援柜台
