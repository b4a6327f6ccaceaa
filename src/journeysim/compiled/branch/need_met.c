/* What each visit does to the customer's need. The rules are listed in branch/need_met.py. */
#include "branch_day.h"
#include "../export.h"

enum NeedChange { UNMET = -1, UNCHANGED, MET };
enum EndingKind { NO_KIND, SUCCESS, LOSS };

/* Inputs and output arrays of judge_needs(). */
typedef struct {
    /* by need and touchpoint, as in NeedPlan */
    const uint8_t *is_service, *is_needed, *is_planned, *is_sequel, *is_courtesy;
    const uint8_t *is_in_vain; /* by need, touchpoint of a setback, and later touchpoint */
    int64_t touchpoints;
    const int64_t *visit, *touchpoint, *outcome; /* by step */
    int64_t steps;
    const int64_t *need, *contact; /* by visit */
    const int64_t *awaited;        /* by visit, the follow-up whose wait begins; NULL if there can be none */
    const int64_t *ending;         /* by visit, the EndingKind of its outcome; NULL if the map names none */
    const uint8_t *is_enquiry;     /* by visit; NULL if `ending` is */
    int64_t left_early;            /* the outcome of a visit that ends its case before any service */
    /* outputs by visit, as in NeedStates; `change` starts with what the wait before the visit did */
    int64_t *change, *visit_outcome, *deciding;
} NeedArgs;

/* The steps of a visit so far. */
typedef struct {
    int64_t setback; /* the row of the last needed step that went wrong, or NONE */
    int64_t mishap;  /* the same among all steps */
    int is_served;   /* whether a service has succeeded since `setback` */
} Progress;

/* Returns whether a successful step meets the need, given the row of the setback before it. */
static int meets_need(const NeedArgs *in, int64_t row, int64_t setback, int ends_in_loss) {
    int64_t number = in->visit[row], first_role = in->need[number] * in->touchpoints;
    int64_t role = first_role + in->touchpoint[row];
    if (!in->is_service[role] || (ends_in_loss && !in->is_planned[role])) return 0; /* such as hearing a complaint */
    if (setback == NONE) return !(in->is_sequel[role] && in->contact[number] > 1);
    return !in->is_in_vain[(first_role + in->touchpoint[setback]) * in->touchpoints + in->touchpoint[row]];
}

/* Returns whether a visit ends in a courtesy after something may have gone wrong. */
static int is_consolation(const NeedArgs *in, Progress visit, int64_t last) {
    int64_t number = in->visit[last];
    int is_courtesy = in->is_courtesy[in->need[number] * in->touchpoints + in->touchpoint[last]];
    return is_courtesy && (visit.setback != NONE || in->contact[number] > 1);
}

/* Stores the results of the visit that ends in the row `last`. */
static void end_visit(const NeedArgs *in, Progress visit, int64_t last, int is_success) {
    int64_t number = in->visit[last];
    int is_first = in->contact[number] == 1, is_enquiry = in->is_enquiry && in->is_enquiry[number];
    int is_only_contact = is_first && !is_enquiry && !(in->awaited && in->awaited[number] != NONE);

    int64_t change = UNCHANGED, deciding = last, outcome = in->outcome[last];
    if (visit.is_served || (is_success && !is_consolation(in, visit, last))) {
        change = MET;
        outcome = SERVED;
    } else if (visit.setback != NONE || (is_only_contact && visit.mishap != NONE)) {
        change = UNMET;
        deciding = visit.setback != NONE ? visit.setback : visit.mishap;
        outcome = in->outcome[deciding];
    } else if (is_only_contact) {
        change = UNMET;
        outcome = in->left_early;
    }
    if (is_enquiry) in->change[number] = UNCHANGED;
    else if (change != UNCHANGED) in->change[number] = change;
    in->visit_outcome[number] = outcome;
    in->deciding[number] = deciding;
}

/* Judges all visits, whose steps must be contiguous. */
EXPORT void judge_needs(const NeedArgs *args) {
    const NeedArgs copy = *args, *in = &copy; /* which the outputs cannot alias */
    const Progress start = {.setback = NONE, .mishap = NONE};
    Progress visit = start;
    for (int64_t row = 0; row < in->steps; row++) {
        int64_t number = in->visit[row], ending = in->ending ? in->ending[number] : NO_KIND;
        int is_last = row + 1 == in->steps || in->visit[row + 1] != number;
        if (in->outcome[row] == SERVED) {
            visit.is_served = visit.is_served || meets_need(in, row, visit.setback, is_last && ending == LOSS);
        } else if (in->is_needed[in->need[number] * in->touchpoints + in->touchpoint[row]]) {
            visit = (Progress){.setback = row, .mishap = row};
        } else {
            visit.mishap = row;
        }
        if (is_last) {
            end_visit(in, visit, row, ending == SUCCESS);
            visit = start;
        }
    }
}
