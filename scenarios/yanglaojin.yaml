# yaml-language-server: $schema=../schemas/scenario.json
#
# 每月十五日发养老金，老年客户一早就来取现金。这里只模拟发放日：先按假设改客流，再比较几种办法。
# 请把假设换成贵行的数字：叫号机里有发放日的取号数和老年客户的比例。
#   journeysim run yanglaojin

scenario: 养老金发放日
description: 每月十五日发养老金，老年客户一早来取现金，柜台前排起长队。怎样安排最有效？
journey: ../journeys/wangdian.yaml

start_date: 2027-01-15
replications: 30
seed: 7
target_wait: 10 min

set:
  # 假设：开门时门口已有三十人；连同他们，上午的客流是平日的两倍左右，下午与平日相同。
  queues.门口.start_with: {touchpoint: 迎宾取号, count: 30}
  arrivals.per_hour: {09:00: 60, 10:00: 58, 11:30: 55, 13:30: 36, 15:30: 28}
  # 假设：平日每五六位客户中有一位老年客户，发放日接近一半，多数取现金。
  segments.普通客户.share: 0.47
  segments.老年客户.share: 0.45
  segments.贵宾客户.share: 0.08
  needs.存取现金.share.老年客户: 0.85
  needs.转账汇款.share.老年客户: 0.1
  needs.投资理财.share.老年客户: 0.04
  needs.外币兑换.share.老年客户: 0.01
remove:
  - arrivals.day_of_week          # 发放日不分星期几

options:
  照常安排: {}

  上午加开一个窗口:
    description: 多排一位柜员，九点到十二点。
    set:
      staff.柜员.shifts.弹性窗口:
        people: 1
        on: every day
        hours: 09:00-12:00

  贵宾室柜员支援柜台:
    description: 贵宾室柜员没有贵宾客户时，也叫柜台的号。
    set:
      staff.贵宾室柜员.serves: [贵宾队, 柜台队]

  上午加派一位大堂经理:
    # 假设：有人在旁边辅导，用智能柜员机的老年客户由四分之一增加到近一半。
    description: 九点到十二点多一位大堂经理，辅导老年客户使用智能柜员机。
    set:
      staff.大堂经理.shifts.辅导:
        people: 1
        on: every day
        hours: 09:00-12:00
      touchpoints.迎宾取号.next.老年客户分流.to: {自助办理: 0.45, 柜台办理: 0.55}

  加一台智能柜员机:
    description: 由四台增加到五台。
    set:
      staff.智能柜员机.count: 5
