/* Word of mouth: the direct recipients of each story, and its cascade through the social network.
 *
 * Every random number depends only on the story's own words and the number's index within the story, so the order in
 * which stories are processed does not matter. */
#include <stdlib.h>

#include "../export.h"
#include "../sampling/philox.h"

/* Stories, their senders and the social network. */
typedef struct {
    const int64_t *first; /* person i has the ties from first[i] up to first[i + 1] */
    const int32_t *tie;
    const uint8_t *strong;
    int64_t people;
    const int32_t *sender; /* by story */
    const int64_t *begin;  /* by story, the offset of its direct recipients; then their total number */
    const uint32_t *words; /* random words that identify the stories, by word, then story */
    int64_t stories;
} CascadeInputs;

/* The counter words and key that identify a story's random numbers. */
typedef struct { uint32_t low, high; Key key; } Story;

static Story get_story(const CascadeInputs *in, int64_t i) {
    const uint32_t *word = in->words + i;
    return (Story){word[0], word[in->stories], {word[2 * in->stories], word[3 * in->stories]}};
}

/* Draws the random words for one index and attempt within a story. */
static Words draw_story_words(Story story, int64_t number, int64_t attempt) {
    return philox((DrawId){story.low, story.high, (uint32_t)number, (uint32_t)attempt}, story.key);
}

/* Draws the first attempts for several indices, which the caller has stored in word[2]. */
static void draw_story_batch(PhiloxBatch *draws, Story story, int64_t size) {
    for (int64_t i = 0; i < size; i++) {
        draws->word[0][i] = story.low;
        draws->word[1][i] = story.high;
        draws->word[3][i] = 0;
    }
    draw_batch(draws, story.key, size);
}

/* Allocates a bit set of the people who know the current story. It is cleared after each story. */
static uint64_t *allocate_bitset(int64_t people) { return calloc((size_t)people / 64 + 1, sizeof(uint64_t)); }

/* Marks a person as knowing the story, and returns whether it is new to them. */
static int mark_informed(uint64_t *informed, int32_t person) {
    uint64_t bit = (uint64_t)1 << (person & 63);
    if (informed[person >> 6] & bit) return 0;
    informed[person >> 6] |= bit;
    return 1;
}

static void clear_informed(uint64_t *informed, const int32_t *people, int64_t size) {
    for (int64_t j = 0; j < size; j++) informed[people[j] >> 6] = 0;
}

/* Draws a story's recipients: the sender's neighbours in random order (Fisher-Yates), then random people who do not
 * know it yet. `row` is scratch space for one index per tie. */
static void draw_story_recipients(
    const CascadeInputs *in, int64_t i, uint64_t *informed, int32_t *row, int32_t *recipient, uint8_t *strong) {
    int64_t audience = in->begin[i + 1] - in->begin[i], start = in->first[in->sender[i]];
    int64_t ties = in->first[in->sender[i] + 1] - start;
    Story story = get_story(in, i);
    PhiloxBatch draws;
    if (audience > ties) mark_informed(informed, in->sender[i]);
    for (int32_t j = 0; j < ties; j++) row[j] = j;
    for (int64_t j = 0; j < audience; j++) {
        int64_t lane = j % MAX_DRAWS;
        if (lane == 0) {
            int64_t size = audience - j < MAX_DRAWS ? audience - j : MAX_DRAWS;
            for (int64_t k = 0; k < size; k++) draws.word[2][k] = (uint64_t)(j + k);
            draw_story_batch(&draws, story, size);
        }
        if (j < ties) {
            int64_t pick = j + bounded_int(ties - j, draws.word[0][lane], draws.word[1][lane]);
            int64_t edge = start + row[pick];
            row[pick] = row[j];
            recipient[j] = in->tie[edge];
            strong[j] = in->strong[edge];
            if (audience > ties) mark_informed(informed, recipient[j]);
            continue;
        }
        recipient[j] = (int32_t)bounded_int(in->people, draws.word[0][lane], draws.word[1][lane]);
        for (int64_t attempt = 1; !mark_informed(informed, recipient[j]); attempt++) {
            Words words = draw_story_words(story, j, attempt);
            recipient[j] = (int32_t)bounded_int(in->people, words.word[0], words.word[1]);
        }
    }
    if (audience <= ties) return;
    clear_informed(informed, &in->sender[i], 1);
    clear_informed(informed, recipient, audience);
}

/* Draws each story's recipients and strong-tie flags, stored from its `begin`. Returns -1 if out of memory. */
EXPORT int64_t draw_recipients(const CascadeInputs *in, int32_t *recipient, uint8_t *strong) {
    uint64_t *informed = allocate_bitset(in->people);
    int32_t *row = malloc((size_t)in->people * sizeof *row);
    int64_t stories = informed && row ? in->stories : -1;
    for (int64_t i = 0; i < stories; i++) {
        /* The senders' ties are scattered in memory, so those of a later sender are prefetched. */
        int64_t later = in->first[in->sender[i + 8 < in->stories ? i + 8 : i]];
        __builtin_prefetch(&in->tie[later]);
        __builtin_prefetch(&in->strong[later]);
        int64_t begin = in->begin[i];
        if (in->begin[i + 1] > begin) draw_story_recipients(in, i, informed, row, recipient + begin, strong + begin);
    }
    free(informed);
    free(row);
    return stories;
}

