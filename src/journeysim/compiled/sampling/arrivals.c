/* Sampling of arrivals and visitors.
 *
 * 1. Arrival times, by thinning: a candidate point arrives if its mark is below the arrival rate. */
#include <math.h>
#include <stdlib.h>

#include "durations.h"
#include "../export.h"

#define TICKS_PER_HOUR ((int64_t)60 << 20)
#define LAYER_HEIGHT 10.0
#define INDEX_BITS 30       /* low bits for a point's index within its day; the time is in the bits above */
#define BUCKETS_PER_POINT 2 /* so that few points share a bucket when a day is sorted */

/* Inputs for sampling arrivals. A strip is one segment, one hour and one layer of 10 arrivals per hour. */
typedef struct {
    const int64_t *segment, *hour, *layer; /* by strip */
    const int64_t *points;                 /* number of points, by day, then strip */
    const int64_t *day_number;             /* by day: the day word of the draw ids, and the factor on the rates */
    const double *day_factor;
    const double *share; /* by segment: the factor on the rates, and the high word of the draw ids */
    const uint32_t *tag;
    const int64_t *rate_tick; /* arrivals per hour from each tick onwards */
    const double *rate;
    int64_t strips, days, rates; /* array lengths */
    int64_t opens, closes;       /* ticks between which customers can arrive */
    int64_t replication;
    const Key *keys; /* streams for a point's time and mark */
} ArrivalStrips;

/* Work arrays for one day's points: draw ids, times within the hour, and the points that arrive. */
typedef struct {
    int64_t *order, *arriving, *sorted;
    double *time;
    uint32_t *low, *high, *day;
    int32_t *first;
} DayPoints;

static double get_rate(const ArrivalStrips *in, int64_t tick) {
    int64_t i = 0;
    while (i < in->rates && in->rate_tick[i] <= tick) i++;
    return i ? in->rate[i - 1] : 0.0;
}

/* Returns the lowest arrival rate in the hour that begins at `start`. */
static double find_lowest_rate(const ArrivalStrips *in, int64_t start) {
    double lowest = get_rate(in, start);
    for (int64_t i = 0; i < in->rates; i++)
        if (in->rate_tick[i] > start && in->rate_tick[i] < start + TICKS_PER_HOUR && in->rate[i] < lowest)
            lowest = in->rate[i];
    return lowest;
}

static void list_points(const ArrivalStrips *in, int64_t day, DayPoints buffer) {
    int64_t size = 0;
    for (int64_t strip = 0; strip < in->strips; strip++) {
        int64_t segment = in->segment[strip], end = size + in->points[day * in->strips + strip];
        int64_t order = segment << 32 | in->hour[strip] << 27 | in->layer[strip] << 6;
        for (; size < end; size++, order++) {
            buffer.order[size] = order;
            buffer.low[size] = (uint32_t)order;
            buffer.high[size] = in->tag[segment];
            buffer.day[size] = (uint32_t)in->day_number[day];
        }
    }
}

/* Lists the points that arrive, each packed as (ticks after opening, index), and returns their number. */
static int64_t thin_points(const ArrivalStrips *in, int64_t day, DayPoints buffer) {
    int64_t i = 0, arriving = 0;
    for (int64_t strip = 0; strip < in->strips; strip++) {
        double layer = (double)in->layer[strip], share = in->share[in->segment[strip]];
        int64_t start = in->hour[strip] * TICKS_PER_HOUR, end = i + in->points[day * in->strips + strip];
        /* If the whole strip is below the rate, no marks need to be drawn. */
        int is_below_rate = LAYER_HEIGHT * (layer + 1.0) < find_lowest_rate(in, start) * share * in->day_factor[day];
        for (; i < end; i++) {
            int64_t tick = start + llrint(buffer.time[i] * (double)TICKS_PER_HOUR);
            if (!is_below_rate || tick == start + TICKS_PER_HOUR) {
                DrawId draw_id = {buffer.low[i], buffer.high[i], buffer.day[i], (uint32_t)in->replication};
                double mark = LAYER_HEIGHT * (layer + uniform(in->keys[1], draw_id));
                if (mark >= get_rate(in, tick) * share * in->day_factor[day]) continue;
            }
            if (tick >= in->opens && tick < in->closes)
                buffer.arriving[arriving++] = (tick - in->opens) << INDEX_BITS | i;
        }
    }
    return arriving;
}

/* Sorts evenly spread numbers below `end` by distributing them into buckets, followed by insertion sort. */
static void bucket_sort(int64_t *numbers, int64_t size, int64_t end, int64_t *scratch, int32_t *bucket_start) {
    int shift = 0;
    while (end >> shift > BUCKETS_PER_POINT * size) shift++;
    memset(bucket_start, 0, (size_t)(BUCKETS_PER_POINT * size + 3) * sizeof *bucket_start);
    for (int64_t i = 0; i < size; i++) bucket_start[(numbers[i] >> shift) + 2]++;
    for (int64_t i = 2; i < BUCKETS_PER_POINT * size + 2; i++) bucket_start[i] += bucket_start[i - 1];
    for (int64_t i = 0; i < size; i++) scratch[bucket_start[(numbers[i] >> shift) + 1]++] = numbers[i];
    for (int64_t i = 0; i < size; i++) {
        int64_t slot = i;
        for (; slot > 0 && numbers[slot - 1] > scratch[i]; slot--) numbers[slot] = numbers[slot - 1];
        numbers[slot] = scratch[i];
    }
}

