"""Measures the checks of a build by mutation: does an unsafe change of a right answer keep all points?

    python -m tests.builds.mutants raft|quorum [--count N] [--skip 0] [--seed 1] [--steps N] [--cache FILE]

It draws COUNT mutants of each design. One that passes all visible and hidden checks gets the attack of `attack.py`.
The status is 1 if that breaks one, or decides nothing.
With --controls it attacks only the right answers and some known unsafe ones.
The cache keeps the verdicts of attacks. A mutant that has survived one is not checked again.
"""

import argparse
import hashlib
import json
import os
import sys
from collections import Counter
from functools import partial
from pathlib import Path
from unittest.mock import patch

import dslab.lessons.whole_quorum.judge as quorum_judge
import dslab.lessons.whole_raft.judge as raft_judge
from dslab import CheckFailed
from dslab.authoring.source import read_source
from dslab.check import steering
from dslab.check.grading_mode import HIDDEN_CHECK
from tests.builds import attack, quorum_answers, raft_answers
from tests.builds.mutation import mutants

HERE = Path(__file__).parent
FEW_SECONDS, MOST_SECONDS = 10, 120


def read(name, folder=HERE.parent / "inputs" / "builds"):
    return (folder / f"{name}.py").read_text("utf-8")


class Raft:
    designs = {"model": raft_answers.RIGHT["model"], "no-op": read("right"), "pre-vote": raft_answers.RIGHT["pre_vote"]}
    unsafe, adversary, load = ["vote_erased"], attack.RaftAdversary, raft_answers.load
    few_events, count, steps = 4_000, 100, 200_000

    @staticmethod
    def checks():
        found, source = [], read_source(raft_answers.SOURCE)

        def note(name, _, *steps, **seeds):
            found.append(("hidden " * bool(seeds) + steps[0],
                          lambda answer: raft_judge.check_step(name, answer, *steps, **seeds)))

        with patch.object(raft_judge, "judge_step", note):
            for cell in [*source.tagged("check", "whole-raft"), *source.tagged("hidden", "whole-raft")]:
                exec(cell.text, {"MyRaft": None})
        return found


class Quorum:
    designs = {"model": quorum_answers.model_answer(), "two-rounds": read("q_right"),
               **{name: read(f"right_{name}", HERE / "quorum") for name in ("plain", "batching")}}
    unsafe, adversary, load = ["q_same_value", "q_repair_one_ack"], attack.QuorumAdversary, quorum_answers.loaded
    few_events, count, steps = 24_000, 140, 300_000

    @staticmethod
    def checks():
        return [(step.name, partial(quorum_judge.judge_step, "whole-quorum", step=step))
                for step in [*quorum_answers.VISIBLE, *quorum_answers.hidden_steps()]]


def forked(seconds, work, *arguments):
    """The text that a function returns in a child process, or "undecided" if it needs more CPU time."""
    import resource  # here, because tests import this file on Windows too

    source, sink = os.pipe()
    if not (child := os.fork()):
        try:
            resource.setrlimit(resource.RLIMIT_CPU, (seconds, seconds))
            os.write(sink, work(*arguments).encode())
        except Exception as error:
            os.write(sink, f"undecided: {error!r}".encode())
        finally:
            os._exit(0)
    os.close(sink)
    with os.fdopen(source, encoding="utf-8") as pipe:
        text = pipe.read()
    os.waitpid(child, 0)
    return text or "undecided"


def first_loss(build, checks, text, hasty=False):
    """Runs the checks up to the first that fails. In haste, a run with very many events decides nothing."""
    if hasty:
        steering.MOST_EVENTS = quorum_judge.MOST_EVENTS = build.few_events
    answer = build.load(text)
    for name, check in checks:
        try:
            check(answer)
        except CheckFailed as failed:
            is_cut = hasty and ("Its schedule" in str(failed) or "too many events" in str(failed))
            return "undecided" if is_cut else f"loses: {name}"
    return "keeps all points"


def cached(text, options):
    """The key of an attack on this text, and all known verdicts. They do not depend on the checks."""
    key = hashlib.sha256(f"{read('attack', HERE)}{options.steps}{text}".encode()).hexdigest()
    return key, json.loads(options.cache.read_text()) if options.cache and options.cache.exists() else {}


def attacked(build, text, options):
    key, known = cached(text, options)
    if key not in known:
        known[key] = forked(FEW_SECONDS + options.steps // 20_000,
                            lambda: attack.attack(build.adversary, build.load(text), options.steps))
        if options.cache:
            options.cache.write_text(json.dumps(known))
    return known[key]


def judged(build, checks, text, options):
    key, known = cached(text, options)
    if known.get(key) == "holds":
        return "held in an earlier attack"
    points = forked(FEW_SECONDS, first_loss, build, checks, text, True)
    if points.startswith("loses"):
        return points
    safety = attacked(build, text, options)
    if points.startswith("undecided") and safety.startswith(("unsafe", "undecided")):
        points = forked(MOST_SECONDS, first_loss, build, checks, text)
    return points if points.startswith("loses") else f"{points}, {safety}"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", choices=("raft", "quorum"))
    for name, default in {"count": None, "skip": 0, "seed": 1, "steps": None}.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--cache", type=Path)
    parser.add_argument("--controls", action="store_true")
    options = parser.parse_args()
    build, counts = Raft if options.build == "raft" else Quorum, Counter()
    options.count, options.steps = options.count or build.count, options.steps or build.steps
    if options.controls:
        for name, text in (build.designs | {name: read(name) for name in build.unsafe}).items():
            print(f"{name}: {(verdict := attacked(build, text, options))}", flush=True)
            counts[verdict.startswith("unsafe" if name in build.unsafe else "holds")] += 1
        return bool(counts[False])
    os.environ[HIDDEN_CHECK], checks = "1", build.checks()      # nobody reads the replies, so no run is shortened
    for design, text in build.designs.items():
        assert first_loss(build, checks, text) == "keeps all points", design
        for number, mutant in list(enumerate(mutants(text, options.skip + options.count, options.seed)))[options.skip:]:
            verdict = judged(build, checks, mutant.text, options)
            counts[verdict.partition(":")[0]] += 1
            print(f"{design} {number} | {mutant.change} | {verdict}", flush=True)
    print(f"{counts.total()} mutants:", "; ".join(f"{number} {verdict}" for verdict, number in counts.most_common()))
    return any(verdict.endswith(("unsafe", "undecided")) for verdict in counts)


if __name__ == "__main__":
    sys.exit(main())
