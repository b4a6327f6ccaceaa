# yaml-language-server: $schema=../schemas/journey.json
#
# A single queue with 4 tellers, used in the game "Who eats at noon?" (journeysim teach who-eats-at-noon). It
# is the counter of city-branch.yaml on its own, with the same arrivals and patience. In that map, 65% of
# walk-in customers reach the counter. Here, all of them have the service time for cash. Sources are listed in
# city-branch.yaml. Numbers marked "assumption" are ours.

journey: Four tellers
description: Four tellers serve a single queue in order of arrival.
currency: CNY
assumed: [arrivals, service]      # not measured: sampled in each replication of a market

hours:
  open: 09:00
  close: 17:00
  at_close: serve                 # customers who are inside at closing time are served

segments:
  customer:
    share: 1
    patience: {lognormal: {median: 19.4 min, sigma: 0.4}}
    acceptable_wait: {lognormal: {median: 15 min, sigma: 0.4}}

needs:
  cash: {share: 1, start: counter}

arrivals:
  volume_factor: 0.65             # the share of the city branch's walk-ins who reach the counter
  per_hour:
    09:00: 37.1
    10:00: 32.2
    11:00: 41.6
    12:00: 46.2
    13:00: 45.6
    14:00: 42.2
    15:00: 37.9
    16:00: 18.1
  day_of_week: {sat: 0, sun: 0}   # assumption: open Monday to Friday, with equal demand each day

staff:
  tellers:
    count: 4                      # no lunch breaks yet: planning them is the task in the game
    serves: [line]
    attentive_share: 80%

queues:
  line:
    waiting_conditions: [seated, informed]    # assumption: numbered tickets and a display

touchpoints:
  counter:
    stage: Transact
    action: Queues and sees a teller
    channel: counter
    queue: line
    service_time: {gamma: {mean: 5 min, cv: 0.7}}
    blame: staff
    moment_of_truth: true

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 四个窗口，排一条队，先到先办。
    names:
      Four tellers: 四位柜员
      customer: 全部客户
      cash: 现金和转账
      tellers: 柜员
      line: 柜台队
      Transact: 办理
      counter: 柜台
    actions:
      counter: 排队后到柜台办理
