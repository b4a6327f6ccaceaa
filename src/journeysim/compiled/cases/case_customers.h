/* The customer's side of an open wait, as in branch/cases/reference/customer_side.py. */
#ifndef CASE_CUSTOMERS_H
#define CASE_CUSTOMERS_H

#include "arrival_profile.h"
#include "case_bank.h"

static int64_t share_to_tick(const CaseDayInputs *day, double share) {
    return find_profile_tick(share, day->profile_ticks, day->profile_arrivals, day->profile_size);
}

static inline int is_open(const CaseDayInputs *day, int64_t tick) { return day->opens <= tick && tick < day->closes; }

static inline int64_t to_run_number(const Cases *s, int64_t day) { return s->today.run_number - s->today.number + day; }

/* -- the beginning of a wait ----------------------------------------------------------------------------------- */

#define EMPTY(list) ((list).size = 0)

static Case *open_case(Cases *s, const Departure *visit, int64_t origin) {
    if (!s->free_slots.size) {
        APPEND(s->cases, require_memory(calloc(1, sizeof(Case))));
        LAST(s->cases)->slot = s->cases.size - 1;
        APPEND(s->free_slots, s->cases.size - 1);
    }
    Case *c = s->cases.at[s->free_slots.at[--s->free_slots.size]];
    int64_t age = s->today.run_number - visit->case_day; /* negative after a first contact out of hours */
    FOR_CASE_LISTS(EMPTY, c);
    c->serial = ++s->serial, c->origin = origin, c->draw_id = visit->draw_id;
    c->number = visit->case_id, c->contacts = visit->contact, c->has_failed = (int)visit->has_failed;
    c->person = visit->person, c->segment = visit->segment, c->need = visit->need;
    c->began = s->today.number - age, c->start = visit->joined + earlier_of(age, 0) * TICKS_PER_DAY;
    c->left = s->today.number, c->left_tick = NEVER, c->acceptable_days = NAN;
    c->urge = 0.0, c->asked = c->task_count = c->main_strand = c->is_gone = c->is_due = 0;
    add_strand(c, NONE);
    return c;
}

/* Schedules the next enquiry of a wait, by inverting the cumulative rate of a Poisson process. */
static void plan_enquiry(Cases *s, Case *c, int64_t now) {
    const CaseMap *map = &s->maps.at[c->map].cases;
    const double *rates = map->enquiry_rates + map->rules[c->rule].rates_begin;
    int64_t last = map->rules[c->rule].rates_end - map->rules[c->rule].rates_begin - 1, week = 0;
    c->urge -= log(((double)draw_words(s, c, WAIT_STREAMS + 2 * c->asked).word[0] + 0.5) / 0x1p32);
    s->most_asked = later_of(s->most_asked, ++c->asked);
    double rest = c->urge;
    while (week <= last && !(rates[week] > 0 && (rest <= rates[week] || week == last))) rest -= rates[week++];
    if (week > last) return;
    double time = c->left_share + fmin(7 * ((double)week + rest / rates[week]), MAX_WAIT_DAYS), later = floor(time);
    Timer enquiry = {.number = c->asked, .day = c->left + (int64_t)later, .share = time - later};
    int64_t tick = enquiry.day * TICKS_PER_DAY + (later > 0 ? 0 : share_to_tick(&s->today, enquiry.share));
    set_timer(s, c, later_of(tick, now), ENQUIRE, enquiry);
}

