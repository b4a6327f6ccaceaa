# yaml-language-server: $schema=../schemas/scenario.json
#
# The greeter makes the first impression and also persuades customers to use the machines. The trade-off is
# between time spent at the door and time spent in the counter queue.
#   journeysim run scenarios/greeter.yaml

scenario: Greeter
description: How does the greeter affect the counter queue?
journey: ../journeys/city-branch.yaml

replications: 30
seed: 7
target_wait: 10 min

options:
  One greeter: {}

  Two greeters at lunch:
    set:
      staff.greeters.count: {09:00: 1, 12:00: 2, 14:00: 1}

  Greeter explains machines:
    # Assumption: spending twice as long with each customer directs 75% to a machine. The greeter's
    # utilisation at lunchtime is then 75%, and the queue moves from the counter to the door.
    set:
      touchpoints.welcome.service_time: {exponential: {mean: 1 min}}
      touchpoints.welcome.next.cash.to: {kiosk: 0.75, counter: 0.25}

  Two explain machines at lunch:
    set:
      staff.greeters.count: {09:00: 1, 12:00: 2, 14:00: 1}
      touchpoints.welcome.service_time: {exponential: {mean: 1 min}}
      touchpoints.welcome.next.cash.to: {kiosk: 0.75, counter: 0.25}

  Sign instead of a greeter:
    # Assumption: customers read the sign in 15 seconds without queueing, and only 1 in 3 uses a machine.
    set:
      touchpoints.welcome.service_time: {constant: 15 s}
      touchpoints.welcome.next.cash.to: {kiosk: 0.35, counter: 0.65}
    remove:
      - touchpoints.welcome.queue
      - staff.greeters
      - queues.door

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 大堂经理对柜台排队有什么影响？
    names:
      Greeter: 大堂经理的作用
      One greeter: 一位大堂经理
      Two greeters at lunch: 午间两位大堂经理
      Greeter explains machines: 大堂经理辅导自助设备
      Two explain machines at lunch: 午间两人辅导自助设备
      Sign instead of a greeter: 用指示牌代替大堂经理
