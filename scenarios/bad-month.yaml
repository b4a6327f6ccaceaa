# yaml-language-server: $schema=../schemas/scenario.json
#
# A flu outbreak leaves the branch 2 tellers short for a month. How much of the cost comes later, through word
# of mouth? This echo is a difference in differences: the effect of the bad month with word of mouth, minus
# its effect without. (Switching word of mouth off is not enough: the baseline is calibrated with it.)
#   journeysim run scenarios/bad-month.yaml

scenario: Bad month
description: What does one bad month cost, and how much of that is due to word of mouth?
journey: ../journeys/city-branch.yaml

seed: 7
target_wait: 10 min

market:
  customers: 12000
  months: 12

options:
  Today: {}

  Bad month:
    compare_only: true
    description: Two tellers are absent for the whole of March.
    period: {from: 2027-03-01, until: 2027-03-31}
    set:
      staff.tellers.count: 2
    remove: [staff.tellers.shifts]    # the count of open windows replaces them

  Silent:
    compare_only: true
    description: As today, but without word of mouth, and nobody follows friends who leave.
    set:
      behaviour.word_of_mouth.probability: 0
      behaviour.complaints.media_reach: 0
      behaviour.churn.contagion: 0

  Bad month, silent:
    compare_only: true
    description: The same bad month, in a town without word of mouth.
    period: {from: 2027-03-01, until: 2027-03-31}
    set:
      staff.tellers.count: 2
      behaviour.word_of_mouth.probability: 0
      behaviour.complaints.media_reach: 0
      behaviour.churn.contagion: 0
    remove: [staff.tellers.shifts]    # the count of open windows replaces them

contrasts:
  Echo of word of mouth:
    of: [Bad month, Today]
    less: ["Bad month, silent", Silent]

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 一个月服务不好要付出多大代价？其中多少来自口碑的扩散？
    names:
      Bad month: 糟糕的一个月
      Today: 现状
      Silent: 无人传播
      Bad month, silent: 糟糕的一个月（无人传播）
      Echo of word of mouth: 口碑的放大效应
    descriptions:
      Bad month: 三月整月少两位柜员。
      Silent: 与现状相同，但没有人传播口碑，也没有人跟着亲友离开。
      Bad month, silent: 同样糟糕的一个月，但没有人传播口碑。