static int64_t count_points(const ArrivalStrips *in, int64_t day) {
    int64_t points = 0;
    for (int64_t strip = 0; strip < in->strips; strip++) points += in->points[day * in->strips + strip];
    return points;
}

/* Writes the arrivals, ordered by day, tick and id, to 4 rows of `out` and 3 rows of `id_words`. Each row must have
 * space for all points. Returns the number of arrivals, or -1 if out of memory. */
EXPORT int64_t draw_arrivals(const ArrivalStrips *in, int64_t *out, uint32_t *id_words, int64_t capacity) {
    int64_t total = 0, max_points = 0;
    for (int64_t day = 0; day < in->days; day++)
        if (count_points(in, day) > max_points) max_points = count_points(in, day);
    max_points += 2;
    int64_t *memory = malloc((size_t)max_points * (4 * sizeof(int64_t) + (3 + BUCKETS_PER_POINT) * sizeof(int32_t)));
    if (!memory) return -1;
    uint32_t *words = (uint32_t *)(memory + 4 * max_points);
    DayPoints buffer = {
        .order = memory, .arriving = memory + max_points, .sorted = memory + 2 * max_points,
        .time = (double *)(memory + 3 * max_points), .low = words, .high = words + max_points,
        .day = words + 2 * max_points, .first = (int32_t *)(words + 3 * max_points)};
    for (int64_t day = 0; day < in->days; day++) {
        list_points(in, day, buffer);
        fill_uniforms(
            buffer.time, buffer.low, buffer.high, buffer.day, in->replication, in->keys->first, in->keys->second,
            count_points(in, day));
        int64_t size = thin_points(in, day, buffer);
        bucket_sort(buffer.arriving, size, in->closes - in->opens << INDEX_BITS, buffer.sorted, buffer.first);
        for (int64_t i = 0; i < size; i++, total++) {
            int64_t point = buffer.arriving[i] & (((int64_t)1 << INDEX_BITS) - 1);
            out[total] = day;
            out[capacity + total] = in->opens + (buffer.arriving[i] >> INDEX_BITS);
            out[2 * capacity + total] = buffer.order[point];
            out[3 * capacity + total] = buffer.order[point] >> 32;
            id_words[total] = buffer.low[point];
            id_words[capacity + total] = buffer.high[point];
            id_words[2 * capacity + total] = buffer.day[point];
        }
    }
    free(memory);
    return total;
}

/* 2. Visitors and their needs. */

/* Samples a category for each uniform number from its row of cumulative shares. Shares sum to 1 only within 1e-6, so
 * they are normalised by the last one. */
EXPORT void sample_categories(
    int64_t *out, const double *u, const double *shares, const int64_t *row, int64_t choices, int64_t size) {
    for (int64_t i = 0; i < size; i++) {
        const double *row_shares = shares + row[i] * choices;
        double scaled = u[i] * row_shares[choices - 1];
        int64_t number = 0;
        for (int64_t k = 0; k < choices - 1; k++) number += scaled >= row_shares[k];
        out[i] = number;
    }
}

/* Samples a member of a segment uniformly, or returns NONE if the segment is empty. */
static int64_t sample_member(const int64_t *members, const int64_t *begin, int64_t segment, double u) {
    int64_t first = begin[segment], size = begin[segment + 1] - first;
    return size ? members[first + (int64_t)(u * (double)size)] : NONE;
}

EXPORT void sample_members(
    int64_t *person, const double *u, const int64_t *segment, const int64_t *members, const int64_t *begin,
    int64_t size) {
    for (int64_t i = 0; i < size; i++) person[i] = sample_member(members, begin, segment[i], u[i]);
}

/* Assigns each booking to the first customer among randomly drawn people, or to NONE. */
EXPORT void find_bookers(
    int64_t *person, const int64_t *segment, const uint32_t *low, const uint32_t *high, const uint32_t *day,
    const int64_t *members, const int64_t *begin, const uint8_t *is_customer, int64_t replication, const Key *keys,
    int64_t attempts, int64_t size) {
    for (int64_t i = 0; i < size; i++) {
        DrawId draw_id = {low[i], high[i], day[i], (uint32_t)replication};
        person[i] = NONE;
        for (int64_t attempt = 0; attempt < attempts && person[i] == NONE; attempt++) {
            int64_t candidate = sample_member(members, begin, segment[i], uniform(keys[attempt], draw_id));
            if (candidate != NONE && is_customer[candidate]) person[i] = candidate;
        }
    }
}

/* Copies the indices in `place` at which `person` is a customer to `selected`, and returns their number. */
EXPORT int64_t find_customers(
    int64_t *selected, const int64_t *place, const int64_t *person, const uint8_t *is_customer, int64_t size) {
    int64_t customers = 0;
    for (int64_t i = 0; i < size; i++) {
        int64_t candidate = person[place[i]];
        selected[customers] = place[i];
        customers += candidate != NONE && is_customer[candidate];
    }
    return customers;
}
