/* Customers of recorded days, served again by whoever is free first. */
#include <math.h>
#include <stdint.h>

#include "export.h"

/* Customers by day and time, and shifts by day; all times are minutes after midnight. */
typedef struct {
    int64_t days;
    const int64_t *customer; /* those of day i are from customer[i] to before customer[i + 1] */
    const double *arrived, *work_min, *patience_min;
    const int64_t *shift; /* likewise the shifts of a day */
    const double *time_factor;   /* by shift: how much longer this person takes */
    const int64_t *span;  /* likewise the times of a shift at which its person serves */
    const double *begin, *end;
    double no_show_min, between_min, target_min;
    double *free_since;     /* by shift, since when this person is free */
    int64_t *within_target; /* by day, who is served within the target */
} ReplayArgs;

/* When a shift can take somebody who comes at `arrived`; infinity once it has ended by then. */
static double find_start_time(const ReplayArgs *in, int64_t shift, double arrived) {
    double start = in->free_since[shift] > arrived ? in->free_since[shift] : arrived;
    int64_t first = in->span[shift], last = in->span[shift + 1] - 1;
    for (int64_t i = first; i <= last; i++) {
        if (start < in->begin[i]) return in->begin[i];
        if (start < in->end[i]) return start;
    }
    return last >= first && arrived <= in->end[last] ? start : INFINITY; /* who came before the end is served */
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
                if (start < called || (server >= 0 && start == called && in->free_since[j] < in->free_since[server])) called = start, server = j;
            }
            if (server < 0) continue;
            double wait = called - in->arrived[i];
            int reneges = wait > in->patience_min[i];
            in->within_target[day] += !reneges && wait <= in->target_min;
            in->free_since[server] = called + (reneges ? in->no_show_min : in->work_min[i] * in->time_factor[server]) + in->between_min;
        }
    }
}
