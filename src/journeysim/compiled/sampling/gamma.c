/* Tabulation of the gamma distribution's log quantile as a cubic spline over the normal deviate. */
#include <math.h>
#include <stdint.h>
#include <stdlib.h>

#include "../export.h"

/* The incomplete gamma function uses the series of x^n / ((shape + 1) ... (shape + n)), or a continued fraction for
 * large x (Press et al. 2007, Numerical Recipes, 6.2). */
static double gamma_series(double shape, double x) {
    double sum = 1.0, term = 1.0;
    for (double n = 1.0; term > 1e-17 * sum; n++) sum += term *= x / (shape + n);
    return sum;
}

static double gamma_continued_fraction(double shape, double x) {
    double b = x + 1.0 - shape, lentz_c = 1e300, lentz_d = 1.0 / b, product = lentz_d, factor = 0.0;
    for (double n = 1.0; fabs(factor - 1.0) > 1e-16 && n < 10000.0; n++) {
        b += 2.0;
        lentz_d = 1.0 / (b - n * (n - shape) * lentz_d);
        lentz_c = b - n * (n - shape) / lentz_c;
        factor = lentz_d * lentz_c;
        product *= factor;
    }
    return product;
}

/* Returns the log probability below exp(log_x), or above it, of a gamma distribution with scale 1. */
static double log_tail_probability(double shape, double log_x, double log_density, int is_above) {
    double x = exp(log_x);
    if (x >= shape + 1.0) return log_density + log(gamma_continued_fraction(shape, x));
    double log_below = log_density + log(gamma_series(shape, x) / shape);
    return is_above ? log1p(-exp(log_below)) : log_below;
}

/* Finds a log quantile by Newton's method, starting from a smaller quantile. Both tail probabilities are
 * log-concave, so the steps shrink until only rounding error remains. Each tail is solved from its own end, because
 * 1 - p would lose all precision. */
static double log_quantile(double shape, double deviate, double log_x) {
    int is_above = deviate > 0.0;
    double target = log(erfc(fabs(deviate) / sqrt(2.0)) / 2.0), step = INFINITY, last_step;
    do {
        double log_density = shape * log_x - exp(log_x) - lgamma(shape);
        double log_tail = log_tail_probability(shape, log_x, log_density, is_above);
        last_step = fabs(step);
        step = (target - log_tail) * exp(log_tail - log_density);
        log_x += is_above ? -step : step;
    } while (fabs(step) < last_step);
    return log_x;
}

/* Fills `count` (at least 3) spline pieces, which start at `low` and are `width` wide, with 4 coefficients each,
 * highest power first. The end conditions are not-a-knot. Returns 0 if out of memory. */
EXPORT int64_t tabulate_gamma(double *pieces, int64_t count, double shape, double low, double width) {
    double *value = malloc((size_t)(count + 1) * 3 * sizeof *value);
    if (!value) return 0;
    double *slope = value + count + 1, *weight = slope + count + 1;
    value[0] = (log(erfc(-low / sqrt(2.0)) / 2.0) + lgamma(shape + 1.0)) / shape; /* a lower bound */
    for (int64_t i = 0; i <= count; i++)
        value[i] = log_quantile(shape, low + (double)i * width, value[i ? i - 1 : 0]);
#define RISE(i) ((value[(i) + 1] - value[i]) / width)
    /* Solve the tridiagonal system for the slopes that make the second derivative continuous. */
    weight[0] = 2.0;
    slope[0] = (5.0 * RISE(0) + RISE(1)) / 2.0;
    for (int64_t i = 1; i < count; i++) {
        weight[i] = 1.0 / (4.0 - weight[i - 1]);
        slope[i] = (3.0 * (RISE(i - 1) + RISE(i)) - slope[i - 1]) * weight[i];
    }
    double last = (RISE(count - 2) + 5.0 * RISE(count - 1)) / 2.0;
    slope[count] = (last - 2.0 * slope[count - 1]) / (1.0 - 2.0 * weight[count - 1]);
    for (int64_t i = count - 1; i >= 0; i--) slope[i] -= weight[i] * slope[i + 1];
    for (int64_t i = 0; i < count; i++) {
        double curvature = (slope[i] + slope[i + 1] - 2.0 * RISE(i)) / width;
        pieces[4 * i] = curvature / width;
        pieces[4 * i + 1] = (RISE(i) - slope[i]) / width - curvature;
        pieces[4 * i + 2] = slope[i];
        pieces[4 * i + 3] = value[i];
    }
    free(value);
    return 1;
}
