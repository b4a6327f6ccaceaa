/* Experience scores of visits. A visit is split into moments: the waits and the encounters. Each moment is scored,
 * and the visit's score combines the peak, the end and the mean, minus a deduction for effort. The rules are
 * explained in docs/explanation/experience.md. */
#include <math.h>

#include "branch_day.h"
#include "../harm_causes.h"
#include "../exponential.h"
#include "../export.h"

/* Behavioural parameters: the models of experience/parameters.py, with their fields in the same order. */
typedef struct {
    double occupied, seated, informed, explained, fair, comfortable, alone, anxious;
} Conditions;
typedef struct { double median, sigma; } AcceptableWait;
typedef struct {
    double overestimation;
    Conditions conditions;
    AcceptableWait acceptable;
    double unnoticed, power, loss_aversion, given_up;
} WaitingRules;
typedef struct { double low, high; } Quality;
typedef struct { double best, worst; } KanoScores;
typedef struct {
    Quality attentive, indifferent;
    double attentive_share, machine, failed, nobody;
    KanoScores linear, attractive, must_be;
} EncounterRules;
typedef struct { double contact, handover, failure, most; } EffortRules;
typedef struct {
    double peak, end, mean, bad_weight, moment_of_truth, disposition_sd, mood_sd, satisfied_score;
} VisitRules;
typedef struct {
    WaitingRules waiting;
    EncounterRules encounters;
    EffortRules effort;
    VisitRules visits;
} ExperienceRules;

enum Kano { LINEAR, ATTRACTIVE, MUST_BE };
enum EncounterSubject { STAFF, PRODUCT, BY_SERVER };

/* Inputs and output arrays of score_visits(). */
typedef struct {
    const ExperienceRules *rules;
    const int64_t *kano; /* by touchpoint */
    const uint8_t *is_back, *is_self_service;
    const int64_t *subject;
    const double *weight;
    const double *encounter_weight; /* by segment */
    const double *wait_factor;      /* by queue; the first entry is for no queue */
    const double *standing_factor;  /* like `wait_factor`, for the time without a seat in a waiting area */
    const double *attentive;        /* by staff group; the first entry is for no group */
    const uint8_t *is_machine;
    const Key *keys;     /* encounter streams, by touchpoint, then by the number of earlier steps there */
    int64_t occurrences; /* number of keys per touchpoint */
    int64_t replication;
    const uint32_t *low, *high, *day; /* by visit */
    const int64_t *segment, *contact;
    const double *acceptable_min, *disposition, *mood;
    const double *delay; /* score of the delay before this contact; NaN if it is not scored */
    /* by step: all columns of StepArrays in steps.py */
    const int64_t *visit, *step, *touchpoint, *queue, *joined, *started, *ended, *group, *server,
        *queue_length_seen, *outcome, *released, *follow_up;
    const RuleEffects *effects;   /* NULL if the map has no optional queue rules */
    const double *callback_score; /* score of the wait for a callback, or NaN; NULL if the map has no callbacks */
    int64_t visits, steps;
    double *score, *harm; /* outputs by visit; `harm` is by cause, then visit */
    uint8_t *served;
    double *wait_moment, *encounter_moment, *step_score; /* outputs by step */
    uint8_t *indifferent;
} ScoringArgs;

static double min_value(double one, double other) { return other < one ? other : one; }
static double max_value(double one, double other) { return other > one ? other : one; }
static double clamp_score(double score) { return min_value(max_value(score, -1.0), 1.0); }

/* Scores are multiples of 1 / SCORE_SCALE, so that sums do not depend on the order of addition. */
#define SCORE_SCALE 0x1p20
static double round_score(double score) { return (score * SCORE_SCALE + ROUNDING_BIAS - ROUNDING_BIAS) / SCORE_SCALE; }

/* -- scores of a wait and of an encounter: see experience/perception.py --------------------------------- */

