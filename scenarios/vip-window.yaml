# yaml-language-server: $schema=../schemas/scenario.json
#
# What do VIPs gain from priority, and what does it cost other customers? Today, every window calls VIPs first
# and one adviser works at the VIP window. Compare the waits by segment and touchpoint, not only the mean.
#   journeysim run scenarios/vip-window.yaml

scenario: VIP window
description: How should VIPs be served, and who waits longer as a result?
journey: ../journeys/city-branch.yaml

replications: 30
seed: 7
target_wait: 5 min                # the wait that 50% of VIPs find acceptable

options:
  VIPs first everywhere: {}

  Window only for VIPs:
    # This reserves 25% of the tellers for 10% of the customers, so the window is idle while others wait.
    description: One of the four tellers serves only VIPs.
    set:
      staff.tellers.count: 3
      staff.tellers.serves: [counter_line]
      staff.vip_teller: {count: 1, serves: [vip_line], cost_per_hour: 60, attentive_share: 0.8}
    remove: [staff.tellers.shifts]    # the count of open windows replaces them

  VIP window helps others:
    description: One teller serves all VIPs, and other customers when no VIP is waiting.
    set:
      staff.tellers.count: 3
      staff.tellers.serves: [counter_line]
      staff.vip_teller:
        count: 1
        serves: [vip_line, counter_line]
        cost_per_hour: 60
        attentive_share: 0.8
    remove: [staff.tellers.shifts]    # the count of open windows replaces them

  Nobody first:
    description: All customers share one queue and are served in order of arrival.
    set:
      touchpoints.vip_counter.queue: counter_line
      staff.tellers.serves: [counter_line]
    remove:
      - queues.vip_line

  Adviser helps the counter:
    description: The adviser at the VIP window also handles counter business, serving VIPs first.
    set:
      staff.vip_window.serves: [vip_adviser_line, vip_line, adviser_line, counter_line]

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 贵宾客户应该怎样接待？谁会因此等得更久？
    names:
      VIP window: 贵宾窗口怎么开
      VIPs first everywhere: 各窗口贵宾优先
      Window only for VIPs: 贵宾专用窗口
      VIP window helps others: 贵宾窗口兼顾其他客户
      Nobody first: 一律不优先
      Adviser helps the counter: 理财经理支援柜台
      vip_teller: 贵宾柜员
    descriptions:
      Window only for VIPs: 四位柜员中有一位只接待贵宾客户。
      VIP window helps others: 没有贵宾等候时，贵宾柜员也接待其他客户；另外三位柜员不接待贵宾。
      Nobody first: 贵宾与其他客户排同一条队，先到先办。
      Adviser helps the counter: 贵宾窗口的理财经理也办理柜台业务，贵宾优先。
