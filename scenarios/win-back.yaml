# yaml-language-server: $schema=../schemas/scenario.json
#
# Two ways to win back customers who leave for another bank: a call before they close the account, or an offer
# three months later. The shares won back are assumptions, so read the break-even in the answer.
#   journeysim run scenarios/win-back.yaml

scenario: Win-back
description: Does it pay off to contact customers who leave, and how many must return?
journey: ../journeys/city-branch.yaml

seed: 7
target_wait: 10 min

market:
  customers: 12000
  months: 36

options:
  Today: {}

  Save call:
    description: An adviser calls everybody who is about to switch banks.
    set:
      market.programmes.Call:
        win_back: 0.2             # assumption
        cost_each: 80             # for each customer called, whether they stay or not

  Later offer:
    description: Former customers receive an offer by post three months after they leave.
    set:
      market.programmes.Offer:
        win_back: 0.05            # assumption
        after_months: 3
        cost_each: 30

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 联系要离开的客户划算吗？须挽回多少才够本？
    names:
      Win-back: 挽回客户
      Today: 现状
      Save call: 电话挽留
      Later offer: 事后优惠
    descriptions:
      Save call: 理财经理给每位即将转投他行的客户打电话。
      Later offer: 客户离开三个月后，寄信提供优惠。
