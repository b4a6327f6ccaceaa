"""An independent implementation of the market model: visits, memory, word of mouth, churn and choice.

It uses only NumPy and the preset's parameters. Visits are drawn from a pool of scores and harm, so the branch
itself is not modelled again.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from journeysim.market import default_behaviour

RULES = default_behaviour()
SHARES = np.array([0.35, 0.4, 0.25])
KINDS = np.array([0.5, 0.3, 0.2])
DISPOSITION = 0.2
_MOST_VISITS = 8


@dataclass(frozen=True)
class Pool:
    """A segment's visit pool: scores without disposition, harm (3, visits) and monthly visit rate."""

    score: np.ndarray
    harm: np.ndarray
    a_month: float


def ring_of_ties(people: int, random: np.random.Generator) -> np.ndarray:
    """Return 16 ring neighbours for each person, with 25% of them rewired at random."""
    near = (np.arange(people)[:, None] + np.r_[-8:0, 1:9]) % people
    return np.where(random.random((people, 16)) < 0.25, random.integers(people, size=(people, 16)), near)


def simulate_reference_market(
    pools: list[Pool], share: list[float], people: int, seed: int, burn_in: int = 24, months: int = 12
) -> dict[str, float]:
    """Simulate a baseline year and return retention, satisfaction, people told and churn by reason.

    Parameters
    ----------
    pools, share : the visit pool and population share of each segment.
    """
    leaving, random = RULES.churn, np.random.default_rng(seed)
    ties = ring_of_ties(people, random)
    segment = random.choice(len(pools), people, p=share)
    bank = random.choice(3, people, p=SHARES)
    disposition = random.normal(0, DISPOSITION, people)
    satisfaction, memory, reputation = (
        np.full(people, 0.25),
        np.full((3, people), 0.03),
        np.full((3, people), 0.14),
    )
    tenure, visits = random.geometric(1 / 80, people), np.full(people, 9)
    left, left_in = np.full(people, -1), np.full(people, -99)
    constant, usual = np.zeros(3), np.zeros(3)
    found = dict.fromkeys(("good", "bad", "lost", "service", "product"), 0.0)
    for month in range(burn_in + months):
        counts = month >= burn_in
        if month == burn_in:
            at_start = stays = bank == 0
        weight, signed = np.zeros((3, people)), np.zeros((3, people))
        times = random.poisson(np.array([pool.a_month for pool in pools])[segment])
        for visit in range(_MOST_VISITS):
            who = np.flatnonzero(times > visit)
            score, harm = np.empty(who.size), np.empty((3, who.size))
            for number, pool in enumerate(pools):
                mine = segment[who] == number
                drawn = random.integers(pool.score.size, size=mine.sum())
                score[mine], harm[:, mine] = pool.score[drawn], pool.harm[:, drawn]
            score = np.clip(score + disposition[who], -1, 1)
            step = np.where(visits[who] == 0, 0.6, 0.3)
            bad, good = score < -0.2, score > 0.2
            answered = np.where(bad & (random.random(who.size) < 0.1), 0.73, 1.0)
            fall = score < satisfaction[who]
            satisfaction[who] += np.where(fall, answered * np.minimum(1.5 * step, 1), step) * (
                score - satisfaction[who]
            )
            memory[:, who] += step * (answered * harm - memory[:, who])
            visits[who] += 1
            tells = np.flatnonzero((good | bad) & (random.random(who.size) < 0.25))
            mean = np.where(bad[tells], 9.0, 4.5)
            told = random.negative_binomial(0.6, 0.6 / (0.6 + mean))
            order = random.random((tells.size, 16)).argsort(axis=1)
            story, at = np.nonzero(np.arange(16) < told[:, None])
            recipient = ties[who[tells][story], order[story, at]]
            others = np.repeat(np.arange(tells.size), np.maximum(told - 16, 0))
            public = np.repeat(np.flatnonzero(bad & (random.random(who.size) < 0.03)), 40)
            strong = np.r_[np.ones(story.size, dtype=bool), np.zeros(others.size, dtype=bool)]
            story, recipient = (
                np.r_[story, others],
                np.r_[recipient, random.integers(people, size=others.size)],
            )
            of, sign = bank[who[tells]], np.where(bad[tells], -1.0, 1.0)
            readers = bank[who[public]], random.integers(people, size=public.size)
            np.add.at(weight, readers, -np.log(0.96))
            np.add.at(signed, readers, np.log(0.96))
            while story.size:
                moved = np.where(strong, -np.log(0.88), -np.log(0.96))
                np.add.at(weight, (of[story], recipient), moved)
                np.add.at(signed, (of[story], recipient), moved * sign[story])
                if counts:
                    found["good"] += ((of[story] == 0) & (sign[story] > 0)).sum()
                    found["bad"] += ((of[story] == 0) & (sign[story] < 0)).sum()
                on = random.random(recipient.size) < 0.1
                story, recipient = story[on], ties[recipient[on], random.integers(16, size=on.sum())]
                strong = np.ones(story.size, dtype=bool)
        towards = np.divide(signed, weight, out=np.zeros_like(signed), where=weight > 0)
        reputation = 0.95 * (np.exp(-weight) * reputation - np.expm1(-weight) * towards)
        everybody = np.arange(people)
        age = month - 1 - left_in[ties]
        felt = np.where((left[ties] == bank[:, None]) & (age < 5), np.exp(-np.maximum(age, 0)), 0).sum(axis=1)
        more = -0.3 * (reputation[bank, everybody] - leaving.usual_heard)
        more -= 0.8 * (satisfaction - leaving.usual_satisfied)
        w = np.exp(more) * 1.8**felt * np.where(tenure < 12, 2, 1) / 12
        others_draw = np.exp(6 * reputation)
        others_draw[bank, everybody] = 0
        drawn = np.log(others_draw.sum(axis=0))
        if month < burn_in:
            usual = np.bincount(bank, drawn, 3) / np.bincount(bank, minlength=3)
        pull = np.exp(0.5 * np.maximum(1 + 2 * satisfaction, 0) * (drawn - usual[bank]))
        service = w * (leaving.waiting * memory[0] + leaving.indifferent_staff * memory[1])
        product = w * leaving.product * memory[2]
        hazard = w * (leaving.other_relationships + leaving.rival * pull) + service + product
        gone = random.random(people) < (leaving.died + leaving.moved) / 12
        goes = ~gone & (random.random(people) < -np.expm1(-hazard))
        if counts:
            lost = (goes | gone) & (bank == 0)
            found["lost"] += lost.sum()
            found["service"] += (service / hazard)[goes & (bank == 0)].sum()
            found["product"] += (product / hazard)[goes & (bank == 0)].sum()
            stays = stays & ~lost
        move = np.flatnonzero(gone | goes)
        left[goes], left_in[goes] = bank[goes], month
        kind = random.choice(3, move.size, p=KINDS)[:, None]
        utility = (
            np.where(kind == 0, 6 * reputation[:, move].T, np.where(kind == 1, np.log(SHARES), 0)) + constant
        )
        utility += random.gumbel(size=utility.shape)
        utility[goes[move], bank[move][goes[move]]] = -np.inf
        new = utility.argmax(axis=1)
        if month < burn_in:
            came, went = np.bincount(new, minlength=3) + 1, np.bincount(bank[move], minlength=3) + 1
            constant += 0.25 * np.log(went / came)
        disposition[gone] = random.normal(0, DISPOSITION, gone.sum())
        bank[move], satisfaction[move], memory[:, move] = new, reputation[new, move], 0
        tenure += 1
        tenure[move] = visits[move] = 0
    ours = satisfaction[bank == 0]
    return found | {"retained": stays.sum() / at_start.sum(), "satisfied": (ours >= 0).mean()}
