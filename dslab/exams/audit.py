"""Measures many variants of a template, and says what its author has to mend."""

from __future__ import annotations

import json
import math
import statistics
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from itertools import combinations, zip_longest
from random import Random
from string import ascii_uppercase
from typing import Any, NamedTuple

from dslab.exams.scoring import share
from dslab.exams.variants import variant

Data = Mapping[str, Any]
MOST_BY_CHANCE = 0.25  # of the points, for answers at random
MOST_BY_HEART = 0.5  # for the best answers that one can learn without reading the variant
LEAST_DIFFERENT = 0.9  # of the variants
MOST_OPTIONS, WIDEST = 10, 820  # of a part; pixels of a picture


class Audit(NamedTuple):
    """What was measured of a template, a line each, and what is wrong with it."""

    figures: list[str]
    faults: list[str]


def audit(name: str, count: int) -> Audit:
    """Draws so many variants, always the same ones.

    Raises:
        TemplateError: one of them could not be made.
    """
    refused: Counter[str] = Counter()
    drawn = [variant(name, Random(f"audit/{name}/{seed}"), refused) for seed in range(count)]
    chance, heart = statistics.mean(map(by_chance, drawn)), by_heart(drawn)
    different = len(set(map(fingerprint, drawn))) / count
    figures = [f"{what}: {statistics.median(one[what] for one in drawn):g}"
               for what in ("events", "words", "difficulty")]
    figures += [f"by chance: {chance:.0%}", f"by heart: {heart:.0%}", f"different: {different:.0%}",
                f"draws per variant: {1 + refused.total() / count:.1f}",
                *(f"  {times} times: {why}" for why, times in refused.most_common(3))]
    faults = [fault for one in drawn for fault in faults_of(one)]
    if chance > MOST_BY_CHANCE:
        faults.append(f"random answers score more than {MOST_BY_CHANCE:.0%}; add more options, or ask for a number")
    if heart > MOST_BY_HEART:
        faults.append(f"the same answers score more than {MOST_BY_HEART:.0%} across all variants; make the keys vary "
                      "more")
    if different < LEAST_DIFFERENT:
        faults.append("variants repeat; randomise more parameters")
    return Audit(figures, list(dict.fromkeys(faults)))


def fingerprint(question: Data) -> str:
    """Equal for two variants that differ at most in the order of their options."""
    return json.dumps([question["story"], [[part["prompt"], sorted(part["options"])] for part in question["parts"]]])


def faults_of(question: Data) -> Iterator[str]:
    """What is wrong with one variant."""
    solution = question["solution"]
    for part, explained in zip(question["parts"], solution["parts"]):
        options = part["options"]
        if len(set(options)) < len(options) or len(options) > MOST_OPTIONS or len(options) == 1:
            yield f"a part needs 2 to {MOST_OPTIONS} distinct options"
        if not all(explained["options"] or [explained["why"]]):
            yield "an explanation is missing"
    if not all(solution["ways"]):
        yield "`solve` and `confirm` need docstrings, which are shown as the proof of the key in an appeal"
    points = [point for point, _ in solution["replay"]["steps"]]
    if len(points) < 2 or points != sorted(points):
        yield "the replay needs at least two steps, in order"
    for block in [*question["story"], solution["replay"]["figure"]]:
        if "svg" in block and float(block["svg"].split('width="', 1)[1].partition('"')[0]) > WIDEST:
            yield f"a picture is wider than {WIDEST} pixels; shorten its labels"


def by_chance(question: Data) -> float:
    """The share of the points for answers at random, if the student guesses the best number of options to give."""
    shares = []
    for part, explained in zip(question["parts"], question["solution"]["parts"]):
        form, key, count = part["form"], explained["key"], len(part["options"])
        if form == "number":
            shares.append(0.0)
        elif form == "several":
            shares.append(max(statistics.fmean(share(form, key, " ".join(letters))
                                               for letters in combinations(ascii_uppercase[:count], size))
                              for size in range(1, count + 1)))
        else:
            ways = math.perm if form == "order" else math.comb
            won: Counter[int] = Counter()
            for one in key:
                won[len(one.split())] += round(100 * share(form, key, one))
            shares.append(max(total / 100 / (ways(count, size) or count**size) for size, total in won.items()))
    return statistics.fmean(shares)


def by_heart(drawn: Sequence[Data]) -> float:
    """The share of the points for the commonest right answer to each part, learnt as letters or as texts."""
    shares = []
    for place in range(min(len(one["parts"]) for one in drawn)):
        parts = [(one["parts"][place], one["solution"]["parts"][place]["key"]) for one in drawn]
        letters = Counter(key[0] for _, key in parts).most_common(1)[0][0]
        texts = Counter(tuple(part["options"][ascii_uppercase.index(letter)] for letter in key[0].split())
                        for part, key in parts if part["options"]).most_common(1)
        guesses = [[letters] * len(parts), *([_letters(part, one) for part, _ in parts] for one, _ in texts)]
        shares.append(max(statistics.fmean(share(part["form"], key, guess) for (part, key), guess in zip(parts, ones))
                          for ones in guesses))
    return statistics.fmean(shares)


def _letters(part: Data, texts: Sequence[str]) -> str:
    letters = [ascii_uppercase[part["options"].index(text)] for text in texts if text in part["options"]]
    return " ".join(letters if part["form"] == "order" else sorted(letters))


def transcript(question: Data) -> Iterator[str]:
    """A variant and its solution as lines of text."""
    def lines(block: Data) -> Sequence[str]:
        table = [" | ".join(row) for row in [block["head"], *block["rows"]]] if "rows" in block else []
        return table or block.get("words") or block.get("code") or [block["text"]]

    solution = question["solution"]
    yield from (line for block in question["story"] for line in lines(block))
    for part, explained in zip(question["parts"], solution["parts"]):
        yield f"* {part['prompt']} [{explained['key'][0]}] {explained['why']}"
        for letter, option, why in zip_longest(ascii_uppercase[: len(part["options"])], part["options"],
                                               explained["options"], fillvalue=""):
            yield f"  {letter}: {option}" + f" [{why}]" * bool(why)
    yield from (f"With {' and '.join(one['names'])}: {one['answers']}" for one in solution["mistakes"])
    yield from (f"Replay to {point:g}: {words}" for point, words in solution["replay"]["steps"])
