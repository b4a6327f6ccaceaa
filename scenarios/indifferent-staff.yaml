# yaml-language-server: $schema=../schemas/scenario.json
#
# A rule of thumb from service training says that 68% of lost customers leave because staff were indifferent.
# Does it pay off to train staff so that 90% of encounters are attentive instead of 80%, and which staff
# should be trained first?
#   journeysim run scenarios/indifferent-staff.yaml

scenario: Indifferent staff
description: Does staff training reduce churn, and who should be trained first?
journey: ../journeys/city-branch.yaml

seed: 7
target_wait: 10 min

market:
  customers: 12000
  months: 12

options:
  Today:
    description: Tellers and the greeter are attentive in 80% of encounters, and advisers in 90%.

  Tellers trained:
    description: Tellers have one day of training a year and are coached at the counter.
    # Assumption, like all costs here: 1,500 a year for each of the 4 tellers on duty.
    cost_per_year: 6000
    set:
      staff.tellers.attentive_share: 0.9

  Greeter trained:
    cost_per_year: 1500
    set:
      staff.greeters.attentive_share: 0.9

  Everybody trained:
    cost_per_year: 13500
    set:
      staff.tellers.attentive_share: 0.9
      staff.greeters.attentive_share: 0.9
      staff.advisers.attentive_share: 0.95
      staff.vip_window.attentive_share: 0.95

  Everybody indifferent:
    compare_only: true
    # The opposite extreme, for comparison: the loss if staff stop caring.
    description: Staff are indifferent in half of all encounters.
    set:
      staff.tellers.attentive_share: 0.5
      staff.greeters.attentive_share: 0.5
      staff.advisers.attentive_share: 0.5
      staff.vip_window.attentive_share: 0.5

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 培训员工能减少客户流失吗？应该先培训谁？
    names:
      Indifferent staff: 态度冷淡的员工
      Today: 现状
      Tellers trained: 培训柜员
      Greeter trained: 培训大堂经理
      Everybody trained: 全员培训
      Everybody indifferent: 全员冷淡
    descriptions:
      Today: 五次接待里有四次用心；理财经理十次里有九次。
      Tellers trained: 每年培训一天，并在柜台安排辅导员。
      Everybody indifferent: 一半的接待态度冷淡。
