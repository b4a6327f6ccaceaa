/* Quantile functions for sampling durations by inversion. */
#include "durations.h"

#include <math.h>

#include "../export.h"

int64_t to_ticks(double minutes) {
    double scaled = minutes * TICKS_PER_MINUTE;
    if (!(scaled < (double)MAX_DURATION_TICKS + 1.0)) return NEVER;
    int64_t ticks = llrint(scaled);
    return ticks <= MAX_DURATION_TICKS ? ticks : NEVER;
}

static inline double polynomial(double x, const double *coefficients, int degree) {
    double sum = coefficients[0];
    _Pragma("GCC unroll 8") for (int i = 1; i <= degree; i++) sum = sum * x + coefficients[i];
    return sum;
}

/* Standard normal quantiles use the approximations of Cephes (Moshier 1989): one for probabilities further than
 * `tail` from both 0 and 1, and two for the tails. */
static const double tail = 0.13533528323661269189;

static inline double central_deviate(double p) {
    static const double
        numerator[] = {-5.99633501014107895267E1, 9.80010754185999661536E1, -5.66762857469070293439E1,
                       1.39312609387279679503E1, -1.23916583867381258016E0},
        denominator[] = {1.0, 1.95448858338141759834E0, 4.67627912898881538453E0, 8.63602421390890590575E1,
                       -2.25462687854119370527E2, 2.00260212380060660359E2, -8.20372256168333339912E1,
                       1.59056225126211695515E1, -1.18331621121330003142E0};
    const double root_of_two_pi = 2.50662827463100050242E0;
    double y = p - 0.5, square = y * y;
    return (y + y * (square * polynomial(square, numerator, 4) / polynomial(square, denominator, 8))) * root_of_two_pi;
}

/* Returns the size of a tail deviate for x = sqrt(-2 log(p)), where p is the smaller tail probability. */
static inline double tail_deviate(double x, double log_of_x) {
    static const double
        numerator[] = {4.05544892305962419923E0, 3.15251094599893866154E1, 5.71628192246421288162E1,
                       4.40805073893200834700E1, 1.46849561928858024014E1, 2.18663306850790267539E0,
                       -1.40256079171354495875E-1, -3.50424626827848203418E-2, -8.57456785154685413611E-4},
        denominator[] = {1.0, 1.57799883256466749731E1, 4.53907635128879210584E1, 4.13172038254672030440E1,
                       1.50425385692907503408E1, 2.50464946208309415979E0, -1.42182922854787788574E-1,
                       -3.80806407691578277194E-2, -9.33259480895457427372E-4},
        far_numerator[] = {3.23774891776946035970E0, 6.91522889068984211695E0, 3.93881025292474443415E0,
                           1.33303460815807542389E0, 2.01485389549179081538E-1, 1.23716634817820021358E-2,
                           3.01581553508235416007E-4, 2.65806974686737550832E-6, 6.23974539184983293730E-9},
        far_denominator[] = {1.0, 6.02427039364742014255E0, 3.67983563856160859403E0, 1.37702099489081330271E0,
                           2.16236993594496635890E-1, 1.34204006088543189037E-2, 3.28014464682127739104E-4,
                           2.89247864745380683936E-6, 6.79019408009981274425E-9};
    double z = 1.0 / x;
    double correction = x < 8.0 ? z * polynomial(z, numerator, 8) / polynomial(z, denominator, 8)
                                : z * polynomial(z, far_numerator, 8) / polynomial(z, far_denominator, 8);
    return x - log_of_x / x - correction;
}

/* Returns the standard normal quantile of `p`. */
static double normal_deviate(double p) {
    double tail_probability = p > 1.0 - tail ? 1.0 - p : p;
    if (tail_probability > tail) return central_deviate(p);
    double x = sqrt(-2.0 * log(tail_probability)), deviate = tail_deviate(x, log(x));
    return p > 1.0 - tail ? deviate : -deviate;
}

static double triangular(double u, double low, double mode, double high) {
    double width = high - low;
    if (width == 0.0) return low;
    if (u * width < mode - low) return low + sqrt(u * width * (mode - low));
    return high - sqrt((1.0 - u) * width * (high - mode));
}

