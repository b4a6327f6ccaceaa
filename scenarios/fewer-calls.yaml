# yaml-language-server: $schema=../schemas/scenario.json
#
# One mortgage takes 6 contacts. Which of them could be avoided? Look first at contacts_per_case and
# days_to_resolution_mean. A case is counted on the day of its last contact.

scenario: Fewer calls
description: Which remedy spares most contacts, and which most days?
journey: ../journeys/six-calls.yaml

first_day: 2027-01-04
days: 250                         # nearly 10 months, open Monday to Saturday
replications: 5
seed: 7
target_wait: 3 min

options:
  Today: {}

  Checklist with the offer:
    description: A list of papers, made for this customer; half as many files come in incomplete.
    # Assumption: this halves the incomplete files at the first check and has no effect on later checks.
    set:
      touchpoints.file_check.next.incomplete_self_employed.probability: 0.4
      touchpoints.file_check.next.incomplete.probability: 0.304

  Copies into the file at once:
    description: Customers upload copies themselves; one in fifty is lost.
    set:
      touchpoints.missing_call.next.copy_lost.probability: 0.02

  Reminder in time:
    description: A reminder before the date, not after it.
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
