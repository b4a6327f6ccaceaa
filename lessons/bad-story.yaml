# yaml-language-server: $schema=../schemas/lesson.json
#
# The effect of negative word of mouth. The crowd outside shows the people who hear a bad story that evening,
# not the customers who left. The year compares the two-window branch with and without bad stories.
#   journeysim teach lessons/bad-story.yaml

lesson: A bad story
journey: ../journeys/city-branch.yaml
seed: 35
ask: At lunch only two windows are open. How many more people hear a bad story about us tonight?
guesses:
  - about 5
  - about 15
  - about 50
  - about 500
right: 3

today:
  name: Four windows at lunch
changed:
  name: Two windows at lunch
  set:
    staff.tellers.shifts:           # a one-hour break each, with no relief staff
      full day:
        people: 4
        on: mon-fri
        hours: 09:00-17:00
        break: 60 min
        between: 12:00-14:00
  remove: [staff.tellers.shifts.lunch help]
show:
  from: 09:00
  until: 17:30
  seconds: 15
  pile: told_bad

reveal: "{difference:gave_up} more gave up. {difference:told_bad} more heard a bad story."
typical: >-
  On a typical day {median:told_bad:today} people hear a bad story.
  With two windows at lunch: {median:told_bad:changed}.
market:
  customers: 12000
  months: 12
year_ask: Two windows at lunch, all year. How many customers do bad stories alone cost us?
year_right: 1
year: >-
  Hardly anybody leaves over one story. {difference:told_bad} stories:
  about {difference:customers_end} fewer customers.
say:
  - Service training says that a dissatisfied customer tells eight to ten people. How many did Mei tell?
  - Most of those who heard it were not here today. What do they think of us now?
then: complaints
expect:
  told_bad:
    difference_at_least: 33
    difference_at_most: 85
  gave_up:
    ratio_at_least: 2