/* Opens a wait, sets its timers, and hands the case to the bank. */
static void begin_wait(Cases *s, const Departure *visit) {
    const CaseDayInputs *today = &s->today;
    const Map *map = get_map(s);
    const WaitRule *rule = &map->cases.rules[visit->rule];
    int64_t now = s->midnight + visit->tick;
    Case *c = open_case(s, visit, rule->origin);
    note_fact(&s->visits, visit->case_id, visit->contact, HAS_BEGUN);
    if (c->contacts > 1) APPEND(s->waits, (WaitRecord){.event = BEGINS, .case_id = c->number, .contacts = c->contacts});
    c->map = today->map, c->rule = visit->rule;
    c->left = to_day(now);
    for (int64_t i = visit->steps_begin; i < visit->steps_end; i++) {
        VisitStep step = s->departure_steps.at[i];
        PAD(c->reached, step.step + 1);
        c->reached.at[step.step] = 1;
        c->has_failed |= step.outcome == FAILED;
        if (today->steps[step.step].starts_limit && step.outcome == SERVED)
            note_fact(&s->limits, c->number, step.step, c->left);
    }
    c->acceptable_days = draw_days(map, c, DELAY_ACCEPTABLE, visit->rule, 0);
    if (rule->is_timed && today->has_timed_contacts) c->left_tick = now;
    double patience = draw_days(map, c, DELAY_PATIENCE, visit->rule, 0);
    if (patience < MAX_WAIT_DAYS) {
        int64_t on_date = (c->left + (int64_t)patience + 1) * TICKS_PER_DAY;
        int64_t ends = c->left_tick == NEVER ? on_date : now + (int64_t)ceil(patience * TICKS_PER_DAY);
        set_timer(s, c, ends, END, (Timer){.step = NONE, .outcome = WITHDRAWN});
    }
    plan_deadline(s, c, c->left);
    if (rule->enquiry_step != NONE) {
        double tick = (double)(visit->tick - (c->left - today->number) * TICKS_PER_DAY);
        c->left_share = interpolate(tick, today->profile_ticks, today->profile_arrivals, today->profile_size) /
                        today->profile_arrivals[today->profile_size - 1];
        plan_enquiry(s, c, now);
    }
    follow_rule(s, map, c, 0, visit->rule, 0, now);
}

/* -- the end of a wait ----------------------------------------------------------------------------------------- */

static double compute_delay_ratio(const Case *c, int64_t now) {
    if (isnan(c->acceptable_days)) return 0.0;
    double days = c->left_tick == NEVER ? (double)(to_day(now) - c->left) : (double)(now - c->left_tick) / TICKS_PER_DAY;
    return days / fmax(c->acceptable_days, 1 / MINUTES_PER_DAY);
}

/* Reports a wait, with the legs that are still running as UNFINISHED. */
static WaitRecord *record_wait(Cases *s, const Case *c, enum WaitEvent event) {
    int64_t legs = s->legs.size, reached = s->reached.size;
    for (int64_t i = 0; i < c->legs.size; i++) APPEND(s->legs, c->legs.at[i]);
    for (int64_t i = c->strands.size - 1; i >= c->main_strand; i--)
        if (c->strands.at[i].kind != NONE)
            APPEND(s->legs, describe_leg(c, &c->strands.at[i], UNFINISHED + c->began * TICKS_PER_DAY));
    PAD(s->reached, reached + s->today.step_count);
    for (int64_t i = 0; i < c->reached.size; i++) s->reached.at[reached + i] = c->reached.at[i];
    APPEND(s->waits, (WaitRecord){.event = event, .case_id = c->number, .contacts = c->contacts,
                                  .case_day = to_run_number(s, c->began), .start = c->start, .segment = c->segment,
                                  .need = c->need, .origin = c->origin, .leg_count = s->legs.size - legs});
    return &LAST(s->waits);
}

/* Ends a wait, together with its work and the enquiries that were to come later today. */
static void release(Cases *s, Case *c) {
    while (c->planned.size && LAST(c->planned).tick > s->now) {
        PlannedEnquiry enquiry = c->planned.at[--c->planned.size];
        int64_t at = locate_fact(&s->visits, c->number, enquiry.contact);
        c->contacts--;
        if (find_fact(&s->visits, c->number, enquiry.contact)) REMOVE(s->visits, at);
        APPEND(s->cancelled, (Fact){c->number, enquiry.contact, enquiry.tick - s->midnight});
        s->must_stop += (int)s->today.steps[enquiry.step].must_stop;
    }
    stop_work(s, c);
    c->serial = 0;
    APPEND(s->free_slots, c->slot);
}

/* Counts a further contact of a case, and adds it to a list. */
static void add_contact(Cases *s, Contacts *list, Case *c, int64_t step, int64_t stream, int64_t tick, double ratio) {
    Words words = draw_words(s, c, stream);
    APPEND(*list, (CaseContact){c->person, c->segment, find_need(get_map(s), c->need), s->today.steps[step].number,
                                c->number, to_run_number(s, c->began), ++c->contacts,
                                (int64_t)ceil(DELAY_RATIO_SCALE * ratio), c->has_failed, tick, (int64_t)words.word[0],
                                (int64_t)words.word[1]});
    if (list == &s->coming) s->must_stop += (int)s->today.steps[step].must_stop;
}

