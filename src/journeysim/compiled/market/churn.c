/* Monthly churn hazards by reason, including the pull of rival banks and contagion from friends. */
#include <math.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "../harm_causes.h"
#include "../exponential.h"
#include "../export.h"
#include "churn.h"

/* Adds the influence of each recent departure to the leaver's neighbours who are with the bank that was left.
 * `weight` is indexed by the months since the departure, and older departures have no influence. `by_strength` holds
 * the factors for weak and strong ties. Returns -1 if out of memory. */
EXPORT int64_t compute_churn_contagion(
    double *restrict contagion, const int64_t *first, const int32_t *tie, const uint8_t *strong,
    const double *by_strength, const int64_t *bank, const int64_t *left_bank, const int64_t *left_month,
    const double *weight, int64_t weights, int64_t month, int64_t people) {
    int32_t *churned = malloc((size_t)(people + 1) * sizeof *churned);
    int64_t churned_count = 0, is_weighted = by_strength[0] != by_strength[1];
    if (!churned) return -1;
    for (int64_t i = 0; i < people; i++) {
        churned[churned_count] = (int32_t)i;
        churned_count += (left_bank[i] >= 0) & (month - left_month[i] < weights);
    }
    for (int64_t i = 0; i < churned_count; i++) {
        int64_t person = churned[i], months_since = month - left_month[person], former_bank = left_bank[person];
        double current_weight = weight[months_since > 0 ? months_since : 0];
        /* A look-up table avoids an unpredictable branch. */
        double added[2][2] = {{0.0, 0.0}, {current_weight * by_strength[0], current_weight * by_strength[1]}};
        /* Ties are scattered in memory, so those of later leavers are prefetched. */
        if (i + 16 < churned_count) __builtin_prefetch(&first[churned[i + 16]]);
        if (i + 8 < churned_count) {
            __builtin_prefetch(&tie[first[churned[i + 8]]]);
            __builtin_prefetch(&tie[first[churned[i + 8] + 1]]);
        }
        for (int64_t edge = first[person], end = first[person + 1]; edge < end; edge++)
            contagion[tie[edge]] += added[bank[tie[edge]] == former_bank][is_weighted && strong[edge]];
    }
    free(churned);
    return 0;
}

void compute_bank_weights(
    double *restrict weight, const double *restrict opinion, const BankAttraction *in, int64_t bank, int64_t size) {
    const double reputation_weight = in->reputation_weight, image = in->image[bank], limit = in->limit;
    for (int64_t i = 0; i < size; i++) weight[i] = clamp(reputation_weight * (opinion[i] + image), limit);
    for (int64_t i = 0; i < size; i++) weight[i] = exponential_unclamped(weight[i]);
}

/* Computes the pull of rival banks on a block of people: the log of the summed weights of the other banks that
 * accept customers, or -INFINITY if there are none. Also fills `weight`. */
static void compute_block_pull(
    double *restrict rival_pull, Row *restrict weight, const BankAttraction *in, const int64_t *restrict current_bank,
    int64_t begin, int64_t size) {
    Row total = {0.0};
    for (int64_t bank = 0; bank < in->banks; bank++) {
        compute_bank_weights(weight[bank], in->reputation + bank * in->people + begin, in, bank, size);
        if (!in->is_open[bank]) continue;
        for (int64_t i = 0; i < size; i++) {
            double bank_weight = weight[bank][i];
            total[i] += current_bank[begin + i] == bank ? 0.0 : bank_weight;
        }
    }
    for (int64_t i = 0; i < size; i++) rival_pull[i] = total[i] > 0.0 ? logarithm(total[i]) : -INFINITY;
}

/* Computes the pull of rival banks on everybody. `weight` is scratch space for one row per bank. */
EXPORT void compute_rival_pull(double *rival_pull, Row *weight, const BankAttraction *in, const int64_t *current_bank) {
    for (int64_t begin = 0; begin < in->people; begin += BLOCK) {
        int64_t remaining = in->people - begin;
        compute_block_pull(rival_pull + begin, weight, in, current_bank, begin, remaining < BLOCK ? remaining : BLOCK);
    }
}

/* Subtracts the typical pull from each person's `pull`, and looks up the `reputation` of their own bank and the
 * `factor` on their voluntary hazards. */