/* Converts gaps to scores in place. A gap is (acceptable - perceived) / acceptable. */
VECTORISED static void score_gaps(
    double *restrict score, const WaitingRules *restrict rules, int64_t size) {
    double power = rules->power, loss_factor = -rules->loss_aversion;
    for (int64_t i = 0; i < size; i++) {
        double gap = score[i], value = exponential(power * logarithm(fabs(gap)));
        double doubled = exponential(2.0 * (gap < 0.0 ? loss_factor * value : value));
        score[i] = isnan(gap) ? gap : 1.0 - 2.0 / (doubled + 1.0); /* tanh(value) */
    }
}

static double compute_gap(double perceived, double acceptable) { return (acceptable - perceived) / acceptable; }

static double encounter_score(double quality, enum Kano kano, const EncounterRules *rules) {
    const double e = 2.71828182845904523536;
    KanoScores range = rules->linear;
    if (kano == ATTRACTIVE) {
        range = rules->attractive;
        quality = (exponential(quality) - 1.0) / (e - 1.0);
    } else if (kano == MUST_BE) {
        range = rules->must_be;
        quality = (1.0 - exponential(-quality)) * (e / (e - 1.0));
    }
    return range.worst + (range.best - range.worst) * quality;
}

EXPORT void score_waits(
    double *score, const double *perceived, const double *acceptable, const WaitingRules *rules,
    int64_t size) {
    for (int64_t i = 0; i < size; i++) score[i] = compute_gap(perceived[i], acceptable[i]);
    score_gaps(score, rules, size);
}

EXPORT void score_encounters(
    double *score, const double *quality, int64_t kano, const EncounterRules *rules, int64_t size) {
    for (int64_t i = 0; i < size; i++) score[i] = encounter_score(quality[i], (enum Kano)kano, rules);
}

/* -- the moments of a step ------------------------------------------------------------------------------ */

typedef struct {
    int64_t i, touchpoint;
    int is_back, is_machine;
    int is_unserved; /* whether the customer was turned away, abandoned or was sent home */
    int caps_last;   /* whether the wait only caps the last moment; see cap_last_moment() */
} StepTraits;

static inline StepTraits classify_step(const ScoringArgs *in, int64_t i) {
    StepTraits step = {.i = i, .touchpoint = in->touchpoint[i]};
    int is_greeting = in->kano[step.touchpoint] == ATTRACTIVE;
    step.is_back = in->is_back[step.touchpoint];
    step.is_machine = in->is_self_service[step.touchpoint] | in->is_machine[1 + in->group[i]];
    step.is_unserved = (in->outcome[i] != SERVED) & (in->outcome[i] != FAILED);
    step.caps_last = (step.is_back | step.is_machine | is_greeting) & !step.is_unserved;
    return step;
}

/* Returns a step's wait in ticks, or NONE if there was nothing to wait for. In the back office, the wait includes
 * the work itself, because the customer waits for both. A customer can be turned away after an extra wait. */
static int64_t get_wait_ticks(const ScoringArgs *in, const StepTraits *step) {
    int64_t i = step->i, started = in->started[i];
    int is_turned_away = (in->outcome[i] == BALKED || in->outcome[i] == REJECTED) && in->ended[i] == in->joined[i];
    int is_in_line = in->queue[i] != NONE && in->queue_length_seen[i] != NONE && !is_turned_away;
    if (!is_in_line && !(step->is_back && started != NONE)) return NONE;
    return (started != NONE && !step->is_back ? started : in->ended[i]) - in->joined[i];
}

/* Returns the gap of a step's wait, or NaN if there was no wait. A brief wait for a greeting or a machine goes
 * unnoticed. */
