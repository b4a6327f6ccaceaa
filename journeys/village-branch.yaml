# yaml-language-server: $schema=../schemas/journey.json
#
# The smallest example, on which several guides try their scenarios. Its arrivals suit a market of about 1,000
# customers, which runs in seconds. Every number is an assumption.

journey: Village branch
description: One teller serves a village.
currency: EUR
arrivals: 4 per hour              # by default Monday to Friday, 09:00-17:00
patience: 20 min                  # mean time until a customer abandons the queue
margin_per_year: 300              # what the bank earns from one customer

staff:
  tellers:
    count: 1
    cost_per_hour: 25

touchpoints:
  counter:
    action: Queues and sees the teller
    served_by: tellers
    service_time: 7 min

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 只有一位柜员的乡镇小网点。
    names:
      Village branch: 乡镇网点
      tellers: 柜员
      counter: 柜台
    actions:
      counter: 排队后到柜台办理