static void look_up_banks(
    double *restrict pull, double *restrict reputation, double *restrict factor, const HazardInputs *hazard_inputs,
    const BankAttraction *banks, int64_t begin, int64_t size) {
    const HazardInputs in = *hazard_inputs;
    const double by_tenure[] = {1.0, in.newcomer};
    for (int64_t i = 0; i < size; i++) {
        int64_t person = begin + i, bank = in.bank[person];
        pull[i] -= in.typical_pull[bank];
        reputation[i] = banks->reputation[bank * banks->people + person];
        factor[i] = in.scale[bank * in.segments + in.segment[person]];
        factor[i] *= by_tenure[in.tenure[person] < in.newcomer_months];
    }
    if (in.propensity)
        for (int64_t i = 0; i < size; i++) factor[i] *= in.propensity[begin + i];
}

void compute_block_hazards(
    Row *restrict hazard, Row *restrict weight, const HazardInputs *hazard_inputs, const BankAttraction *banks,
    int64_t begin, int64_t size) {
    const HazardInputs in = *hazard_inputs;
    const double *satisfaction = in.satisfaction + begin, *contagion = in.contagion + begin;
    const double *memory = in.memory + begin, *manner = in.manner + begin, *earned = in.earned + begin;
    Row pull, reputation, factor, log_factor, rival_factor, attitude;
    prefetch_block(satisfaction, size);
    prefetch_block(in.tenure + begin, size);
    prefetch_block(in.segment + begin, size);
    compute_block_pull(pull, weight, banks, in.bank, begin, size);
    for (int64_t bank = 0; bank < banks->banks && begin + 2 * BLOCK <= banks->people; bank++)
        prefetch_block(banks->reputation + bank * banks->people + begin + BLOCK, BLOCK);
    look_up_banks(pull, reputation, factor, hazard_inputs, banks, begin, size);
    for (int64_t i = 0; i < size; i++) {
        int has_alternative = pull[i] > -INFINITY; /* there is a bank to switch to */
        double praise = in.praise * (reputation[i] - in.typical_reputation);
        double pull_weight = in.pull * max_value(1.0 + in.pull_if_satisfied * satisfaction[i], 0.0);
        log_factor[i] = clamp(contagion[i] - praise, in.limit);
        attitude[i] = clamp(in.satisfied * (in.typical_satisfaction - earned[i]), in.limit);
        rival_factor[i] = has_alternative ? clamp(pull_weight * pull[i], in.limit) : 0.0;
        factor[i] = has_alternative ? factor[i] / 12.0 : 0.0;
    }
    prefetch_block(manner, size);
    for (int cause = 0; cause < CAUSES; cause++) prefetch_block(memory + cause * banks->people, size);
    for (int64_t i = 0; i < size; i++) factor[i] *= exponential_unclamped(log_factor[i]);
    for (int64_t i = 0; i < size; i++) rival_factor[i] = exponential_unclamped(rival_factor[i]);
    /* Satisfaction scales all switching except that for setbacks, which have one price. */
    for (int64_t i = 0; i < size; i++) attitude[i] = exponential_unclamped(attitude[i]);
    double yearly[REASONS];
    memcpy(yearly, in.yearly, sizeof yearly);
    for (int64_t i = 0; i < size; i++) {
        hazard[DIED][i] = yearly[DIED] / 12.0;
        hazard[MOVED][i] = yearly[MOVED] / 12.0;
        hazard[OTHER_RELATIONSHIPS][i] = factor[i] * yearly[OTHER_RELATIONSHIPS] * attitude[i];
        hazard[RIVAL][i] = factor[i] * yearly[RIVAL] * attitude[i] * rival_factor[i];
        double product = memory[BY_PRODUCT * banks->people + i] + attitude[i] * in.unmapped_harm;
        double staff = memory[BY_INDIFFERENT_STAFF * banks->people + i] + attitude[i] * manner[i];
        hazard[PRODUCT][i] = factor[i] * yearly[PRODUCT] * product;
        hazard[INDIFFERENT_STAFF][i] = factor[i] * yearly[INDIFFERENT_STAFF] * staff;
        hazard[WAITING][i] = factor[i] * yearly[WAITING] * memory[BY_WAITING * banks->people + i];
    }
}

/* Computes everybody's hazards, by reason and then by person. `weight` is scratch space for one row per bank. */
EXPORT void compute_hazards(double *hazard, Row *weight, const HazardInputs *in, const BankAttraction *banks) {
    for (int64_t begin = 0; begin < banks->people; begin += BLOCK) {
        int64_t size = banks->people - begin < BLOCK ? banks->people - begin : BLOCK;
        Row block_hazard[REASONS];
        compute_block_hazards(block_hazard, weight, in, banks, begin, size);
        for (int64_t r = 0; r < REASONS; r++)
            memcpy(hazard + r * banks->people + begin, block_hazard[r], (size_t)size * sizeof(double));
    }
}
