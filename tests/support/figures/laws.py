"""The laws of figures. Each check yields the figures that violate its law.

parts     the parts of an amount add up to its total, and other totals lie among their parts
costs     the costs of the visits to each step add up to that of all visits
stored    a figure from the records equals the stored one, overall and in each part
flat      groups that are alike by construction have the same figure, apart from noise
possible  values and intervals lie in the figure's range, and each part has its own label
word      a word has one value with and without "by" or "for", and a group has one size

Most laws are identities. However, a mean of ratios differs from a ratio of means by the covariance of the
sizes and the values. That is at most the values' standard deviation times the sizes' coefficient of
variation, so such a law allows a part of the standard deviation that the run itself shows.
"""

import math
import re
from itertools import combinations, product

import numpy as np

from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.rows import read_exact_row
from journeysim.answer.records.table import TOTAL
from journeysim.scenario.questions.measures import MEAN, MEASURES
from journeysim.statistics import Samples, paired_difference

EXACT = 1e-3
"""The relative gap that counts as equal."""
BINNED = 0.02
"""The same for a percentile, because the stored one is read from a histogram."""
SIZE_VARIATION = 0.5
"""A bound on the coefficient of variation of a group's size between replications."""
FLAT_GAP = 0.15
"""The relative gap up to which groups are alike. Long-standing customers are a little more loyal."""


def _is_percentile(words):
    return bool(re.search(r"median|p\d\d|percentile", words))


def is_equal(one, other, tolerance=EXACT, slack=0.0):
    return math.isclose(one, other, rel_tol=tolerance, abs_tol=slack + 1e-7)


def _allow_for_weights(samples):
    """Return the most by which weighing the replications can move their mean."""
    known = samples[~np.isnan(samples)]
    return SIZE_VARIATION * known.std(ddof=1) if known.size > 1 else 0.0


def check_parts(word, by, answer, whole):
    parts, total = answer.parts.values(), whole["value"]
    values = [part["value"] for part in parts]
    is_total = answer.figure.is_total or (answer.is_amount and answer.figure.name.endswith("_per_year"))
    are_periods = (by in ("weekday", "month") or answer.source == "day") and not is_total
    if word.startswith("longest"):
        most = max((part["value"] for part in parts if not part["thin"]), default=0)
        if most > total * (1 + EXACT):
            yield f"total {total:.5g}, but a part has {most:.5g}"
    elif answer.figure.name == "drop_out_fraction" and by == "step":
        yield from _check_average(word, _add_up_by_need(answer), whole)
    elif answer.is_amount and not are_periods:
        added = sum(values)
        is_product = answer.figure.name == "abandoned_per_day"  # of two means
        slack = max(_allow_for_weights(part["samples"]) for part in parts) if is_product else 0.0
        if not is_equal(added, total, slack=slack):
            yield f"parts add up to {added:.5g}, total {total:.5g}"
    else:
        yield from _check_average(word, answer, whole)


def _add_up_by_need(answer):
    """Return an answer by need, given one whose steps are shares of their need's cases."""
    needs = {}
    for name, part in answer.parts.items():
        sums = needs.setdefault(name.partition(": ")[0], {"value": 0.0, "samples": 0.0})
        sums.update({key: sums[key] + part[key] for key in sums})
    return answer._replace(parts=needs)


def _check_average(word, answer, whole):
    parts, total = answer.parts.values(), whole["value"]
    values = [part["value"] for part in parts]
    slacks = [_allow_for_weights(part["samples"] - whole["samples"]) for part in parts]
    if len(values) == 1 and answer.figure.name == "queue_unserved_fraction":
        # The only part has the total's records, but the total weighs a replication by the share that queues.
        slacks = [_allow_for_weights(whole["samples"])]
    is_percentile = _is_percentile(f"{word} {answer.figure.name}")
    nearest = np.clip(total, min(values), max(values))
    if not is_equal(total, nearest, BINNED if is_percentile else EXACT, max(slacks)):
        yield f"parts {min(values):.5g} to {max(values):.5g}, total {total:.5g}"
    elif answer.source == "records" and not (answer.is_amount or is_percentile):
        mean, slack = np.average([values, slacks], axis=1, weights=[part["records"] for part in parts])
        # The table gives each group's records, which are only nearly its weight.
        if not is_equal(mean, total, 0.02, slack):
            yield f"parts average {mean:.5g}, total {total:.5g}"


