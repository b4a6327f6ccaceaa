# yaml-language-server: $schema=../schemas/journey.json
#
# A walk-in branch of a retail bank in a city. It is synthetic, because no public log records when individual
# customers arrived at a branch, waited and left. A comment on each number gives its source:
#   Warsaw      ticket numbers at public offices in Warsaw, 2019-20; see data/README.md
#   FMSI        1,500 appointments at 160 bank branches in North America, February 2017
#   survey      tolerable waits at banks: 1,553 residents of three Chinese cities, 2007 (from a press report)
#   assumption  a plausible value chosen by us; replace it with your own
# The branch has 12,000 customers and opens 252 days a year. README.md in this folder gives its results.

journey: City branch
description: >-
  A retail branch with a greeter, cash machines, tellers, a supervisor, advisers, appointments, a VIP window
  and a complaint room.
currency: CNY
assumed: [margin_per_year, arrivals, service]     # not measured: sampled in each replication of a market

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
    encounter_weight: 1.5         # assumption: VIPs value personal service

needs:
  cash:                           # deposits, withdrawals and transfers
    # assumption: 70% and 40% of the customers who do not come to complain
    share: {regular: 69.2%, vip: 39.5%}
    start: welcome
  advice:                         # new accounts, investments and loans
    share: {regular: 29.6%, vip: 59.3%}
    start: welcome
  booked_advice:                  # by appointment only
    share: 0
    start: welcome
  complaint:
    # 10% of dissatisfied customers complain to the bank (a rule of thumb from service training), and 12% of
    # visits were bad.
    share: 1.2%
    start: welcome

arrivals:
  # Warsaw: the daily profile of an office that is also open for 8 hours; the first hour is our assumption.
  # Including appointments, there are 316 customers a day.
  per_hour:
    09:00: 37.1
    10:00: 32.2
    11:00: 41.6
    12:00: 46.2
    13:00: 45.6
    14:00: 42.2
    15:00: 37.9
    16:00: 18.1
  day_of_week: {sat: 0, sun: 0}   # assumption: open Monday to Friday, with equal demand each day
  appointments:
    # 16 a day, mostly at 10:00, 11:00, 15:00 and 16:00 (FMSI: 10:00, 11:00 and 16:00 are most popular).
    file: data/city-appointments.csv
    time: slot
    segment: segment
    need: need
    # Of 1,500 outpatients in Maryland (2013), 91% arrived early, by 24 minutes on average, and 7.7% late.
    # This normal distribution matches that mean and share. Assumption: bank customers behave similarly.
    lateness: {normal: {mean: -20 min, sd: 15 min}}
    no_show: 4.5%                 # FMSI: 4% of all bookings; another 12% are cancelled in advance