/* Returns the time of a wait's contact, if it follows the day's arrivals, as a share of those. */
static double draw_time_share(const Cases *s, const Case *c) {
    Words words = draw_words(s, c, CONTACT_WORDS);
    DrawId contact = {words.word[0], words.word[1], (uint32_t)s->today.run_number, c->draw_id.replication};
    return uniform(get_map(s)->cases.wait_keys[CONTACT_TIME], contact);
}

/* Ends a wait with a contact, which comes now or at a time that follows the day's arrivals. */
static void end_wait(Cases *s, Case *c, int64_t step, enum WaitEvent event) {
    release(s, c);
    Contacts *list = event == ENDS_NOW ? &s->coming : &s->morning;
    int64_t tick = event == ENDS_NOW ? s->now - s->midnight : share_to_tick(&s->today, draw_time_share(s, c));
    add_contact(s, list, c, step, CONTACT_WORDS, tick, compute_delay_ratio(c, s->now));
    record_wait(s, c, event);
}

/* Ends a case between visits. */
static void close_case(Cases *s, Case *c, const Timer *ending) {
    int64_t need = find_need(get_map(s), c->need), day = to_day(s->now), step = ending->step;
    if (step == NONE || !s->today.steps[step].exists) step = c->origin;
    if (!s->today.steps[step].exists) step = s->today.needs[need].start;
    release(s, c);
    if (!s->work.size || LAST(s->work).case_id != c->number || LAST(s->work).ended != s->now)
        APPEND(s->work, (FileWork){c->number, c->person, c->segment, c->need, step, s->now, s->now, RENEGED, 0, 0, 0,
                                   NONE, NONE});
    LAST(s->work).outcome = ending->outcome;
    Words words = draw_words(s, c, WITHDRAWAL_WORDS);
    WaitRecord *closed = record_wait(s, c, ENDS_CASE);
    closed->person = c->is_gone ? NONE : c->person, closed->is_felt = !c->is_gone;
    closed->outcome = ending->outcome, closed->step = step, closed->has_failed = ending->has_failed;
    closed->days = day - c->began, closed->delay_ratio = compute_delay_ratio(c, s->now);
    closed->is_late = (uint8_t)count_ending(s, c->number, need, c->began, day, ending->is_decided);
    closed->low = (int64_t)words.word[0], closed->high = (int64_t)words.word[1];
}

/* Ends a case that has run out of time, or stops its work and sends it to another step, once. */
static void miss_deadline(Cases *s, Case *c, const Timer *deadline) {
    if (find_fact(&s->limits, c->number, ESCALATED)) return;
    c->strands.at[c->main_strand].missed_deadline = 1;
    if (deadline->step == NONE) {
        close_case(s, c, deadline);
        return;
    }
    note_fact(&s->limits, c->number, ESCALATED, 0);
    stop_work(s, c);
    hand_over(s, c, add_strand(c, NONE), NONE, deadline->step, 0);
}

/* -- contacts -------------------------------------------------------------------------------------------------- */

/* Returns the time of a contact in a channel's own hours, or NEVER if it waits for the branch. */
static int64_t find_channel_moment(const Cases *s, const Case *c, int64_t channel, int64_t tick, int is_timed) {
    const CaseDayInputs *today = &s->today;
    const ChannelSpan *end = today->spans + today->span_count, *span = today->spans;
    int64_t ahead = to_day(tick);
    if (channel == NONE || tick < today->opens) return NEVER;
    if (!is_timed) {
        while (span < end && (span->channel != channel || span->days_ahead != ahead)) span++;
        if (span == end || ahead >= to_day(today->until)) return NEVER;
        double u = (double)draw_words(s, c, OUT_OF_HOURS_WORDS).word[0] / 0x1p32;
        tick = ahead * TICKS_PER_DAY + to_ticks(span->open_min + u * (span->close_min - span->open_min));
    }
    for (span = today->spans; span < end; span++) {
        int64_t midnight = span->days_ahead * TICKS_PER_DAY, moment = later_of(tick, midnight + span->opens);
        if (span->channel != channel || span->days_ahead < to_day(tick)) continue;
        if (moment < earlier_of(today->until, midnight + span->closes)) return moment;
    }
    return NEVER;
}

