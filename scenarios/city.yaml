# yaml-language-server: $schema=../schemas/scenario.json
#
# A bank with many small branches in one city, where word of mouth spreads between them. Each branch is
# simulated separately for its local customers, as a scaled-down city branch (assumption: its customers visit
# as often as those of the large branch). Raise `count` for a larger city: 10 branches correspond to 100,000
# people, and 100 branches to 1 million.
#   journeysim run scenarios/city.yaml
#   journeysim run scenarios/city.yaml --set market.branches.Branch.count=100

scenario: A city
description: How many customers does a second teller retain across ten branches?
journey: ../journeys/city-branch.yaml

seed: 7
target_wait: 10 min

market:
  months: 12
  branches:
    Branch:
      count: 10
      customers: 3500

set:
  arrivals.volume_factor: 0.29    # 3,500 customers instead of the map's 12,000
  staff.machines.count: 1
  staff.tellers.count: {09:00: 1, 12:00: 2, 15:00: 1}
remove: [staff.tellers.shifts]    # the count of open windows replaces them

options:
  Today: {}

  Two tellers all day:
    set:
      staff.tellers.count: {09:00: 2}    # replaces the whole timetable

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 十家网点都全天安排两位柜员，能多留住多少客户？
    names:
      A city: 一座城市
      Today: 现状
      Two tellers all day: 全天两位柜员
      Branch: 网点
