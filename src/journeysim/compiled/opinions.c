/* What visits and stories do to people's opinions. */
#include <math.h>
#include <stdint.h>
#include <stdlib.h>

#include "export.h"
#include "philox.h"

enum Temper { CONTENT, GRUMBLES, COMPLAINS, GOES_PUBLIC };

/* Visits, and the opinions and memories that they move. */
typedef struct {
    double *satisfaction, *memory; /* by person; memory by cause first */
    int64_t *visits, *idle;
    int64_t people, causes;
    const int64_t *person, *bank; /* by visit, in their order; harm by cause first */
    const double *score, *harm;
    const uint32_t *low, *high, *day;
    int64_t size;                               /* number of visits */
    const double *recovered;                    /* by bank, share of a visit's harm that a complaint leaves */
    double first_visit, later_visit, downwards; /* steps towards a score, and the factor on steps down */
    double bad_below, complain, media; /* score below which visitors grumble; shares who do more than that */
} Lived;

/* Sets the temper after each visit. Only bad visits need a random number, so they are collected first. */
static void draw_tempers(int64_t *restrict temper, const Lived *in, int64_t replication, Key key) {
    Draws draws;
    int64_t bad[MOST_DRAWS];
    for (int64_t i = 0, count; i < in->size;) {
        for (count = 0; i < in->size && count < MOST_DRAWS; i++) {
            temper[i] = CONTENT;
            bad[count] = i;
            count += in->score[i] < in->bad_below;
        }
        for (int64_t k = 0; k < count; k++) {
            draws.word[0][k] = in->low[bad[k]];
            draws.word[1][k] = in->high[bad[k]];
            draws.word[2][k] = in->day[bad[k]];
            draws.word[3][k] = (uint32_t)replication;
        }
        draw_all(&draws, key, count);
        for (int64_t k = 0; k < count; k++) {
            double u = uniform_of(bits_above_one(draws.word[0][k], draws.word[1][k]));
            temper[bad[k]] = u < in->media ? GOES_PUBLIC : u < in->media + in->complain ? COMPLAINS : GRUMBLES;
        }
    }
}

/* Reads `size` numbers of 8 bytes into the cache, unless the coming `accesses` need only a few of them. Reading
   in order is several times as fast as fetching them in the random order of the accesses. */
static void warm_cache(const void *numbers, int64_t size, int64_t accesses) {
    if (8 * accesses < size) return;
    for (int64_t byte = 0; byte < 8 * size; byte += 64) (void)((const volatile char *)numbers)[byte];
}

/* Moves satisfaction towards the score of each visit, and what is remembered towards its harm, by cause; both
   by the part that a complaint leaves. Returns -1 where memory is short.

   Visitors lie far apart in memory, so each array by person has a loop of its own, during which it stays in the
   cache. Tables replace the branches that the processor could not predict. */
EXPORT int64_t live_through(
    const Lived *lived, int64_t *restrict temper, int64_t replication, int64_t first, int64_t second) {
    const Lived in = *lived;
    const double steps[] = {in.first_visit, in.later_visit};
    double *restrict step = malloc((size_t)(2 * in.size + 1) * sizeof *step);
    if (!step) return -1;
    double *left = step + in.size;
    draw_tempers(temper, lived, replication, (Key){(uint32_t)first, (uint32_t)second});
    for (int64_t i = 0; i < in.size; i++) left[i] = temper[i] == COMPLAINS ? in.recovered[in.bank[i]] : 1.0;
    warm_cache(in.visits, in.people, in.size);
    for (int64_t i = 0; i < in.size; i++) step[i] = steps[in.visits[in.person[i]]++ > 0];
    warm_cache(in.idle, in.people, in.size);
    for (int64_t i = 0; i < in.size; i++) in.idle[in.person[i]] = 0;
    warm_cache(in.satisfaction, in.people, in.size);
    for (int64_t i = 0; i < in.size; i++) {
        double down = step[i] * in.downwards, gap = in.score[i] - in.satisfaction[in.person[i]];
        const double by_sign[] = {left[i] * (down < 1.0 ? down : 1.0), step[i]};
        in.satisfaction[in.person[i]] += gap * by_sign[gap >= 0.0];
    }
    for (int64_t cause = 0; cause < in.causes; cause++) {
        double *remembered = in.memory + cause * in.people;
        const double *harm = in.harm + cause * in.size;
        warm_cache(remembered, in.people, in.size);
        for (int64_t i = 0; i < in.size; i++)
            remembered[in.person[i]] += step[i] * (left[i] * harm[i] - remembered[in.person[i]]);
    }
    free(step);
    return 0;
}