/* Up to 16 outgoing ties of one recipient. One draw supplies the first 8 bits of each tie's random number. */
typedef struct { int64_t from, to, relayer; } EdgeRange;

/* Returns a mask with the top bit set in each of 8 bytes that is at most `limit`, or in all if `limit` > 127. */
static uint64_t mask_small_bytes(uint64_t bytes, uint64_t limit) {
    uint64_t ones = 0x0101010101010101u;
    if (limit > 127) return ones << 7;
    return ~(((bytes & 127 * ones) + (127 - limit) * ones) | bytes) & ones << 7;
}

/* Lists in `passed` the ties of a range that relay the story, and returns their number. A tie relays it if its
 * 40-bit random number is below the threshold, which the first 8 bits nearly always decide. */
static int find_relaying_edges(
    Story story, const PhiloxBatch *draws, int64_t k, EdgeRange range, int64_t threshold, int64_t *passed) {
    int found = 0;
    for (int half = 0; half < 2; half++) {
        uint64_t bytes = draws->word[2 * half][k] | draws->word[2 * half + 1][k] << 32;
        for (uint64_t mask = mask_small_bytes(bytes, (uint64_t)threshold >> 32); mask; mask &= mask - 1) {
            int position = __builtin_ctzll(mask) / 8;
            int64_t edge = (range.from & ~15) + 8 * half + position, byte = bytes >> 8 * position & 255;
            if (edge < range.from || edge >= range.to || byte > threshold >> 32) continue;
            if (byte == threshold >> 32 && draw_story_words(story, edge, 1).word[0] >= (threshold & WORD_MASK))
                continue;
            passed[found++] = edge;
        }
    }
    return found;
}

/* Spreads one story from its direct recipients by breadth-first search. Returns the number of new recipients, or -1
 * if they exceed `capacity`. */
static int64_t relay_story(
    const CascadeInputs *in, int64_t i, const int32_t *audience, int64_t threshold, uint64_t *informed,
    int32_t *recipient, uint8_t *strong, int32_t *parent, int64_t capacity) {
    int64_t direct = in->begin[i + 1] - in->begin[i], reached = 0, edge = 0, end = 0, passed[16];
    Story story = get_story(in, i);
    EdgeRange ranges[MAX_DRAWS];
    PhiloxBatch draws;
    mark_informed(informed, in->sender[i]);
    for (int64_t j = 0; j < direct; j++) mark_informed(informed, audience[j]);
    for (int64_t head = 0; head < direct + reached || edge < end;) {
        int64_t size = 0;
        while (size < MAX_DRAWS && (head < direct + reached || edge < end)) {
            if (edge == end) {
                int32_t relayer = head < direct ? audience[head] : recipient[head - direct];
                edge = in->first[relayer];
                end = in->first[relayer + 1];
                head++;
                continue;
            }
            int64_t next = (edge | 15) + 1 < end ? (edge | 15) + 1 : end;
            __builtin_prefetch(&in->tie[edge]);
            draws.word[2][size] = (uint64_t)edge / 16;
            ranges[size++] = (EdgeRange){edge, next, head - 1};
            edge = next;
        }
        draw_story_batch(&draws, story, size);
        for (int64_t k = 0; k < size; k++) {
            int found = find_relaying_edges(story, &draws, k, ranges[k], threshold, passed);
            for (int j = 0; j < found; j++) {
                if (!mark_informed(informed, in->tie[passed[j]])) continue;
                if (reached == capacity) return -1;
                recipient[reached] = in->tie[passed[j]];
                parent[reached] = (int32_t)ranges[k].relayer;
                strong[reached++] = in->strong[passed[j]];
            }
        }
    }
    clear_informed(informed, &in->sender[i], 1);
    clear_informed(informed, audience, direct);
    clear_informed(informed, recipient, reached);
    return reached;
}

/* Spreads stories, starting at `story`, until all are done or the output is full. `count` receives each story's
 * number of new recipients. Returns the first story that is not done, or -1 if out of memory. */
EXPORT int64_t relay_stories(
    const CascadeInputs *in, const int32_t *audience, int64_t threshold, int64_t story, int64_t *count,
    int32_t *recipient, uint8_t *strong, int32_t *parent, int64_t capacity) {
    uint64_t *informed = allocate_bitset(in->people);
    if (!informed) return -1;
    for (int64_t reached = 0; story < in->stories; story++) {
        /* The recipients are scattered in memory, so those of the next story are prefetched. */
        for (int64_t j = in->begin[story + 1]; story + 1 < in->stories && j < in->begin[story + 2]; j++)
            __builtin_prefetch(&in->first[audience[j]]);
        int64_t added = relay_story(
            in, story, audience + in->begin[story], threshold, informed, recipient + reached, strong + reached,
            parent + reached, capacity - reached);
        if (added < 0) break;
        count[story] = added;
        reached += added;
    }
    free(informed);
    return story;
}

