/* Student's t distribution, by the incomplete beta function (Press et al. 2007, Numerical Recipes, 6.4). */
#include <math.h>
#include <stdint.h>

#include "../export.h"

/* Evaluates the continued fraction of the incomplete beta function I(a, b) at x by Lentz's method. */
static double beta_continued_fraction(double a, double b, double x) {
    double lentz_c = 1.0, lentz_d = 1.0 / (1.0 - (a + b) * x / (a + 1.0)), product = lentz_d, factor = 0.0;
    for (int m = 1; m < 10000 && fabs(factor - 1.0) > 1e-15; m++) {
        double even = m * (b - m) * x / ((a + 2 * m - 1) * (a + 2 * m));
        double odd = -(a + m) * (a + b + m) * x / ((a + 2 * m) * (a + 2 * m + 1));
        lentz_d = 1.0 / (1.0 + even * lentz_d);
        lentz_c = 1.0 + even / lentz_c;
        product *= lentz_d * lentz_c;
        lentz_d = 1.0 / (1.0 + odd * lentz_d);
        lentz_c = 1.0 + odd / lentz_c;
        factor = lentz_d * lentz_c;
        product *= factor;
    }
    return product;
}

/* Computes the two-sided p-value of `t`. */
EXPORT void find_two_sided_p(double *p, double t, int64_t degrees) {
    double a = degrees / 2.0, b = 0.5, x = degrees / (degrees + t * t), y = t * t / (degrees + t * t);
    double front = exp(lgamma(a + b) - lgamma(a) - lgamma(b) + a * log(x) + b * log(y));
    *p = x < (a + 1.0) / (a + b + 2.0) ? front * beta_continued_fraction(a, b, x) / a
                                       : 1.0 - front * beta_continued_fraction(b, a, y) / b;
}
