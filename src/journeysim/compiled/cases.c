/* What the cases need to know of a simulated day: how its visits ended, and who was free to work on files.
 *
 * Maps with cases are simulated day by day, so each of these passes replaces dozens of small array operations. */
#include <stdlib.h>

#include "branch_day.h"
#include "export.h"

/* The map's own outcomes are numbered after the built-in ones. */
enum CaseOutcome { WITHDRAWN, UNSERVED, OTHER, BUILT_IN_OUTCOMES };

typedef struct {
    /* the map */
    const int64_t *channel;    /* by touchpoint, a number for its channel, or 0 if it has none */
    const uint8_t *is_success; /* by named outcome */
    int64_t touchpoints, follow_ups;
    /* the steps, as in StepArrays */
    const int64_t *visit, *touchpoint, *queue, *outcome, *follow_up, *joined;
    int64_t steps;
    /* by visit */
    const int64_t *withdrawal_days;
    const uint8_t *is_enquiry;
} VisitEnds;

/* Returns the outcome of a case that ends with the step `last`. See find_deciding_steps() for `deciding`. */
static int64_t find_outcome(const VisitEnds *in, int64_t last, int64_t deciding) {
    int is_served = in->outcome[deciding] == SERVED;
    int64_t named = in->follow_up[last] - in->follow_ups, channel = in->channel[in->touchpoint[last]];
    /* Walking out of the door after abandoning a queue is not a success, but finishing in the app is. */
    int has_switched = channel && channel != in->channel[in->touchpoint[deciding]];
    if (named >= 0 && (is_served || has_switched || !in->is_success[named])) return BUILT_IN_OUTCOMES + named;
    return is_served ? OTHER : UNSERVED;
}

/* Separates the follow-ups from the named outcomes, which the engines record in one column.
 *
 * Fills `awaited` by step with the follow-up that the customer waits for. By visit, it fills `outcome`, `ending_step`
 * and `reached` as in CaseEndings, and adds the time at which the visit began to `start`. */
EXPORT void end_visits(
    const VisitEnds *in, int64_t *awaited, int64_t *outcome, int64_t *ending_step, uint8_t *reached, int64_t *start) {
    for (int64_t first = 0, row = 0; first < in->steps; first = row) {
        int64_t visit = in->visit[first], last_line = NONE;
        for (; row < in->steps && in->visit[row] == visit; row++) {
            awaited[row] = in->follow_up[row] < in->follow_ups ? in->follow_up[row] : NONE;
            reached[visit * in->touchpoints + in->touchpoint[row]] = 1;
            if (in->queue[row] != NONE) last_line = row;
        }
        int64_t last = row - 1, deciding = last_line != NONE && in->outcome[last_line] != SERVED ? last_line : last;
        int withdraws = in->withdrawal_days[visit] > 0;
        if (withdraws) awaited[last] = NONE;
        if (in->is_enquiry[visit]) awaited[last] = 0; /* wherever its route leads, the case stays open */
        outcome[visit] = awaited[last] != NONE ? NONE : withdraws ? WITHDRAWN : find_outcome(in, last, deciding);
        ending_step[visit] = outcome[visit] == UNSERVED ? deciding : last;
        start[visit] += in->joined[first];
    }
}

/* The number of a group's free staff from a tick onwards, or the change in that number. */
typedef struct { int64_t tick, group, count; } StaffChange;

static int compare_changes(const void *one, const void *other) {
    const StaffChange *a = one, *b = other;
    return a->tick != b->tick ? (a->tick > b->tick) - (a->tick < b->tick) : (int)(a->group - b->group);
}

/* Lists each change in the number of staff whom no customer needs, from `opens` until before `closes`.
 *
 * `duty` holds the changes in the staff on duty, of the groups that `has_files` marks. `effects` is read if
 * `has_effects` is set. `out` needs room for the changes of duty and 4 for each step. Returns the number of changes. */
EXPORT int64_t list_spare_staff(
    StaffChange *out, const StaffChange *duty, int64_t size, const uint8_t *has_files, int64_t groups, int64_t opens,
    int64_t closes, const int64_t *group, const int64_t *started, const int64_t *released, const int64_t *ended,
    const RuleEffects *effects, int64_t has_effects, int64_t steps) {
    memcpy(out, duty, (size_t)size * sizeof *out);
    for (int64_t i = 0; i < steps; i++) {
        if (group[i] != NONE && has_files[group[i]]) {
            out[size++] = (StaffChange){started[i], group[i], -1};
            out[size++] = (StaffChange){released[i], group[i], 1};
        }
        if (has_effects && effects[i].no_show_time > 0 && has_files[effects[i].no_show_group]) {
            int64_t called = ended[i] + effects[i].no_show_delay;
            out[size++] = (StaffChange){called, effects[i].no_show_group, -1};
            out[size++] = (StaffChange){called + effects[i].no_show_time, effects[i].no_show_group, 1};
        }
    }
    qsort(out, (size_t)size, sizeof *out, compare_changes);
    int64_t spare[groups + 1], listed[groups + 1], count = 0;
    for (int64_t i = 0; i < groups; i++) spare[i] = 0, listed[i] = NONE;
    for (int64_t i = 0; i < size && out[i].tick < closes; i++) {
        StaffChange now = out[i];
        spare[now.group] += now.count;
        now.count = spare[now.group] > 0 ? spare[now.group] : 0;
        int is_settled = i + 1 == size || compare_changes(&now, &out[i + 1]);
        if (is_settled && now.tick >= opens && now.count != listed[now.group]) {
            listed[now.group] = now.count;
            out[count++] = now;
        }
    }
    return count;
}