static double compute_wait_gap(const ScoringArgs *in, const StepTraits *step, int64_t unnoticed) {
    int64_t wait = get_wait_ticks(in, step);
    if (in->effects) wait -= in->effects[step->i].callback_wait;
    int is_brief = step->caps_last && !step->is_back && wait <= unnoticed;
    if (!step->is_unserved && (wait < 0 || is_brief)) return NAN;
    double wait_min = (double)(wait > 0 ? wait : 0) / TICKS_PER_MINUTE;
    int64_t queue = 1 + in->queue[step->i];
    double perceived = wait_min * in->wait_factor[queue];
    if (in->effects) {
        double standing_min = (double)in->effects[step->i].standing / TICKS_PER_MINUTE;
        perceived += standing_min * (in->standing_factor[queue] - in->wait_factor[queue]);
    }
    return compute_gap(perceived, in->acceptable_min[in->visit[step->i]]);
}

/* Counts the visit's earlier steps at the same touchpoint. */
static int64_t count_earlier_steps(const ScoringArgs *in, int64_t i) {
    int64_t count = 0;
    for (int64_t step = i - 1; step >= 0 && in->visit[step] == in->visit[i]; step--)
        count += in->touchpoint[step] == in->touchpoint[i];
    return count;
}

/* Draws the quality of an encounter with staff, uniformly within the attentive or the indifferent range. Both ranges
 * use the same random number. */
static double draw_staff_quality(const ScoringArgs *in, const StepTraits *step) {
    const EncounterRules *rules = &in->rules->encounters;
    int64_t i = step->i, visit = in->visit[i];
    Words random_words = philox(
        (DrawId){in->low[visit], in->high[visit], in->day[visit], (uint32_t)in->replication},
        in->keys[step->touchpoint * in->occurrences + count_earlier_steps(in, i)]);
    double u_attentive = bits_to_uniform(pack_mantissa(random_words.word[0], random_words.word[1]));
    int is_indifferent = u_attentive >= in->attentive[1 + in->group[i]];
    const Quality *kind = is_indifferent ? &rules->indifferent : &rules->attentive;
    in->indifferent[i] = (uint8_t)is_indifferent;
    double u_quality = bits_to_uniform(pack_mantissa(random_words.word[2], random_words.word[3]));
    return kind->low + (kind->high - kind->low) * u_quality;
}

/* Returns the quality of an encounter with a machine. A greeting pleases because of the person who greets, so a
 * machine in that role is no better than no greeting. A self-service channel pleases in its own right. */
static double get_machine_quality(const ScoringArgs *in, const StepTraits *step) {
    int is_greeting = in->kano[step->touchpoint] == ATTRACTIVE && !in->is_self_service[step->touchpoint];
    return is_greeting ? 0.0 : in->rules->encounters.machine;
}

/* Returns the score of a step's encounter, or NaN if there was none. Every front-office service and every failed
 * service is an encounter. A touchpoint without a queue has no server, so it counts only in a self-service channel
 * or if the map gives it a `reason`. */
static double score_step_encounter(const ScoringArgs *in, const StepTraits *step) {
    const EncounterRules *rules = &in->rules->encounters;
    int is_unstaffed = in->queue[step->i] == NONE && in->subject[step->touchpoint] == BY_SERVER;
    if (in->outcome[step->i] == FAILED) return rules->failed;
    if (step->is_unserved || step->is_back || (is_unstaffed && !step->is_machine)) return NAN;
    double quality = step->is_machine ? get_machine_quality(in, step) : draw_staff_quality(in, step);
    return encounter_score(quality, (enum Kano)in->kano[step->touchpoint], rules);
}

/* -- the score of a visit ------------------------------------------------------------------------------- */

typedef struct {
    int is_present;     /* whether the customer is there; a back-office contact starts without them */
    int has_abandoned;  /* whether the customer abandoned or was turned away */
    int64_t last_group; /* the staff group that served last */
    int64_t handovers, failures;
    double wait_harm, staff_harm, product_harm; /* harm: how far below 0 the worst moment scored */
    double last, last_weight;                   /* the latest moment; its weight is 0 if there is none yet */
    double largest, smallest, total, weights;   /* statistics of the earlier moments */
    double delay; /* score of a delay before this contact or a callback, until it has been applied; then NaN */
} VisitMemory;

