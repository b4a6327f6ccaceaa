/* Events still to come, as a heap in which every event stands before four others: by tick, then the visit's
   address, then in the order in which the visit's own were scheduled. Arrivals, closing and changes of capacity
   are known beforehand and are not among them. */
#ifndef EVENTS_H
#define EVENTS_H

#include <stdint.h>
#include <stdlib.h>

__extension__ typedef unsigned __int128 EventKey; /* a tick, and below it the order at that tick */

typedef struct {
    EventKey key;
    int32_t visit, step; /* `step` is that of a wrap-up that ends, else below 0 */
} Event;

typedef struct {
    Event *heap;
    int64_t size, capacity;
} EventHeap;

static inline int64_t peek_tick(const EventHeap *events) {
    return events->size ? (int64_t)(events->heap[0].key >> 64) : INT64_MAX;
}

/* Returns 0 where memory is short. */
static inline int schedule(EventHeap *events, int64_t tick, uint64_t order, int32_t visit, int32_t step) {
    if (events->size == events->capacity) {
        int64_t capacity = events->capacity ? 2 * events->capacity : 256;
        Event *heap = realloc(events->heap, (size_t)capacity * sizeof(Event));
        if (!heap) return 0;
        events->heap = heap;
        events->capacity = capacity;
    }
    Event event = {(EventKey)tick << 64 | order, visit, step};
    uint64_t place = (uint64_t)events->size++;
    while (place > 0 && event.key < events->heap[(place - 1) / 4].key) {
        events->heap[place] = events->heap[(place - 1) / 4];
        place = (place - 1) / 4;
    }
    events->heap[place] = event;
    return 1;
}

static inline Event pop_event(EventHeap *events) {
    Event *heap = events->heap, first = heap[0], last = heap[--events->size];
    int64_t place = 0, size = events->size;
    for (int64_t child = 1; child < size; child = 4 * place + 1) {
        int64_t best = child, end = child + 4 < size ? child + 4 : size;
        EventKey earliest = heap[child].key;
        while (++child < end) {
            /* Without a branch, as nobody can predict which of them is first. */
            best = heap[child].key < earliest ? child : best;
            earliest = heap[child].key < earliest ? heap[child].key : earliest;
        }
        if (last.key < earliest) break;
        heap[place] = heap[best];
        place = best;
    }
    heap[place] = last;
    return first;
}

#endif
