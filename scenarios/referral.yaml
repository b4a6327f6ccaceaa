# yaml-language-server: $schema=../schemas/scenario.json
#
# Customers already recommend the bank after a good visit. A reward makes some of the people they tell switch
# to us, but it is also paid for those who would have joined anyway. The effects below are assumptions, so
# read the break-even in the answer.
#   journeysim run scenarios/referral.yaml

scenario: Referral programme
description: Does a referral reward pay off, and at what conversion rate does it break even?
journey: ../journeys/city-branch.yaml

seed: 7
target_wait: 10 min

market:
  customers: 12000
  months: 36

options:
  Today: {}

  Reward of 300:
    description: The bank pays 300 for each referred customer, and 20,000 a year to run the programme.
    cost_per_year: 20000
    set:
      market.programmes.Referral:
        referral_conversion_rate: 0.003  # assumption: 3 in 1,000 recommendations win a rival's customer
        cost_each: 300

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 奖励推荐新客户划算吗？转化率要多高才够本？
    names:
      Referral programme: 推荐有奖
      Today: 现状
      Reward of 300: 奖励 300 元
    descriptions:
      Reward of 300: 每成功推荐一位新客户奖励 300 元，活动运营每年 2 万元。