/* Adds the latest moment to the peak and the mean, once nothing can cap it any more. */
static void commit_last_moment(VisitMemory *visit) {
    double weighted = visit->last_weight * visit->last;
    visit->total += weighted;
    visit->weights += visit->last_weight;
    visit->largest = max_value(visit->largest, min_value(weighted, 1.0));
    visit->smallest = min_value(visit->smallest, max_value(weighted, -1.0));
}

static void add_moment(VisitMemory *visit, double score, double weight) {
    if (isnan(score)) return;
    commit_last_moment(visit);
    visit->last = score;
    visit->last_weight = weight;
}

/* Caps the latest moment at the score of a wait for a greeting, a machine or the back office. Such waits are mostly
 * short and score well, so as separate moments they would make a visit with a wait better than one without. */
static void cap_last_moment(VisitMemory *visit, double wait, double weight) {
    if (visit->last_weight == 0.0) add_moment(visit, wait, weight);
    else visit->last = min_value(visit->last, wait);
}

/* Records the serving group and counts handovers. Machines count, but the unseen back office does not. */
static void record_contact(VisitMemory *visit, int64_t group) {
    visit->is_present = 1;
    if (group == NONE) return;
    visit->handovers += visit->last_group != NONE && visit->last_group != group;
    visit->last_group = group;
}

/* Caps the latest moment at the score of the delay before this contact, once. */
static void apply_delay(VisitMemory *visit, double weight) {
    cap_last_moment(visit, visit->delay, weight);
    visit->wait_harm = max_value(visit->wait_harm, -visit->delay);
    visit->delay = NAN;
}

/* Scores of one step: its wait, its encounter, and the two combined. */
typedef struct { double wait, encounter, both; } StepScores;

/* Adds a step's moments to the visit, and returns the step's own scores. */
static inline __attribute__((always_inline)) StepScores add_step_moments(
    const ScoringArgs *in, int64_t i, VisitMemory *visit, double encounter_weight) {
    StepTraits step = classify_step(in, i);
    int64_t subject = in->subject[step.touchpoint];
    int is_product = subject == BY_SERVER ? step.is_machine | step.is_back : subject == PRODUCT;
    if (in->indifferent[i]) is_product = 0; /* indifference is blamed on the staff, whatever the subject */
    double weight = in->weight[step.touchpoint], encounter = round_score(in->encounter_moment[i]);
    double wait = visit->is_present ? in->wait_moment[i] : NAN;
    wait = round_score(step.is_unserved ? min_value(wait, in->rules->waiting.given_up) : wait);
    if (in->callback_score) visit->delay = fmin(visit->delay, round_score(in->callback_score[i]));

    if (!step.caps_last) add_moment(visit, wait, weight);
    add_moment(visit, encounter, weight * encounter_weight);
    if (step.caps_last && !isnan(wait)) cap_last_moment(visit, wait, weight);
    double capped = min_value(encounter, visit->delay);
    if (!isnan(visit->delay) && !isnan(encounter)) apply_delay(visit, weight);
    visit->wait_harm = max_value(visit->wait_harm, -wait);
    visit->staff_harm = max_value(visit->staff_harm, is_product ? 0.0 : -encounter);
    visit->product_harm = max_value(visit->product_harm, is_product ? -encounter : 0.0);
    /* Even a machine that works well offers nobody to talk to. */
    if (step.is_machine && !step.is_back && !isnan(encounter) && in->kano[step.touchpoint] != ATTRACTIVE)
        visit->staff_harm = max_value(visit->staff_harm, round_score(in->rules->encounters.nobody));
    visit->has_abandoned |= visit->is_present & step.is_unserved;
    visit->failures += in->outcome[i] == FAILED;
    if (in->started[i] != NONE && !step.is_back) record_contact(visit, in->group[i]);

    double both = step.caps_last ? min_value(wait, capped) : round_score((wait + capped) / 2.0);
    return (StepScores){wait, encounter, isnan(wait) ? capped : isnan(capped) ? wait : both};
}

