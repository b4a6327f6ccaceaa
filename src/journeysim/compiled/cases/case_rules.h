/* Inputs and results of the compiled scheduler of open cases; see branch/cases/compiled_scheduler.py.
 *
 * An option can change the map while cases are open. Steps, queues, needs, groups and outcomes therefore have *ids*,
 * which stay the same through a run. A field that ends in `_number` is an index into one map instead. */
#ifndef CASE_RULES_H
#define CASE_RULES_H

#include "../branch/branch_day.h"

#define MINUTES_PER_DAY 1440.0
#define DELAY_RATIO_SCALE 1048576.0
#define MAX_WAIT_DAYS 1e7 /* a later event never happens, and its tick could overflow */
enum { MAX_WARM_UP_DAYS = 3 * 366 };

static inline int compare(int64_t one, int64_t other) { return (one > other) - (one < other); }

/* Returns the draw id that all visits of a case share; see ArrivalArrays.address_cases. */
static inline DrawId address_case(int64_t case_id, uint32_t replication) {
    return (DrawId){(uint32_t)case_id, 0, (uint32_t)(case_id >> 42), replication};
}

/* A routing rule that begins a wait, as in `FollowUp`. */
typedef struct {
    int64_t origin, target; /* steps */
    int64_t is_immediate, is_timed, in_working_days;
    int64_t enquiry_step, rates_begin, rates_end; /* NONE without status enquiries; in enquiry_rates */
} WaitRule;

enum DelayQuantity { DELAY_LENGTH, DELAY_PATIENCE, DELAY_ACCEPTABLE };
/* The keys of a wait's own streams, which are followed by those of each enquiry's gap and contact. */
enum WaitStream { CONTACT_WORDS, WITHDRAWAL_WORDS, OUT_OF_HOURS_WORDS, CONTACT_TIME, WAIT_STREAMS };

/* What a map says about cases, beyond its EngineInputs. */
typedef struct {
    const int64_t *steps, *queues, *needs, *groups, *outcomes; /* ids by number */
    int64_t need_count, rule_count;
    const WaitRule *rules;
    const double *enquiry_rates;
    const int64_t *parallel_begin, *parallel; /* by touchpoint, the offset of the steps that start with it */
    int64_t most_arrivals;                    /* how often one event can send a case to the same step */
    const Distribution *delay_distributions;
    const double *delay_values;
    const int64_t *delay_numbers; /* by `enum DelayQuantity`, rule and class */
    const Key *delay_keys;        /* by occurrence, then stream */
    const Key *wait_keys;
    int64_t delay_streams, enquiry_count;
} CaseMap;

/* A step as it is today. */
typedef struct {
    int64_t map, number; /* the latest map that had it, and its touchpoint there */
    int64_t exists, is_file;
    int64_t queue, starting_backlog; /* NONE for work without staff, and unless the warm-up holds the files */
    int64_t starts_limit, is_queued, must_stop; /* see `TimeLimits` and `Timing` */
    int64_t channel;                            /* NONE unless it has hours of its own */
    double cost;
} CaseStep;

/* A need's promise and deadline. Each has its days (0 for none), and the step from which it counts or NONE. */
typedef struct {
    int64_t start;
    int64_t promise_days, promise_in_working_days, promise_from;
    int64_t deadline_days, deadline_in_working_days, deadline_from, deadline_to, deadline_outcome;
} NeedLimits;

typedef struct { int64_t is_machine, has_files; double cost_per_hour; } FileTeam;

/* The number of a group's free staff from a tick onwards, or the change in that number. */
typedef struct { int64_t tick, group_number, count; } StaffChange;

/* A span in which a channel is open, and the bounds of its hours on that date. */
typedef struct { int64_t channel, days_ahead, opens, closes; double open_min, close_min; } ChannelSpan;

/* Offsets of the counts of `CaseDay`, by step and by need's number. */
enum StepCount { FILES_JOINED, FILES_DONE, FILES_CANCELLED, FILES_TICKS, FILES_WORKED, FILES_BACKLOG, STEP_COUNTS };
enum NeedCount { CASES_PROMISED, CASES_IN_TIME, CASES_ENQUIRIES, NEED_COUNTS };

