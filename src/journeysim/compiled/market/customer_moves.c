/* Each person's probabilities of leaving their bank at the end of a month, and of choosing each bank.
 *
 * compute_probabilities() is the only place that computes them. The expected moves are their sums, and the sampled
 * moves are drawn from the same numbers, so any effect that is added there enters both. People are processed in
 * blocks, because writing all probabilities to memory takes as long as computing them. */
#include <math.h>
#include <string.h>

#include "../exponential.h"
#include "../export.h"
#include "churn.h"

#define OURS 0

enum OptionReason { PRICE = REASONS, BRANCH, ALL_REASONS };
enum Reach { UNCHANGED, NEARER, FURTHER };
enum Choice { WORD_OF_MOUTH, IMPRESSION, SIZE, CONVENIENCE, RECRUITED, CHOICES };

/* Inputs of the choice of bank other than `BankAttraction`. The tables are indexed by reach, then by the bank
 * that the chooser leaves (newcomers first), by segment, and by the bank that is chosen. */
typedef struct {
    const double *experience;     /* by bank, then person: satisfaction with a former bank, otherwise NAN */
    const double *distance;       /* by person, or NULL: its sign tells how an option changes the trip to us */
    const double *factor;         /* table: factor on the weights of those who choose by reputation */
    const double *other_criteria; /* table: probability of choosing the bank by another criterion */
    const double *by_size;        /* table: the part of `other_criteria` that is due to size */
    const double *rating;         /* by bank: the reputation that everybody sees, such as a star rating */
    double by_reputation;         /* share of people who choose by reputation */
} ChoiceInputs;

/* Effects of options, programmes and a custom churn hazard. Arrays are by person, or NULL if there is no effect. */
typedef struct {
    const double *factor;         /* multiplies the voluntary hazards */
    const double *burdens;        /* by OptionReason, then person: the addition to the log hazard */
    const double *stays;          /* probability that a programme retains a would-be switcher */
    const double *recruited;      /* probability that a programme recruits a person; given with `stays` */
    double *would_switch, *joins; /* outputs with `stays`: probabilities of wanting to switch and of joining us */
} Interventions;

/* Churn and choice probabilities of a block of people. */
typedef struct {
    int64_t begin, size;
    Row *churn;                     /* by reason */
    Row *as_leaver, *as_newcomer;   /* by bank: the choice of a switcher, and of a newcomer who replaces them */
    double *switches, *is_replaced; /* sums of `churn`: the voluntary reasons, and death or moving away */
    int64_t newcomer_row[BLOCK], leaver_row[BLOCK]; /* positions in the tables of `ChoiceInputs` */
} Probabilities;

/* Competing risks: converts the hazards in `churn` to the probabilities of leaving for each reason. */
static void convert_hazards(
    Row *restrict churn, double *restrict switches, double *restrict is_replaced, int64_t size) {
    Row total, factor;
    for (int64_t i = 0; i < size; i++) {
        switches[i] = 0.0;
        for (int r = OTHER_RELATIONSHIPS; r < REASONS; r++) switches[i] += churn[r][i];
        is_replaced[i] = churn[DIED][i] + churn[MOVED][i];
        total[i] = clamp(switches[i] + is_replaced[i], 700.0);
    }
    for (int64_t i = 0; i < size; i++)
        factor[i] = (1.0 - exponential_unclamped(-total[i])) / max_value(switches[i] + is_replaced[i], 1e-300);
    for (int64_t i = 0; i < size; i++) {
        for (int r = 0; r < REASONS; r++) churn[r][i] *= factor[i];
        churn[PRICE][i] = churn[BRANCH][i] = 0.0;
        switches[i] *= factor[i];
        is_replaced[i] *= factor[i];
    }
}

/* Attributes the extra churn that an option's burdens cause to the option's own reasons, price and branch. */
static void attribute_burdens(Probabilities *p, const double *burdens, int64_t people) {
    for (int64_t i = 0; i < p->size; i++) {
        double price = max_value(burdens[p->begin + i], 0.0), branch = max_value(burdens[people + p->begin + i], 0.0);
        if (price + branch == 0.0) continue;
        double remaining = exponential(-(price + branch)), added = p->switches[i] * (1.0 - remaining);
        for (int r = OTHER_RELATIONSHIPS; r < REASONS; r++) p->churn[r][i] *= remaining;
        p->churn[PRICE][i] = added * price / (price + branch);
        p->churn[BRANCH][i] = added * branch / (price + branch);
    }
}

