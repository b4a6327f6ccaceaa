# What a row of the short answer can show, in the order of the table. The keys are metrics, except `unserved_fraction`,
# `acquired_by_word_of_mouth`, `volume_per_day` and `staff_hours_per_year`, which rows.py derives.
#
#   link     the link of the chain to which the row belongs
#   unit     share, minutes, days, number or count; a yearly count is a total over the horizon, shown per year
#   better   1 if more is better, -1 if less is; omitted if neither is
#   floor    added to the level when changes are ranked, so that halving a trifle is no large change (assumption)
#   scopes   the places that can have a row; `month` is a single month of the horizon
#   base     the metric over which the figure is taken; a figure that moves less than its base only reflects the base
#   echoes   the measure from which this one follows; it needs a row only if it moves more, or the other way
#   label    the row's label, with {place}, {target} and {months}
#   subject  the singular subject of a sentence

wait_mean_min:
  link: waiting
  unit: minutes
  better: -1
  floor: 2
  scopes: [all, touchpoint, segment, day, changed_days, branch, half_hour]
  label: {en: "mean wait{place}, min", zh: "{place}平均等候，分钟"}
  subject: {en: "the mean wait{place}", zh: "{place}平均等候"}
wait_within_target_fraction:
  link: waiting
  unit: share
  better: 1
  floor: 30
  scopes: [all, changed_days]
  label: {en: "served within {target}{place}", zh: "{place}{target}内受理"}
  subject: {en: "the share served in time{place}", zh: "{place}按时受理的比例"}
unserved_fraction:
  link: waiting
  unit: share
  better: -1
  floor: 10
  scopes: [all]
  label: {en: "left unserved", zh: "未获服务"}
  subject: {en: "the share left unserved", zh: "未获服务的比例"}
callback_fraction:
  link: waiting
  unit: share
  floor: 10
  scopes: [all]
  label: {en: "called back", zh: "回呼"}
  subject: {en: "the share called back", zh: "回呼的比例"}
callback_wait_mean_min:
  link: waiting
  unit: minutes
  better: -1
  floor: 30
  scopes: [all]
  label: {en: "wait for a callback, min", zh: "等候回呼，分钟"}
  subject: {en: "the wait for a callback", zh: "等候回呼的时间"}
backlog_mean:
  link: waiting
  unit: number
  better: -1
  floor: 30
  scopes: [work]
  label: {en: "files waiting{place}", zh: "{place}积压件数"}
  subject: {en: "the backlog{place}", zh: "{place}积压件数"}
visits_per_day:
  link: journey
  unit: number
  scopes: [all]
  base: customers_end
  label: {en: "visits a day", zh: "每天到店人次"}
  subject: {en: "the daily number of visits", zh: "每天到店人次"}
volume_per_day:
  link: journey
  unit: number
  floor: 2
  scopes: []
  label: {en: "daily volume{place}", zh: "{place}每天业务量"}
  subject: {en: "the daily volume{place}", zh: "{place}每天业务量"}
failed_fraction:
  link: journey
  unit: share
  better: -1
  floor: 5
  scopes: [all, touchpoint]
  base: served_fraction
  label: {en: "failed visits{place}", zh: "{place}办理失败"}
  subject: {en: "the share of failed visits{place}", zh: "{place}办理失败的比例"}
contacts_per_case:
  link: journey
  unit: number
  better: -1
  scopes: [all, need]
  base: success_fraction
  label: {en: "contacts per case{place}", zh: "{place}每件业务联系次数"}
  subject: {en: "the number of contacts per case{place}", zh: "{place}平均联系次数"}
status_enquiries_per_day:
  link: journey
  unit: number
  better: -1
  floor: 20
  scopes: [all]
  label: {en: "status enquiries a day", zh: "每天进度查询"}
  subject: {en: "the daily number of status enquiries", zh: "每天进度查询次数"}
days_to_success_mean:
  link: journey
  unit: days
  better: -1
  floor: 1
  scopes: [all, need]
  label: {en: "days to success{place}", zh: "{place}成交天数"}
  subject: {en: "the time to success{place}", zh: "{place}成交所需时间"}
days_to_resolution_mean:
  link: journey
  unit: days
  better: -1
  floor: 1
  scopes: [all, need]
  label: {en: "days to close a case{place}", zh: "{place}办结天数"}
  subject: {en: "the time to close a case{place}", zh: "{place}办结所需时间"}
closed_in_time_fraction:
  link: journey
  unit: share
  better: 1
  floor: 10
  scopes: [all]
  label: {en: "cases closed in time", zh: "按时办结率"}
  subject: {en: "the share of cases closed in time", zh: "按时办结率"}
success_fraction:
  link: journey
  unit: share
  better: 1
  floor: 10
  scopes: [all, need]
  label: {en: "success rate{place}", zh: "{place}成交率"}
  subject: {en: "the success rate{place}", zh: "{place}成交率"}
