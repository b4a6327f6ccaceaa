/* Durations: distributions of a map, and each person's quantile of them. */
#ifndef DURATIONS_H
#define DURATIONS_H

#include "philox.h"

enum { NONE = -1 };
#define NEVER ((int64_t)1 << 62) /* a tick that no simulated day reaches */
#define TICKS_PER_MINUTE 1048576.0
#define MAX_DURATION_TICKS ((int64_t)3660 * 24 * 60 << 20) /* ticks in ten years, the longest duration */

enum Family {
    CONSTANT, EXPONENTIAL, UNIFORM, TRIANGULAR, NORMAL, LOGNORMAL, GAMMA, WEIBULL, EMPIRICAL, MIXTURE
};

/* `a`, `b` and `c` are what quantile() says. `size` numbers from `values` on are the recorded values of an
   empirical distribution, the table of a gamma, or the upper ends of a mixture's shares, whose parts are the
   distributions from `parts` on. `stream` is the place of its key. */
typedef struct { int64_t family, stream, values, size, parts; double a, b, c; } Distribution;

typedef struct { const Distribution *distributions; const double *values; } Durations;

double draw_minutes(const Durations *table, int64_t number, const Key *keys, DrawId draw_id);
double look_up_minutes(const Durations *table, int64_t number, double u);
int64_t to_ticks(double minutes);

/* A duration in ticks from the distribution of that number; `absent` where there is none. */
static inline int64_t draw_ticks(
    const Durations *table, int64_t number, const Key *keys, DrawId draw_id, int64_t fallback) {
    return number == NONE ? fallback : to_ticks(draw_minutes(table, number, keys, draw_id));
}

#endif
