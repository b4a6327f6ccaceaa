/* The future event list, ordered by tick, then by visit id, then by the order in which a visit's own events were
 * scheduled. Arrivals, closing and capacity changes are known in advance and are not stored here.
 *
 * A short list is kept sorted, with the earliest event last, which causes fewer mispredicted branches than a heap.
 * Once it is long, it is a 4-ary min-heap until it is empty again. */
#ifndef EVENT_HEAP_H
#define EVENT_HEAP_H

#include <stdint.h>
#include <stdlib.h>

__extension__ typedef unsigned __int128 EventKey; /* the tick in the high half, the tie-breaker in the low half */

typedef struct {
    EventKey key;
    int32_t visit, step; /* `step` is the step whose wrap-up ends, otherwise negative */
} Event;

typedef struct {
    Event *heap;
    int64_t size, capacity;
    int is_heap;
} EventHeap;

#define MAX_SORTED_EVENTS 32

static inline int64_t peek_tick(const EventHeap *events) {
    return events->size ? (int64_t)(events->heap[events->is_heap ? 0 : events->size - 1].key >> 64) : INT64_MAX;
}

/* Adds an event to the heap. Returns 0 if out of memory. */
static inline int schedule(EventHeap *events, int64_t tick, uint64_t order, int32_t visit, int32_t step) {
    if (events->size == events->capacity) {
        int64_t capacity = events->capacity ? 2 * events->capacity : 256;
        Event *heap = realloc(events->heap, (size_t)capacity * sizeof(Event));
        if (!heap) return 0;
        events->heap = heap;
        events->capacity = capacity;
    }
    Event event = {(EventKey)tick << 64 | order, visit, step};
    uint64_t position = (uint64_t)events->size++;
    Event *list = events->heap;
    if (position == 0) events->is_heap = 0;
    if (!events->is_heap && position < MAX_SORTED_EVENTS) {
        for (; position > 0 && list[position - 1].key < event.key; position--) list[position] = list[position - 1];
        list[position] = event;
        return 1;
    }
    for (uint64_t i = 0; !events->is_heap && i < position / 2; i++) { /* an ascending list is a heap */
        Event later = list[i];
        list[i] = list[position - 1 - i];
        list[position - 1 - i] = later;
    }
    events->is_heap = 1;
    while (position > 0 && event.key < events->heap[(position - 1) / 4].key) {
        events->heap[position] = events->heap[(position - 1) / 4];
        position = (position - 1) / 4;
    }
    events->heap[position] = event;
    return 1;
}

static inline Event pop_event(EventHeap *events) {
    if (!events->is_heap) return events->heap[--events->size];
    Event *heap = events->heap, first = heap[0], last = heap[--events->size];
    int64_t position = 0, size = events->size;
    for (int64_t child = 1; child < size; child = 4 * position + 1) {
        int64_t best = child, end = child + 4 < size ? child + 4 : size;
        EventKey earliest = heap[child].key;
        while (++child < end) {
            /* Branch-free, because the earliest child is unpredictable. */
            best = heap[child].key < earliest ? child : best;
            earliest = heap[child].key < earliest ? heap[child].key : earliest;
        }
        if (last.key < earliest) break;
        heap[position] = heap[best];
        position = best;
    }
    heap[position] = last;
    return first;
}

#endif
