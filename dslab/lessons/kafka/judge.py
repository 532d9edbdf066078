"""The checks of the two applications: runs a student's function against real brokers, and says what went wrong."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import closing
from types import ModuleType
from typing import Any

from dslab.check.exercises.feedback import wrong_answer
from dslab.check.exercises.outcome import right_answer
from dslab.check.exercises.stubs import not_answered, not_checked_here
from dslab.check.grading_mode import is_grading
from dslab.lessons.clusters.wrong import ANY_SLIP, WrongError, reject
from dslab.services.confined import MachineError
from dslab.services.kafka import ServiceError
from dslab.services.student.launch import LaunchError
from dslab.services.student.troubles import SLIPS, is_stub
from dslab.sim import DslabError
from dslab.widgets.checks.hints import pointing
from dslab.widgets.progress.show import show_outcome

from . import orders, words
from .current import brokers_here, say_if_standin, shared_cluster, stop
from .stage import Stage
from .trial import Trial

Rounds = Sequence[tuple[Sequence[Any], Sequence[int]]]  # each: new input, and the steps after which a life ends

ATTEMPTS = 2
_SLIPS = SLIPS | {
    "KafkaException": "What has to happen before this call, or what should you pass to it instead?",
    "KeyError": "Is this name in your dictionary yet? Is it a str, or still bytes?",
    "ValueError": "What does this message actually contain?",
}


@pointing
def judge_count(name: str, function: Callable[..., Any], *trials: str, then: Rounds = (), seed: int = 0,
                minutes: int = 20) -> None:
    """Checks that your Kafka consumer counts orders correctly in a database, and shows the verdict.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        function: your `function(consumer, db)`. It runs in a process of its own.
        trials: the scenarios to run, from "plain", "lost", "twice" and "again". By default, all of them run.
        then: further rounds for each trial. In `([(0, "ann", "tea")], [2, 1])`, Ann orders tea in partition 0. The
            function crashes after two steps, then after one, and then runs to its end.
        seed: chooses some of the crashes in the trial "again".
        minutes: how many minutes the exercise is expected to take.

    Raises:
        CheckFailed: the counts are not what they should be. During grading, a missing answer fails too.
        MachineError: Kafka could not be started or stopped responding, which is not your answer's fault.
        DslabError: there is no such trial.
    """
    _judge(name, function, orders, trials, then, seed, minutes)


@pointing
def judge_stream(name: str, function: Callable[..., Any], *trials: str, then: Rounds = (), seed: int = 0,
                 minutes: int = 25) -> None:
    """Checks that your Kafka application counts words correctly while it or a broker crashes, and shows the verdict.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        function: your `function(kafka)`, which reads the topic "lines" and writes the topic "counts".
        trials: the scenarios to run, from "plain", "crash", "broker" and "both". By default, all of them run.
        then: further rounds for each trial. In `(["to be"], [2, 1])`, the line "to be" arrives. The function crashes
            after two steps, then after one, and then runs to its end.
        seed: chooses a crash in the trial "both".
        minutes: how many minutes the exercise is expected to take.
    """
    _judge(name, function, words, trials, then, seed, minutes)


def _judge(name: str, function: Callable[..., Any], exercise: ModuleType, trials: Sequence[str], then: Rounds,
           seed: int, minutes: int) -> None:
    for unknown in [one for one in trials if one not in exercise.TRIALS]:
        raise DslabError(f"{name}: there is no trial {unknown!r}; choose from {', '.join(exercise.TRIALS)}")
    if is_stub(function):
        show_outcome(name, not_answered(name, minutes))
        return
    say_if_standin()
    done = []
    for title in trials or exercise.TRIALS:
        in_part = title in words.NEED_THREE_BROKERS and brokers_here()[0] < 3 and not is_grading()
        script = words.enough_copies if in_part else exercise.TRIALS[title]
        outcome, trial = _outcome(name, function, exercise, script, then, seed)
        if trial.printed and not is_grading():
            print(f"Your function printed:\n{trial.printed[:2000].rstrip()}")
        if isinstance(outcome, WrongError):
            reject(name, trial.story, outcome, _question(outcome), trial.stage.trace(), minutes)
            return
        if in_part:
            show_outcome(name, not_checked_here(name, f"crashing a broker requires three real brokers. {outcome} The "
                                                      "full check is run when your notebook is graded."))
            return
        done.append(outcome)
    show_outcome(name, right_answer(name, " ".join(done)))


def _outcome(name: str, function: Callable[..., Any], exercise: ModuleType, script: Callable[[Trial], str],
             then: Rounds, seed: int) -> tuple[str | WrongError, Trial]:
    """If the cluster fails, the trial is run again on a new one."""
    for _ in range(ATTEMPTS):
        try:
            with shared_cluster() as cluster, closing(Stage(cluster)) as stage:
                trial = Trial(stage, function, exercise.SOURCE, exercise.PARTITIONS, exercise is orders, seed)
                try:
                    said = script(trial)
                    exercise.go_on(trial, then)
                    return said, trial
                except WrongError as wrong:
                    return wrong, trial
        except LaunchError as error:
            raise wrong_answer(name, str(error).replace("server", "function")) from None
        except (ServiceError, OSError) as error:
            problem = str(error) or type(error).__name__
            stop()
    raise MachineError(f"Kafka is not currently working on this computer: {problem}")


def _question(wrong: WrongError) -> str:
    log = wrong.log
    if log and log.error == "AttributeError" and "NoneType" in log.text:
        return ("`poll` can return None: in this check once everything has been read, and elsewhere whenever it times "
                "out. A message may also have no key. Which value is None here?")
    if log and "'Consumer' object is not iterable" in log.text:
        return "You cannot iterate over a confluent-kafka consumer with a `for` loop. Can your loop call `poll`?"
    if log and "StoreOffsets failed" in log.text and "_INVALID_ARG" in log.text:
        return ('`store_offsets` needs "enable.auto.offset.store": False, which this lab\'s ready-made consumer does '
                "not have. Can you pass the message to `commit` instead?")
    if log and "_UNSUPPORTED_FEATURE" in log.text:
        return "This lab does not support that library call. Can your function do without it?"
    if log and log.error == "TypeError" and ("b'" in log.text or "bytes" in log.text):
        return "A message's key and value are bytes. Where does this line need `.decode()`?"
    return wrong.question or _SLIPS.get(log.error if log else "", ANY_SLIP)
