# yaml-language-server: $schema=../schemas/scenario.json
#
# A video of a dispute at the counter goes viral. The baseline is to say nothing, and "No video" shows
# what the video costs. The sizes of the events and of the response are assumptions, and so is the way news
# spreads: the variants check whether the answer holds if people believe only what several friends say.
#   journeysim run scenarios/viral-video.yaml

scenario: Viral video
description: What does a viral video cost us, and is it worth responding?
journey: ../journeys/city-branch.yaml

seed: 7
replications: 8                   # each variant is a run of its own
target_wait: 10 min

market:
  customers: 12000                # of about 34,000 people in the town
  months: 36
  churn_per_year: {regular: 0.08, vip: 0.08}
  word_of_mouth:
    reviews: {rating: 4.1, count: 150}
  events:
    Video:
      date: 2027-03-10
      story: bad
      reach: 8000                 # viewers who live in the town
      retold: 0.1                 # 1 in 10 passes it on in the next month
      severity: 0.3               # 0 is a mild story, and 1 the gravest news

options:
  Say nothing: {}

  Apologise and reply:
    description: The manager apologises in the local media, and staff answer bad reviews for a year.
    cost_once: 20000
    set:
      market.events.Apology:
        date: 2027-03-12
        story: good
        reach: 6000
        retold: 0.02
        severity: 0.1             # good news raises the satisfaction of customers who hear it
      market.programmes.Replies:
        stars: 1                  # the author of a review of 1 or 2 stars adds one
        up_to_stars: 2
        from: 2027-03-10
        until: 2028-02-29
        cost_each: 50

  No video:
    compare_only: true
    description: The video is never posted.
    remove: [market.events.Video]

variants:
  As assumed: {}

  Sceptical town:
    set:
      market.word_of_mouth.model: threshold   # people believe only what two contacts tell them

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 一段负面视频热传会带来多大损失？值得回应吗？
    names:
      Viral video: 负面视频热传
      Say nothing: 不作回应
      Apologise and reply: 致歉并回复差评
      No video: 没有这段视频
      As assumed: 按原假设
      Sceptical town: 居民不轻信
    descriptions:
      Apologise and reply: 行长通过本地媒体公开致歉，员工在一年内逐条回复差评。
      No video: 这段视频从未发布。
