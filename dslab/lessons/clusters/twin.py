"""Carries the run of a model over to a real cluster, and compares how the two end."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from contextlib import AbstractContextManager
from typing import Any, ClassVar, NamedTuple

from dslab.sim import System, Trace

Outcome = dict[str, str]  # the answer to each question, as in {"Is the file mixed?": "yes"}


class Step(NamedTuple):
    """One thing to do or to wait for. `run` returns a sentence if the real cluster did not do as the model did."""

    words: str
    run: Callable[[], str | None]


class Comparison(NamedTuple):
    """How both runs ended, the real one's trace, and the sentences of the steps at which it left the model's way."""

    model: Outcome
    real: Outcome
    trace: Trace
    departures: list[str]

    @property
    def differences(self) -> list[str]:
        """The questions with two answers."""
        return [question for question, answer in self.model.items() if self.real[question] != answer]


class Twin(ABC):
    """The real counterpart of one simulated run. Making one starts nothing."""

    title: ClassVar[str]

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
        progress(f"{self.title} is starting.")
        departures = []
        with self.running():
            steps = self.steps()
            for number, step in enumerate(steps, 1):
                progress(f"Step {number} of {len(steps)}: {step.words}.")
                if departure := step.run():
                    departures.append(departure)
            real = self.real_outcome()
        return Comparison(self.model_outcome(), real, self.real_trace(), departures)
