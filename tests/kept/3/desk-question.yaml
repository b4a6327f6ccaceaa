scenario: What a wait does
extends: desk.yaml
ask: [satisfaction by wait]
