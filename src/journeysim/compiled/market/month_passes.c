/* Single passes over a month's visits, stories and people, each of which replaces many NumPy operations. */
#include <math.h>
#include <stdint.h>

#include "../export.h"
#include "../harm_causes.h"
#include "warm_cache.h"

/* Visits whose scores are sampled; `harm` is by cause, then visit. */
typedef struct {
    int64_t *person, *time;
    double *score, *harm;
    uint32_t *low, *high, *day;
    int64_t size;
} SampledColumns;

/* Lists the visits whose visitor is a customer of `bank`, and returns their number. */
EXPORT int64_t find_visits_to_bank(
    int64_t *restrict row, const SampledColumns *all, const int64_t *current_bank, int64_t people, int64_t bank) {
    int64_t count = 0;
    warm_cache(current_bank, people, all->size);
    for (int64_t i = 0, size = all->size; i < size; i++) {
        row[count] = i;
        count += current_bank[all->person[i]] == bank;
    }
    return count;
}

/* Copies the given rows, and adds `part` of each visitor's disposition to the score. */
EXPORT void take_sampled_visits(
    const SampledColumns *chosen, const SampledColumns *columns, const int64_t *row, const double *disposition,
    int64_t people, double part) {
    const SampledColumns out = *chosen, all = *columns;
    warm_cache(disposition, people, out.size);
    for (int64_t k = 0; k < out.size; k++) {
        int64_t i = row[k], person = out.person[k] = all.person[i];
        double score = all.score[i] + part * disposition[person];
        score = score < -1.0 ? -1.0 : score;
        out.score[k] = score > 1.0 ? 1.0 : score;
    }
    /* A loop for each column is faster than one loop over them all. */
    for (int64_t k = 0; k < out.size; k++) out.time[k] = all.time[row[k]];
    for (int64_t k = 0; k < out.size; k++) out.low[k] = all.low[row[k]];
    for (int64_t k = 0; k < out.size; k++) out.high[k] = all.high[row[k]];
    for (int64_t k = 0; k < out.size; k++) out.day[k] = all.day[row[k]];
    for (int cause = 0; cause < CAUSES; cause++)
        for (int64_t k = 0; k < out.size; k++) out.harm[cause * out.size + k] = all.harm[cause * all.size + row[k]];
}

/* Adds each item's count to its source's need and touchpoint; see market/customers/sources.py. `codes` and `totals`
 * have one entry for each of the `needs` needs, and then one for each touchpoint. */
EXPORT void count_sources(
    int64_t *restrict totals, const int64_t *codes, int64_t needs, int64_t columns, int64_t bits,
    const int64_t *source, const int64_t *count, int64_t size) {
    for (int64_t i = 0; i < size; i++) {
        const int64_t need_code = source[i] >> bits, point_code = source[i] - (need_code << bits);
        int64_t need = 0, point = needs;
        for (int64_t k = 0; k < needs; k++) need = codes[k] == need_code ? k : need;
        for (int64_t k = needs; k < columns; k++) point = codes[k] == point_code ? k : point;
        totals[need] += count[i], totals[point] += count[i];
    }
}

/* Copies the bank and sign of each exposure's story, and counts each story's exposures. */
EXPORT void label_exposures(
    int32_t *restrict bank, int8_t *restrict sign, int64_t *restrict told, const int32_t *story,
    const int64_t *story_bank, const int64_t *story_sign, int64_t size) {
    for (int64_t i = 0; i < size; i++) {
        bank[i] = (int32_t)story_bank[story[i]];
        sign[i] = (int8_t)story_sign[story[i]];
        told[story[i]]++;
    }
}

/* Counts the first visits by segment, then by whether they were served. */
EXPORT void count_first_visits(
    int64_t *counts, const int64_t *person, const uint8_t *begins, const uint8_t *served, const int64_t *segment,
    int64_t people, int64_t size) {
    warm_cache(segment, people, size);
    for (int64_t i = 0; i < size; i++) counts[2 * segment[person[i]] + served[i]] += begins[i];
}

/* Picks a stored visit of each visitor's segment by inversion, and copies its score and harm. */
EXPORT void resample_visits(
    int64_t *restrict row, double *restrict score, double *restrict harm, const double *u, const int64_t *person,
    const int64_t *segment, const int64_t *begin, const double *stored_score, const double *stored_harm,
    int64_t stored, int64_t people, int64_t size) {
    warm_cache(segment, people, size);
    for (int64_t i = 0; i < size; i++) {
        const int64_t *first = begin + segment[person[i]], count = first[1] - first[0];
        row[i] = (int64_t)(count > 0 ? (double)first[0] + u[i] * (double)count : u[i] * (double)stored);
        score[i] = stored_score[row[i]];
        for (int cause = 0; cause < CAUSES; cause++) harm[cause * size + i] = stored_harm[cause * stored + row[i]];
    }
}

/* Finds each visit's step of the greatest strength, which is the weighted pain of its worst moment in a bad visit,
 * and otherwise its weighted score. NaN is weakest, and the last step wins a tie. */
EXPORT void find_strongest_steps(
    int64_t *restrict row, double *restrict strongest, const int64_t *visit, const int64_t *touchpoint,
    const double *step_score, const double *worst_moment, const double *weight, const uint8_t *is_bad, int64_t steps) {
    for (int64_t i = 0; i < steps; i++) {
        const int64_t own = visit[i];
        const double felt[] = {step_score[i], -worst_moment[i]}, strength = felt[is_bad[own]] * weight[touchpoint[i]];
        const double value = strength > -INFINITY ? strength : -INFINITY, before = strongest[own];
        row[own] += (value >= before) * (i - row[own]); /* avoids an unpredictable branch */
        strongest[own] = value > before ? value : before;
    }
}
