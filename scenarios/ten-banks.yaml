# yaml-language-server: $schema=../schemas/scenario.json
#
# Ten banks compete in a town, and ours is the most popular. The percentages beside the reputations are the
# shares of residents who think that each bank gives the best service, with 8.52% undecided. They have no
# cited source, so treat them as assumptions. The initial reputations reproduce them in a logit model of
# strength 6: reputation = ln(preferred / undecided) / 6. The market shares are assumed to be in the same
# proportions.
#   journeysim run scenarios/ten-banks.yaml

scenario: Ten banks
description: What is better service worth in a market of ten banks?
journey: ../journeys/city-branch.yaml

seed: 7
target_wait: 10 min

market:
  customers: 12000
  months: 12
  reputation: 0.080               # preferred by 13.73%
  rivals:
    Second bank:
      share: 0.1423
      reputation: 0.071           # preferred by 13.02%
    Third bank:
      share: 0.1299
      reputation: 0.055           # preferred by 11.88%
    Fourth bank:
      share: 0.1274
      reputation: 0.052           # preferred by 11.65%
    Fifth bank:
      share: 0.0999
      reputation: 0.012           # preferred by 9.14%
    Sixth bank:
      share: 0.0931
      reputation: 0.000           # preferred by 8.52%
    Seventh bank:
      share: 0.0916
      reputation: -0.003          # preferred by 8.38%
    Eighth bank:
      share: 0.0683
      reputation: -0.052          # preferred by 6.25%
    Ninth bank:
      share: 0.0575
      reputation: -0.080          # preferred by 5.26%
    Tenth bank:
      share: 0.0399
      reputation: -0.141          # preferred by 3.65%

options:
  Today: {}

  Everybody trained:
    description: Staff are attentive in at least 90% of encounters.
    cost_per_year: 13500          # assumption, as in indifferent-staff.yaml
    set:
      staff.tellers.attentive_share: 0.9
      staff.greeters.attentive_share: 0.9
      staff.advisers.attentive_share: 0.95
      staff.vip_window.attentive_share: 0.95

  Two tellers fewer:
    set:
      staff.tellers.count: 2
    remove: [staff.tellers.shifts]    # the count of open windows replaces them

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 十家银行竞争时，更好的服务值多少钱？
    names:
      Ten banks: 十家银行
      Today: 现状
      Everybody trained: 全员培训
      Two tellers fewer: 减两位柜员
      Second bank: 第二家银行
      Third bank: 第三家银行
      Fourth bank: 第四家银行
      Fifth bank: 第五家银行
      Sixth bank: 第六家银行
      Seventh bank: 第七家银行
      Eighth bank: 第八家银行
      Ninth bank: 第九家银行
      Tenth bank: 第十家银行
    descriptions:
      Everybody trained: 至少九成的接待用心。
