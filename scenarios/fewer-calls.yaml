# yaml-language-server: $schema=../schemas/scenario.json
#
# One mortgage takes 6 contacts. Which of them could be avoided? The metrics to watch are contacts_per_case
# and days_to_resolution_mean, which count a case on the day of its last contact.
#   journeysim run scenarios/fewer-calls.yaml

scenario: Fewer calls
description: Which change saves the most calls and days per mortgage?
journey: ../journeys/six-calls.yaml

seed: 7
target_wait: 3 min

options:
  Today: {}

  Checklist with the offer:
    description: A personal checklist of documents halves the number of incomplete applications.
    # Assumption: this halves the incomplete files at the first check and has no effect on later checks.
    set:
      touchpoints.file_check.next.incomplete_self_employed.probability: 0.4
      touchpoints.file_check.next.incomplete.probability: 0.304

  Copies into the file at once:
    description: Customers upload their documents, so only 2% of copies are lost.
    set:
      touchpoints.missing_call.next.copy_lost.probability: 0.02

  Reminder in time:
    description: The reminder is sent before the deadline instead of after it.
    # Assumption: calls caused by a late reminder fall to 20% of today's level.
    set:
      touchpoints.missing_call.next.reminder_too_late.probability: 0.053

  All three:
    set:
      touchpoints.file_check.next.incomplete_self_employed.probability: 0.4
      touchpoints.file_check.next.incomplete.probability: 0.304
      touchpoints.missing_call.next.copy_lost.probability: 0.02
      touchpoints.missing_call.next.reminder_too_late.probability: 0.053

  Third file checker:
    # This shortens the wait for a file check by minutes, but the delays of weeks arise elsewhere.
    set:
      staff.file_checkers.count: 3

labels:                           # shown with --lang zh; commands and data files keep the names above
  zh:
    description: 哪种办法最能减少联系次数？哪种最能缩短天数？
    names:
      Fewer calls: 少打几次电话
      Today: 现状
      Checklist with the offer: 随方案附材料清单
      Copies into the file at once: 复印件直接入档
      Reminder in time: 及时提醒
      All three: 三项一起做
      Third file checker: 增加第三位审核员
    descriptions:
      Checklist with the offer: 为这位客户列出所需材料；材料不全的申请减少一半。
      Copies into the file at once: 客户自己上传复印件；每五十份丢失一份。
      Reminder in time: 在到期之前提醒，而不是过期之后。