/* Corrects a bank's weights for switchers, blending in the experience of the few who were its customers before. */
static void weigh_experience(Probabilities *p, const BankAttraction *banks, const double *experience, int64_t bank) {
    const int64_t first = bank * banks->people + p->begin, size = p->size;
    int64_t index[BLOCK], count = 0;
    Row opinion, corrected;
    for (int64_t i = 0; i < size; i++) {
        index[count] = i;
        count += !isnan(experience[first + i]);
    }
    for (int64_t k = 0; k < count; k++)
        opinion[k] = (banks->reputation[first + index[k]] + experience[first + index[k]]) / 2.0;
    compute_bank_weights(corrected, opinion, banks, bank, count);
    for (int64_t k = 0; k < count; k++) p->as_leaver[bank][index[k]] = corrected[k];
}

/* Converts weights by bank to choice probabilities (a mixture of logits), using each person's `row` of the tables. */
static void normalise_weights(
    Row *restrict choice, const ChoiceInputs *in, const int64_t *restrict row, int64_t banks, int64_t size) {
    const double *restrict factor = in->factor, *restrict other_criteria = in->other_criteria;
    Row total = {0.0};
    for (int64_t bank = 0; bank < banks; bank++)
        for (int64_t i = 0; i < size; i++) {
            choice[bank][i] *= factor[row[i] + bank];
            total[i] += choice[bank][i];
        }
    for (int64_t i = 0; i < size; i++) total[i] = in->by_reputation / total[i];
    for (int64_t bank = 0; bank < banks; bank++)
        for (int64_t i = 0; i < size; i++) choice[bank][i] = choice[bank][i] * total[i] + other_criteria[row[i] + bank];
}

static void compute_choices(
    Probabilities *p, const HazardInputs *people, const BankAttraction *banks, const ChoiceInputs *in) {
    const int64_t count = banks->banks, origin_stride = people->segments * count, size = p->size;
    int64_t *as_newcomer = p->newcomer_row, *as_leaver = p->leaver_row;
    for (int64_t i = 0; i < size; i++) {
        double distance = in->distance ? in->distance[p->begin + i] : 0.0;
        enum Reach reach = distance < 0.0 ? NEARER : distance > 0.0 ? FURTHER : UNCHANGED;
        as_newcomer[i] = reach * (count + 1) * origin_stride + people->segment[p->begin + i] * count;
        as_leaver[i] = as_newcomer[i] + (people->bank[p->begin + i] + 1) * origin_stride;
    }
    /* So far, `as_newcomer` holds each bank's weight, which is exp(utility) of its reputation. */
    memcpy(p->as_leaver, p->as_newcomer, (size_t)count * sizeof(Row));
    for (int64_t bank = 0; bank < count; bank++) weigh_experience(p, banks, in->experience, bank);
    normalise_weights(p->as_leaver, in, as_leaver, count, size);
    normalise_weights(p->as_newcomer, in, as_newcomer, count, size);
}

/* Applies retention and recruitment programmes. A recruited person joins us unless they die or move away, regardless
 * of what they would otherwise have done. */
static void apply_programmes(Probabilities *p, const Interventions *in, int64_t banks) {
    for (int64_t i = 0; i < p->size; i++) {
        int64_t person = p->begin + i;
        double unaffected = (1.0 - in->stays[person]) * (1.0 - in->recruited[person]);
        double recruited = in->recruited[person] * (1.0 - p->is_replaced[i]);
        in->would_switch[person] = p->switches[i];
        for (int r = OTHER_RELATIONSHIPS; r < ALL_REASONS; r++) p->churn[r][i] *= unaffected;
        p->churn[RIVAL][i] += recruited;
        p->switches[i] = p->switches[i] * unaffected + recruited;
        double share = recruited > 0.0 ? recruited / p->switches[i] : 0.0;
        for (int64_t bank = 0; bank < banks; bank++) p->as_leaver[bank][i] *= 1.0 - share;
        p->as_leaver[OURS][i] += share;
        in->joins[person] = p->switches[i] * p->as_leaver[OURS][i];
    }
}

static void compute_probabilities(
    Probabilities *p, const HazardInputs *people, const BankAttraction *banks, const ChoiceInputs *choice_inputs,
    const Interventions *interventions) {
    compute_block_hazards(p->churn, p->as_newcomer, people, banks, p->begin, p->size);
    for (int r = OTHER_RELATIONSHIPS; interventions->factor && r < REASONS; r++)
        for (int64_t i = 0; i < p->size; i++) p->churn[r][i] *= interventions->factor[p->begin + i];
    for (int64_t bank = 0; bank < banks->banks; bank++)
        prefetch_block(choice_inputs->experience + bank * banks->people + p->begin, p->size);
    convert_hazards(p->churn, p->switches, p->is_replaced, p->size);
    if (interventions->burdens) attribute_burdens(p, interventions->burdens, banks->people);
    compute_choices(p, people, banks, choice_inputs);
    if (interventions->stays) apply_programmes(p, interventions, banks->banks);
}

