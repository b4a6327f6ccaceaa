/* Duration distributions, and sampling from them by inversion. */
#ifndef DURATIONS_H
#define DURATIONS_H

#include "philox.h"

enum { NONE = -1 };
#define NEVER ((int64_t)1 << 62) /* a tick that no simulated day reaches */
#define TICKS_PER_MINUTE 1048576.0
#define MAX_DURATION_TICKS ((int64_t)3660 * 24 * 60 << 20) /* 10 years, the longest duration */

enum Family {
    CONSTANT, EXPONENTIAL, UNIFORM, TRIANGULAR, NORMAL, LOGNORMAL, GAMMA, WEIBULL, EMPIRICAL, MIXTURE
};

/* quantile() defines the parameters `a`, `b` and `c`. The `size` numbers at offset `values` are an empirical
 * distribution's observations, a gamma distribution's spline, or a mixture's cumulative shares. A mixture's
 * components start at index `parts`. `stream` is the index of the distribution's key. */
typedef struct { int64_t family, stream, values, size, parts; double a, b, c; } Distribution;

typedef struct { const Distribution *distributions; const double *values; } Durations;

double draw_minutes(const Durations *table, int64_t number, const Key *keys, DrawId draw_id);
double look_up_minutes(const Durations *table, int64_t number, double u);
void look_up_batch(double *minutes, const Durations *table, const int64_t *number, const double *u, int64_t size);
int64_t to_ticks(double minutes);

/* Draws a duration in ticks from the distribution with index `number`, or returns `fallback` if that is NONE. */
static inline int64_t draw_ticks(
    const Durations *table, int64_t number, const Key *keys, DrawId draw_id, int64_t fallback) {
    return number == NONE ? fallback : to_ticks(draw_minutes(table, number, keys, draw_id));
}

#endif
