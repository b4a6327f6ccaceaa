"""The smallest map and scenario on which every command works."""

MAP = """\
journey: Smallest
hours: {open: 09:00, close: 10:00}
segments: {all: {share: 1, margin_per_year: 100, patience: {constant: 20 min}}}
needs: {any: {share: 1, start: counter}}
arrivals: {per_hour: 12}
staff: {tellers: {count: 2, serves: [line], cost_per_hour: 50}}
queues: {line: {}}
touchpoints: {counter: {stage: Serve, queue: line, service_time: {constant: 6 min}}}
"""
SCENARIO = """\
scenario: Smallest
journey: map.yaml
replications: 2
options: {Today: {}, One more: {set: {staff.tellers.count: 3}}}
"""
