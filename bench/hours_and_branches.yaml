# Options that change which customers arrive, for `python -m bench.precision`.
scenario: Hours and branches
journey: city-branch
start_date: 2027-01-04
seed: 7
market:
  months: 12
  branches:
    Centre: {customers: 3000}
    Station: {customers: 3000}
set:
  arrivals.volume_factor: 0.25
  staff.machines.count: 1
  staff.tellers.count: 2
options:
  Today: {}
  Close an hour earlier: {set: {hours.close: "16:00"}}
  Close one of two branches: {set: {branches.Station.arrivals.volume_factor: 0}}