/* Arguments and outputs of evaluate_moves(). Cells are cohorts by segments, as in market/customers/flows.py. */
typedef struct {
    const uint8_t *is_retained;  /* by person: has been our customer since the horizon began */
    const double *u;             /* by person, or NULL: a person moves if this is below their probability */
    double *size;                /* by cell: number of people */
    double *by_reason;           /* by cell, then reason: expected leavers, in our cohorts only */
    double *to_bank;             /* by cell, then bank: expected moves */
    double *by_choice;           /* by cell, then Choice, or NULL: expected moves to our bank */
    int64_t *mover;              /* the people who move */
    double *mover_probabilities; /* by mover: their `churn`, `as_leaver` and `as_newcomer` */
    double *our_churn;           /* by customer of ours, then reason, or NULL: probability of leaving */
    /* by cell, in our cohorts only and if `u` is given: the sum of the customers' future risks, and that sum weighted
     * by (moved - probability of moving); see market/dynamics/risk_selection.py */
    double *future_risk, *risk_surprise;
    double risk_fading;          /* monthly rate at which a customer's present risk fades */
} MoveOutputs;

/* Adds a block's people, and their expected moves to each bank, to the sums by cell. */
static inline void add_destinations(
    double *restrict to_bank, double *restrict people, const int64_t *cell, const Probabilities *p, int64_t banks) {
    for (int64_t i = 0; i < p->size; i++) {
        const double switches = p->switches[i], is_replaced = p->is_replaced[i];
        people[cell[i]] += 1.0;
        for (int64_t bank = 0; bank < banks; bank++)
            to_bank[cell[i] * banks + bank] += switches * p->as_leaver[bank][i] + is_replaced * p->as_newcomer[bank][i];
    }
}

/* Adds a block's expected moves to the sums, and lists each person's `cell`. */
static void add_expected_moves(
    const MoveOutputs *out, int64_t *restrict cell, const Probabilities *p, const HazardInputs *people, int64_t banks) {
    const int64_t *current_bank = people->bank + p->begin, size = p->size, segments = people->segments;
    int64_t ours[BLOCK], count = 0;
    for (int64_t i = 0; i < size; i++) {
        cell[i] = (current_bank[i] + out->is_retained[p->begin + i] * banks) * segments + people->segment[p->begin + i];
        ours[count] = i;
        count += current_bank[i] == OURS;
    }
    /* The usual number of banks gets its own copy of the loop, which the compiler unrolls. */
    if (banks == 3) add_destinations(out->to_bank, out->size, cell, p, 3);
    else add_destinations(out->to_bank, out->size, cell, p, banks);
    for (int64_t k = 0; k < count; k++) {
        double *restrict cell_sums = out->by_reason + cell[ours[k]] * ALL_REASONS;
        _Pragma("GCC unroll 9") for (int r = 0; r < ALL_REASONS; r++) cell_sums[r] += p->churn[r][ours[k]];
    }
    for (int64_t k = 0; out->u && k < count; k++) {
        const int64_t i = ours[k];
        const double moves = p->switches[i] + p->is_replaced[i];
        const double risk = p->switches[i] / (p->switches[i] + out->risk_fading);
        out->future_risk[cell[i]] += risk;
        out->risk_surprise[cell[i]] += risk * ((out->u[p->begin + i] < moves) - moves);
    }
}

/* Flags the people who have heard good of our bank, and better than of any other bank that they can choose. */
static void flag_recommended(
    double *restrict as_leaver, double *restrict as_newcomer, const Probabilities *p, const int64_t *restrict own_bank,
    const BankAttraction *banks, const double *rating) {
    const double *restrict ours = banks->reputation + p->begin;
    for (int64_t i = 0; i < p->size; i++)
        as_leaver[i] = as_newcomer[i] = banks->reputation_weight * (ours[i] + rating[OURS]) > 0.0;
    for (int64_t bank = OURS + 1; bank < banks->banks; bank++) {
        const double *restrict theirs = ours + bank * banks->people, lead = rating[OURS] - rating[bank];
        if (!banks->is_open[bank]) continue;
        for (int64_t i = 0; i < p->size; i++) {
            double is_better = ours[i] + lead > theirs[i];
            as_newcomer[i] *= is_better;
            as_leaver[i] *= own_bank[i] == bank ? 1.0 : is_better;
        }
    }
}