/* Evaluates the log of a gamma quantile from a cubic spline over the normal deviate. The pieces start at `low`, are
 * `width` wide, and have 4 coefficients each, highest power first. */
static double log_gamma_quantile(
    double deviate, const double *pieces, int64_t size, double low, double width) {
    int64_t count = size / 4, piece = (int64_t)((deviate - low) / width);
    piece = piece < 0 ? 0 : piece < count ? piece : count - 1;
    return polynomial(deviate - (low + piece * width), pieces + 4 * piece, 3);
}

static double quantile(const Distribution *d, const double *values, double u) {
    switch ((enum Family)d->family) {
    case CONSTANT: return d->a;
    case EXPONENTIAL: return -d->a * log(1.0 - u);           /* mean; 1 - u is exact */
    case UNIFORM: return d->a + (d->b - d->a) * u;           /* low, high */
    case TRIANGULAR: return triangular(u, d->a, d->b, d->c); /* low, mode, high */
    case NORMAL:
        return fmax(d->a - d->b * normal_deviate((1.0 - u) * d->c), 0.0); /* mean, sd, probability above 0 */
    case LOGNORMAL: return d->a * exp(d->b * normal_deviate(u));          /* median, sd of the logarithm */
    case GAMMA:
        return d->a * exp(log_gamma_quantile(normal_deviate(u), values, d->size, d->b, d->c)); /* scale */
    case WEIBULL: return d->a * pow(-log(1.0 - u), d->b);                                      /* scale, 1 / shape */
    case EMPIRICAL:
        return values[(int64_t)fmin(u * (double)d->size, (double)(d->size - 1))]; /* equally likely values */
    case MIXTURE: break;
    }
    return NAN;
}

/* Draws a mixture's component from a separate stream, so that a person's quantile within each component is fixed. */
static const Distribution *draw_mixture_part(
    const Durations *table, const Distribution *mixture, Key key, DrawId draw_id) {
    const double *ends = table->values + mixture->values;
    double u = uniform(key, draw_id) * ends[mixture->size - 1];
    int64_t part = 0;
    while (part < mixture->size - 1 && ends[part] <= u) part++;
    return table->distributions + mixture->parts + part;
}

double draw_minutes(const Durations *table, int64_t number, const Key *keys, DrawId draw_id) {
    const Distribution *d = table->distributions + number;
    while (d->family == MIXTURE) d = draw_mixture_part(table, d, keys[d->stream], draw_id);
    if (d->family == CONSTANT) return d->a;
    return quantile(d, table->values + d->values, uniform(keys[d->stream], draw_id));
}

EXPORT void fill_normal_deviates(double *restrict out, const double *restrict p, int64_t size);

/* Returns whether all selected distributions are lognormal and use the same stream. */
static int are_lognormal(const Distribution *distributions, const int64_t *number, int64_t size) {
    for (int64_t i = 0; i < size; i++) {
        if (number[i] == NONE || distributions[number[i]].family != LOGNORMAL) return 0;
        if (distributions[number[i]].stream != distributions[number[0]].stream) return 0;
    }
    return size > 0;
}

/* Draws one duration in minutes per person. `number` is each person's distribution, and NONE gives NaN. */
EXPORT void fill_minutes(
    double *out, const Distribution *distributions, const double *values, const Key *keys,
    const int64_t *number, const uint32_t *low, const uint32_t *high, const uint32_t *day,
    int64_t replication, int64_t size) {
    if (are_lognormal(distributions, number, size)) { /* bulk path with equal results, typical of acceptable waits */
        Key key = keys[distributions[number[0]].stream];
        double u[MAX_DRAWS];
        for (int64_t i = 0; i < size; i += MAX_DRAWS) {
            int64_t count = size - i < MAX_DRAWS ? size - i : MAX_DRAWS;
            fill_uniforms(u, low + i, high + i, day + i, replication, key.first, key.second, count);
            fill_normal_deviates(out + i, u, count);
        }
        for (int64_t i = 0; i < size; i++)
            out[i] = distributions[number[i]].a * exp(distributions[number[i]].b * out[i]);
        return;
    }
    Durations table = {distributions, values};
    for (int64_t i = 0; i < size; i++) {
        DrawId draw_id = {low[i], high[i], day[i], (uint32_t)replication};
        out[i] = number[i] == NONE ? NAN : draw_minutes(&table, number[i], keys, draw_id);
    }
}

