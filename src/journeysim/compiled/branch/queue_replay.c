/* Replay of recorded customers through a first-come-first-served queue with several servers. */
#include <math.h>
#include <stdint.h>

#include "../export.h"

/* Customers ordered by day and time, and shifts by day. All times are minutes after midnight. */
typedef struct {
    int64_t days;
    const int64_t *customer; /* day i has the customers from customer[i] up to customer[i + 1] */
    const double *arrived, *work_min, *patience_min;
    const int64_t *shift;      /* offsets of each day's shifts */
    const double *time_factor; /* by shift: factor on this person's service times */
    const int64_t *span;       /* offsets of each shift's serving periods in `begin` and `end` */
    const double *begin, *end;
    double no_show_min, between_min, target_min;
    double *free_since;     /* by shift: the time at which this person became free */
    int64_t *within_target; /* output by day: customers served within the target */
} ReplayArgs;

/* Returns the earliest time at which a shift can serve a customer, or infinity if it ended before they arrived. */
static double find_start_time(const ReplayArgs *in, int64_t shift, double arrived) {
    double start = in->free_since[shift] > arrived ? in->free_since[shift] : arrived;
    int64_t first = in->span[shift], last = in->span[shift + 1] - 1;
    for (int64_t i = first; i <= last; i++) {
        if (start < in->begin[i]) return in->begin[i];
        if (start < in->end[i]) return start;
    }
    return last >= first && arrived <= in->end[last] ? start : INFINITY; /* arrivals before the end are still served */
}

EXPORT void replay_queue(const ReplayArgs *in) {
    for (int64_t day = 0; day < in->days; day++) {
        int64_t first = in->shift[day], last = in->shift[day + 1];
        in->within_target[day] = 0;
        for (int64_t i = first; i < last; i++) in->free_since[i] = 0;
        for (int64_t i = in->customer[day]; i < in->customer[day + 1]; i++) {
            double called = INFINITY;
            int64_t server = -1;
            for (int64_t j = first; j < last; j++) {
                double start = find_start_time(in, j, in->arrived[i]);
                if (start < called || (server >= 0 && start == called && in->free_since[j] < in->free_since[server]))
                    called = start, server = j;
            }
            if (server < 0) continue;
            double wait = called - in->arrived[i];
            int reneges = wait > in->patience_min[i];
            in->within_target[day] += !reneges && wait <= in->target_min;
            in->free_since[server] =
                called + (reneges ? in->no_show_min : in->work_min[i] * in->time_factor[server]) + in->between_min;
        }
    }
}
