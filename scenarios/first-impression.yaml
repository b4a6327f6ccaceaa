# yaml-language-server: $schema=../schemas/scenario.json
#
# First impressions matter: the greeting in each visit, and a new customer's first visit. What is a good
# greeter worth, and how much of that value comes from first visits?
#   journeysim run scenarios/first-impression.yaml

scenario: First impression
description: What is a warm greeting worth, especially on a customer's first visit?
journey: ../journeys/city-branch.yaml

seed: 7
target_wait: 10 min

market:
  customers: 12000
  months: 12

options:
  Today: {}

  Warm greeting:
    description: The greeter smiles and gives the right directions in 95% of visits.
    cost_per_year: 1500           # assumption: training
    set:
      staff.greeters.attentive_share: 0.95

  Cold greeting:
    compare_only: true
    description: Only 20% of greetings are attentive.
    set:
      staff.greeters.attentive_share: 0.2

  Any visit counts the same:
    compare_only: true
    # A thought experiment that changes customer behaviour, not the branch: first visits are not special.
    description: As today, but a first visit affects satisfaction no more than any other.
    set:
      behaviour.satisfaction.first_visit: 0.3

  Cold, and any visit counts the same:
    compare_only: true
    set:
      staff.greeters.attentive_share: 0.2
      behaviour.satisfaction.first_visit: 0.3

contrasts:
  Cold greetings on first visits:
    of: [Cold greeting, Today]
    less: ["Cold, and any visit counts the same", Any visit counts the same]

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 一声热情的问候值多少钱？客户第一次到店时呢？
    names:
      First impression: 第一印象
      Today: 现状
      Warm greeting: 热情问候
      Cold greeting: 冷淡问候
      Any visit counts the same: 每次到店同等重要
      Cold, and any visit counts the same: 冷淡问候（每次到店同等重要）
      Cold greetings on first visits: 首次到店遇冷的影响
    descriptions:
      Warm greeting: 二十次里有十九次，大堂经理抬头微笑，指引准确。
      Cold greeting: 五次问候里只有一次用心。
      Any visit counts the same: 与现状相同，但第一次到店对满意度的影响不比其他各次大。
