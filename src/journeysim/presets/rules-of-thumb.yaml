# The default behaviour, which reproduces the rules of thumb taught in bank service training.
#
# The comment on each line gives the source of the value, or marks it as an assumption. Scores, satisfaction
# and reputation range from -1 to 1. `journeysim assumptions` explains what each parameter means.

behaviour: Rules of thumb
description: The numbers that bank service training teaches. Popular rather than measured.

waiting:
  overestimation: 1.2             # assumption; studies found higher ratios of perceived to actual wait, 1.30 to 1.36, where nothing was done to ease the wait (Stone 2012)
  conditions:                     # factors on the perceived wait, after Maister's (1985) propositions
    occupied: 0.8                 # assumption
    seated: 0.9                   # assumption
    informed: 0.9                 # assumption
    explained: 0.9                # assumption
    fair: 0.95                    # assumption
    comfortable: 0.9              # assumption
    alone: 1.1                    # assumption
    anxious: 1.2                  # assumption
  acceptable:                     # acceptable wait for segments whose map does not give one
    median: 15 min                # assumption; Chinese bank customers say they tolerate 21 min on average (survey, 2007)
    sigma: 0.4                    # assumption
  unnoticed: 1 min                # assumption
  power: 0.88                     # Tversky & Kahneman 1992
  loss_aversion: 2.25             # Tversky & Kahneman 1992
  given_up: -0.6                  # assumption

encounters:
  attentive:                      # quality of an attentive encounter, uniform between low and high
    low: 0.6                      # assumption
    high: 1.0                     # assumption
  indifferent:
    low: 0.05                     # assumption
    high: 0.6                     # assumption
  attentive_share: 0.8            # assumption
  machine: 0.7                    # assumption; it makes customers rate a machine at about 0.2 on a scale of -1 to 1
  failed: -0.8                    # assumption
  nobody: 0.064                   # assumption; on average, a machine causes as much dissatisfaction as typical staff
  linear:                         # scores of the best and the worst quality, by Kano category
    best: 0.7                     # assumption
    worst: -0.8                   # assumption
  attractive:
    best: 0.5                     # assumption
    worst: 0.0                    # customers do not miss an unexpected extra when it is absent (Kano et al., 1984)
  must_be:
    best: 0.5                     # assumption; customers give little credit for a service that they take for granted (Kano et al., 1984)
    worst: -0.9                   # assumption; customers are especially upset when a service that they take for granted is poor

effort:
  contact: 0.1                    # assumption
  handover: 0.02                  # assumption
  failure: 0.05                   # assumption; this penalty is added to the customer's low rating of the failed service itself
  most: 0.5                       # assumption

visits:
  peak: 0.4                       # people judge an experience by its peak and its end (Kahneman et al., 1993), but the weights are an assumption
  end: 0.3                        # assumption
  mean: 0.3                       # assumption: customers judge the whole visit, not only its most intense and last parts
  bad_weight: 2.25                # assumption; people feel losses more strongly than gains (Tversky & Kahneman 1992)
  moment_of_truth: 1.5            # assumption
  disposition_sd: 0.2             # assumption
  mood_sd: 0.15                   # assumption

satisfaction:
  first_visit: 0.6                # assumption; service training teaches that a customer's first impression is decisive
  later_visit: 0.3                # assumption
  downwards: 1.5                  # assumption

ladder:
  enthusiast: 0.6                 # assumption
  active: 0.3                     # assumption
  stable: 0.0                     # assumption
  indifferent: -0.3               # assumption
  freezing_gaps: 2.0              # assumption

telling:
  good_above: 0.2                 # assumption
  bad_below: -0.2                 # assumption
  probability: 0.25               # assumption
  intensity: 0.0                  # assumption: customers talk about mild and strong experiences equally often
  told_bad: 9.0                   # service training teaches that a dissatisfied customer tells 8 to 10 people
  told_good: 4.5                  # service training teaches that customers tell half as many people about a good visit as about a bad one
  dispersion: 0.6                 # TARP (a research firm) found that 13% of dissatisfied customers tell more than 20 people, against a mean of 9
  relay: 0.1                      # assumption

hearing:
  strong: 0.12                    # assumption
  weak: 0.04                      # assumption
  fading: 0.05                    # assumption

