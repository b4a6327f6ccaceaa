scenario: Variants in 1.3
extends: market-1.3.yaml
variants:
  As assumed: {}
  Sceptical town:
    set: {market.word_of_mouth.model: threshold}