staff:
  greeters:
    count: 1                      # assumption; one works in the morning, another in the afternoon
    serves: [door]
    cost_per_hour: 40             # assumption, like all costs below
    attentive_share: 80%          # assumption: the same as at the counter
  machines:
    count: 3                      # assumption
    serves: [kiosk_line]
    kind: machine
    cost_per_hour: 12
  tellers:
    shifts:                       # assumption: 4 windows are staffed all day, including lunchtime
      full day:
        people: 4
        on: mon-fri
        hours: 09:00-17:00
        break: 30 min             # taken in turn
        between: 12:00-14:00
      lunch help:
        people: 1
        on: mon-fri
        hours: 12:00-14:00
    serves: [vip_line, counter_line]  # every window calls VIPs first, and others if no VIP is waiting
    cost_per_hour: 60
    attentive_share: 80%          # assumption
  supervisor:                     # back office; approves transactions above a teller's limit
    count: 1                      # assumption; a deputy covers the lunch break
    serves: [approval_line]
    cost_per_hour: 80
  advisers:
    shifts:                       # assumption: 3 advisers, one of whom works at the VIP window
      full day:
        people: 2
        on: mon-fri
        hours: 09:00-17:00
        break: 30 min
        between: 12:30-13:30
      manager:                    # the branch manager covers the advisers' lunch breaks
        people: 1
        on: mon-fri
        hours: 12:30-13:30
    # complaints first, then appointments
    serves: [complaint_line, booked_line, adviser_line, vip_adviser_line]
    cost_per_hour: 90
    attentive_share: 90%          # assumption
  vip_window:
    # The third adviser serves VIPs first, then other customers who need advice, and takes no appointments. So
    # there are 3 advisers and 4 counter windows. Today this window handles no counter
    # business, however long the counter queue is. Opening it to all customers is an option in
    # scenarios/lunch-hour.yaml.
    shifts:
      full day:
        people: 1
        on: mon-fri
        hours: 09:00-17:00
        break: 30 min
        between: 12:00-12:30
      manager:
        people: 1
        on: mon-fri
        hours: 12:00-12:30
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
  booked_line:
    waiting_conditions: [seated, informed, comfortable]
  approval_line:                  # the customer stays at the window, and the teller also waits
    patience: none
    waiting_conditions: [explained]
  complaint_line:
    waiting_conditions: [seated, alone, anxious]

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
      - {to: complaint_room, when: {need: complaint}}
      - {to: appointment, when: {need: booked_advice}}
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
        other: {gamma: {mean: 9 min, cv: 0.7}}
    blame: staff
    moment_of_truth: true
    next:
      # assumption: 15% exceed the teller's limit; the teller waits
      - {name: cash_approval, to: approval, when: {need: cash}, probability: 15%, keep_server: true}
      # assumption: 40% open an account
      - {name: account_approval, to: approval, when: {need: advice}, probability: 40%, keep_server: true}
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
        other: {gamma: {mean: 9 min, cv: 0.7}}
    blame: staff
    moment_of_truth: true
    next:
      - {name: cash_approval, to: approval, when: {need: cash}, probability: 15%, keep_server: true}
      - {name: account_approval, to: approval, when: {need: advice}, probability: 40%, keep_server: true}
      - {to: vip_adviser, when: {need: advice}, probability: 50%}
      - {to: leave}

  approval:                       # the supervisor checks the screen and the form, then signs
    stage: Transact
    action: Waits for the supervisor to sign
    lane: back
    queue: approval_line
    service_time: {gamma: {mean: 2.5 min, cv: 0.5}}  # assumption
    kano: must_be
    blame: product
    next:                         # the same routing as after the counter
      - {to: vip_adviser, when: {segment: vip, need: advice}, probability: 50%}
      - {to: adviser, when: {need: advice}, probability: 50%}
      - {to: leave}

  adviser:
    stage: Advise
    action: Talks to an adviser
    channel: desk
    queue: adviser_line
    service_time: {gamma: {mean: 12 min, cv: 0.7}}  # assumption
    blame: product
    moment_of_truth: true
    next: form_check

  vip_adviser:
    stage: Advise
    action: Talks to the VIP adviser
    channel: desk
    queue: vip_adviser_line
    service_time: {gamma: {mean: 12 min, cv: 0.7}}
    blame: product
    moment_of_truth: true
    next: form_check

  appointment:                    # the same advisers, with reserved time
    stage: Advise
    action: Meets the adviser as booked
    channel: desk
    queue: booked_line
    service_time: {gamma: {mean: 30 min, cv: 0.4}}  # assumption
    blame: product
    moment_of_truth: true
    next: form_check

  complaint_room:
    stage: Complain
    action: Explains what went wrong
    channel: desk
    queue: complaint_line
    service_time: {gamma: {mean: 15 min, cv: 0.6}}  # assumption
    kano: must_be                 # customers expect to be heard, as a minimum
    blame: staff
    moment_of_truth: true

  form_check:                     # assumption: head office checks the signed form while the
    stage: Leave                  # customer waits. This step has no queue and does not affect other waits.
    action: Waits while the form is checked
    lane: back
    service_time: {lognormal: {mean: 3 min, cv: 0.5}}
    kano: must_be
    blame: product

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 一家零售网点，设有大堂经理、自助设备、柜员、授权主管、理财经理（可预约）、贵宾窗口和投诉接待室。
    names:
      City branch: 市区网点
      regular: 普通客户
      vip: 贵宾客户
      cash: 现金和转账
      advice: 理财咨询
      booked_advice: 预约咨询
      complaint: 投诉
      greeters: 大堂经理
      machines: 自助设备
      tellers: 柜员
      supervisor: 授权主管
      advisers: 理财经理
      vip_window: 贵宾窗口
      full day: 全天班
      lunch help: 午间支援
      manager: 网点负责人顶班
      door: 门口
      kiosk_line: 自助设备队
      counter_line: 柜台队
      vip_line: 贵宾柜台队
      adviser_line: 理财队
      vip_adviser_line: 贵宾理财队
      booked_line: 预约队
      approval_line: 授权队
      complaint_line: 投诉队
      Arrive: 到店
      Transact: 办理
      Advise: 咨询
      Complain: 投诉处理
      Leave: 离店
      self-service: 自助
      counter: 柜台
      desk: 面谈
      welcome: 迎宾分流
      kiosk: 自助办理
      vip_counter: 贵宾柜台
      approval: 主管授权
      cash_approval: 现金业务授权
      account_approval: 账户业务授权
      adviser: 理财洽谈
      vip_adviser: 贵宾理财
      appointment: 预约面谈
      complaint_room: 投诉接待
      form_check: 后台审核
    actions:
      welcome: 向大堂经理说明来意
      kiosk: 在自助设备上办理
      counter: 取号后到柜台办理
      vip_counter: 优先叫号，到柜台办理
      approval: 在窗口等候主管授权
      adviser: 与理财经理面谈
      vip_adviser: 与贵宾理财经理面谈
      appointment: 按预约与理财经理面谈
      complaint_room: 说明遇到的问题
      form_check: 等候总行审核单据
