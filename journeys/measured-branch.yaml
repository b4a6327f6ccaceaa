# yaml-language-server: $schema=../schemas/journey.json
#
# A test fixture for 12,000 customers and 252 opening days a year, whose results the tests compare with
# fixed values. Despite its name, it is synthetic. Start from city-branch.yaml, which adds to it.
# A comment on each number gives its source:
#   survey      tolerable waits at banks: 1,553 residents of three Chinese cities, 2007 (from a press report)
#   assumption  a plausible value chosen by us; replace it with your own
#
# Its results:
# 316 visits a day; a mean counter wait of 4.1 minutes (8.5 at lunchtime); an abandonment rate of 3.9%.

journey: Measured branch
description: A simpler version of the city branch, used by the tests. Its numbers are synthetic.
currency: CNY

hours:
  open: 09:00
  close: 17:00
  at_close: serve                 # customers who are inside at closing time are served

segments:
  regular:
    share: 90%                    # assumption
    priority: 2
    # survey: mean 21 min, over 30% would wait over 20 min; the shape is assumed
    patience: {lognormal: {median: 19.4 min, sigma: 0.4}}
    # assumption: shorter than the longest wait that customers tolerate
    acceptable_wait: {lognormal: {median: 15 min, sigma: 0.4}}
    margin_per_year: 900          # assumption
  vip:
    share: 10%                    # assumption
    priority: 1
    # No patience is set: VIPs never abandon the queue. They are called first and rarely wait long.
    # assumption: VIPs expect to be called immediately
    acceptable_wait: {lognormal: {median: 5 min, sigma: 0.4}}
    margin_per_year: 9000         # assumption: 10 times the margin of a regular customer

needs:
  cash:                           # deposits, withdrawals and transfers
    share: {regular: 70%, vip: 40%}  # assumption
    start: welcome
  advice:                         # new accounts, investments and loans
    share: {regular: 30%, vip: 60%}
    start: welcome

arrivals:
  per_hour: {09:00: 22, 10:00: 34, 11:30: 62, 13:30: 34}  # assumption: 316 a day, with a peak at lunch
  day_of_week: {sat: 0, sun: 0}   # assumption: open Monday to Friday, with equal demand each day

staff:
  greeters:
    count: 1                      # assumption
    serves: [door]
    cost_per_hour: 40             # assumption, like all costs below
    attentive_share: 80%          # assumption: the same as at the counter
  machines:
    count: 3                      # assumption
    serves: [kiosk_line]
    kind: machine
    cost_per_hour: 12
  tellers:
    # assumption: 4 all day, split into periods so that an option can change one
    count: {09:00: 4, 11:30: 4, 13:30: 4}
    serves: [vip_line, counter_line]  # every window calls VIPs first, and others if no VIP is waiting
    cost_per_hour: 60
    attentive_share: 80%          # assumption
  advisers:
    count: 2                      # assumption: 3 advisers, one of whom works at the VIP window
    serves: [adviser_line, vip_adviser_line]
    cost_per_hour: 90
    attentive_share: 90%          # assumption
  vip_window:
    # The third adviser serves VIPs first, then other customers who need advice. So there are 3 advisers and
    # 4 counter windows. Today this window handles no counter business, however long the
    # counter queue is.
    count: 1
    serves: [vip_adviser_line, adviser_line]
    cost_per_hour: 90
    attentive_share: 90%

queues:                           # all conditions are assumptions
  door: {}
  kiosk_line: {}
  counter_line:
    waiting_conditions: [seated, informed]    # numbered tickets and a display
  vip_line:
    waiting_conditions: [seated, informed]
  adviser_line:
    waiting_conditions: [seated, explained]   # the teller explains who is coming and why there is a wait
  vip_adviser_line:
    waiting_conditions: [seated, explained, comfortable]

