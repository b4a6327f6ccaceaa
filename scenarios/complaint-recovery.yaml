# yaml-language-server: $schema=../schemas/scenario.json
#
# After a bad visit, 10% of customers complain to the bank, while the others only tell people they know. Does
# it pay off to answer complaints, and to answer them immediately?
#   journeysim run scenarios/complaint-recovery.yaml

scenario: Complaint recovery
description: Does it pay off to resolve complaints, and to resolve them immediately?
journey: ../journeys/city-branch.yaml

seed: 7
target_wait: 10 min

market:
  customers: 12000
  months: 12

baseline: Unanswered
options:
  Unanswered:
    description: Complaints are recorded but never answered.
    set:
      behaviour.complaints.recovery: none

  Answered slowly:
    description: A clerk who works two days a week resolves complaints within weeks.
    cost_per_year: 30000          # assumption
    set:
      behaviour.complaints.recovery: slow

  Answered at once:
    description: Complaints are resolved on the same day, and any teller may offer compensation.
    cost_per_year: 45000          # assumption: the same clerk, plus compensation payments
    set:
      behaviour.complaints.recovery: fast

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 解决投诉划算吗？当场解决呢？
    names:
      Complaint recovery: 投诉补救
      Unanswered: 无人答复
      Answered slowly: 慢慢解决
      Answered at once: 当场解决
    descriptions:
      Unanswered: 投诉只登记，没有人答复。
      Answered slowly: 几周内解决；一位员工每周处理两天。
      Answered at once: 在柜台或当天解决；每位柜员都有权补救。
