# yaml-language-server: $schema=../schemas/scenario.json
#
# 200 fraud claims are waiting, and more arrive than two investigators can decide. Does a third clear the
# backlog, and does the number of status calls fall?
#   journeysim run scenarios/clear-the-backlog.yaml

scenario: Clear the backlog
description: Can fraud claims be decided within 15 working days?
journey: ../journeys/claims.yaml

target_wait: 20 s

options:
  Today: {}

  Third investigator:
    set:
      staff.investigators.count: 3

  Status messages:
    description: Weekly text messages halve the status calls.
    # Assumption: the effect of the messages.
    set:
      touchpoints.report.next.claim.status_enquiries.per_week: [0.1, 0.25, 0.5]
    cost_per_year: 2000

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 盗刷申诉能否在 15 个工作日内办结？
    names:
      Clear the backlog: 清理积压
      Today: 现状
      Third investigator: 增加第三位调查员
      Status messages: 进度短信
    descriptions:
      Status messages: 每周发送进度短信，查询电话减少一半。
