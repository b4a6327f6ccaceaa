# Benchmark model A: an M/M/5 queue at 90% utilisation, open 24 hours a day.
journey: Five tellers around the clock
hours:
  open: 00:00
  close: 24:00

segments:
  customer:
    share: 1

needs:
  cash:
    share: 1
    start: teller

arrivals:
  per_hour: 450

staff:
  tellers:
    count: 5
    serves: [line]

queues:
  line: {}

touchpoints:
  teller:
    queue: line
    stage: Transact
    service:
      exponential:
        mean: 0.6 min
