/* Growable lists of any type. Adding to a list can move its items, so they are referred to by index. */
#ifndef LISTS_H
#define LISTS_H

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#define LIST(Type) struct { Type *at; int64_t size, capacity; }

/* A lack of memory aborts the process, as it does in Polars; see exit_on_abort(). */
static inline void *require_memory(void *memory) {
    if (!memory) abort();
    return memory;
}

static inline void *copy_memory(const void *memory, size_t bytes) {
    return bytes ? memcpy(require_memory(malloc(bytes)), memory, bytes) : NULL;
}

#define BYTES(list, count) ((size_t)(count) * sizeof *(list).at)
#define LAST(list) (list).at[(list).size - 1]

#define RESERVE(list, count)                                                              \
    do {                                                                                  \
        if ((list).capacity < (count)) {                                                  \
            (list).capacity = 2 * (count) + 2;                                            \
            (list).at = require_memory(realloc((list).at, BYTES(list, (list).capacity))); \
        }                                                                                 \
    } while (0)

#define APPEND(list, ...)                       \
    do {                                        \
        RESERVE(list, (list).size + 1);         \
        (list).at[(list).size] = (__VA_ARGS__); \
        (list).size++;                          \
    } while (0)

#define INSERT(list, index, ...)                                                                     \
    do {                                                                                             \
        RESERVE(list, (list).size + 1);                                                              \
        memmove((list).at + (index) + 1, (list).at + (index), BYTES(list, (list).size++ - (index))); \
        (list).at[index] = (__VA_ARGS__);                                                            \
    } while (0)

#define REMOVE(list, index) \
    memmove((list).at + (index), (list).at + (index) + 1, BYTES(list, --(list).size - (index)))

#define EXTEND(list, items, count)                                                    \
    do {                                                                              \
        RESERVE(list, (list).size + (count));                                         \
        if ((count) > 0) memcpy((list).at + (list).size, (items), BYTES(list, count)); \
        (list).size += (count);                                                       \
    } while (0)

/* Appends zeros until a list has `count` items. */
#define PAD(list, count)                                                                \
    do {                                                                                \
        RESERVE(list, count);                                                           \
        while ((list).size < (count)) memset(&(list).at[(list).size++], 0, BYTES(list, 1)); \
    } while (0)

/* Gives a list that was copied by assignment its own items. */
#define UNSHARE(list) ((list).at = copy_memory((list).at, BYTES(list, (list).capacity = (list).size)))
#define RELEASE(list) free((list).at)

#endif
