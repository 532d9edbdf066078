"""Helps to plug a student's function into a system: reads what it returned, and lists its small inputs."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from copy import deepcopy
from numbers import Real
from typing import Any, NamedTuple, TypeVar

from dslab.sim.feedback import Condition
from dslab.sim.message import without_numpy
from dslab.sim.specification import Specification

Cluster = TypeVar("Cluster")


class Told(NamedTuple):
    """A wrong call in words: what happened, what was expected, and what the function was given."""

    happened: str
    expected: str
    given: str = ""


def _copied(*arguments: Any) -> tuple[Any, ...]:
    return deepcopy(arguments)


def _result(function: Callable[..., Any], *arguments: Any) -> Any:
    return function(*arguments)


class Decision(NamedTuple):
    """How to judge any call that a run makes to a student's function, so that a failure can open at the wrong one.

    Attributes:
        allowed: gets the noted arguments, and returns the condition on the outcome.
        noted: gets the arguments of a call, and returns them as plain data.
        outcome: `outcome(function, *noted)` repeats the call, and returns what it did.
        tell: `tell(node, outcome, *noted)` words a wrong call. By default, the call is quoted.
        tab: the view in which the lesson shows what the function decides on.
    """

    allowed: Callable[..., Condition]
    noted: Callable[..., tuple[Any, ...]] = _copied
    outcome: Callable[..., Any] = _result
    tell: Callable[..., Told] | None = None
    tab: str | None = None


def exactly(value: object) -> Condition:
    """Return the condition that a result is this value."""
    return Condition(lambda found: bool(without_numpy(found) == value), repr(value))


def is_whole(value: object, lowest: int, highest: int) -> bool:
    """Whether a value is one of the whole numbers from lowest to highest; True and False are not."""
    return isinstance(value, Real) and not isinstance(value, bool) and value in range(lowest, highest + 1)


def yes_or_no(function: str, value: Any) -> bool:
    """The truth value that a function returned; raises TypeError if it returned something else."""
    plain = without_numpy(value)
    if not isinstance(plain, bool):
        raise TypeError(f"{function} returned {value!r}; it must return True or False on every path")
    return plain


def small_inputs(situations: Callable[[], Iterable[tuple[Any, ...]]],
                 through: Callable[..., Any] | None = None,
                 decision: Decision | None = None) -> Callable[[Cluster], Cluster]:
    """Decorates the `cluster` of an exercise, so that `verify` also calls the answer directly, after its runs.

    Args:
        situations: gives them as for `judge_calls`, the smallest first.
        through: called as through(answer, *arguments), for an answer that needs a running server.
        decision: judges the calls in a run that fails.
    """
    def decorate(cluster: Cluster) -> Cluster:
        vars(cluster)["small_inputs"] = situations, through
        vars(cluster)["decision"] = decision
        return cluster

    return decorate


def specified_by(specification: Specification) -> Callable[[Cluster], Cluster]:
    """Decorates the `cluster` of an exercise, so that `verify` also tries generated inputs, after its runs."""

    def decorate(cluster: Cluster) -> Cluster:
        vars(cluster)["specification"] = specification
        return cluster

    return decorate
