"""`python -m tests.exams.quiz.blind_strategies` reports what a student scores without understanding the code.

Every figure is the share of right keys among the parts that the generator draws for the right answers in tests/builds.
The exit status is 1 if a figure is above its limit. It takes about 15 CPU minutes, and ten more with `--programs`.
`--spares` measures the spare servers instead, each on its own.
"""

import argparse
import re
import sys
from collections import Counter, defaultdict
from functools import partial
from math import ceil
from typing import NamedTuple
from unittest.mock import patch

from tqdm import tqdm

from dslab.exams.quiz import questions, spare, tables
from dslab.exams.quiz.changes import Change
from tests.exams.quiz.decoys import KINDS, SABOTAGE, is_decoy, with_decoys
from tests.exams.quiz.right_answers import RIGHT, drawn, is_program, load

QUIZZES = 5  # for each answer; each is the real one once, and the other four are then practice
MOST_BLIND, MOST_BY_HEART, MOST_DECOYS = 0.45, 0.5, 0.1
SPARE_PARTS = 200  # at least, for each spare server
WITH_DECOYS = ("raft/model", "raft/plain", "store/model", "store/plain.py")


class Asked(NamedTuple):
    quiz: int
    played: object
    question: dict
    part: dict

    @property
    def change(self):
        return Change(*(self.part[field] for field in Change._fields))


class Server(NamedTuple):
    build: str
    files: dict
    load: object


def quizzes(server, first_seed):
    """Returns all parts of an answer's quizzes, each with the table that the generator has used."""
    asked = []
    for quiz in range(QUIZZES):
        with patch.object(questions, "_question", wraps=questions._question) as spy:
            sheet = questions.draw_questions(*server, f"{first_seed + quiz}/{server.files}")
        for call, question in zip(spy.call_args_list, sheet["questions"]):
            asked += [Asked(quiz, call.args[0], question, part) for part in question["parts"]]
    return asked


def rows_that_run(server, asked):
    """Returns the rows in which the original runs the part's line. Its start counts as row 1."""
    rows = set()

    def trace(frame, event, _):
        if frame.f_code.co_filename != asked.part["file"]:
            return None
        if event == "line" and frame.f_lineno == asked.part["line"]:
            rows.add(max(1, spy.call_count))
        return trace

    with server.load(server.files) as answer, patch.object(tables, "_play_row", wraps=tables._play_row) as spy:
        sys.settrace(trace)
        try:
            tables.replay(answer, asked.played.table)
        finally:
            sys.settrace(None)
    return sorted(rows) or [0]


def words(text):
    return {word.lower() for word in re.findall(r"[A-Z]?[a-z]{2,}", text)} - {"self"}


def most_shared_words(files, asked):
    """Returns the row that shares the most words with the change and the header of its function."""
    above = files[asked.part["file"]].split("\n")[: asked.part["line"]]
    header = next((line for line in reversed(above) if re.search(r"\b(def|func|function) ", line)), "")
    own = words(f"{header} {asked.part['old']} {asked.part['new']}")
    shared = [len(own & words(f"{row['message']} {row['sent']} {row['values']}")) for row in asked.question["rows"]]
    return 1 + shared.index(max(shared))


def commonest(keys, default=0):
    return Counter(keys).most_common(1)[0][0] if keys else default


def by_heart(server, asked, everything):
    """Returns two guesses: from the keys that four practice quizzes show, and from those of all possible changes."""
    practice = [other for other in everything if other.quiz != asked.quiz]
    alike = [other for other in practice if other.played.situation == asked.played.situation]
    shown = (
        [other for other in alike if other.change == asked.change]
        or [other for other in alike if other.change[:2] == asked.change[:2]]
        or alike
    )
    played = {other.quiz: other.played for other in alike}.values()
    with server.load(asked.change.applied_to(server.files)) as answer:
        keys = [tables.key_of(table.outputs, tables.replay(answer, table.table)) for table in played]
    return commonest([other.part["key"] for other in shown]), commonest([key for key in keys if key is not None])


