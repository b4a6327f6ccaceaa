# Benchmark model B: a branch with 2 customer classes, abandonment and about 1,000 arrivals a day.
journey: Greeter, kiosks, tellers and advisers
hours:
  open: 09:00
  close: 17:00

segments:
  regular:
    share: 0.8
    priority: 2
    patience:
      exponential:
        mean: 20 min
  vip:
    share: 0.2
    priority: 1
    patience:
      exponential:
        mean: 12 min

needs:
  banking:
    share: 1
    start: greeter

arrivals:
  per_hour:
    09:00: 90
    10:00: 120
    12:00: 170
    14:00: 130
    16:00: 100

staff:
  greeters:
    count: 1
    serves: [door]
  kiosks:
    count: 4
    serves: [kiosk_line]
    kind: machine
  tellers:
    count: 6
    serves: [teller_line]
  advisers:
    count: 3
    serves: [adviser_line]

queues:
  door:
    discipline: priority
  kiosk_line:
    discipline: priority
  teller_line:
    discipline: priority
  adviser_line:
    discipline: priority

touchpoints:
  greeter:
    stage: Arrive
    queue: door
    service:
      exponential:
        mean: 18 s
    next:
      - to:
          kiosk: 0.4
          teller: 0.6
  kiosk:
    stage: Transact
    channel: self-service
    queue: kiosk_line
    service:
      exponential:
        mean: 3 min
    next:
      - to: adviser
        probability: 0.3
      - to: leave
  teller:
    stage: Transact
    queue: teller_line
    service:
      exponential:
        mean: 3.5 min
    next:
      - to: adviser
        probability: 0.3
      - to: leave
  adviser:
    stage: Advise
    queue: adviser_line
    service:
      exponential:
        mean: 3.4 min
