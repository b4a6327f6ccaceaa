# yaml-language-server: $schema=../schemas/scenario.json
#
# A journey map with stages and notes. The old scanner rejects four IDs in ten, and those customers wait for
# the manager or go home. All figures are made up, and the branch's other business is left out.
#   journeysim draw open-an-account --slide --compare "New scanner" -o journey.png

scenario: Does a new ID scanner pay off?
description: Where does opening an account go wrong, and does fixing it pay off?
journey:
  journey: Opening an account
  currency: EUR
  arrivals: {per_hour: {09:00: 1, 12:00: 3, 14:00: 1}}    # 12 a day, for current and savings accounts
  patience: 15-45 min
  margin_per_year: 300
  staff:
    greeter: 1
    advisers: {count: 2, attentive_share: 95%}
    scanner: {count: 1, kind: machine}
    manager: {count: 1, attentive_share: 95%}
    card printer: {count: 1, kind: machine}
  touchpoints:                    # stages and notes are only drawn, and change no result
    welcome:
      stage: Arrive
      action: Asks for an adviser
      thought: Will this take long?
      served_by: greeter
      service_time: 1 min
      kano: attractive            # a courtesy, which can only please
      next: advice
    advice:
      stage: Apply
      action: Compares accounts
      thought: This one looks right
      pain_point: Queues at lunchtime
      opportunity: Offer bookings
      served_by: advisers
      service_time: 20 min
      next: form
    form:
      stage: Apply
      action: Types in her details
      thought: Easy enough
      channel: self-service
      service_time: 3 min
      next: ID scan
    ID scan:
      stage: Verify
      action: Scans her passport
      thought: Rejected? But why?
      pain_point: 4 in 10 scans fail
      opportunity: Replace the scanner
      served_by: scanner
      service_time: 2 min
      failure_rate: 40%
      if_failed: {recheck: 80%, leave: 20%}
      next: contract
    recheck:
      stage: Verify
      action: Sees the manager
      thought: Sorted out at last
      pain_point: Manager is hard to find
      opportunity: Approve remotely
      served_by: manager
      queue: {extra_wait: 3 min}  # to fetch the manager
      service_time: 4 min
      next: contract
    contract:
      stage: Get started
      action: Signs on a tablet
      thought: Nearly there
      service_time: 2 min
      next: card
    card:
      stage: Get started
      action: Collects her card
      thought: Printed on the spot!
      served_by: card printer
      service_time: 2 min
      next: app
    app:
      stage: Get started
      action: Logs in with help
      thought: Ready to go
      served_by: greeter
      service_time: 3 min
      kano: attractive
market: {customers: 8000, months: 12}
options:
  Today: {}
  New scanner:
    set: {touchpoints.ID scan.failure_rate: 5%}
    cost_once: 6000

labels:                           # shown with --lang zh
  zh:
    description: 开户卡在哪一步？解决它划算吗？
    names:
      Does a new ID scanner pay off?: 换一台证件扫描仪划算吗？
      Opening an account: 开户
      Today: 照常安排
      New scanner: 换新扫描仪
      greeter: 大堂经理
      advisers: 客户经理
      scanner: 扫描仪
      manager: 运营主管
      card printer: 发卡机
      Arrive: 到店
      Apply: 申请
      Verify: 核验身份
      Get started: 开通使用
      welcome: 迎宾
      advice: 咨询
      form: 填单
      ID scan: 扫描证件
      recheck: 人工复核
      contract: 签约
      card: 领卡
      app: 手机银行
      self-service: 自助
      Will this take long?: 要很久吗？
      This one looks right: 这个适合我
      Easy enough: 还算简单
      Rejected? But why?: 怎么没通过？
      Sorted out at last: 总算解决了
      Nearly there: 快办完了
      Printed on the spot!: 当场就拿到！
      Ready to go: 可以用了
      Queues at lunchtime: 午间要排队
      4 in 10 scans fail: 四成扫描失败
      Manager is hard to find: 主管不好找
      Offer bookings: 开放预约
      Replace the scanner: 更换扫描仪
      Approve remotely: 改为远程授权
    actions:
      welcome: 说明来意
      advice: 挑选账户
      form: 录入信息
      ID scan: 放上身份证
      recheck: 请主管核对
      contract: 在平板上签字
      card: 领取银行卡
      app: 首次登录