/* Stories identified by their draw id, sender and audience size. */
typedef struct {
    const uint32_t *low, *high, *day;
    const int32_t *sender, *audience;
    int64_t stories;
} StoryKeys;

static int is_same_story(const StoryKeys *one, int64_t i, const StoryKeys *other, int64_t j) {
    return one->low[i] == other->low[j] && one->high[i] == other->high[j] && one->day[i] == other->day[j] &&
           one->audience[i] == other->audience[j];
}

/* Finds the index of each story in `others`, or -1 for a new story. Returns -1 if out of memory. */
EXPORT int64_t match_stories(int64_t *found, const StoryKeys *in, const StoryKeys *others, int64_t people) {
    /* Linked lists of the other stories by sender, with indices counting from 1. */
    int32_t *last = calloc((size_t)(people + others->stories + 1), sizeof *last), *previous = last + people;
    if (!last) return -1;
    for (int32_t j = 1; j <= others->stories; j++) {
        previous[j] = last[others->sender[j - 1]];
        last[others->sender[j - 1]] = j;
    }
    for (int64_t i = 0; i < in->stories; i++) {
        int32_t j = last[in->sender[i]];
        while (j && !is_same_story(in, i, others, j - 1)) j = previous[j];
        found[i] = j - 1;
    }
    free(last);
    return 0;
}

/* Writes one row per exposure. Each story has `count` recipients, starting at `begin` in `all_recipients` and
 * `all_strong`. */
EXPORT void list_exposures(
    int32_t *recipient, int32_t *bank, int8_t *sign, uint8_t *strong, const int32_t *all_recipients,
    const uint8_t *all_strong, const int64_t *begin, const int64_t *count, const int64_t *story_bank,
    const int64_t *story_sign, int64_t stories) {
    for (int64_t i = 0, row = 0; i < stories; i++) {
        for (int64_t j = begin[i]; j < begin[i] + count[i]; j++, row++) {
            recipient[row] = all_recipients[j];
            bank[row] = (int32_t)story_bank[i];
            sign[row] = (int8_t)story_sign[i];
            strong[row] = all_strong[j];
        }
    }
}

/* Samples an audience size by inverting `cdf`, which holds P(N <= k) for k from 0. */
static int32_t sample_audience_size(double u, const double *cdf, int64_t size) {
    int32_t audience = 0;
    while (audience < size && cdf[audience] <= u) audience++;
    return audience;
}

/* Draws one uniform number in (0, 1) for each selected visit. */
static void draw_visits(
    double *u, const int64_t *visit, int64_t size, const uint32_t *low, const uint32_t *high,
    const uint32_t *day, int64_t replication, Key key) {
    PhiloxBatch draws;
    for (int64_t k = 0; k < size; k++) {
        draws.word[0][k] = low[visit[k]];
        draws.word[1][k] = high[visit[k]];
        draws.word[2][k] = day[visit[k]];
        draws.word[3][k] = (uint64_t)replication;
    }
    draw_batch(&draws, key, size);
    for (int64_t k = 0; k < size; k++) u[k] = bits_to_uniform(pack_mantissa(draws.word[0][k], draws.word[1][k]));
}

/* Samples the good or bad visits that become stories (keys[0]) and their audience sizes (keys[1]). Returns the
 * number of stories. */
EXPORT int64_t sample_stories(
    int64_t *visit, int32_t *audience, const double *score, const uint32_t *low, const uint32_t *high,
    const uint32_t *day, int64_t visits, double good_above, double bad_below, double probability,
    const double *good_cdf, const double *bad_cdf, int64_t limit, int64_t replication,
    const Key *keys) {
    int64_t found = 0;
    double u[MAX_DRAWS];
    for (int64_t i = 0; i < visits;) {
        int64_t *chosen = visit + found, size = 0, senders = 0;
        for (; i < visits && size < MAX_DRAWS; i++) {
            chosen[size] = i;
            size += (score[i] > good_above) | (score[i] < bad_below);
        }
        draw_visits(u, chosen, size, low, high, day, replication, keys[0]);
        for (int64_t k = 0; k < size; k++) {
            chosen[senders] = chosen[k];
            senders += u[k] < probability;
        }
        draw_visits(u, chosen, senders, low, high, day, replication, keys[1]);
        for (int64_t k = 0; k < senders; k++) {
            const double *cdf = score[chosen[k]] < bad_below ? bad_cdf : good_cdf;
            audience[found + k] = sample_audience_size(u[k], cdf, limit);
        }
        found += senders;
    }
    return found;
}
