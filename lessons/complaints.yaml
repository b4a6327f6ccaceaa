# yaml-language-server: $schema=../schemas/lesson.json
#
# Solving every complaint on the same day hardly reduces dissatisfaction, because few dissatisfied customers
# complain to the bank.
#   journeysim teach lessons/complaints.yaml

lesson: Who complains to whom
journey: ../journeys/city-branch.yaml
seed: 19
ask: Every complaint is solved the same day. How many fewer go home dissatisfied?
guesses:
  - hardly any fewer
  - a third fewer
  - half as many
  - almost none left
right: 1

today:
  name: Complaints unsolved
changed:
  name: Complaints solved
  set:
    behaviour.complaints.recovery: fast
show:
  from: 09:00
  until: 17:30
  seconds: 15
  pile: unhappy

reveal: "Only {difference:unhappy} fewer. The others never told us."
typical: >-
  On a typical day {median:grumble:today} complain to friends, {median:complain:today} to us,
  {median:media:today} to everybody.
market:
  customers: 12000
  months: 12
year_ask: Every complaint is solved, all year. How many more customers do we have at the end?
year_right: 2
year: "Every complaint solved: about {difference:customers_end} more customers."
say:
  - "Service training says that nine in ten complain only to friends. It is the same here."
  - A customer who complains to us wants to stay. How do we get the others to tell us?
then: why-they-leave
expect:
  unhappy:
    ratio_at_least: 0.85
    difference_at_most: -2