/* Splits the probabilities of joining us by the way of choosing, for leavers or for newcomers. */
static void split_joins(
    Row *restrict part, const double *moves, const double *picks_us, const double *recruited,
    const double *is_recommended, const int64_t *row, const ChoiceInputs *in, int64_t count) {
    const double *restrict other_criteria = in->other_criteria + OURS, *restrict by_size = in->by_size + OURS;
    for (int64_t i = 0; i < count; i++) {
        double chooses = moves[i] - recruited[i], joins = moves[i] * picks_us[i] - recruited[i];
        double other = other_criteria[row[i]], size = by_size[row[i]];
        double by_reputation = max_value(joins - chooses * other, 0.0);
        part[WORD_OF_MOUTH][i] = by_reputation * is_recommended[i];
        part[IMPRESSION][i] = by_reputation * (1.0 - is_recommended[i]);
        part[SIZE][i] = chooses * size;
        part[CONVENIENCE][i] = chooses * (other - size);
    }
}

/* Splits a block's expected moves to our bank by the way in which people chose it. */
static void add_choices(
    double *by_choice, const int64_t *cell, const Probabilities *p, const HazardInputs *people,
    const BankAttraction *banks, const ChoiceInputs *in, const double *recruit_probability) {
    static const Row nobody = {0.0};
    Row is_recommended[2], leaver[RECRUITED], newcomer[RECRUITED], recruited = {0.0};
    for (int64_t i = 0; recruit_probability && i < p->size; i++) {
        recruited[i] = recruit_probability[p->begin + i] * (1.0 - p->is_replaced[i]);
        by_choice[cell[i] * CHOICES + RECRUITED] += recruited[i];
    }
    flag_recommended(is_recommended[0], is_recommended[1], p, people->bank + p->begin, banks, in->rating);
    split_joins(leaver, p->switches, p->as_leaver[OURS], recruited, is_recommended[0], p->leaver_row, in, p->size);
    split_joins(
        newcomer, p->is_replaced, p->as_newcomer[OURS], nobody, is_recommended[1], p->newcomer_row, in, p->size);
    for (int64_t i = 0; i < p->size; i++) {
        double *restrict sums = by_choice + cell[i] * CHOICES;
        for (int way = 0; way < RECRUITED; way++) sums[way] = sums[way] + leaver[way][i] + newcomer[way][i];
    }
}

/* Sums everybody's probabilities, lists those of the sampled movers, and returns the number of movers. `scratch`
 * holds ALL_REASONS + 2 * banks + 2 rows. */
EXPORT int64_t evaluate_moves(
    const MoveOutputs *out, Row *scratch, const HazardInputs *people, const BankAttraction *banks,
    const ChoiceInputs *choice_inputs, const Interventions *interventions) {
    const int64_t count = banks->banks, columns = ALL_REASONS + 2 * count;
    Probabilities p = {
        .churn = scratch, .as_leaver = scratch + ALL_REASONS, .as_newcomer = scratch + ALL_REASONS + count};
    p.switches = scratch[columns];
    p.is_replaced = scratch[columns + 1];
    int64_t movers = 0, ours = 0, cell[BLOCK];
    for (p.begin = 0; p.begin < banks->people; p.begin += BLOCK) {
        p.size = banks->people - p.begin < BLOCK ? banks->people - p.begin : BLOCK;
        compute_probabilities(&p, people, banks, choice_inputs, interventions);
        add_expected_moves(out, cell, &p, people, count);
        if (out->by_choice)
            add_choices(out->by_choice, cell, &p, people, banks, choice_inputs, interventions->recruited);
        for (int64_t i = 0; out->our_churn && i < p.size; i++) {
            if (people->bank[p.begin + i] != 0) continue;
            for (int64_t k = 0; k < ALL_REASONS; k++) out->our_churn[ours * ALL_REASONS + k] = p.churn[k][i];
            ours++;
        }
        for (int64_t i = 0; out->u && i < p.size; i++) {
            if (out->u[p.begin + i] >= p.switches[i] + p.is_replaced[i]) continue;
            for (int64_t k = 0; k < columns; k++) out->mover_probabilities[movers * columns + k] = scratch[k][i];
            out->mover[movers++] = p.begin + i;
        }
    }
    return movers;
}
