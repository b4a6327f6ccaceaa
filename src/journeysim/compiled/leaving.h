/* The inputs of the churn hazards, shared by leaving.c and moves.c. */
#ifndef LEAVING_H
#define LEAVING_H

#include <stdint.h>

#define BLOCK 128 /* people whose numbers are computed together, and stay in the fastest cache */

/* What people think of the banks that they could go to. */
typedef struct {
    const double *heard; /* by bank, then person */
    const double *image; /* by bank */
    const uint8_t *is_open;
    int64_t people, banks;
    double reputation, most; /* utility per unit of what is thought, and its bound */
} Attraction;

/* Everything else that makes people more likely to leave. */
typedef struct {
    const int64_t *bank, *segment, *tenure; /* by person; memory by cause of harm first */
    const double *satisfaction, *memory;
    const double *felt;       /* added to the logarithm by friends who left, and by an option */
    const double *yearly;     /* by reason, hazard a year; where that is harm, for a remembered unit of it */
    const double *usual_pull; /* by bank */
    const double *scale;      /* by bank, then segment, factor on all voluntary hazards */
    const double *propensity; /* by person, a further factor on them; NULL where it is 1 for all */
    int64_t segments, newcomer_months; /* tenure below which somebody is a newcomer */
    double newcomer;                   /* factor on a newcomer's hazards */
    double praise; /* taken off the logarithm by it */
    /* as in LeavingRules of market/parameters/behaviour.py */
    double usual_heard, satisfied, usual_satisfied, pull, pull_if_satisfied;
    double most; /* bound of the logarithm of a factor */
} Leanings;

enum Reason { DIED, MOVED, OTHER_RELATIONSHIPS, RIVAL, PRODUCT, INDIFFERENT_STAFF, WAITING, REASONS };

static inline double bounded(double x, double most) { return x < -most ? -most : x > most ? most : x; }
static inline double larger(double one, double other) { return other > one ? other : one; }

/* A number for each person of a block. */
typedef double Row[BLOCK];

/* Asks for a block's numbers to be brought into the cache before they are needed. The processor does not foresee
   this for so many arrays at once. */
static inline void prefetch_numbers(const void *first, int64_t size) {
    for (int64_t byte = 0; byte < 8 * size; byte += 64) __builtin_prefetch((const char *)first + byte, 0, 2);
}

/* Sets `weight` to exp(utility) of a bank for `size` opinions of it. */
void weigh_bank(double *weight, const double *thought, const Attraction *in, int64_t bank, int64_t size);

/* Sets the monthly `hazard` by reason, and the `weight` of what was heard by bank, for `size` people from
   `begin` on. */
void find_hazards_of(
    Row *hazard, Row *weight, const Leanings *in, const Attraction *banks, int64_t begin, int64_t size);

#endif