successes_per_day:
  link: journey
  unit: number
  better: 1
  scopes: [all]
  base: customers_end
  label: {en: "successful cases a day", zh: "每天成交数"}
  subject: {en: "the daily number of successful cases", zh: "每天成交数"}
good_visits_fraction:
  link: satisfaction
  unit: share
  better: 1
  floor: 10
  scopes: [all, need, segment]
  label: {en: "satisfied visits{place}", zh: "{place}厅堂满意率"}
  subject: {en: "the share of satisfied visits{place}", zh: "{place}厅堂满意率"}
good_cases_fraction:
  link: satisfaction
  unit: share
  better: 1
  floor: 10
  scopes: [all, need, segment]
  label: {en: "satisfied cases{place}", zh: "{place}全程满意率"}
  subject: {en: "the share of satisfied cases{place}", zh: "{place}全程满意率"}
satisfied_fraction:
  link: satisfaction
  unit: share
  better: 1
  floor: 30
  scopes: [all, month]
  label: {en: "satisfied customers{place}", zh: "{place}满意客户"}
  subject: {en: "the share of satisfied customers{place}", zh: "{place}满意客户的比例"}
complaints:
  link: word_of_mouth
  unit: yearly count
  better: -1
  floor: 50
  scopes: [all]
  base: customers_end
  echoes: told_bad
  label: {en: "complaints a year", zh: "每年投诉"}
  subject: {en: "the yearly number of complaints", zh: "每年投诉数"}
read_bad:
  link: word_of_mouth
  unit: yearly count
  better: -1
  floor: 2000
  scopes: [all]
  base: customers_end
  echoes: told_bad
  label: {en: "public complaints read a year", zh: "每年看到公开投诉"}
  subject: {en: "the yearly number of public complaints read", zh: "每年看到公开投诉的人次"}
rating_stars:
  link: word_of_mouth
  unit: number
  better: 1
  scopes: [all]
  label: {en: "star rating", zh: "星级评分"}
  subject: {en: "the star rating", zh: "星级评分"}
told_bad:
  link: word_of_mouth
  unit: yearly count
  better: -1
  floor: 50
  scopes: [all, month, source_touchpoint]
  base: customers_end
  label: {en: "bad stories heard{place}", zh: "{place}听到负面口碑人次"}
  subject: {en: "the number of bad stories heard{place}", zh: "{place}听到负面口碑人次"}
told_good:
  link: word_of_mouth
  unit: yearly count
  better: 1
  floor: 50
  scopes: [all, month]
  base: visits_per_day
  label: {en: "good stories heard{place}", zh: "{place}听到正面口碑人次"}
  subject: {en: "the number of good stories heard{place}", zh: "{place}听到正面口碑人次"}
retained_fraction:
  link: retention
  unit: share
  better: 1
  scopes: [all, segment, branch]
  label: {en: "retention{place} over {months}", zh: "{place}{months}留存率"}
  subject: {en: "retention{place}", zh: "{place}留存率"}
churn_per_year:
  link: retention
  unit: share
  better: -1
  scopes: [state]
  label: {en: "annual churn{place}", zh: "{place}年流失率"}
  subject: {en: "annual churn{place}", zh: "{place}年流失率"}
acquired:
  link: retention
  unit: yearly count
  better: 1
  floor: 10
  scopes: [all]
  label: {en: "new customers a year", zh: "每年新客户"}
  subject: {en: "the yearly number of new customers", zh: "每年新客户数"}
acquired_by_word_of_mouth:
  link: retention
  unit: yearly count
  scopes: [all]
  label: {en: "  won by word of mouth", zh: "  其中因口碑而来"}
  subject: {en: "the number won by word of mouth", zh: "因口碑而来的客户数"}
customers_end:
  link: retention
  unit: count
  better: 1
  scopes: [all]
  label: {en: "customers after {months}", zh: "{months}后的客户数"}
  subject: {en: "the number of customers", zh: "客户数"}
customers_by_word_of_mouth:
  link: retention
  unit: count
  scopes: [all]
  label: {en: "  change due to word of mouth", zh: "  其中因口碑增减"}
  subject: {en: "the change due to word of mouth", zh: "因口碑增减的客户数"}
staff_hours_per_year:
  link: staff
  unit: count
  floor: 200
  scopes: []
  label: {en: "work{place}, hours a year", zh: "{place}每年工时"}
  subject: {en: "the yearly work{place}", zh: "{place}每年工时"}
utilisation:
  link: staff
  unit: share
  floor: 10
  scopes: []
  label: {en: "busy time{place}", zh: "{place}忙碌时间"}
  subject: {en: "the busy time{place}", zh: "{place}忙碌时间"}
