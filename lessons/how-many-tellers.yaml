# yaml-language-server: $schema=../schemas/lesson.json
#
# What queue times do: the shortest and the longest queue of the scenario how-many-tellers. It has a branch
# of its own, so it stands apart from the session's lessons.
#   journeysim teach how-many-tellers

lesson: How many tellers?
journey:
  journey: Market Square
  currency: EUR
  hours: {mon-fri: 09:00-12:00}
  arrivals: 27 per hour
  patience: 20-60 min
  margin_per_year: 300
  staff: {tellers: {count: 6, cost_per_hour: 25}}
  touchpoints:
    counter: {served_by: tellers, service_time: 8 min}
seed: 145
ask: Three tellers instead of six. How many more go home dissatisfied?
guesses:
  - twice as many
  - five times as many
  - eight times as many
  - twelve times as many
right: 2

today:
  name: 6 tellers
changed:
  name: 3 tellers
  set:
    staff.tellers.count: 3
show:
  from: 09:00
  until: 13:00
  seconds: 30
  pile: unhappy

reveal: >-
  {ratio:unhappy} times as many go home dissatisfied, as the mean wait grows by
  {difference:wait_mean_min} min.
typical: >-
  Dissatisfied on a typical day: {median:unhappy:today} with six tellers and {median:unhappy:changed} with
  three.
market:
  customers: 3000
  months: 12
year_ask: Three tellers all year. How many fewer customers do we have at the end?
year_right: 3
year: "Three tellers all year: about {difference:customers_end} fewer customers."
say:
  - The same customers come to both branches. Watch the line on the right.
  - The three tellers hardly pause, but customers come faster than they can serve them.
  - "On a typical day, {median:gave_up:changed} more give up before their turn."
expect:
  unhappy:
    ratio_at_least: 4
    ratio_at_most: 6