/* Returns the deduction for effort. The first 2 handovers, such as greeter to counter to adviser, are free. */
static double compute_effort_penalty(const EffortRules *rules, int64_t contact, const VisitMemory *visit) {
    double handovers = max_value((double)(visit->handovers - 2), 0.0);
    double penalty = rules->contact * (double)(contact - 1) + rules->handover * handovers +
                     rules->failure * (double)visit->failures;
    return min_value(penalty, rules->most);
}

/* Combines the peak, the end and the mean. The peak is the moment of greatest magnitude, with bad moments weighted
 * by `bad_weight`. Ties go to the bad moment, so that improving a moment never worsens the visit. */
static double compute_peak_end_score(const VisitRules *rules, const VisitMemory *visit) {
    int is_bad = -rules->bad_weight * visit->smallest >= visit->largest;
    double peak = is_bad ? visit->smallest : visit->largest;
    double mean = visit->weights > 0.0 ? visit->total / visit->weights : 0.0;
    return rules->peak * peak + rules->end * visit->last + rules->mean * mean;
}

static VisitMemory begin_visit(const ScoringArgs *in, int64_t i) {
    return (VisitMemory){
        .is_present = !in->is_back[in->touchpoint[i]], .last_group = NONE,
        .delay = round_score(in->delay[in->visit[i]])};
}

/* Returns a visit's remembered score minus the effort. An overlong delay counts even in a contact without an
 * encounter, such as a letter. */
static inline double end_visit(const ScoringArgs *in, int64_t number, VisitMemory *visit) {
    if (visit->delay < 0.0) apply_delay(visit, 1.0);
    commit_last_moment(visit);
    return compute_peak_end_score(&in->rules->visits, visit) -
           compute_effort_penalty(&in->rules->effort, in->contact[number], visit);
}

/* Returns whether a step is an attentive greeting with no noticeable wait, for it or for the back office. */
static inline int is_free_greeting(const ScoringArgs *in, int64_t i, int64_t end) {
    if (in->kano[in->touchpoint[i]] != ATTRACTIVE || in->outcome[i] != SERVED) return 0;
    int is_spoilt = i + 1 < end && in->is_back[in->touchpoint[i + 1]] && in->wait_moment[i + 1] < 0.0;
    int is_attentive = !isnan(in->encounter_moment[i]) && !in->indifferent[i] && !classify_step(in, i).is_machine;
    return is_attentive && isnan(in->wait_moment[i]) && !is_spoilt;
}

#define MAX_GREETINGS 6

/* Returns a visit's best score with any of its free greetings omitted, or -INFINITY if it has none. Such a greeting
 * is a pure bonus, so it must not dilute the mean, replace a better ending or count as an extra handover. */
static double score_without_greetings(const ScoringArgs *in, int64_t first, int64_t end, double encounter_weight) {
    int64_t greetings[MAX_GREETINGS], count = 0;
    for (int64_t i = first; i < end && count < MAX_GREETINGS; i++)
        if (is_free_greeting(in, i, end)) greetings[count++] = i;
    double best = -INFINITY;
    for (int64_t omitted = 1; omitted < 1 << count; omitted++) {
        VisitMemory visit;
        int64_t next = 0, included = 0;
        for (int64_t i = first; i < end; i++) {
            if (next < count && greetings[next] == i && (omitted >> next++ & 1)) continue;
            if (included++ == 0) visit = begin_visit(in, i);
            add_step_moments(in, i, &visit, encounter_weight);
        }
        if (included > 0) best = max_value(best, end_visit(in, in->visit[first], &visit));
    }
    return best;
}

