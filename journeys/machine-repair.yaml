# yaml-language-server: $schema=../schemas/journey.json
#
# The textbook machine repair problem: 10 machines run until they break down, and 2 mechanics repair them.
# With exponential times, this is the M/M/2//10 queue. In theory, 76% of the machines are running on average,
# and a broken machine waits 35 minutes for a mechanic.

journey: Machine repair
description: The textbook repair problem, in which two mechanics maintain ten machines.

hours: {open: 00:00, close: 24:00}  # never closes, so broken machines carry over to the next day

segments:
  machine:
    share: 1

needs:
  repair: {share: 1, start: workshop}

arrivals:
  population:                     # a fixed number of machines that keep returning for repair
    count: 10
    back_after: {exponential: {mean: 5 h}}  # time until a repaired machine breaks down again

staff:
  mechanics: {count: 2, serves: [broken_machines], cost_per_hour: 40}

queues:
  broken_machines: {}

touchpoints:
  workshop:
    stage: Repair
    action: Is repaired by a mechanic
    queue: broken_machines
    service_time: {exponential: {mean: 1 h}}

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 教科书里的维修问题：两位维修工维护十台设备。
    names:
      Machine repair: 设备维修
      machine: 设备
      repair: 故障维修
      mechanics: 维修工
      broken_machines: 待修设备
      Repair: 维修
      workshop: 维修间
    actions:
      workshop: 由维修工修理
