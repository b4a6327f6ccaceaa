/* The pattern of a day's arrivals, which later contacts follow; see branch/cases/arrival_profile.py. */
#ifndef ARRIVAL_PROFILE_H
#define ARRIVAL_PROFILE_H

#include <math.h>
#include <stdint.h>

/* Interpolates linearly, exactly as NumPy does. */
static inline double interpolate(double x, const double *xs, const double *ys, int64_t size) {
    int64_t above = 0, high = size;
    while (above < high) {
        if (xs[(above + high) / 2] <= x) above = (above + high) / 2 + 1;
        else high = (above + high) / 2;
    }
    if (above == 0 || above == size) return ys[above ? size - 1 : 0];
    return (ys[above] - ys[above - 1]) / (xs[above] - xs[above - 1]) * (x - xs[above - 1]) + ys[above - 1];
}

/* Converts a share of the day's arrivals to a time before closing, which is the last of `ticks`. */
static inline int64_t find_profile_tick(double share, const double *ticks, const double *arrivals, int64_t size) {
    int64_t tick = llrint(interpolate(share * arrivals[size - 1], arrivals, ticks, size));
    int64_t latest = (int64_t)ticks[size - 1] - 1;
    return tick < latest ? tick : latest;
}

#endif
