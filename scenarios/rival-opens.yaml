# yaml-language-server: $schema=../schemas/scenario.json
#
# In April, a new bank opens across the street, with more staff than any local bank and a well-known
# advertising campaign. Which customers does it take, and which response helps?
#   journeysim run scenarios/rival-opens.yaml

scenario: A rival opens
description: How many customers does a new rival take, and which response helps?
journey: ../journeys/city-branch.yaml

seed: 7
target_wait: 10 min

market:
  customers: 12000
  months: 12
  rivals:
    Rival A:
      share: 0.4
    Rival B:
      share: 0.25
    New bank:                     # no share or date, so it exists only in options that set one
      score: {mean: 0.5, sd: 0.4}  # assumption: higher than the mean score of our visits
      reputation: 0.4             # assumption: the reputation that its campaign creates before it opens

options:
  A rival opens:
    set:
      market.rivals.New bank.opens: 2027-04-01

  We train our staff first:
    description: The rival opens, and our staff are attentive in at least 90% of encounters from January.
    cost_per_year: 13500          # assumption, as in indifferent-staff.yaml
    set:
      market.rivals.New bank.opens: 2027-04-01
      staff.tellers.attentive_share: 0.9
      staff.greeters.attentive_share: 0.9
      staff.advisers.attentive_share: 0.95
      staff.vip_window.attentive_share: 0.95

  We add a teller at lunch:
    description: The rival opens, and we have a fifth teller from 12:00 to 14:00.
    set:
      market.rivals.New bank.opens: 2027-04-01
      staff.tellers.count: {09:00: 4, 12:00: 5, 14:00: 4}
    remove: [staff.tellers.shifts]    # the count of open windows replaces them

  No rival opens:
    compare_only: true

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 新开的银行会带走我们多少客户？怎样应对？
    names:
      A rival opens: 他行新开网点
      We train our staff first: 提前培训员工
      We add a teller at lunch: 午间增加一位柜员
      No rival opens: 没有他行开业
      Rival A: 甲银行
      Rival B: 乙银行
      New bank: 新开的银行
    descriptions:
      We train our staff first: 他行开业；从一月起，我们至少九成的接待用心。
      We add a teller at lunch: 他行开业；我们在 12:00 至 14:00 安排第五位柜员。
