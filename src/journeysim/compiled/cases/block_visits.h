/* The visits of a block's days: how some of them are handed to the engine, and how their steps are kept. */
#ifndef BLOCK_VISITS_H
#define BLOCK_VISITS_H

#include "case_branch.h"

/* A contact that has arisen within a block, the day in its draw id, and the place of its day in the part. */
typedef struct { CaseContact contact; int64_t draw_day, position; } PartContact;

/* A visit's `source` is its index among a part's known visits or, if negative, -1 minus that among its contacts. */
typedef struct { int64_t tick, order, source; } VisitRef;
typedef LIST(VisitRef) VisitRefs;

/* The visits to the branch, and those that need no queue and are simulated apart from it. */
enum VisitKind { IN_BRANCH, APART, VISIT_KINDS };

typedef struct { int64_t source, is_enquiry, is_late; } FinishedVisit;

typedef struct {
    LIST(FinishedVisit) visits;
    LIST(int64_t) steps[COLUMNS], deferred;
    LIST(RuleEffects) effects;
} FinishedVisits;

/* The hours of a part's arrivals, as in CaseDayInputs. */
typedef struct {
    const double *profile_ticks, *profile_arrivals;
    int64_t profile_size, need_count;
} PartInputs;

/* The equivalent days of a block, which need not follow each other. */
typedef struct {
    PartInputs inputs;
    EngineInputs engine;
    LiveVisits known;
    CaseDayInputs hours;
    LIST(PartContact) contacts;
    FinishedVisits finished[VISIT_KINDS];
} Part;

/* Some visits of one day as the engine's inputs, and their steps. */
typedef struct {
    LIST(int64_t) columns, steps, deferred;
    LIST(RuleEffects) effects;
    EngineInputs plan;
    LiveVisits visits;
    int64_t bounds[2], room, *position;
    CaseVisits day;
} DayVisits;

#define FOR_VISIT_COLUMNS(DO)                                                                                 \
    DO(case_id) DO(contact) DO(person) DO(segment) DO(need) DO(case_day) DO(has_failed) DO(tick) DO(order)    \
    DO(customer_class) DO(start) DO(wait_start) DO(low) DO(high) DO(day) DO(acceptable_wait) DO(rule_draws)

static inline const PartContact *get_contact(const Part *part, VisitRef ref) {
    return &part->contacts.at[-1 - ref.source];
}

static void refer_to_contact(VisitRefs *refs, Part *part, const CaseContact *c, int64_t draw_day, int64_t position) {
    APPEND(part->contacts, (PartContact){*c, draw_day, position});
    APPEND(*refs, (VisitRef){c->tick, get_order(c), -part->contacts.size});
}

static void refer_to_known(VisitRefs *refs, const Part *part, int64_t begin, int64_t end) {
    for (int64_t v = begin; v < end; v++) APPEND(*refs, (VisitRef){part->known.tick[v], part->known.order[v], v});
}

static int compare_refs(const void *one, const void *other) {
    const VisitRef *a = one, *b = other;
    return a->tick != b->tick ? compare(a->tick, b->tick) : compare(a->order, b->order);
}

/* Sorts visits by arrival. Those that are in order from the start, such as a day's known ones, are only merged. */
static void sort_refs(VisitRefs *refs) {
    int64_t sorted = 1, size = refs->size;
    while (sorted < size && compare_refs(&refs->at[sorted - 1], &refs->at[sorted]) <= 0) sorted++;
    if (sorted >= size) return;
    int64_t rest = size - sorted;
    RESERVE(*refs, size + rest);
    VisitRef *all = refs->at, *others = memcpy(all + size, all + sorted, BYTES(*refs, rest));
    qsort(others, (size_t)rest, sizeof *others, compare_refs);
    while (rest) all[--size] = sorted && compare_refs(&all[sorted - 1], &others[rest - 1]) > 0 ? all[--sorted] : others[--rest];
}

/* Takes memory for some items from a list of words. */
static void *take_words(int64_t **next, int64_t count, size_t bytes) {
    int64_t *words = *next;
    *next += (count * (int64_t)bytes + 7) / 8;
    return words;
}

