/* Random social networks, generated with integer arithmetic only.
 *
 * A draw id is (person, tie index, attempt). Each row of `rows` lists the `ties` that one person creates. */
#include <stdlib.h>

#include "../export.h"
#include "../sampling/philox.h"

#define MAX_ATTEMPTS 100 /* per tie; enough unless nearly all pairs are already tied */

typedef struct { uint32_t replication; Key key; } Stream;

static Words draw_tie_words(const Stream *stream, int64_t person, int64_t tie, int64_t attempt) {
    DrawId draw_id = {(uint32_t)person, (uint32_t)tie, (uint32_t)attempt, stream->replication};
    return philox(draw_id, stream->key);
}

/* Draws the random words for the first attempt at one tie, for MAX_DRAWS people starting at `person`. */
static void draw_first_attempts(PhiloxBatch *draws, const Stream *stream, int64_t person, int64_t tie) {
    for (int64_t i = 0; i < MAX_DRAWS; i++) {
        draws->word[0][i] = (uint64_t)(person + i);
        draws->word[1][i] = (uint64_t)tie;
        draws->word[2][i] = 0;
        draws->word[3][i] = stream->replication;
    }
    draw_batch(draws, stream->key, MAX_DRAWS);
}

static int can_tie(const int32_t *rows, int64_t ties, int64_t one, int64_t other) {
    int found = one == other;
    for (int64_t j = 0; j < ties; j++)
        found |= rows[one * ties + j] == other || rows[other * ties + j] == one;
    return !found;
}

/* Rewires each tie to a random person if the tie's first random word is below `threshold`. */
EXPORT void rewire(
    int32_t *rows, uint8_t *rewired, int64_t people, int64_t ties, int64_t threshold, int64_t replication,
    int64_t first, int64_t second) {
    Stream stream = {(uint32_t)replication, {(uint32_t)first, (uint32_t)second}};
    PhiloxBatch draws;
    for (int64_t j = 0; j < ties; j++) {
        for (int64_t person = 0; person < people; person++) {
            int64_t lane = person % MAX_DRAWS;
            if (lane == 0) draw_first_attempts(&draws, &stream, person, j);
            if ((int64_t)draws.word[0][lane] >= threshold) continue;
            int64_t other = bounded_int(people, draws.word[2][lane], draws.word[3][lane]);
            int is_found = can_tie(rows, ties, person, other);
            for (int64_t attempt = 1; attempt < MAX_ATTEMPTS && !is_found; attempt++) {
                Words words = draw_tie_words(&stream, person, j, attempt);
                other = bounded_int(people, words.word[2], words.word[3]);
                is_found = can_tie(rows, ties, person, other);
            }
            if (!is_found) continue;
            rows[person * ties + j] = (int32_t)other;
            rewired[person * ties + j] = 1;
        }
    }
}

/* Draws each tie within the person's segment if its first random word is below `threshold`, otherwise among
 * everybody. `order` lists the people by segment, and `begin` holds the segments' offsets. If no neighbour is found,
 * the entry is left unchanged. */
EXPORT void draw_homophily_ties(
    int32_t *rows, const int64_t *segment, const int32_t *order, const int64_t *begin, int64_t people,
    int64_t ties, int64_t threshold, int64_t replication, int64_t first, int64_t second) {
    Stream stream = {(uint32_t)replication, {(uint32_t)first, (uint32_t)second}};
    for (int64_t person = 0; person < people; person++) {
        int64_t start = begin[segment[person]], segment_size = begin[segment[person] + 1] - start;
        for (int64_t j = 0; j < ties; j++) {
            int prefers_segment = 0;
            for (int64_t attempt = 0; attempt < 2 * MAX_ATTEMPTS; attempt++) {
                Words words = draw_tie_words(&stream, person, j, attempt);
                if (attempt == 0) prefers_segment = (int64_t)words.word[0] < threshold;
                /* If the segment is too small for so many ties, fall back to the whole population. */
                int in_segment = prefers_segment && attempt < MAX_ATTEMPTS;
                int64_t other = bounded_int(in_segment ? segment_size : people, words.word[2], words.word[3]);
                if (in_segment) other = order[start + other];
                if (!can_tie(rows, ties, person, other)) continue;
                rows[person * ties + j] = (int32_t)other;
                break;
            }
        }
    }
}

/* Builds sorted adjacency lists with both ends of each tie. Person i's list starts at first[i]. Ties with a negative
 * `other` are skipped. Returns -1 if out of memory. */
EXPORT int64_t list_neighbours(
    int64_t *first, int32_t *tie, uint8_t *strong, const int32_t *one, const int32_t *other,
    const uint8_t *is_strong, int64_t ties, int64_t people) {
    int64_t *next = malloc((size_t)people * sizeof *next);
    uint32_t *end = next ? malloc((size_t)(2 * ties + 1) * sizeof *end) : NULL;
    if (!end) {
        free(next);
        return -1;
    }
    for (int64_t i = 0; i < ties; i++) {
        if (other[i] < 0) continue;
        first[one[i] + 1]++;
        first[other[i] + 1]++;
    }
    for (int64_t person = 0; person < people; person++) {
        next[person] = first[person];
        first[person + 1] += first[person];
    }
    for (int64_t i = 0; i < ties; i++) {
        if (other[i] < 0) continue;
        end[next[one[i]]++] = (uint32_t)other[i] << 1 | is_strong[i];
        end[next[other[i]]++] = (uint32_t)one[i] << 1 | is_strong[i];
    }
    /* Adding the people in order to their neighbours' lists leaves every list sorted. */
    memcpy(next, first, (size_t)people * sizeof *next);
    for (int64_t person = 0; person < people; person++) {
        for (int64_t edge = first[person]; edge < first[person + 1]; edge++) {
            int64_t position = next[end[edge] >> 1]++;
            tie[position] = (int32_t)person;
            strong[position] = end[edge] & 1;
        }
    }
    free(next);
    free(end);
    return 0;
}

static int contains_person(const int32_t *people, int64_t size, int32_t person) {
    for (int64_t i = 0; i < size; i++)
        if (people[i] == person) return 1;
    return 0;
}

/* Lists the ties of a scale-free network. The first people form a clique, and each later person attaches to others
 * in proportion to their number of ties. */
EXPORT void grow_scale_free(
    int32_t *one, int32_t *other, int64_t people, int64_t ties, int64_t replication, int64_t first,
    int64_t second) {
    Stream stream = {(uint32_t)replication, {(uint32_t)first, (uint32_t)second}};
    int64_t tie_count = 0;
    for (int64_t person = 0; person < people; person++) {
        int64_t earlier_ties = tie_count;
        for (int64_t j = 0; j < (person > ties ? ties : person); j++) {
            int32_t chosen = (int32_t)j;
            for (int64_t attempt = 0; person > ties; attempt++) {
                Words words = draw_tie_words(&stream, person, j, attempt);
                /* A random end of a random tie selects a person in proportion to their number of ties. */
                int64_t end = bounded_int(2 * earlier_ties, words.word[2], words.word[3]);
                chosen = end & 1 ? one[end >> 1] : other[end >> 1];
                if (!contains_person(other + earlier_ties, tie_count - earlier_ties, chosen)) break;
            }
            one[tie_count] = (int32_t)person;
            other[tie_count++] = chosen;
        }
    }
}
