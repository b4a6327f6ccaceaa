/* Networks made by luck, in whole numbers alone: who is tied to whom.

   Luck is addressed by (person, number of the tie, try). `ties` of a row are those that its person makes. */
#include <stdlib.h>

#include "export.h"
#include "philox.h"

#define MAX_ATTEMPTS 100 /* before a tie is given up: enough unless nearly all are tied already */

typedef struct { uint32_t replication; Key key; } Stream;

static Words draw_tie_words(const Stream *stream, int64_t person, int64_t tie, int64_t attempt) {
    DrawId draw_id = {(uint32_t)person, (uint32_t)tie, (uint32_t)attempt, stream->replication};
    return philox(draw_id, stream->key);
}

/* The same for the first attempts of MOST_DRAWS people from `person` on. */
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

/* Draws the far end of some ties anew: those whose first word lies below `threshold`. */
EXPORT void rewire(
    int32_t *rows, uint8_t *rewired, int64_t people, int64_t ties, int64_t threshold, int64_t replication,
    int64_t first, int64_t second) {
    Stream stream = {(uint32_t)replication, {(uint32_t)first, (uint32_t)second}};
    PhiloxBatch draws;
    for (int64_t j = 0; j < ties; j++) {
        for (int64_t person = 0; person < people; person++) {
            int64_t at = person % MAX_DRAWS;
            if (at == 0) draw_first_attempts(&draws, &stream, person, j);
            if ((int64_t)draws.word[0][at] >= threshold) continue;
            int64_t other = bounded_int(people, draws.word[2][at], draws.word[3][at]);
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

/* Ties within the own segment, where the first word lies below `threshold`, and with anybody. `order` has the
   people by segment, and `begin` the place of each segment in it. A tie that is not found stays as it is. */
EXPORT void draw_homophily_ties(
    int32_t *rows, const int64_t *segment, const int32_t *order, const int64_t *begin, int64_t people,
    int64_t ties, int64_t threshold, int64_t replication, int64_t first, int64_t second) {
    Stream stream = {(uint32_t)replication, {(uint32_t)first, (uint32_t)second}};
    for (int64_t person = 0; person < people; person++) {
        int64_t start = begin[segment[person]], segment_size = begin[segment[person] + 1] - start;
        for (int64_t j = 0; j < ties; j++) {
            int inside = 0;
            for (int64_t attempt = 0; attempt < 2 * MAX_ATTEMPTS; attempt++) {
                Words words = draw_tie_words(&stream, person, j, attempt);
                if (attempt == 0) inside = (int64_t)words.word[0] < threshold;
                /* A segment too small for so many ties: the tie is made with anybody. */
                int in_segment = inside && attempt < MAX_ATTEMPTS;
                int64_t other = bounded_int(in_segment ? segment_size : people, words.word[2], words.word[3]);
                if (in_segment) other = order[start + other];
                if (!can_tie(rows, ties, person, other)) continue;
                rows[person * ties + j] = (int32_t)other;
                break;
            }
        }
    }
}

/* Puts both ends of each tie into the lists of neighbours, of which person i's begins at `first[i]`; they are
   ascending. Ties whose `other` is negative are left out. Returns -1 where memory is short. */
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
    /* Each person in turn goes into the lists of all neighbours, which so are in order. */
    memcpy(next, first, (size_t)people * sizeof *next);
    for (int64_t person = 0; person < people; person++) {
        for (int64_t edge = first[person]; edge < first[person + 1]; edge++) {
            int64_t place = next[end[edge] >> 1]++;
            tie[place] = (int32_t)person;
            strong[place] = end[edge] & 1;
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

/* Pairs of people: who comes later makes ties in proportion to those that the others have; the first all know
   each other. */
EXPORT void grow_scale_free(
    int32_t *one, int32_t *other, int64_t people, int64_t ties, int64_t replication, int64_t first,
    int64_t second) {
    Stream stream = {(uint32_t)replication, {(uint32_t)first, (uint32_t)second}};
    int64_t made = 0;
    for (int64_t person = 0; person < people; person++) {
        int64_t before = made;
        for (int64_t j = 0; j < (person > ties ? ties : person); j++) {
            int32_t chosen = (int32_t)j;
            for (int64_t attempt = 0; person > ties; attempt++) {
                Words words = draw_tie_words(&stream, person, j, attempt);
                /* An end of a tie drawn at random is a person drawn in proportion to their ties. */
                int64_t end = bounded_int(2 * before, words.word[2], words.word[3]);
                chosen = end & 1 ? one[end >> 1] : other[end >> 1];
                if (!contains_person(other + before, made - before, chosen)) break;
            }
            one[made] = (int32_t)person;
            other[made++] = chosen;
        }
    }
}
