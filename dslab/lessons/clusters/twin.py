"""Carries the run of a model over to a real cluster, and compares how the two end."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager
from typing import Any, ClassVar, NamedTuple

from dslab.check.invariants import VIOLATED, check_trace, title_of
from dslab.sim import System, Trace

from .chart import View
from .roles import Roles

Outcome = dict[str, str]  # the answer to each question, as in {"Whose sessions expired?": "c1"}


class Step(NamedTuple):
    """One thing to do or to wait for. `run` returns a sentence if the real cluster did not do as the model did."""

    words: str
    run: Callable[[], str | None]


class Comparison(NamedTuple):
    """How both runs ended, the real one's trace, and sentences on where it left the model's way or swapped roles."""

    model: Outcome
    real: Outcome
    trace: Trace
    departures: list[str]
    swaps: Sequence[str] = ()

    @property
    def differences(self) -> list[str]:
        """The questions with two answers."""
        return [question for question, answer in self.model.items() if self.real[question] != answer]


class Twin(ABC):
    """The real counterpart of one simulated run. Making one starts nothing."""

    title: ClassVar[str]
    view: ClassVar[View]
    caveat: ClassVar[str] = "Real timing varies, and the model omits some details."
    roles: Roles  # set by `running`

    def __init__(self, system: System, model: Trace) -> None:
        self.system, self.model = system, model

    def why_not(self, action: Mapping[str, Any]) -> str:
        """Say why an action can't be carried over; empty if it can."""
        if action["do"] == "lose_disk" or action.get("disk") is False:
            return "the real servers keep their disks"
        if action["do"] in ("crash", "restart", "pause", "resume", "partition", "heal", "request"):
            return ""
        if action["do"] in ("cut", "mend"):
            return "a TCP connection needs both directions, so use a partition"
        return "the real program has its own messages, timers and clocks"

    def why_not_system(self) -> str:
        """Say which of the model's settings the real cluster can't have; empty if it can have all."""
        return ""

    @abstractmethod
    def why_missing(self) -> str:
        """Say what this machine lacks for the real program; empty if it can run."""

    @abstractmethod
    def running(self) -> AbstractContextManager[object]:
        """Hold the real cluster for the steps. However the block ends, no client, pause or cut remains."""

    @abstractmethod
    def steps(self) -> list[Step]:
        """List the model's actions in their order, with the waits before and after them."""

    @abstractmethod
    def model_outcome(self) -> Outcome:
        """Say how the model's run ends."""

    @abstractmethod
    def real_outcome(self) -> Outcome:
        """Answer the same questions after the last step, from observation alone."""

    @abstractmethod
    def real_trace(self) -> Trace:
        """Return what was observed, after `running` has ended."""

    def compare(self, progress: Callable[[str], object] = lambda _: None) -> Comparison:
        """Take the steps on the real cluster."""
        progress(f"{self.title} is starting. This can take a minute or two.")
        departures = []
        with self.running():
            steps = self.steps()
            for number, step in enumerate(steps, 1):
                progress(f"Step {number} of {len(steps)}: {step.words}.")
                if departure := step.run():
                    departures.append(departure)
            real = self.real_outcome()
        trace = self.roles.rename(self.real_trace(), judged_by=list(map(title_of, self.system.always)))
        replay = self.view.play(trace)
        observed, simulated = _judge(replay.trace, replay.system), _judge(self.model, self.system)
        model = {title: simulated[title] for title in observed} | self.model_outcome()
        return Comparison(model, observed | real, trace, departures, self.roles.swaps)


def _judge(trace: Trace, system: System) -> Outcome:
    """Return the verdicts that a lab shows, so that the table cannot contradict them."""
    verdicts = check_trace(trace, system.always)
    return {verdict.title: "broken" if verdict.status == VIOLATED else "holds" for verdict in verdicts}
