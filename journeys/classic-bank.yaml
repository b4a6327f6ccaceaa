# yaml-language-server: $schema=../schemas/journey.json
#
# The textbook "bank office" that simulation courses use as a first process model, as in the AnyLogic
# tutorial. Half of the customers use a cash machine. The others join a single queue, with room for 20, in
# front of 4 tellers. Teller service times are triangular, from 2.5 to 11 minutes with a mode of 6. Numbers
# marked "assumption" are ours; the others come from the textbook.

journey: Classic bank
description: The textbook bank, with four tellers, one cash machine and queues of limited length.

hours: {open: 09:00, close: 17:00, at_close: serve}  # assumption: the textbook model has no closing time

segments:
  customer:                       # a single segment, whose customers never abandon the queue
    share: 1

needs:
  cash: {share: 50%, start: machine}
  counter_business: {share: 50%, start: teller}

arrivals: 45 per hour             # assumption: 3 customers every 4 minutes

staff:
  machines: {count: 1, serves: [machine_line], kind: machine}
  tellers: {count: 4, serves: [teller_line]}

queues:
  machine_line:
    capacity: 15                  # assumption
  teller_line:
    capacity: 20                  # customers leave if the queue is full

touchpoints:
  machine:
    stage: Transact
    action: Uses the cash machine
    channel: self-service
    queue: machine_line
    service_time: {triangular: {low: 0.8 min, mode: 1 min, high: 1.3 min}}  # assumption

  teller:
    stage: Transact
    action: Sees a teller
    channel: counter
    queue: teller_line
    service_time: {triangular: {low: 2.5 min, mode: 6 min, high: 11 min}}

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 教科书里的银行：四位柜员、一台取款机，排队人数有上限。
    names:
      Classic bank: 教科书里的银行
      customer: 全部客户
      cash: 取款
      counter_business: 柜台业务
      machines: 自助设备
      tellers: 柜员
      machine_line: 取款机队
      teller_line: 柜台队
      Transact: 办理
      self-service: 自助
      counter: 柜台
      machine: 取款机
      teller: 柜台办理
    actions:
      machine: 在取款机上办理
      teller: 到柜台办理