def measure(servers_and_seeds):
    """Returns whether each guess is right, by build, strategy and limit."""
    hits, keys = defaultdict(list), defaultdict(list)
    for server, first_seed in tqdm(servers_and_seeds, disable=None):
        build, files, _ = server
        everything = quizzes(server, first_seed)
        hits[build, "(share of parts found)", 1] += [
            place < len(everything) for place in range(QUIZZES * 3 * questions.QUESTIONS[build])
        ]
        for asked in everything:
            key = asked.part["key"]
            keys[build].append((asked.played.situation, key))
            guesses = {"row with most shared words": most_shared_words(files, asked)}
            guesses["last row of the table"] = len(asked.question["rows"])
            if not is_program(files):
                rows = rows_that_run(server, asked)
                guesses["first row in which the line runs"] = rows[0]
                guesses["second row in which the line runs"] = rows[:2][-1]
                guesses["last row in which the line runs"] = rows[-1]
            for strategy, guess in guesses.items():
                hits[build, strategy, MOST_BLIND].append(guess == key)
            for strategy, guess in zip(("shown", "all possible"), by_heart(server, asked, everything)):
                hits[build, f"four practice quizzes by heart, {strategy} keys", MOST_BY_HEART].append(guess == key)
            for kind in ("none", "late", "plain"):
                hits[build, f"(share of kind {kind})", 1].append(asked.part["kind"] == kind)
    for build, pairs in keys.items():
        best = commonest([key for _, key in pairs])
        hits[build, "best constant", MOST_BLIND] = [key == best for _, key in pairs]
        usual = {title: commonest([key for other, key in pairs if other == title]) for title, _ in pairs}
        hits[build, "commonest key of the situation", MOST_BLIND] = [key == usual[title] for title, key in pairs]
    return hits


def measure_decoys(first_seed, seeds=1):
    """Returns whether each part is about a decoy."""
    hits = defaultdict(list)
    for kind in tqdm(KINDS, disable=None):
        for build, files in map(RIGHT.get, WITH_DECOYS):
            files = {name: with_decoys(text, kind) for name, text in files.items()}
            for seed in range(first_seed, first_seed + seeds):
                sheet = drawn(build, files, str(seed))
                parts = [part for question in sheet["questions"] for part in question["parts"]]
                # No test of behaviour can tell the last kind from real logic, so it is only reported.
                hits["decoys", kind, 1 if kind == SABOTAGE else MOST_DECOYS] += [
                    is_decoy(files, part) for part in parts
                ]
                hits["decoys", "(share of full sheets)", 1].append(not sheet["problem"])
    return hits


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--programs", action="store_true", help="also use the stores that are programs")
    parser.add_argument("--only", default="", help="`decoys`, or a part of the answers' names, such as `store/`")
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--spares", action="store_true", help="use the spare servers instead of the right answers")
    options = parser.parse_args()
    names = [name for name in RIGHT if options.only in name and (options.programs or not is_program(RIGHT[name][1]))]
    if options.spares:
        hits = measure(
            [
                (Server(build, *spare.spare_server(build)), options.seed + first)
                for build, count in questions.QUESTIONS.items()
                for first in range(0, ceil(SPARE_PARTS / (3 * count)), QUIZZES)
                if options.only in build
            ]
        )
    else:
        hits = measure([(Server(*RIGHT[name], partial(load, RIGHT[name][0])), options.seed) for name in names])
        hits |= measure_decoys(options.seed) if options.only in "decoys" else {}
    failed = False
    for (group, strategy, limit), right in sorted(hits.items()):
        is_high = sum(right) > limit * len(right)
        failed |= is_high
        note = f"  above {limit:.0%}" if is_high else ""
        print(f"{group:13}{strategy:52}{sum(right) / max(1, len(right)):4.0%} of {len(right)}{note}")
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