/* Sorts some visits of a part's day and makes them the engine's inputs, with room for `spare` more. */
static void lay_out(DayVisits *out, const Part *part, int64_t position, VisitRefs *refs, int64_t spare) {
    enum { WORDS_PER_VISIT = 20 };
    const LiveVisits *known = &part->known;
    int64_t capacity = refs->size + spare;
    sort_refs(refs);
    RESERVE(out->columns, WORDS_PER_VISIT * (capacity + 1));
    int64_t *words = memset(out->columns.at, 0, BYTES(out->columns, WORDS_PER_VISIT * (capacity + 1)));
    LiveVisits all = *known;
#define ALLOCATE(name) if (all.name) all.name = take_words(&words, capacity, sizeof *all.name);
    FOR_VISIT_COLUMNS(ALLOCATE)
    int64_t *line = take_words(&words, capacity, sizeof *line);
    for (int64_t v = 0; v < capacity; v++) line[v] = NONE;
    for (int64_t v = 0; v < refs->size; v++) {
        int64_t source = refs->at[v].source;
        if (source < 0) {
            const PartContact *c = get_contact(part, refs->at[v]);
            write_contact(&all, v, &c->contact, (uint32_t)c->draw_day, part->inputs.need_count, part->engine.replication);
            continue;
        }
#define COPY(name) if (all.name) all.name[v] = known->name[source];
        FOR_VISIT_COLUMNS(COPY)
        line[v] = part->engine.starting_line[source];
    }
    all.known = refs->size, all.capacity = out->bounds[1] = capacity;
    out->visits = all, out->position = take_words(&words, capacity, sizeof *out->position);
    EngineInputs *plan = &out->plan;
    *plan = part->engine;
    plan->tick = all.tick, plan->order = all.order, plan->customer_class = all.customer_class, plan->start = all.start;
    plan->starting_line = line, plan->wait_start = all.wait_start, plan->has_failed = all.has_failed;
    plan->low = all.low, plan->high = all.high, plan->day = all.day;
    plan->acceptable_wait = all.acceptable_wait, plan->rule_draws = all.rule_draws;
    plan->days = 1, plan->visits_begin = out->bounds, plan->changes_begin += position, plan->changes_end += position;
}

/* Simulates visits that have been laid out. `progress` is as in simulate_days(). */
static int64_t simulate_visits(DayVisits *own, int64_t *progress) {
    const LiveVisits *all = &own->visits;
    int64_t status, room = later_of(own->room, 2 * all->known + 32);
    for (;; room *= 2) {
        RESERVE(own->steps, COLUMNS * room);
        RESERVE(own->effects, room);
        RESERVE(own->deferred, room);
        progress[0] = 0;
        status = simulate_days(&own->plan, own->steps.at, own->effects.at, own->deferred.at, room, progress);
        if (status != BUFFER_FULL) break;
    }
    const int64_t *out = own->steps.at;
    own->room = room;
    own->day = (CaseVisits){
        all->case_id, all->contact, all->person, all->segment, all->need, all->case_day, all->has_failed, all->low,
        all->high, all->day, own->position, out + VISIT * room, out + STEP * room, out + TOUCHPOINT * room,
        out + QUEUE * room, out + JOINED * room, out + STARTED * room, out + ENDED * room, out + RELEASED * room,
        out + GROUP * room, out + OUTCOME * room, out + FOLLOW_UP * room, own->plan.lines ? own->effects.at : NULL,
        all->known, progress[1]};
    return status;
}

/* Adds simulated visits to those of the part's earlier days. */
static void keep_visits(
    Part *part, enum VisitKind kind, const DayVisits *own, const VisitRefs *refs, const uint8_t *is_enquiry,
    const uint8_t *is_late) {
    FinishedVisits *all = &part->finished[kind];
    int64_t count = own->day.step_count, first = all->steps[VISIT].size;
    for (int column = 0; column < COLUMNS; column++) EXTEND(all->steps[column], own->steps.at + column * own->room, count);
    for (int64_t row = first; row < first + count; row++) all->steps[VISIT].at[row] += all->visits.size;
    if (part->engine.defers_work) EXTEND(all->deferred, own->deferred.at, count);
    if (own->plan.lines) EXTEND(all->effects, own->effects.at, count);
    else if (part->engine.lines) PAD(all->effects, first + count);
    for (int64_t v = 0; v < refs->size; v++)
        APPEND(all->visits, (FinishedVisit){refs->at[v].source, is_enquiry[v], is_late[v]});
}

static void free_day_visits(DayVisits *own) {
    RELEASE(own->columns), RELEASE(own->steps), RELEASE(own->deferred), RELEASE(own->effects);
}

static void free_part(Part *part) {
    RELEASE(part->contacts);
    for (FinishedVisits *all = part->finished; all < part->finished + VISIT_KINDS; all++) {
        RELEASE(all->visits), RELEASE(all->deferred), RELEASE(all->effects);
        for (int column = 0; column < COLUMNS; column++) RELEASE(all->steps[column]);
    }
}

#endif
