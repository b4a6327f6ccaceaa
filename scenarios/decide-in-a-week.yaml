# yaml-language-server: $schema=../schemas/scenario.json
#
# The credit decision takes 3 weeks, during which 30% of applicants withdraw. Is a faster decision worth its
# cost? Add --details to see the funnel for each option.
#   journeysim run scenarios/decide-in-a-week.yaml

scenario: Decide in a week
description: Does a credit decision in one week instead of three pay off?
journey: ../journeys/mortgage.yaml

seed: 7

options:
  Today: {}

  Decide in a week:
    description: The bank pays for express valuations and hires a third underwriter.
    # Assumption: both changes are needed to decide within 5 working days.
    set:
      touchpoints.advice.next.decision.after: 5 working days
      touchpoints.credit_check.cost: 220
      staff.underwriters.count: 3

  Simpler form in the app:
    description: Half as many customers give up before submitting the form.
    set:
      touchpoints.apply.next.stops.probability: 0.1
    cost_per_year: 120000

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 把信贷审批从三周缩短到一周，划算吗？
    names:
      Decide in a week: 一周内审批
      Today: 现状
      Simpler form in the app: 简化手机银行申请表
    descriptions:
      Decide in a week: 加急评估，并增加第三位审批员。
      Simpler form in the app: 提交前中止申请的客户减少一半。