def list_unequal_groups(answer, pattern, significance):
    """Yield the pairs of groups that should be alike but clearly differ, the lower one first."""
    parts = [part for name, part in answer.parts.items() if re.fullmatch(pattern, name) and not part["thin"]]
    for low, high in combinations(sorted(parts, key=lambda part: part["value"]), 2):
        if not is_equal(low["value"], high["value"], FLAT_GAP):
            difference = paired_difference(Samples.of(low["samples"]), Samples.of(high["samples"]))
            if difference.p < significance:
                yield low["group"], high["group"]


def check_possible(answer):
    label = (answer.figure.row or {}).get("en", "{place}")
    if answer.source != "records" and len(answer.parts) > 1 and "{place}" not in label:
        yield f"every part has the label {label!r}"
    total = None if answer.has_other_total else answer.total
    for cell in filter(None, (total, *answer.parts.values())):
        if fault := _find_impossibility(answer, cell):
            yield "{fault} in {group}: {value} ({low} to {high})".format(fault=fault, **cell)


def _find_impossibility(answer, cell):
    figure, value, low, high = answer.figure, cell["value"], cell["low"], cell["high"]
    least, most = -math.inf if figure.is_signed else -1e-9, 1 + 1e-9 if figure.is_share else math.inf
    if not least <= value <= most:
        return "impossible value"
    if low is None or cell["thin"]:
        return ""
    if low < least or high > most:
        return "impossible bound"
    if not is_equal(value, np.clip(value, low, high), 1e-6, 1e-6):
        return "value outside its interval"
    # Ending an interval at 0 would hide this. The recorded days differ by only a few percent.
    if cell.get("unit") == "day" and answer.is_amount and high > 1.5 * value:
        return "far too wide"
    # Whole days, and shares of all or none, can be the same in every replication.
    is_continuous = cell["records"] and figure.unit == "minutes" and value > 0
    return "no width" if is_continuous and high - low < 1e-9 else ""


def check_step_costs(costs, visits):
    """Work on files has no visits, so this holds only without it."""
    added = sum(part["value"] * visits.parts[name]["value"] for name, part in costs.parts.items())
    if not is_equal(added, total := costs.total["value"] * visits.total["value"]):
        yield f"steps cost {added:.5g}, all visits {total:.5g}"


def check_word(word, here, elsewhere):
    if not is_equal(here["value"], elsewhere["value"], BINNED if _is_percentile(word) else EXACT):
        yield f"here {here['value']:.5g}, elsewhere {elsewhere['value']:.5g}"


def check_sizes(cases, visits, number):
    """Where a case is one visit, a group has as many of both."""
    one, other = ({key: cell.records for key, cell in each.cells[number].items()} for each in (cases, visits))
    if one != other:
        yield f"cases {one}, visits {other}"


def check_stored(card, table, number):
    question, option = table.reading, card.run.scenario.options[number].name
    if question.statistic not in (MEASURES[question.measure].statistic, "p90"):
        return
    for group, key in _list_stored_keys(card, table):
        row, cell = read_exact_row(card, key, is_asked=True), table.get(number, group)
        level = row.levels[option] / row.figure.factor
        if math.isnan(cell.value + level) or cell.is_thin:
            continue
        is_weighted = group != TOTAL and question.statistic == MEAN
        slack = _allow_for_weights(cell.samples.values) if is_weighted else 0.0
        if not is_equal(cell.value, level, BINNED if question.statistic == "p90" else EXACT, slack):
            yield f"{group or 'all'}: records {cell.value:.5g}, stored {level:.5g}"


def _list_stored_keys(card, table):
    """Yield each group of a table with the keys under which a run may have stored its figure."""
    dimension = table.reading.dimension
    metric = "wait_p90_min" if table.reading.statistic == "p90" else table.meaning.like
    scopes = {"step": ["touchpoint"], "need": ["need", "source_need"]}.get(dimension, [dimension or "all"])
    for group, scope in product(table.groups if dimension else [TOTAL], scopes):
        if scope != "month":
            yield group, MetricKey(scope, group, metric)
        elif card.months:
            yield group, MetricKey("all", "", metric, int(group))
