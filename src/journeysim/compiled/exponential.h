/* Exponential and logarithm in plain arithmetic. Unlike the system's maths library, they can be vectorised and give
 * the same results on every platform. Their error is limited to the last digit. */
#ifndef EXPONENTIAL_H
#define EXPONENTIAL_H

#include <stdint.h>
#include <string.h>

#define LN_2_HIGH 6.93147180369123816490E-1 /* ln 2 with its low bits cleared, so that multiples are exact */
#define LN_2_LOW 1.90821492927058770002E-10
#define ROUNDING_BIAS 0x1.8p52 /* adding it rounds to an integer, which is then in the low bits */

static inline uint64_t double_to_bits(double x) {
    uint64_t bits;
    memcpy(&bits, &x, sizeof bits);
    return bits;
}

static inline double bits_to_double(uint64_t bits) {
    double x;
    memcpy(&x, &bits, sizeof x);
    return x;
}

/* Returns e^x for x between -700 and 700 (Moshier 1989, Cephes). */
static inline double exponential_unclamped(double x_in_range) {
    double biased = x_in_range * 1.44269504088896338700 + ROUNDING_BIAS, exponent = biased - ROUNDING_BIAS;
    double r = x_in_range - exponent * LN_2_HIGH - exponent * LN_2_LOW, s = r * r;
    double p = r * (1.0 + s * (3.02994407707441961300E-2 + s * 1.26177193074810590878E-4));
    double q = 2.0 + s * (2.27265548208155028766E-1 +
                          s * (2.52448340349684104192E-3 + s * 3.00198505138664455042E-6));
    return (1.0 + 2.0 * (p / (q - p))) * bits_to_double((double_to_bits(biased) << 52) + double_to_bits(1.0));
}

/* Returns e^x, with x clamped to -700..700. */
static inline double exponential(double x) {
    return exponential_unclamped(x < -700.0 ? -700.0 : x > 700.0 ? 700.0 : x);
}

/* Returns the natural logarithm of x > 0, or -709 for x = 0 (Sun Microsystems 1993, fdlibm). */
static inline double logarithm(double x) {
    /* Write x as 2^exponent * (1 + f), with 1 + f between sqrt(1/2) and sqrt(2). */
    uint64_t above = double_to_bits(x) - double_to_bits(0.70710678118654752440) + ((uint64_t)1024 << 52);
    double exponent = bits_to_double(above >> 52 | double_to_bits(0x1p52)) - (0x1p52 + 1024.0);
    double f = bits_to_double(double_to_bits(x) - (above & (uint64_t)0xFFF << 52) + ((uint64_t)1024 << 52)) - 1.0;
    double s = f / (2.0 + f), z = s * s, half = 0.5 * f * f;
    double r = 1.531383769920937332E-1 + z * 1.479819860511658591E-1;
    r = 2.222219843214978396E-1 + z * (1.818357216161805012E-1 + z * r);
    r = z * (6.666666666666735130E-1 + z * (3.999999999940941908E-1 + z * (2.857142874366239149E-1 + z * r)));
    return exponent * LN_2_HIGH - (half - (s * (half + r) + exponent * LN_2_LOW) - f);
}

#endif