complaints:
  grumble: 0.87                   # service training teaches that 85 to 95% of dissatisfied customers only grumble in private
  complain: 0.1                   # service training teaches that 5 to 15% of dissatisfied customers complain (the research firm TARP found 4%)
  media: 0.03                     # service training teaches that 1 to 5% of dissatisfied customers complain publicly
  media_reach: 40                 # assumption
  recovery: unresolved            # assumption
  # The shares are ratios of -ln(retention) in TARP's table, averaged over small and large financial losses.
  harm_left:                      # share of a customer's dissatisfaction that remains
    none: 1.0                     # TARP
    unresolved: 0.73              # TARP (a research firm) compared customer churn after unresolved complaints with churn after ignored ones
    slow: 0.31                    # TARP (a research firm) compared customer churn after resolved complaints with churn after ignored ones
    fast: 0.07                    # TARP (a research firm) compared customer churn after resolved complaints with churn after ignored ones
  lessons: 0.0005                 # assumption; service training teaches that good ideas come from customers' suggestions
  lessons_most: 0.05              # assumption

leaving:                          # annual churn hazards; the mix of reasons depends on customers' experiences
  per_year: unknown               # assumption; if you know the bank's annual churn rate, enter it, for example 0.12
  for_service: unknown            # assumption; if you know the share of the bank's churn that is due to service, enter it, for example 0.4
  died: 0.0016                    # service training teaches that deaths account for 1% of lost customers
  moved: 0.0049                   # service training teaches that 3% of lost customers have moved away
  other_relationships: 0.0068     # service training teaches that 5% of lost customers leave because of personal or business ties elsewhere
  rival: 0.0122                   # service training teaches that 9% of lost customers are won over by competitors
  product: 0.9                    # the value was fitted so that products cause 14% of churn in the city branch example (the share taught in service training)
  indifferent_staff: 0.86         # the value was fitted so that staff and waiting cause 68% of churn in the city branch example (the share taught in service training)
  waiting: 0.6                    # in call centre data from 1999, customers who always hung up while on hold had 1.4 to 2.5 times the odds of leaving the bank
  heard: 0.3                      # assumption; it makes negative word of mouth deter about 4 new customers for every existing customer lost (East et al., 2017)
  usual_heard: 0.137              # assumption: it equals the bank's simulated reputation in the city branch example
  satisfied: 0.8                  # assumption; research shows that satisfied customers stay longer (Bolton 1998)
  usual_satisfied: 0.18           # assumption: in the city branch example, mean satisfaction is 0.13 for lost customers and 0.28 for all customers
  price: 1.7                      # assumption; when banks raised their fees, a third of the customers who left blamed the fees (J.D. Power 2012)
  branch: 1.2                     # assumption; the trade press reports that customers without a convenient branch leave at 3 to 4 times the usual rate
  contagion: 0.8                  # a customer's risk of leaving rises by 80% when a friend leaves (Nitzan & Libai 2011)
  contagion_strong: 1.0           # assumption: close friends and acquaintances have the same influence on churn
  contagion_months: 1.0           # a friend's departure matters most in the first month (Nitzan & Libai 2011), but the rate of decay is an assumption
  newcomer_months: 12             # industry surveys
  newcomer: 2.0                   # in industry surveys, annual churn is 20 to 25% among first-year customers and 15% overall
  spread: unknown                 # assumption; to replace it with an estimate from your own customer records, run `fit --customers`
  pull: 0.5                       # assumption
  pull_if_satisfied: 2.0          # better competitors mostly win customers who are used to good service (Buell et al., 2016), but the size of the effect is an assumption

choosing:
  by_reputation: 0.5              # service training teaches that about half of people choose a bank by its reputation
  by_strength: 0.3                # service training teaches that 30% of people choose a bank for its size
  by_convenience: 0.2             # service training teaches that people who do not choose a bank by reputation or size choose by convenience
  reputation: 6.0                 # assumption
  price: 1.5                      # assumption; people who are choosing a bank respond more to interest rates than to fees (Dick 2008)
  another_time: 0.8               # assumption

money:
  acquisition: 6.0                # service training teaches that winning a customer costs 6 times as much as keeping one (the research firm TARP found 2 to 20 times, depending on the industry)
  retention_share: 0.05           # assumption
  served_share: 0.2               # assumption
  discount: 0.1                   # assumption