touchpoints:
  welcome:
    stage: Arrive
    action: Tells the greeter what they need
    queue: door
    service_time: {exponential: {mean: 0.5 min}}  # assumption
    kano: attractive              # a greeting delights customers, but they do not miss it
    blame: staff
    moment_of_truth: true         # the first impression
    next:
      - {to: vip_counter, when: {segment: vip}}
      # assumption: 60% can be persuaded to use a machine
      - {name: cash, to: {kiosk: 60%, counter: 40%}, when: {need: cash}}
      - {to: counter}

  kiosk:
    stage: Transact
    action: Uses a cash machine
    channel: self-service
    queue: kiosk_line
    service_time: {gamma: {mean: 3 min, cv: 0.7}}  # assumption
    failure_rate: 8%              # assumption: unreadable card, amount too large or no paper
    if_failed: counter
    kano: must_be                 # a working machine is taken for granted
    blame: product

  counter:
    stage: Transact
    action: Takes a ticket and sees a teller
    channel: counter
    queue: counter_line
    service_time:                 # assumption
      by_need:
        cash: {gamma: {mean: 5 min, cv: 0.7}}
        advice: {gamma: {mean: 9 min, cv: 0.7}}
    blame: staff
    moment_of_truth: true
    next:
      # assumption: 50% of the customers who need advice go on to an adviser
      - {to: adviser, when: {need: advice}, probability: 50%}
      - {to: leave}

  vip_counter:                    # the same windows and work, but a separate queue for VIPs
    stage: Transact
    action: Is called first to a teller
    channel: counter
    queue: vip_line
    service_time:
      by_need:
        cash: {gamma: {mean: 5 min, cv: 0.7}}
        advice: {gamma: {mean: 9 min, cv: 0.7}}
    blame: staff
    moment_of_truth: true
    next:
      - {to: vip_adviser, when: {need: advice}, probability: 50%}
      - {to: leave}

  adviser:
    stage: Advise
    action: Talks to an adviser
    channel: desk
    queue: adviser_line
    service_time: {gamma: {mean: 12 min, cv: 0.7}}  # assumption
    blame: product
    moment_of_truth: true
    next:
      - {to: form_check}

  vip_adviser:
    stage: Advise
    action: Talks to the VIP adviser
    channel: desk
    queue: vip_adviser_line
    service_time: {gamma: {mean: 12 min, cv: 0.7}}
    blame: product
    moment_of_truth: true
    next:
      - {to: form_check}

  form_check:                     # assumption: head office checks the signed form while the
    stage: Leave                  # customer waits. This step has no queue and does not affect other waits.
    action: Waits while the form is checked
    lane: back
    service_time: {lognormal: {mean: 3 min, cv: 0.5}}
    kano: must_be
    blame: product

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 市区网点的简化版，供测试使用，数字为模拟生成。
    names:
      Measured branch: 基准网点
      regular: 普通客户
      vip: 贵宾客户
      cash: 现金和转账
      advice: 理财咨询
      greeters: 大堂经理
      machines: 自助设备
      tellers: 柜员
      advisers: 理财经理
      vip_window: 贵宾窗口
      door: 门口
      kiosk_line: 自助设备队
      counter_line: 柜台队
      vip_line: 贵宾柜台队
      adviser_line: 理财队
      vip_adviser_line: 贵宾理财队
      Arrive: 到店
      Transact: 办理
      Advise: 咨询
      Leave: 离店
      self-service: 自助
      counter: 柜台
      desk: 面谈
      welcome: 迎宾分流
      kiosk: 自助办理
      vip_counter: 贵宾柜台
      adviser: 理财洽谈
      vip_adviser: 贵宾理财
      form_check: 后台审核
    actions:
      welcome: 向大堂经理说明来意
      kiosk: 在自助设备上办理
      counter: 取号后到柜台办理
      vip_counter: 优先叫号，到柜台办理
      adviser: 与理财经理面谈
      vip_adviser: 与贵宾理财经理面谈
      form_check: 等候总行审核单据
