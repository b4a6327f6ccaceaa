# yaml-language-server: $schema=../schemas/scenario.json
#
# Ten banks in a town, from a survey that asked which bank gives the best service; 8.52% were undecided. Our
# bank is the first. The initial reputations reproduce the survey's percentages in a logit model of strength 6
# with an "undecided" alternative: heard = ln(preferred / undecided) / 6. The market shares use the same
# percentages (assumption: the survey did not ask where people bank).
#   journeysim run scenarios/ten-banks.yaml

scenario: Ten banks
description: Where everybody has nine rivals, what does better service win?
journey: ../journeys/city-branch.yaml

start_date: 2027-01-04
seed: 7
target_wait: 10 min

market:
  customers: 12000
  months: 12
  reputation: 0.080               # survey: 13.73%
  rivals:
    Second bank:
      share: 0.1423
      reputation: 0.071           # survey: 13.02%
    Third bank:
      share: 0.1299
      reputation: 0.055           # survey: 11.88%
    Fourth bank:
      share: 0.1274
      reputation: 0.052           # survey: 11.65%
    Fifth bank:
      share: 0.0999
      reputation: 0.012           # survey: 9.14%
    Sixth bank:
      share: 0.0931
      reputation: 0.000           # survey: 8.52%
    Seventh bank:
      share: 0.0916
      reputation: -0.003          # survey: 8.38%
    Eighth bank:
      share: 0.0683
      reputation: -0.052          # survey: 6.25%
    Ninth bank:
      share: 0.0575
      reputation: -0.080          # survey: 5.26%
    Tenth bank:
      share: 0.0399
      reputation: -0.141          # survey: 3.65%

options:
  Today: {}

  Everybody trained:
    description: Nine encounters in ten are attentive.
    cost_per_year: 13500          # assumption, as in indifferent-staff.yaml
    set:
      staff.tellers.attentive_share: 0.9
      staff.greeters.attentive_share: 0.9
      staff.advisers.attentive_share: 0.95
      staff.vip_window.attentive_share: 0.95

  Two tellers fewer:
    set:
      staff.tellers.count: 2

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 每家银行都有九个对手时，更好的服务能赢得什么？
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
      Everybody trained: 十次接待里有九次用心。