/* Scores the visit that begins at step `i`, and returns the first step of the next visit. */
static int64_t score_visit(const ScoringArgs *in, int64_t i) {
    int64_t number = in->visit[i], end = i + 1;
    while (end < in->steps && in->visit[end] == number) end++;
    double encounter_weight = in->encounter_weight[in->segment[number]];
    double lower_bound = score_without_greetings(in, i, end, encounter_weight);
    VisitMemory visit = begin_visit(in, i);
    for (; i < end; i++) {
        StepScores scores = add_step_moments(in, i, &visit, encounter_weight);
        in->wait_moment[i] = scores.wait;
        in->encounter_moment[i] = scores.encounter;
        in->step_score[i] = scores.both;
    }
    double base_score = max_value(end_visit(in, number, &visit), lower_bound);
    in->score[number] = round_score(clamp_score(base_score + in->disposition[number] + in->mood[number]));
    in->served[number] = !visit.has_abandoned;
    in->harm[BY_WAITING * in->visits + number] = visit.wait_harm;
    in->harm[BY_INDIFFERENT_STAFF * in->visits + number] = visit.staff_harm;
    in->harm[BY_PRODUCT * in->visits + number] = visit.product_harm;
    return i;
}

/* Scores all visits and fills the output arrays. Each visit's steps must be contiguous. */
EXPORT void score_visits(const ScoringArgs *in) {
    int64_t unnoticed = to_ticks(in->rules->waiting.unnoticed);
    for (int64_t i = 0; i < in->steps; i++) {
        StepTraits step = classify_step(in, i);
        in->indifferent[i] = 0;
        in->wait_moment[i] = compute_wait_gap(in, &step, unnoticed);
        in->encounter_moment[i] = score_step_encounter(in, &step);
    }
    score_gaps(in->wait_moment, &in->rules->waiting, in->steps);
    for (int64_t i = 0; i < in->steps;) i = score_visit(in, i);
}

/* -- sums ----------------------------------------------------------------------------------------------- */

/* Columns of `sums`: ScoreSum in experience/score_metrics.py. */
enum ScoreSum {
    COUNT, SCORE, SATISFIED, PROMOTERS, DETRACTORS, WAITS, WAIT_SCORE, ENCOUNTERS, ENCOUNTER_SCORE, SCORE_SUMS
};

/* Increments a count and adds a score to the sum in the next column, unless the score is NaN. */
static inline void add_score(int64_t *count, double score) {
    count[0] += !isnan(score);
    count[1] += isnan(score) ? 0 : llrint(score * SCORE_SCALE);
}

static inline void add_visit(int64_t *sums, const int64_t *visit) {
    for (int column = COUNT; column <= DETRACTORS; column++) sums[column] += visit[column];
}

/* Adds up scores by segment, touchpoint and need. The first row, for all visits, is left unchanged. */
EXPORT void sum_scores(
    int64_t *sums, int64_t *need_sums, const double *score, const int64_t *segment, const int64_t *need,
    const int64_t *visit, const int64_t *touchpoint, const double *step_score, const double *wait, const double *encounter,
    double satisfied, double promoter, double detractor, int64_t visits, int64_t steps, int64_t segments) {
    int64_t *segment_table = sums + SCORE_SUMS, *touchpoint_table = segment_table + segments * SCORE_SUMS;
    for (int64_t i = 0; i < visits; i++) {
        int64_t rating[DETRACTORS + 1] = {0, 0, score[i] >= satisfied, score[i] >= promoter, score[i] < detractor};
        add_score(rating + COUNT, score[i]);
        add_visit(segment_table + segment[i] * SCORE_SUMS, rating);
        add_visit(need_sums + need[i] * SCORE_SUMS, rating);
    }
    for (int64_t i = 0; i < steps; i++) {
        int64_t *segment_sums = segment_table + segment[visit[i]] * SCORE_SUMS;
        int64_t *touchpoint_sums = touchpoint_table + touchpoint[i] * SCORE_SUMS;
        add_score(touchpoint_sums + COUNT, step_score[i]);
        add_score(touchpoint_sums + WAITS, wait[i]);
        add_score(touchpoint_sums + ENCOUNTERS, encounter[i]);
        add_score(segment_sums + WAITS, wait[i]);
        add_score(segment_sums + ENCOUNTERS, encounter[i]);
    }
}
