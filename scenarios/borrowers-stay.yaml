# yaml-language-server: $schema=../schemas/scenario.json
#
# Applicants withdraw while they wait a week for a loan decision, and borrowers switch banks half as often as
# other customers. A faster decision therefore earns on the extra loans and on the customers whom they keep.
#   journeysim run scenarios/borrowers-stay.yaml
# To see what the loans alone are worth, add --set market.states.Borrower.churn_factor=1
#
# Every number is an assumption. docs/how-to/states.md explains the keys.

scenario: Borrowers stay longer
description: Does a loan decision on the next day pay off, if borrowers are less likely to leave?

journey:
  journey: Branch with personal loans
  currency: EUR
  hours: {mon-fri: 09:00-17:00}
  arrivals: 40 per day
  segments:
    customers: {share: 1, margin_per_year: 400, patience: 20 min}
  needs:
    everyday: {share: 0.9, start: counter}
    loan: {share: 0.1, start: apply}
  outcomes:
    paid out: {kind: success, value: 200}     # present value of a loan's interest, after funding and risk
    declined: {kind: loss, score: -0.6}
  staff:
    tellers: {count: 1, cost_per_hour: 35}
    advisers: {count: 1, cost_per_hour: 45}
  touchpoints:
    counter: {served_by: tellers, service_time: 5 min, next: [{to: leave}]}
    apply:
      served_by: advisers
      service_time: 25 min
      next:
        - name: decision
          to: offer
          after: 5 working days
          patience: {exponential: {mean: 18 days}}   # other lenders decide sooner
    offer:
      channel: app
      service_time: 5 min
      next:
        - {to: leave, outcome: declined, probability: 0.2}
        - {to: leave, outcome: paid out}

seed: 7

market:
  customers: 8000
  months: 36
  churn_per_year: 0.12
  states:
    Borrower: {outcomes: [paid out], months: 36, initial_share: 0.16, churn_factor: 0.5}

options:
  Today: {}

  Decide the next day:
    description: A scoring service decides on the next working day instead of after five.
    cost_per_year: 40000
    set: {touchpoints.apply.next.decision.after: 1 working day}

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 如果贷款客户更不容易流失，次日完成审批划算吗？
    names:
      Borrowers stay longer: 贷款客户留得更久
      Branch with personal loans: 办理个人贷款的网点
      Today: 现状
      Decide the next day: 次日审批
      Borrower: 贷款客户
      customers: 个人客户
      everyday: 日常业务
      loan: 贷款
      paid out: 已放款
      declined: 未获批准
      tellers: 柜员
      advisers: 客户经理
      counter: 柜台
      apply: 申请
      offer: 告知结果
      decision: 等候审批
      app: 手机银行
    descriptions:
      Decide the next day: 借助评分服务，审批由五个工作日缩短到一个工作日。
