"""Large counts for the exercise whole-quorum. A FILE holds the text of an answer cell: a Node class or a program.

    python -m tests.builds.quorum_counts try FILE                      the visible checks, as a student reads them
    python -m tests.builds.quorum_counts grade [FILES] [--times 5]     the real grader: points by step, CPU seconds
    python -m tests.builds.quorum_counts schedules [FILES] [--count N] random faults; 1,000 runs, or 100 of a program
    python -m tests.builds.quorum_counts wrong [NAMES] [--own-step]    the steps that each wrong store loses

Without FILES it takes every quorum/right_*. The status is 1 if a right answer fails or costs more than 30 CPU seconds,
or if a wrong one keeps the step of its fault, or merely stops there with an exception.
"""

import sys

from dslab.lessons.whole_quorum import Run, judge, scenes
from dslab.lessons.whole_quorum.findings import VERDICTS
from dslab.lessons.whole_quorum.system import is_program
from tests.builds.counting import cpu_seconds, main, show_grading, show_losses, show_schedules
from tests.builds.quorum_answers import VISIBLE, graded, hidden_steps, loaded, reply_to
from tests.builds.wrong_stores import FOLDER, WRONG

CHECKS = ("whole-quorum-check", "whole-quorum-hidden")


def answers(options):
    return options.files or sorted(FOLDER.glob("right_*"))


def try_one(options):
    store = loaded(options.file.read_text("utf-8"))
    replies = [reply_to(store, step) for step in VISIBLE]
    for step, (_, text) in zip(VISIBLE, replies, strict=True):
        print(f"== {step.name}\n{text}\n")
    return all(passed for passed, _ in replies)


def grade(options):
    good = True
    for file in answers(options):
        for _ in range(options.times):
            before = cpu_seconds()
            entry = graded(file.read_text("utf-8"))
            seconds = cpu_seconds() - before
            checks = [one for one in entry["checks"] if one["id"].startswith(CHECKS)]
            good &= show_grading(file.name, [one["points"] for one in checks], seconds)
            lost = [one for one in checks if one["status"] != "passed"]
            for one in lost:
                print(f"  {one['title']}: {one['status']} {one.get('message', '')}")
            good &= not lost
    return good


def schedules(options):
    good = True
    for file in answers(options):
        store, failed = loaded(file.read_text("utf-8")), 0
        count = options.count or (100 if is_program(store) else 1_000)
        for seed in range(10_000, 10_000 + count):
            run = Run(3 + seed % 3, seed, [scenes.storm_with_crashes if seed % 4 else scenes.storm])
            if finding := judge.play(store, run).finding:
                failed += 1
                print(f"  seed {seed}:", finding.what, *finding.lines)
        good &= show_schedules(file.name, count, failed)
    return good


def wrong(options):
    good = True
    for name in options.names or WRONG:
        one = WRONG[name]
        store, steps = loaded(one.text), [one.loses] if options.own_step else [*VISIBLE, *hidden_steps()]
        replies = {step.name: reply_to(store, step, hidden=True) for step in steps}
        good &= show_losses(name, one.loses.name, [step for step, (passed, _) in replies.items() if not passed])
        if VERDICTS["keeps running"] in (said := replies[one.loses.name][1]):
            good = False
            print(said)
    return good


if __name__ == "__main__":
    sys.exit(main(__doc__, WRONG, try_one, grade, schedules, wrong))
