/* Opinions of banks, and the expected choices of bank that are used for calibration during the warm-up. */
#include <math.h>
#include <stdint.h>

#include "../exponential.h"
#include "../export.h"

/* Averages a bank's reputation and a person's own experience of it. Experience is NAN if there is none. */
static inline double blend_opinion(double reputation, double experience) {
    return isnan(experience) ? reputation : (reputation + experience) / 2.0;
}

EXPORT void compute_opinions(
    double *restrict opinion, const double *restrict reputation, const double *restrict experience, int64_t size) {
    for (int64_t i = 0; i < size; i++) opinion[i] = blend_opinion(reputation[i], experience[i]);
}

#define BLOCK 512

/* Sums up to BLOCK zero-padded numbers. Four partial sums hide the latency of each addition. */
static inline double sum_block(const double *numbers, int64_t size) {
    double sums[4] = {0.0};
    for (int64_t i = 0; i < size; i += 4)
        for (int k = 0; k < 4; k++) sums[k] += numbers[i + k];
    return (sums[0] + sums[1]) + (sums[2] + sums[3]);
}

/* Adds, for a block of `size` out of all `people`, the probability of thinking that each bank serves best. The model
 * is a logit over the available banks and a "none" alternative with utility 0. */
static void add_preferences(
    double *restrict preferred, const double *restrict opinion, const double *restrict image,
    const uint8_t *restrict is_available, double reputation_weight, int64_t size, int64_t people, int64_t banks) {
    double largest[BLOCK] = {0.0}, total[BLOCK], probability[BLOCK] = {0.0};
    for (int64_t bank = 0; bank < banks; bank++)
        for (int64_t i = 0; i < size && is_available[bank]; i++) {
            double utility = reputation_weight * (opinion[bank * people + i] + image[bank]);
            largest[i] = utility > largest[i] ? utility : largest[i];
        }
    for (int64_t i = 0; i < size; i++) total[i] = exponential(-largest[i]);
    for (int64_t bank = 0; bank < banks; bank++)
        for (int64_t i = 0; i < size && is_available[bank]; i++)
            total[i] += exponential(reputation_weight * (opinion[bank * people + i] + image[bank]) - largest[i]);
    for (int64_t bank = 0; bank < banks; bank++) {
        if (!is_available[bank]) continue;
        for (int64_t i = 0; i < size; i++) {
            double utility = reputation_weight * (opinion[bank * people + i] + image[bank]);
            probability[i] = exponential(utility - largest[i]) / total[i];
        }
        preferred[bank] += sum_block(probability, size);
    }
}

EXPORT void compute_preference_shares(
    double *preferred, const double *opinion, const double *image, const uint8_t *is_available,
    double reputation_weight, int64_t people, int64_t banks) {
    for (int64_t bank = 0; bank < banks; bank++) preferred[bank] = 0.0;
    for (int64_t begin = 0; begin < people; begin += BLOCK) {
        int64_t size = people - begin < BLOCK ? people - begin : BLOCK;
        add_preferences(preferred, opinion + begin, image, is_available, reputation_weight, size, people, banks);
    }
    for (int64_t bank = 0; bank < banks; bank++) preferred[bank] /= (double)people;
}

/* A contiguous block of choosers from one segment. `weight` is by bank, then chooser, with stride `choosers`. */
typedef struct {
    const double *weight, *switches, *is_replaced;
    const int64_t *current_bank;
    int64_t size, choosers, banks;
} ChooserBlock;

/* Adds a block's expected inflow to each bank, from switchers and from newcomers. `inflow` and `factor` have a
 * stride of `segments` between banks. */
static void add_expected_choices(
    double *restrict inflow, const double *factor, const ChooserBlock *in, int64_t segments) {
    double as_newcomer[BLOCK], as_leaver[BLOCK];
    double total[BLOCK] = {0.0}, own_weight[BLOCK] = {0.0}, person_inflow[BLOCK] = {0.0};
    for (int64_t bank = 0; bank < in->banks; bank++) {
        const double *weight = in->weight + bank * in->choosers, bank_factor = factor[bank * segments];
        for (int64_t i = 0; i < in->size; i++) {
            total[i] += weight[i] * bank_factor;
            own_weight[i] += in->current_bank[i] == bank ? weight[i] * bank_factor : 0.0;
        }
    }
    for (int64_t i = 0; i < in->size; i++) {
        double others = total[i] - own_weight[i];
        as_newcomer[i] = in->is_replaced[i] / total[i];
        as_leaver[i] = in->switches[i] / (others > 0.0 ? others : INFINITY);
    }
    for (int64_t bank = 0; bank < in->banks; bank++) {
        const double *weight = in->weight + bank * in->choosers, bank_factor = factor[bank * segments];
        for (int64_t i = 0; i < in->size; i++)
            person_inflow[i] =
                weight[i] * bank_factor * (as_newcomer[i] + (in->current_bank[i] == bank ? 0.0 : as_leaver[i]));
        inflow[bank * segments] += sum_block(person_inflow, in->size);
    }
}

/* Computes the expected inflow by bank and segment, in the same layout as `factor`. `begin` holds the offset of each
 * segment's choosers. */
EXPORT void compute_expected_choices(
    double *inflow, const double *weight, const double *factor, const int64_t *current_bank, const int64_t *begin,
    const double *switches, const double *is_replaced, int64_t banks, int64_t segments) {
    for (int64_t segment = 0; segment < segments; segment++)
        for (int64_t from = begin[segment]; from < begin[segment + 1]; from += BLOCK) {
            int64_t remaining = begin[segment + 1] - from, size = remaining < BLOCK ? remaining : BLOCK;
            ChooserBlock block = {
                weight + from, switches + from, is_replaced + from, current_bank + from, size, begin[segments], banks};
            add_expected_choices(inflow + segment, factor + segment, &block, segments);
        }
}
