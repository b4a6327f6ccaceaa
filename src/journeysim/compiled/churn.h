/* The inputs of the churn hazards, shared by churn.c and customer_moves.c. */
#ifndef LEAVING_H
#define LEAVING_H

#include <stdint.h>

#define BLOCK 128 /* people whose numbers are computed together, and stay in the fastest cache */

/* What people think of the banks that they could go to. */
typedef struct {
    const double *reputation; /* by bank, then person */
    const double *image; /* by bank */
    const uint8_t *is_open;
    int64_t people, banks;
    double reputation_weight, limit; /* utility per unit of what is thought, and its bound */
} BankAttraction;

/* Everything else that makes people more likely to leave. */
typedef struct {
    const int64_t *bank, *segment, *tenure; /* by person; memory by cause of harm first */
    const double *satisfaction, *memory;
    const double *contagion;       /* added to the logarithm by friends who left, and by an option */
    const double *yearly;     /* by reason, hazard a year; where that is harm, for a remembered unit of it */
    const double *typical_pull; /* by bank */
    const double *scale;      /* by bank, then segment, factor on all voluntary hazards */
    const double *propensity; /* by person, a further factor on them; NULL where it is 1 for all */
    int64_t segments, newcomer_months; /* tenure below which somebody is a newcomer */
    double newcomer;                   /* factor on a newcomer's hazards */
    double praise; /* taken off the logarithm by it */
    /* as in LeavingRules of market/parameters/behaviour.py */
    double typical_reputation, satisfied, typical_satisfaction, pull, pull_if_satisfied;
    double limit; /* bound of the logarithm of a factor */
} HazardInputs;

enum Reason { DIED, MOVED, OTHER_RELATIONSHIPS, RIVAL, PRODUCT, INDIFFERENT_STAFF, WAITING, REASONS };

static inline double clamp(double x, double limit) { return x < -limit ? -limit : x > limit ? limit : x; }
static inline double max_value(double one, double other) { return other > one ? other : one; }

/* A number for each person of a block. */
typedef double Row[BLOCK];

/* Asks for a block's numbers to be brought into the cache before they are needed. The processor does not foresee
   this for so many arrays at once. */
static inline void prefetch_block(const void *first, int64_t size) {
    for (int64_t byte = 0; byte < 8 * size; byte += 64) __builtin_prefetch((const char *)first + byte, 0, 2);
}

/* Sets `weight` to exp(utility) of a bank for `size` opinions of it. */
void compute_bank_weights(double *weight, const double *opinion, const BankAttraction *in, int64_t bank, int64_t size);

/* Sets the monthly `hazard` by reason, and the `weight` of what was heard by bank, for `size` people from
   `begin` on. */
void compute_block_hazards(
    Row *hazard, Row *weight, const HazardInputs *in, const BankAttraction *banks, int64_t begin, int64_t size);

#endif
