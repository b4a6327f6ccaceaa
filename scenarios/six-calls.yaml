# yaml-language-server: $schema=../schemas/scenario.json
#
# "One mortgage took me six phone calls." How do 6 contacts affect a customer, compared with 1?
# fewer-calls.yaml looks at how to avoid contacts; this scenario shows how many customers they cost.
#   journeysim run scenarios/six-calls.yaml

scenario: Six contacts against one talk
description: How many customers do six contacts per mortgage cost, compared with one meeting?
journey: ../journeys/six-calls.yaml

seed: 7
target_wait: 3 min

market:
  # Assumption: 30 applications a day come from 20,000 households who borrow, move or refinance.
  customers: 20000
  months: 12
  # Customers visit about once in 3 years, so their satisfaction needs that long to reach a steady state.
  warm_up_months: 36

options:
  Six contacts:
    description: Applications are handled as they are today.

  One long talk:
    # Assumption: 90% bring all documents to one 45-minute meeting; the others proceed as today. Phone and
    # file-check staffing is unchanged, because earlier applications continue in the old way for months.
    description: Customers bring all their documents to a single meeting.
    set:
      staff.advisers.count: {08:00: 8, 15:00: 7}
      touchpoints.application.service_time: {gamma: {mean: 45 min, cv: 0.4}}
      touchpoints.application.next:
        - {name: all_at_once, to: leave, outcome: signed, probability: 0.9}
        - name: question
          to: asks_about_offer
          probability: 0.264
          after: {lognormal: {median: 1.61 days, sigma: 1.04}}
        - to: file_check
          after: {lognormal: {median: 7.42 days, sigma: 0.69}}

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 与一次长谈相比，办一笔房贷联系六次会多流失多少客户？
    names:
      Six contacts against one talk: 联系六次还是一次谈完
      Six contacts: 联系六次
      One long talk: 一次谈完
      all_at_once: 当场办妥
    descriptions:
      Six contacts: 与现状相同。
      One long talk: 带齐全部材料，一次长谈办完。
