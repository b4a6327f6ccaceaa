scenario: A market in format 4
extends: ../3/market-1.3.yaml
