# A scenario with your bank's own churn. It holds the estimates that do not belong in a behaviour file.
# Put your own options in place of the last one.
# The branch, its number of customers and their margin are examples: replace them with your own.
scenario: Our own churn
journey: four-tellers
behaviour: behaviour-1.3.yaml
set:
  segments.customer.margin_per_year: 900
market:
  customers: 8000
options:
  Today: {}
  One more in tellers:
    set:
      staff.tellers.count: "+1"
# Checksum 5fde63c4: once you edit this file, fit-churn leaves it alone.