SEVERAL_AT_ONCE static void scale_all(double *values, double factor, int64_t size) {
    for (int64_t i = 0; i < size; i++) values[i] *= factor;
}

/* Lets what was heard in a month move what people think of each bank, and fade. With L the sum of the weights
   of a person's stories of a bank and S the same sum signed, it goes to (1 - w) * before + w * S / L with
   w = 1 - exp(-L). Returns -1 where memory is short. */
EXPORT int64_t take_in(
    double *heard, const int32_t *listener, const int32_t *bank, const int8_t *sign, const uint8_t *strong,
    double of_weak, double of_strong, double fading, int64_t hearings, int64_t people, int64_t banks) {
    typedef struct { int64_t place; double total, balance; } Sum;
    int32_t *number = calloc((size_t)(people * banks), sizeof *number); /* of the sum of each place, from 1 */
    Sum *sum = number ? calloc((size_t)(hearings + 1), sizeof *sum) : NULL;
    int64_t sums = 0;
    if (!sum) {
        free(number);
        return -1;
    }
    const double weights[] = {of_weak, of_strong};
    for (int64_t i = 0; i < hearings; i++) {
        int64_t place = bank[i] * people + listener[i];
        int32_t is_new = !number[place];
        sums += is_new;
        number[place] += is_new * (int32_t)sums; /* without a branch, which could not be predicted */
        Sum *of_place = &sum[number[place]];
        of_place->place = place;
        of_place->total += weights[strong[i]];
        of_place->balance += weights[strong[i]] * (double)sign[i];
    }
    double by_weak = -expm1(-of_weak), by_strong = -expm1(-of_strong);
    for (int64_t i = 1; i <= sums; i++) {
        __builtin_prefetch(&heard[sum[i + 16 <= sums ? i + 16 : i].place], 1);
        double total = sum[i].total, step = total == of_strong ? by_strong : by_weak;
        /* Most hear one story alone, which spares them the exponential. */
        if ((total != of_weak) & (total != of_strong)) step = -expm1(-total);
        if (total > 0.0) heard[sum[i].place] += step * (sum[i].balance / total - heard[sum[i].place]);
    }
    scale_all(heard, 1.0 - fading, people * banks);
    free(number);
    free(sum);
    return 0;
}

enum Rung { ENTHUSIAST, ACTIVE, STABLE, INDIFFERENT, FREEZING, AT_RISK };

/* The rung of each of some people: as many of the four `lines`, from the lowest on, as their satisfaction
   reaches; what else counts is told in market/customers/satisfaction.py. */
EXPORT void find_rungs(
    int64_t *rung, const int64_t *people, const double *satisfaction, const int64_t *tenure,
    const int64_t *idle, const double *usual_gap, const double *lines, int64_t newcomer_months,
    double freezing_gaps, int64_t size) {
    for (int64_t i = 0; i < size; i++) {
        int64_t who = people[i], reached = 0;
        for (int line = 0; line < 4; line++) reached += satisfaction[who] >= lines[line];
        int64_t found = reached ? INDIFFERENT + 1 - reached : AT_RISK;
        if (tenure[who] < newcomer_months && found < STABLE) found = STABLE;
        int is_cold = (double)idle[who] >= freezing_gaps * usual_gap[who];
        rung[i] = is_cold && found != AT_RISK ? FREEZING : found;
    }
}
