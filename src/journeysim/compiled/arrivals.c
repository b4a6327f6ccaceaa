/* 1. Arrivals: points in strips of ten an hour, each of which arrives if its mark lies under the rate. */
#include <math.h>
#include <stdlib.h>

#include "durations.h"
#include "export.h"

#define TICKS_PER_HOUR ((int64_t)60 << 20)
#define LAYER_HEIGHT 10.0
#define INDEX_BITS 30 /* of a point among those of its day; above them stands its time */
#define BUCKETS_PER_POINT 2       /* of a day for each point, so that few share one */

/* Everything that arrivals depend on. A strip is a segment's layer of ten arrivals an hour. */
typedef struct {
    const int64_t *segment, *hour, *layer; /* by strip */
    const int64_t *points;                 /* how many there are, by day, then strip */
    const int64_t *day_number;             /* by day: its address, and the factor on its rates */
    const double *day_factor;
    const double *share; /* by segment: the factor on its rates, and the high word of its addresses */
    const uint32_t *tag;
    const int64_t *rate_tick; /* arrivals an hour from each tick on */
    const double *rate;
    int64_t strips, days, rates; /* how many */
    int64_t opens, closes;       /* ticks between which somebody can arrive */
    int64_t replication;
    const Key *keys; /* of the time and the mark of a point */
} ArrivalStrips;

/* The points of a day: their addresses, when in the hour they are, and those that arrive. */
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

/* The lowest rate in the hour that begins at a tick. */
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

/* Finds the points that arrive, each as its ticks after opening and its index; returns how many. */
static int64_t thin_points(const ArrivalStrips *in, int64_t day, DayPoints buffer) {
    int64_t i = 0, arriving = 0;
    for (int64_t strip = 0; strip < in->strips; strip++) {
        double layer = (double)in->layer[strip], share = in->share[in->segment[strip]];
        int64_t start = in->hour[strip] * TICKS_PER_HOUR, end = i + in->points[day * in->strips + strip];
        /* Where the whole strip lies under the rate, nobody need look at marks. */
        int all = LAYER_HEIGHT * (layer + 1.0) < find_lowest_rate(in, start) * share * in->day_factor[day];
        for (; i < end; i++) {
            int64_t tick = start + llrint(buffer.time[i] * (double)TICKS_PER_HOUR);
            if (!all || tick == start + TICKS_PER_HOUR) {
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

/* Sorts numbers that are spread over a range: each into its part of it, then past its neighbours. */
static void bucket_sort(int64_t *numbers, int64_t size, int64_t end, int64_t *room, int32_t *first) {
    int shift = 0;
    while (end >> shift > BUCKETS_PER_POINT * size) shift++;
    memset(first, 0, (size_t)(BUCKETS_PER_POINT * size + 3) * sizeof *first);
    for (int64_t i = 0; i < size; i++) first[(numbers[i] >> shift) + 2]++;
    for (int64_t i = 2; i < BUCKETS_PER_POINT * size + 2; i++) first[i] += first[i - 1];
    for (int64_t i = 0; i < size; i++) room[first[(numbers[i] >> shift) + 1]++] = numbers[i];
    for (int64_t i = 0; i < size; i++) {
        int64_t place = i;
        for (; place > 0 && numbers[place - 1] > room[i]; place--) numbers[place] = numbers[place - 1];
        numbers[place] = room[i];
    }
}

static int64_t count_points(const ArrivalStrips *in, int64_t day) {
    int64_t points = 0;
    for (int64_t strip = 0; strip < in->strips; strip++) points += in->points[day * in->strips + strip];
    return points;
}

/* Arrivals by day, tick and order: four rows of `out` and three of `address`, with room for all points. Returns
   how many come, or -1 where memory is short. */
EXPORT int64_t draw_arrivals(const ArrivalStrips *in, int64_t *out, uint32_t *id_words, int64_t room) {
    int64_t total = 0, max_points = 0;
    for (int64_t day = 0; day < in->days; day++)
        if (count_points(in, day) > max_points) max_points = count_points(in, day);
    max_points += 2;
    int64_t *all = malloc((size_t)max_points * (4 * sizeof(int64_t) + (3 + BUCKETS_PER_POINT) * sizeof(int32_t)));
    if (!all) return -1;
    uint32_t *words = (uint32_t *)(all + 4 * max_points);
    DayPoints buffer = {
        .order = all, .arriving = all + max_points, .sorted = all + 2 * max_points, .time = (double *)(all + 3 * max_points),
        .low = words, .high = words + max_points, .day = words + 2 * max_points, .first = (int32_t *)(words + 3 * max_points)};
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
            out[room + total] = in->opens + (buffer.arriving[i] >> INDEX_BITS);
            out[2 * room + total] = buffer.order[point];
            out[3 * room + total] = buffer.order[point] >> 32;
            id_words[total] = buffer.low[point];
            id_words[room + total] = buffer.high[point];
            id_words[2 * room + total] = buffer.day[point];
        }
    }
    free(all);
    return total;
}

/* 2. Who comes, and what for. */

/* The share into which each number falls, by the cumulative shares in its row. They may sum to 1 within 1e-6
   only, so the last is taken as the whole. */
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

/* A member of a segment, all equally likely; NONE where it has none. */
static int64_t sample_member(const int64_t *members, const int64_t *begin, int64_t segment, double u) {
    int64_t first = begin[segment], size = begin[segment + 1] - first;
    return size ? members[first + (int64_t)(u * (double)size)] : NONE;
}

EXPORT void sample_members(
    int64_t *person, const double *u, const int64_t *segment, const int64_t *members, const int64_t *begin,
    int64_t size) {
    for (int64_t i = 0; i < size; i++) person[i] = sample_member(members, begin, segment[i], u[i]);
}

/* Share of a segment's bookings that are taken: its customers now per customer at the start. */
static double compute_booked_share(
    const int64_t *members, int64_t first, int64_t end, const uint8_t *is_customer, double members_per_customer) {
    int64_t customers = 0;
    for (int64_t i = first; i < end; i++) customers += is_customer[members[i]];
    return end > first ? (double)customers * members_per_customer / (double)(end - first) : 0.0;
}

/* Who takes each booking: the first customer whom it names, or NONE. `taken` is room for a number by segment;
   keys: of whether a booking is taken, and of those whom it names in turn. */
EXPORT void find_bookers(
    int64_t *person, const int64_t *segment, const uint32_t *low, const uint32_t *high, const uint32_t *day,
    const int64_t *members, const int64_t *begin, const double *members_per_customer, const uint8_t *is_customer,
    double *booked_share, int64_t segments, int64_t replication, const Key *keys, int64_t attempts, int64_t size) {
    for (int64_t i = 0; i < segments; i++)
        booked_share[i] = compute_booked_share(members, begin[i], begin[i + 1], is_customer, members_per_customer[i]);
    for (int64_t i = 0; i < size; i++) {
        DrawId draw_id = {low[i], high[i], day[i], (uint32_t)replication};
        person[i] = NONE;
        if (uniform(keys[0], draw_id) >= booked_share[segment[i]]) continue;
        for (int64_t nth = 1; nth <= attempts && person[i] == NONE; nth++) {
            int64_t candidate = sample_member(members, begin, segment[i], uniform(keys[nth], draw_id));
            if (candidate != NONE && is_customer[candidate]) person[i] = candidate;
        }
    }
}

/* Those of `place` where a customer stands; returns how many. */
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