/* Has the customer come: at once if the wait ends at a moment and the doors are open. */
static void call_customer(Cases *s, Case *c, Timer call) {
    const CaseDayInputs *today = &s->today;
    int64_t tick = s->now - s->midnight, moment = call.is_timed && is_open(today, tick) ? tick : NEVER;
    for (int64_t i = 0; moment == tick && i < today->closure_count; i++)
        if (today->closures[2 * i] <= tick && tick < today->closures[2 * i + 1]) moment = today->closures[2 * i + 1];
    moment = earlier_of(moment, find_channel_moment(s, c, today->steps[call.step].channel, tick, call.is_timed));
    if (moment == NEVER) APPEND(s->due, call);
    else if (moment > tick) call.is_timed = 1, set_timer(s, c, s->midnight + moment, CALL, call);
    else end_wait(s, c, call.step, ENDS_NOW);
}

/* Adds a contact that asks about a case, and returns its step, or NONE if an option has removed that. */
static int64_t add_enquiry(Cases *s, Contacts *list, Case *c, int64_t number, int64_t tick) {
    int64_t step = s->maps.at[c->map].cases.rules[c->rule].enquiry_step;
    if (!s->today.steps[step].exists) return NONE;
    add_contact(s, list, c, step, WAIT_STREAMS + 2 * number - 1, tick, 0.0);
    note_fact(&s->visits, c->number, c->contacts, IS_ENQUIRY);
    return step;
}

/* Has the customer ask: at once on the first day of the wait, and otherwise once the doors open. */
static void enquire(Cases *s, Case *c, Timer enquiry) {
    int64_t tick = s->now - s->midnight;
    if (enquiry.day == c->left && is_open(&s->today, tick)) add_enquiry(s, &s->coming, c, enquiry.number, tick);
    else APPEND(s->asking, enquiry);
    plan_enquiry(s, c, s->now);
}

static int compare_timers(const void *one, const void *other) {
    return is_earlier(other, one) - is_earlier(one, other);
}

/* Lists today's enquiries. A customer whose result is known to come today asks only before it. */
static void list_morning_enquiries(Cases *s) {
    int64_t count = 0;
    for (int64_t i = 0; i < s->asking.size; i++) {
        Timer enquiry = s->asking.at[i];
        const Case *c = find_case(s, &enquiry);
        if (!c) continue;
        double result = c->is_due ? draw_time_share(s, c) : 1.0;
        int was_held_back = enquiry.day < s->today.number;
        enquiry.tick = share_to_tick(&s->today, was_held_back ? enquiry.share * result : enquiry.share);
        enquiry.serial = i;
        if (was_held_back || enquiry.share < result) s->asking.at[count++] = enquiry;
    }
    if (count) qsort(s->asking.at, (size_t)count, sizeof(Timer), compare_timers);
    for (int64_t i = 0; i < count; i++) {
        const Timer *enquiry = &s->asking.at[i];
        Case *c = find_case(s, enquiry);
        int64_t step = add_enquiry(s, &s->morning, c, enquiry->number, enquiry->tick);
        if (step != NONE && !c->is_due)
            APPEND(c->planned, (PlannedEnquiry){s->midnight + enquiry->tick, c->contacts, step});
    }
    s->asking.size = 0;
}

/* Lets in the contacts that have waited for today's opening. */
static void open_doors(Cases *s) {
    for (int64_t i = 0; i < s->due.size; i++) {
        const Timer *call = &s->due.at[i];
        Case *c = find_case(s, call);
        if (c && call->is_timed && !s->today.steps[call->step].is_queued) end_wait(s, c, call->step, ENDS_NOW);
        else if (c) c->is_due = 1;
    }
    list_morning_enquiries(s);
    for (int64_t i = 0; i < s->due.size; i++) {
        Case *c = find_case(s, &s->due.at[i]);
        if (c) end_wait(s, c, s->due.at[i].step, ENDS_IN_MORNING);
    }
    s->due.size = 0;
}

#endif