survey:                           # results of the bank's own survey, to which the baseline's satisfaction is scaled
  satisfied: unknown              # assumption: unless you enter a surveyed share such as 0.84, customers with a satisfaction of 0 or above count as satisfied
  promoter_score: unknown         # assumption: unless you enter a surveyed NPS (0.33 for 33), promoters have a satisfaction of 0.3 or above and detractors below 0

# The uncertain parameters. In a market, each replication samples its own values from these ranges and uses them for
# all options. Values that a bank enters or measures are not sampled. Parameters under the same name are sampled
# together. Factors on the map's values have a mean of 1, even if their range is not symmetric about 1.
worlds:
  leaving:                        # annual churn rate
    leaving.per_year: 0.03 to 0.2           # CMA 2014: 3%; J.D. Power: 4 to 10%; trade surveys: 13 to 18%
  for_service:                    # share of churn that is due to service
    leaving.for_service: 0.18 to 0.7        # Curinos 2024: 18% name poor service; service training: 68%
  waiting:                        # importance of waiting, compared with indifferent staff, as a cause of churn
    leaving.waiting: 0.6 to 1.9             # spans the ratios in the two presets
  margin:                         # margin of the customers retained or lost, as a factor on the map's margins
    map.margin_per_year: 0.3 to 1.5         # assumption; ICBC 2022: income of 1,169 CNY per personal customer, including inactive ones
  acquisition:                    # customer acquisition cost
    money.acquisition: 2 to 20              # TARP: 2 to 20, depending on the industry
  served:                         # margin lost when a customer abandons the queue
    money.served_share: 0 to 0.4            # assumption
  memory:                         # how long a visit is remembered
    satisfaction.later_visit: 0.15 to 0.5   # assumption
  perception:                     # how long a wait feels
    waiting.overestimation: 1 to 1.5        # Stone 2012: 1.30 to 1.36; 1 means that waits are perceived accurately
  word_of_mouth:                  # strength of word of mouth
    leaving.heard: 0 to 0.6                 # assumption
    telling.probability: 0.1 to 0.5         # assumption
    hearing.strong: 0.05 to 0.25            # assumption
    hearing.weak: 0.02 to 0.08              # assumption
    leaving.contagion: 0 to 0.8             # Nitzan & Libai 2011: 0.8
    market.word_of_mouth.threshold.retold: 0.02 to 0.1          # assumption
    market.word_of_mouth.reviews.posted: 0.003 to 0.03          # assumption
    market.word_of_mouth.reviews.half_life_months: 18 to 6      # assumption
    market.word_of_mouth.reviews.per_star: 0 to 0.5             # Luca 2011: no effect for chains, 5 to 9% of revenue for independents; the upper end is an assumption
  nobody:                         # dissatisfaction with having no employee to talk to
    encounters.nobody: 0 to 0.32            # Buell et al. 2010: no effect; Scherer et al. 2015, Reinders et al. 2008: some effect
  satisfaction:                   # how much longer satisfied customers stay
    leaving.satisfied: 0 to 1.6             # Bolton 1998 for the direction; the size is an assumption
  recovery:                       # effectiveness of service recovery, and the share of customers who complain
    complaints.complain: 0.15 to 0.04       # service training: 5 to 15%; TARP: 4%
    complaints.grumble: 0.82 to 0.93        # the remaining customers
    complaints.harm_left.fast: 0.07 to 0.5  # TARP: nearly all the harm is undone; De Matos et al. 2007: about half
    complaints.harm_left.slow: 0.31 to 0.8  # same sources as for fast recovery
    complaints.harm_left.unresolved: 0.73 to 0.8      # same sources as for fast recovery
  arrivals:                       # demand, as a factor on the map's arrivals
    map.arrivals: 0.9 to 1.1                # assumption, used if arrivals were not counted
  service:                        # service times, as a factor on the map's service times
    map.service: 0.9 to 1.1                 # assumption, used if service times were not measured
  offer:                          # how much prices and distances matter to customers
    leaving.price: 0.7 to 4                 # assumption; no study tracks customers through a price rise of known size
    choosing.price: 0.5 to 3                # assumption
    leaving.branch: 0.4 to 1.4              # trade press: 3 to 4 times the usual rate; the lower end is an assumption
