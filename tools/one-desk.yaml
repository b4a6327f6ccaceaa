# A tiny map for trying `explore -o`, which simulates a year for every setting of the map's sliders.
journey: One desk
currency: EUR
hours: {mon: 09:00-11:00}
segments:
  regular: {share: 1, margin_per_year: 300, patience: 15 min}
arrivals: {per_hour: 6}
staff:
  clerks: {count: 1, cost_per_hour: 30}
touchpoints:
  desk: {served_by: clerks, service_time: 6 min}
