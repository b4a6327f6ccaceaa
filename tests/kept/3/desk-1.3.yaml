scenario: A desk in 1.3
extends: desk.yaml
ask: [service level, wait by hour]
