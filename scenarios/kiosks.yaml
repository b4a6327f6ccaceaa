# yaml-language-server: $schema=../schemas/scenario.json
#
# Machines relieve the counter only if customers use them and they work. There are 3 levers: adding a machine,
# persuading more customers to use the existing ones, and reducing their failure rate.
#   journeysim run scenarios/kiosks.yaml

scenario: Machines
description: Is it better to add a machine, or to make more use of the existing ones?
journey: ../journeys/city-branch.yaml

replications: 30
seed: 7
target_wait: 10 min

options:
  Three machines: {}

  One more machine:
    set:
      staff.machines.count: 4

  One machine fewer:
    # Shows how much spare capacity there is.
    set:
      staff.machines.count: 2

  More use of the machines:
    # 75% of cash customers use a machine, instead of 60%.
    set:
      touchpoints.welcome.next.cash.to: {kiosk: 0.75, counter: 0.25}

  Fewer failures:
    # The failure rate falls from 8% to 2%, so fewer customers have to go on to the counter.
    set:
      touchpoints.kiosk.failure_rate: 0.02
    cost_per_year: 15000          # assumption: a better service contract

  Both of these:
    set:
      touchpoints.welcome.next.cash.to: {kiosk: 0.75, counter: 0.25}
      touchpoints.kiosk.failure_rate: 0.02
    cost_per_year: 15000

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 是增加自助设备，还是把现有的用好？
    names:
      Machines: 自助设备怎么配
      Three machines: 三台自助设备
      One more machine: 加一台自助设备
      One machine fewer: 减一台自助设备
      More use of the machines: 多引导使用自助设备
      Fewer failures: 降低失败率
      Both of these: 多引导并降低失败率
