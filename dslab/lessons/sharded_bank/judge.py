"""The checks of the sharded bank. They know no design, and may demand only what the workshop's statement says."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from functools import partial
from itertools import count
from random import Random
from typing import Any, NamedTuple

from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.error_text import sentence
from dslab.check.exercises.feedback import wrong_answer
from dslab.check.exercises.outcome import CheckOutcome, right_answer
from dslab.check.exercises.printed import Printed, held_back
from dslab.check.grading_mode import is_grading, is_hidden_check
from dslab.check.random_search.display import Progress, progress_line
from dslab.check.shrink import shortest_list
from dslab.check.steering import Shortening
from dslab.protocols import kv_store
from dslab.sim import BudgetError, DslabError, Node, System
from dslab.sim.feedback import Fact
from dslab.sim.values import parts
from dslab.widgets.checks.report import reporting

from .cards import explain
from .faults import rank_messages
from .group import GROUPS
from .play import BankRun, Script, has_lasting_outage, play
from .rules import bank
from .steps import EARLY_MS, Sweep, all_steps

MINUTES = 600
MOST_GROWTH = 20  # values
CHARACTERS_PER_VALUE = 20
SHORTENING_RUNS = 60
OWN_RAFT = (
    "Your bank passes this step on the course's Raft, and fails only on yours. Either your Raft has a mistake, or its "
    "timing exposes one in your bank. Grading always uses the course's Raft."
)


class _Check(NamedTuple):
    """Plays the runs of one check, and raises the failure of the first that goes wrong."""

    name: str
    seed: int
    printed: Printed
    show: Progress
    run_numbers: Iterator[int]  # there is no total, because the faults depend on the runs before them

    def judge(self, system: System, scripts: list[Script], *remarks: Fact) -> Iterator[BankRun]:
        for script in scripts:
            self.show(f"Checking run {next(self.run_numbers)} ...")
            self.printed.begin()
            run = play(system, script, self.seed)
            if run.flaw:
                self.show("A run has failed. Looking for a shorter one ...")
                raise explain(self.name, self._shorten(run), *remarks)
            yield run

    def _shorten(self, run: BankRun) -> BankRun:
        # During an outage, leaving out a move could make a request depend on the group that is down.
        if is_hidden_check() or has_lasting_outage(run.script) or isinstance(run.error, BudgetError):
            return run
        search = Shortening(run, lambda found: (found.flaw, type(found.error)), self.printed)

        def attempt(script: Script) -> BankRun | None:
            return search.attempt(partial(play, run.system, script, self.seed))

        return shortest_list(run.script, run, attempt, attempts=SHORTENING_RUNS)[1]

    def sweep(self, system: System, sweep: Sweep, dice: Random, *remarks: Fact) -> int:
        """Play the stories and then their faults, and return the number of runs."""
        singles: list[Script] = []
        pairs: list[Script] = []
        for run in self.judge(system, sweep.stories, *remarks):
            if sweep.singles or sweep.pairs:
                audit_us = run.trace.history[-1]["invoked_us"]
                end_us = 1000 * EARLY_MS if has_lasting_outage(run.script) else audit_us
                sent = rank_messages(message for message in run.trace.messages if message.sent_us < end_us)
                singles += [[*run.script, *faults] for find in sweep.singles for faults in find(sent, dice)]
                pairs += [[*run.script, *faults] for find in sweep.pairs for faults in find(sent, dice)]
        scripts = singles + dice.sample(pairs, min(sweep.most_pairs, len(pairs)))
        return len(sweep.stories) + sum(1 for _ in self.judge(system, scripts, *remarks))


def _count_values(value: Any) -> int:
    inner = parts(value)
    if inner is None:
        return 1 + len(str(value)) // CHARACTERS_PER_VALUE
    return 1 + sum(map(_count_values, inner))


def _snapshot_sizes(run: BankRun) -> Counter[str]:
    """Count the values in each replicated attribute at the end of a run, over all groups."""
    end = run.trace.state_at(len(run.trace) - 1)
    sizes: Counter[str] = Counter()
    for group in GROUPS:
        sizes.update({attribute: _count_values(value) for attribute, value in end[group]["group_state"].items()})
    return sizes


def _compare_sizes(name: str, short: BankRun, long: BankRun) -> str:
    before, after = _snapshot_sizes(short), _snapshot_sizes(long)
    sizes = (
        f"snapshots hold {before.total():,} values after {len(short.script)} requests, "
        f"and {after.total():,} after {len(long.script)}."
    )
    if after.total() <= before.total() + MOST_GROWTH:
        return f"The {sizes}"
    [(attribute, _)] = (after - before).most_common(1)
    raise wrong_answer(
        name,
        f"your {sizes}",
        ("Expected", f"They grow by at most {MOST_GROWTH} values."),
        ("Grows most", f"`{attribute}`, from {before[attribute]:,} to {after[attribute]:,} values"),
        question=f"When does a group know that nobody will ask about an entry of `{attribute}` again?",
    )


def check_step(name: str, server: Any, step: str, *, seed: int = 1, raft: type[Node] | None = None) -> CheckOutcome:
    """Checks your bank in the runs of one step.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        server: the result of `as_node` for your class.
        step: the name of the step, such as "transfers".
        seed: determines the timing of the runs, and which pairs of faults are tried.
        raft: your own Raft class. The step "raft" uses it after the course's Raft, except during grading.

    Returns:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a run goes wrong. During grading, a missing answer fails too.
    """
    dice = Random(f"bank/{seed}")
    sweeps = all_steps(dice)[step]
    try:
        with progress_line(not is_grading()) as show, held_back() as printed:
            check = _Check(name, seed, printed, show, count(1))
            if step == "size":
                return right_answer(name, _compare_sizes(name, *check.judge(bank(server), sweeps[0].stories)))
            course_raft = kv_store.Server if step == "raft" else None
            runs = sum(check.sweep(bank(server, raft=course_raft, old=sweep.old), sweep, dice) for sweep in sweeps)
            where = ""
            if course_raft and raft and not is_grading():
                runs += check.sweep(bank(server, raft=raft), sweeps[0], dice, ("Which Raft", OWN_RAFT))
                where = " on the course's Raft and yours"
    except NotImplementedError:
        return not_answered(name, MINUTES)
    except DslabError as error:
        raise wrong_answer(name, sentence(error)) from None
    return right_answer(name, f"In {runs:,} runs{where}, all results were strictly serializable and arrived in time.")


judge_step = reporting(check_step)
