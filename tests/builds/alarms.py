"""Counts the monitors' false alarms on all right answers: python -m tests.builds.alarms raft|quorum"""

import argparse
import sys

from dslab import CheckFailed
from dslab.debug import record
from dslab.lessons.whole_quorum import judge as quorum_judge
from dslab.lessons.whole_quorum import monitors as quorum_monitors
from dslab.lessons.whole_quorum.steps import CORRECTNESS
from dslab.lessons.whole_raft import judge as raft_judge
from dslab.lessons.whole_raft import monitors as raft_monitors
from dslab.lessons.whole_raft.cluster import cluster
from dslab.lessons.whole_raft.scenarios import STEPS, VISIBLE, WITH_RESTARTS
from tests.builds import quorum_answers, raft_answers
from tests.builds.mutants import HERE, read

STORES = {path.stem.removeprefix("right_"): path.read_text("utf-8") for path in sorted(HERE.glob("quorum/right_*.py"))}
HELD_OUT = {path.stem: path.read_text("utf-8") for path in sorted(HERE.glob("held_out/raft_*.py"))}
DESIGNS = {
    "raft": raft_answers.RIGHT | {"right": read("right")} | HELD_OUT,
    "quorum": {
        "model": quorum_answers.model_answer(),
        "right": read("q_right"),
        **{name: text for name, text in STORES.items() if not text.startswith("%%program")},
    },
}


def load(build, text):
    return raft_answers.load(text if build == "raft" else f"{text}\nMyRaft = Store\n")


def first_failure(build, text):
    answer = load(build, text)
    check, steps = (raft_judge.check_step, VISIBLE) if build == "raft" else (quorum_judge.judge_step, CORRECTNESS)
    try:
        for step in steps:
            check(f"whole-{build}", answer, step)
    except CheckFailed as failed:
        return failed
    return None


def raft_alarms(text, steps=VISIBLE, scenarios=slice(None)):
    """For each run, the sentences of its alarms."""
    answer = load("raft", text)
    for step in steps:
        for seed, scenario in enumerate(STEPS[step][scenarios], 100):
            system = cluster(answer, scenario.nodes)
            case, _ = raft_judge.play(system, scenario, seed, step in WITH_RESTARTS)
            recording = record(system, seed=seed, schedule=case.schedule, until=case.until)
            found = raft_monitors.first_alarm(recording, list(raft_monitors.transitions(recording.trace)))
            yield [symptom.sentence for symptom in found]


def quorum_alarms(text, steps=CORRECTNESS):
    """For each run, the sentences of its alarms."""
    for run in (run for step in steps for run in step.runs):
        yield [sentence for _, sentence in quorum_monitors.alarms(quorum_judge.play(load("quorum", text), run).trace)]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", choices=DESIGNS)
    build = parser.parse_args().build
    alarms_of = raft_alarms if build == "raft" else quorum_alarms
    has_alarm = False
    for name, text in DESIGNS[build].items():
        runs = list(alarms_of(text))
        alarms = [run for run in runs if run]
        print(f"{name}: {len(runs)} runs, alarms: {alarms}", flush=True)
        has_alarm = has_alarm or bool(alarms)
    return has_alarm


if __name__ == "__main__":
    sys.exit(main())