/* Returns the `u` quantile of a distribution. A mixture's components occupy consecutive intervals of `u`. */
double look_up_minutes(const Durations *table, int64_t number, double u) {
    const Distribution *d = table->distributions + number;
    while (d->family == MIXTURE) {
        const double *ends = table->values + d->values;
        int64_t part = 0;
        u *= ends[d->size - 1];
        while (part < d->size - 1 && ends[part] <= u) part++;
        double begin = part ? ends[part - 1] : 0.0;
        u = fmin(fmax((u - begin) / (ends[part] - begin), 0x1p-53), 1.0 - 0x1p-53); /* the range of uniform() */
        d = table->distributions + d->parts + part;
    }
    return d->family == CONSTANT ? d->a : quantile(d, table->values + d->values, u);
}

/* Looks up at most MAX_DRAWS quantiles, with the same results as quantile(). NONE and mixtures give NaN. Each stage
 * has its own loop, so that the processor works on several people at once. */
void look_up_batch(double *minutes, const Durations *table, const int64_t *number, const double *u, int64_t size) {
    int64_t index[MAX_DRAWS], count = 0;
    double p[MAX_DRAWS], x[MAX_DRAWS];
    for (int64_t i = 0; i < size; i++) {
        const Distribution *d = number[i] == NONE ? NULL : table->distributions + number[i];
        if (d && (d->family == GAMMA || d->family == LOGNORMAL)) {
            p[count] = u[i];
            index[count++] = i;
        } else {
            minutes[i] = d ? quantile(d, table->values + d->values, u[i]) : NAN;
        }
    }
    fill_normal_deviates(x, p, count);
    for (int64_t k = 0; k < count; k++) {
        const Distribution *d = table->distributions + number[index[k]];
        x[k] = d->family == GAMMA ? log_gamma_quantile(x[k], table->values + d->values, d->size, d->b, d->c)
                                  : d->b * x[k];
    }
    for (int64_t k = 0; k < count; k++) minutes[index[k]] = table->distributions[number[index[k]]].a * exp(x[k]);
}

/* Looks up one quantile in minutes per person. `number` is each person's distribution. */
EXPORT void fill_quantile_minutes(
    double *out, const double *u, const Distribution *distributions, const double *values,
    const int64_t *number, int64_t size) {
    Durations table = {distributions, values};
    for (int64_t i = 0; i < size; i++) out[i] = look_up_minutes(&table, number[i], u[i]);
}

/* Computes standard normal quantiles in bulk: the central approximation for all, then a correction of the tails. */
EXPORT void fill_normal_deviates(
    double *restrict out, const double *restrict p, int64_t size) {
    enum { BATCH_SIZE = 256 };
    double x[BATCH_SIZE], log_of_x[BATCH_SIZE];
    int64_t index[BATCH_SIZE];
    for (int64_t i = 0; i < size; i++) out[i] = central_deviate(p[i]);
    for (int64_t i = 0, count; i < size;) {
        for (count = 0; i < size && count < BATCH_SIZE; i++) {
            index[count] = i;
            count += (p[i] <= tail) | (p[i] > 1.0 - tail);
        }
        for (int64_t k = 0; k < count; k++) x[k] = log(p[index[k]] < 0.5 ? p[index[k]] : 1.0 - p[index[k]]);
        for (int64_t k = 0; k < count; k++) x[k] = sqrt(-2.0 * x[k]);
        for (int64_t k = 0; k < count; k++) log_of_x[k] = log(x[k]);
        for (int64_t k = 0; k < count; k++) x[k] = tail_deviate(x[k], log_of_x[k]);
        for (int64_t k = 0; k < count; k++) out[index[k]] = p[index[k]] < 0.5 ? -x[k] : x[k];
    }
}