/* One open day, as in `Today`. */
typedef struct {
    /* today's map */
    int64_t map, step_count, queue_count, has_timed_contacts, is_interleaved;
    const CaseStep *steps;
    const NeedLimits *needs;
    const FileTeam *teams;
    const uint8_t *is_held; /* by need's number, then rule */
    /* the hours; times are ticks after midnight */
    int64_t opens, closes, closure_count, profile_size;
    const int64_t *closures; /* as in EngineInputs */
    const double *profile_ticks, *profile_arrivals;
    const ChannelSpan *spans;
    const uint8_t *is_bank_day; /* by date */
    int64_t span_count, date_count;
    /* the date, which begin_case_day() fills in */
    int64_t number, run_number, until; /* the day on the clock, and in the run's numbering */
    int64_t today;                     /* an index into is_bank_day */
    int64_t *step_counts, *need_counts, *busy; /* results */
} CaseDayInputs;

/* Some visits and their steps, as in ArrivalArrays and StepArrays. */
typedef struct {
    const int64_t *case_id, *contact, *person, *segment, *need, *case_day, *has_failed;
    const uint32_t *low, *high, *day;
    const int64_t *position; /* of each visit's day in the batch */
    const int64_t *visit, *step, *touchpoint, *queue, *joined, *started, *ended, *released, *group, *outcome;
    const int64_t *follow_up;
    const RuleEffects *effects; /* NULL without optional queue rules */
    int64_t visit_count, step_count;
} CaseVisits;

/* The visits of a live day, in the arrays that its engine reads. The scheduler fills those from `known` onwards. */
typedef struct {
    int64_t *case_id, *contact, *person, *segment, *need, *case_day, *has_failed;
    int64_t *tick, *order, *customer_class, *start, *wait_start;
    uint32_t *low, *high, *day;
    int64_t *acceptable_wait; /* this and `rule_draws` are NULL unless the engine reads them */
    RuleDraws *rule_draws;
    const Distribution *wait_distributions;
    const double *wait_values;
    const int64_t *wait_numbers; /* by class */
    const Key *wait_keys, *callback_key;
    const uint8_t *needs_branch; /* see `Timing` */
    const StaffChange *duty;     /* as for list_spare_staff(), in the order of time */
    int64_t known, capacity, duty_count;
} LiveVisits;

/* -- results --------------------------------------------------------------------------------------------------- */

enum CaseResult { MORNING_CONTACTS, WAITS, LEGS, REACHED, COMING_CONTACTS, CANCELLED_CONTACTS, FILE_WORK, COSTS };

/* Memory for several kinds of result, and the byte at which each of them ends. */
typedef struct { char *out; int64_t *ends; int64_t capacity; } CaseBuffer;

/* The map's own outcomes have the ids and numbers after the built-in ones. */
enum CaseOutcome { WITHDRAWN, UNSERVED, OTHER, BUILT_IN_OUTCOMES };

typedef struct {
    int64_t person, segment, need_number, start_number, case_id, case_day, contact, delay_ratio, has_failed;
    int64_t tick, low, high;
} CaseContact;

/* The serial number of a wait, and the fields of the named tuple. */
typedef struct {
    int64_t serial, case_id, person, segment, need, step, began, contacts, has_failed, due, is_gone;
} CaseSummary;

enum LegKind { CONTACT_LEG, WORK_LEG, DELAY_LEG };

/* A `Leg`. Its place is a step, or the delay from `origin` (NONE for a deadline) to that step. */
typedef struct {
    int64_t origin, step, kind, joined, started, done, ended, staff_ticks;
    double cost;
    uint8_t is_parallel, missed_deadline;
    int64_t result, group;
} CaseLeg;

/* A wait begins after a later contact; ends with a contact of the morning, a contact at once or the end of its case;
 * or is still open after the run. */
enum WaitEvent { BEGINS, ENDS_IN_MORNING, ENDS_NOW, ENDS_CASE, STAYS_OPEN };

/* The fields are as in `Wait` and `ClosedCase`. Each record but a beginning has its legs and a row of REACHED. */
typedef struct {
    int64_t event, case_id, contacts, case_day, start, segment, need, origin, leg_count;
    int64_t person, outcome, step, has_failed, days;
    double delay_ratio;
    uint8_t is_late, is_felt;
    int64_t low, high;
} WaitRecord;

/* A `FileStep`. Times are on the clock, and `joined` is the time of `ended` if it is only the ending of a case. */
typedef struct {
    int64_t case_id, person, segment, need, step, joined, ended, result, is_work, has_started, started, group, outcome;
} FileWork;

typedef struct { double amount; int64_t age; } FileCost;

#endif
