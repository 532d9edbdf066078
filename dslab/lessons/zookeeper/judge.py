"""The checks of the three locks: runs a student's function as several clients of a real ensemble.

Two faults are not tested: the checks never deliberately let a `create` take effect late, and never deliberately serve a
read from a replica that is out of date.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import closing
from typing import Any

from kazoo.exceptions import ZookeeperError

from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.feedback import wrong_answer
from dslab.check.exercises.outcome import right_answer
from dslab.check.grading_mode import is_grading
from dslab.lessons.clusters.wrong import ANY_SLIP, WrongError, reject
from dslab.services.confined import MachineError
from dslab.services.student.launch import LaunchError
from dslab.services.student.troubles import SLIPS, is_stub
from dslab.services.zookeeper import ServiceError
from dslab.sim import DslabError
from dslab.widgets.checks.hints import pointing
from dslab.widgets.progress.show import show_outcome

from . import scripts
from .current import say_if_standin, shared_ensemble
from .stage import Stage
from .trial import Trial

ATTEMPTS = 3
_SLIPS = SLIPS | {
    "NodeExistsError": "Another client has already created this node. What should your function do then?",
    "NoNodeError": "Which path do you pass to this request? A child's name on its own is not a full path.",
    "ValueError": "Is this a node's full path, or only its name?",
    "IndexError": "Can this list be shorter than your function expects?",
}


@pointing
def judge_lock(name: str, function: Callable[..., Any], *trials: str, clients: int = 3, minutes: int = 15) -> None:
    """Checks your ZooKeeper lock, which uses the node /lock, and shows the verdict.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        function: your `function(zk, job)`. Each client runs it in a process of its own.
        trials: the scenarios to run, from "turns", "race", "crash" and "exception". By default, all of them run.
        clients: the maximum number of clients in a trial, from 3 to 6.
        minutes: how many minutes the exercise is expected to take.

    Raises:
        CheckFailed: a trial fails, for example because two clients hold the lock at once or one never acquires it.
            During grading, a missing answer fails too.
        MachineError: ZooKeeper could not be started or stopped responding, which is not your answer's fault.
        DslabError: there is no such trial.
    """
    _judge(name, function, _chosen(name, scripts.LOCK, trials, clients), clients, minutes, in_line=False)


@pointing
def judge_queue(name: str, function: Callable[..., Any], *trials: str, clients: int = 3, minutes: int = 20) -> None:
    """Checks your ZooKeeper lock, whose clients wait in a queue, and shows the verdict.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        function: your `function(zk, job)`, which takes a kazoo client and the job to do under the lock.
        trials: the scenarios to run, from "turns", "watches", "crash", "missed" and "exception". By default, all of
            them run.
        clients: the maximum number of clients in a trial, from 3 to 6.
        minutes: how many minutes the exercise is expected to take.
    """
    _judge(name, function, _chosen(name, scripts.QUEUE, trials, clients), clients, minutes, in_line=True)


@pointing
def judge_lock_service(name: str, function: Callable[..., Any], *trials: str, clients: int = 3,
                       minutes: int = 25) -> None:
    """Checks your ZooKeeper lock with fencing tokens, and shows the verdict.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        function: your `function(zk, job)`, which takes a kazoo client and the job to do under the lock.
        trials: the scenarios to run, from "turns", "create", "delete", "leader", "pause", "session" and "both". By
            default, all of them run.
        clients: the maximum number of clients in a trial, from 3 to 6.
        minutes: how many minutes the exercise is expected to take.
    """
    _judge(name, function, _chosen(name, scripts.SERVICE, trials, clients), clients, minutes, in_line=True,
           recipes=True)


def _chosen(name: str, known: dict[str, scripts.Script], trials: Sequence[str], clients: int) -> list[scripts.Script]:
    for trial in [trial for trial in trials if trial not in known]:
        raise DslabError(f"{name}: there is no trial {trial!r}; choose from {', '.join(known)}")
    if clients not in range(3, 7):
        raise DslabError(f"{name}: a trial requires 3 to 6 clients, not {clients!r}")
    return [known[trial] for trial in trials or known]


def _judge(name: str, function: Callable[..., Any], chosen: list[scripts.Script], size: int, minutes: int,
           in_line: bool, recipes: bool = False) -> None:
    if is_stub(function):
        show_outcome(name, not_answered(name, minutes))
        return
    say_if_standin()
    done = []
    for script in chosen:
        outcome, trial = _outcome(name, function, script, size, in_line, recipes)
        if not is_grading():
            _show_printed(trial)
        if isinstance(outcome, WrongError):
            reject(name, trial.story or "The clients start.", outcome, _question(outcome), trial.stage.trace(), minutes)
            return
        done.append(outcome)
    show_outcome(name, right_answer(name, " ".join(done)))


def _outcome(name: str, function: Callable[..., Any], script: scripts.Script, size: int,
             in_line: bool, recipes: bool) -> tuple[str | WrongError, Trial]:
    """On a stalled machine, members can give each other up. A trial that fails after that is run again."""
    for attempt in range(1, ATTEMPTS + 1):
        try:
            with shared_ensemble() as ensemble, closing(Stage(ensemble)) as stage:
                trial = Trial(stage, function, in_line, recipes)
                try:
                    return script(trial, size), trial
                except WrongError as wrong:
                    if attempt == ATTEMPTS or not any(tap.dropped and not tap.cut for tap in stage.taps.values()):
                        return wrong, trial
        except LaunchError as error:
            raise wrong_answer(name, str(error).replace("server", "function")) from None
        except (ServiceError, OSError, ZookeeperError) as error:
            problem = str(error) or type(error).__name__
    raise MachineError(f"ZooKeeper is not currently working on this computer: {problem}")


def _show_printed(trial: Trial) -> None:
    for one in trial.stage.programs.values():
        if one.log.printed:
            print(f"{one.name} printed:\n{one.log.printed.rstrip()}")


def _question(wrong: WrongError) -> str:
    log = wrong.log
    if log and log.error == "TypeError" and "is not callable" in log.text:
        return "`retry` and `watch=` take a function, not its result. Does your code call one too early?"
    return wrong.question or _SLIPS.get(log.error if log else "", ANY_SLIP)
