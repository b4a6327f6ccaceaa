# yaml-language-server: $schema=../schemas/lesson.json
#
# The opening game: each table plans the lunch breaks of four tellers, and the audience plays the customers.
#   journeysim teach

lesson: Who eats at noon?
page: lunch
journey: ../journeys/four-tellers.yaml
changed:
  name: Our lunch
market:
  customers: 12000
  months: 12
say:
  - >-
    Each table makes its own plan. On three, show fingers for person A: one for eleven, two for twelve,
    three for one o'clock, four for two. Then B, C and D.
  - "Count off, and remember your number. Who expects to lose nobody? Stand behind that table."
  - "Doors open: is your number red at your table? Go to the door. What do you see above you?"
  - "The second day: who keeps yesterday's plan, and why?"
  - "Monday: write names below the hours. Who takes two o'clock? The same person every day?"
  - >-
    With one table: each corner of the room plans for one person. Anyone who gives up stands and tells both
    neighbours. H: the other half of the room plans, too. R: the same plans on another day.
then: one-teller-ill
