/* Philox4x32-10, a counter-based random number generator (Salmon, Moraes, Dror & Shaw 2011).
 *
 * Each number depends only on its stream and its draw id, so it can be drawn whenever it is needed. */
#ifndef PHILOX_H
#define PHILOX_H

#include <stdint.h>
#include <string.h>

typedef struct { uint32_t first, second; } Key;                  /* identifies a seed and a stream */
typedef struct { uint32_t low, high, day, replication; } DrawId; /* the counter */
typedef struct { uint64_t word[4]; } Words;                      /* 32 bits each, in 64-bit lanes */

#define WORD_MASK 0xFFFFFFFFu

/* Transforms 4 counter words into 4 random words. The words and the key can be vectors of 64-bit lanes, of which
 * only the low halves count. `TIMES` multiplies the low halves. */
#define PHILOX(Lanes, TIMES, c0, c1, c2, c3, k0, k1)                         \
    _Pragma("GCC unroll 10") for (int round = 0; round < 10; round++) {      \
        Lanes left = TIMES(0xD2511F53u, c0), right = TIMES(0xCD9E8D57u, c2); \
        c0 = (right >> 32) ^ c1 ^ k0;                                        \
        c1 = right;                                                          \
        c2 = (left >> 32) ^ c3 ^ k1;                                         \
        c3 = left;                                                           \
        k0 += 0x9E3779B9u;                                                   \
        k1 += 0xBB67AE85u;                                                   \
    }
#define TIMES_ONE(constant, lane) ((uint64_t)(constant) * (uint32_t)(lane))

static inline Words philox(DrawId draw_id, Key key) {
    uint64_t c0 = draw_id.low, c1 = draw_id.high, c2 = draw_id.day, c3 = draw_id.replication;
    uint32_t k0 = key.first, k1 = key.second;
    PHILOX(uint64_t, TIMES_ONE, c0, c1, c2, c3, k0, k1)
    return (Words){{c0 & WORD_MASK, c1 & WORD_MASK, c2 & WORD_MASK, c3 & WORD_MASK}};
}

#define MAX_DRAWS 256

/* Draw ids of several people, stored by word. draw_batch() replaces them with random words. */
typedef struct { uint64_t word[4][MAX_DRAWS]; } PhiloxBatch;

void draw_batch(PhiloxBatch *draws, Key key, int64_t size);

/* Returns the bits of a double in [1, 2) whose mantissa is the first 52 bits of two words. */
static inline uint64_t pack_mantissa(uint64_t high, uint64_t low) {
    return 0x3FF0000000000000u | (high << 20) | (low >> 12);
}

/* Maps the mantissa to the midpoint of its interval, which is exact and strictly inside (0, 1). */
static inline double bits_to_uniform(uint64_t bits) {
    double above_one;
    memcpy(&above_one, &bits, sizeof above_one);
    return (above_one - 1.0) + 0x1p-53;
}

static inline double uniform(Key key, DrawId draw_id) {
    Words words = philox(draw_id, key);
    return bits_to_uniform(pack_mantissa(words.word[0], words.word[1]));
}

/* Draws one uniform number per person from one stream. */
void fill_uniforms(
    double *restrict out, const uint32_t *restrict low, const uint32_t *restrict high,
    const uint32_t *restrict day, int64_t replication, int64_t first, int64_t second, int64_t size);

/* Maps the 64 random bits of two words to an almost uniform integer below `count` (at most 2**32). */
static inline int64_t bounded_int(int64_t count, uint64_t high, uint64_t low) {
    return (int64_t)((high * (uint64_t)count + (low * (uint64_t)count >> 32)) >> 32);
}

#endif
