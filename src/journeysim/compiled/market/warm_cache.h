/* Preparation for random accesses to an array by person. */
#ifndef WARM_CACHE_H
#define WARM_CACHE_H

#include <stdint.h>

/* Reads `size` 8-byte numbers into the cache, unless the coming `accesses` need only a few of them. Reading
 * sequentially is several times faster than fetching them in the random order of the accesses. */
static inline void warm_cache(const void *numbers, int64_t size, int64_t accesses) {
    if (8 * accesses < size) return;
    for (int64_t byte = 0; byte < 8 * size; byte += 64) (void)((const volatile char *)numbers)[byte];
}

#endif
