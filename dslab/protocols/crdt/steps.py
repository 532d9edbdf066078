"""Data types with operations and merge from outside: a counter that grows, and a set in which an add wins.

An answer is a class derived from Counter or Set. Its methods take a state and return another one; what they get is
theirs, so they may change it. A state may hold whatever a message may hold. A tuple in a list or among a dictionary's
values comes back as a list.
"""

from __future__ import annotations

from functools import partial
from random import Random
from typing import Any, NamedTuple

from dslab.protocols.as_code import keywords
from dslab.protocols.returned import specified_by
from dslab.sim.sets import in_order
from dslab.sim.specification import Specification
from dslab.sim.values import REMEDY, HelperError, copy_of, own

from . import protocol as crdt
from .counters import GCounter
from .sets import ORSet


class Counter:
    """The base class for your replicated counter.

    Each replica starts with the state that `initial` returns, which is an empty dict by default. You write:

    - inc(state, amount, replica), which returns the state after the replica named `replica` has added `amount`;
    - merge(state, other), which returns the state after another replica's state, `other`, has arrived;
    - value(state), which returns the total that a reader sees.
    """

    def initial(self):
        return {}


class Set:
    """The base class for your replicated set.

    Each replica starts with the state that `initial` returns, which is an empty dict by default. You write:

    - add(state, element, tag), which returns the state with `element` added (`tag` is a unique string such as "n2.7");
    - remove(state, element), which returns the state with `element` removed;
    - merge(state, other), which returns the state after another replica's state, `other`, has arrived;
    - value(state), which returns a list of the elements in the set.
    """

    def initial(self):
        return {}


class AnsweredCounter(GCounter):
    """An adapter that turns `answer`, your subclass of `Counter`, into a data type that replicas and checks can run."""

    def __init__(self, answer):
        self.name, self.answer = answer.__name__, answer()

    def initial(self):
        return _state(self.name, "initial", self.answer.initial())

    def inc(self, state, amount, tag):
        return _state(self.name, "inc", self.answer.inc(_copy(state), amount, tag[1]))

    def merge(self, state, other):
        return _state(self.name, "merge", self.answer.merge(_copy(state), _copy(other)))

    def value(self, state):
        total = _copy(self.answer.value(_copy(state)))
        if isinstance(total, float) and total == 0:      # numpy's sum of an empty list is 0.0
            return 0
        if isinstance(total, bool) or not isinstance(total, int):
            raise TypeError(f"{self.name}.value returned {total!r}; it must return a whole number")
        return total


class AnsweredSet(ORSet):
    """An adapter that turns `answer`, your subclass of `Set`, into a data type that replicas and checks can run."""

    def __init__(self, answer):
        self.name, self.answer = answer.__name__, answer()

    def initial(self):
        return _state(self.name, "initial", self.answer.initial())

    def add(self, state, element, tag):
        number, replica = tag
        return _state(self.name, "add", self.answer.add(_copy(state), element, f"{replica}.{number}"))

    def remove(self, state, element, tag):
        return _state(self.name, "remove", self.answer.remove(_copy(state), element))

    def merge(self, state, other):
        return _state(self.name, "merge", self.answer.merge(_copy(state), _copy(other)))

    def value(self, state):
        elements = _copy(self.answer.value(_copy(state)))
        if not isinstance(elements, (list, set, frozenset)) or not all(isinstance(one, str) for one in elements):
            raise TypeError(f"{self.name}.value returned {elements!r}; it must return a list of elements")
        return sorted(set(elements))


def _copy(value):
    """A copy that can be changed, of a state that may be part of a message; numpy's values become plain ones."""
    if type(value).__module__ == "numpy":
        return value.tolist()
    if isinstance(value, dict):
        return {key: _copy(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_copy(item) for item in value]
    return copy_of(value, in_order, helper=lambda unsendable: unsendable)      # the caller names the fault


def _state(name, method, state):
    """What a method returned, if it is a state.

    Raises:
        TypeError: it is none; says what is wrong with it.
    """
    if state is None:
        raise TypeError(f"{name}.{method} returned None; it must return a state")
    try:
        return own(_copy(state))
    except HelperError as error:
        raise TypeError(f"{name}.{method} returned a state that contains an object of type {error.kind}, which cannot "
                        f"be sent: {REMEDY}") from None


class _Step(NamedTuple):
    """An operation of a replica. The argument of "merge" is the number of the step whose state arrives."""

    replica: str
    do: str
    argument: Any


_ADDITIONS = [("inc", amount) for amount in (0, 1, 1, 2, 9, 10)]
_EDITS = [("add", "milk"), ("remove", "milk")] * 3 + [("add", "tea"), ("remove", "tea")]


def _draw_steps(operations: list[tuple[str, Any]], random: Random) -> tuple[list[_Step]]:
    replicas = ("n1", "n2", "n10")[:random.randint(2, 3)]
    steps: list[_Step] = []
    for _ in range(random.randint(3, 14)):
        replica = random.choice(replicas)
        from_others = [number for number, step in enumerate(steps, 1) if step.replica != replica]
        if from_others and random.random() < 0.5:
            steps.append(_Step(replica, "merge", random.choice(from_others)))
        else:
            steps.append(_Step(replica, *random.choice(operations)))
    return (steps,)


def _values(payload: Any, steps: list[_Step]) -> list[Any]:
    """Returns what a reader sees after each step, at the replica that took it."""
    current = {step.replica: payload.initial() for step in steps}
    states: list[Any] = []
    for number, step in enumerate(steps, 1):
        state = current[step.replica]
        if step.do == "merge":
            state = payload.merge(state, states[step.argument - 1])
        else:
            state = getattr(payload, step.do)(state, step.argument, [number, step.replica])
        current[step.replica] = state
        states.append(state)
    return [payload.value(state) for state in states]


def _story(steps: list[_Step]) -> str:
    sentences = []
    for number, step in enumerate(steps, 1):
        if step.do == "merge":
            sender = steps[step.argument - 1].replica
            action = f"merges the state that {sender} had after step {step.argument}"
        else:
            action = f"applies `{step.do} {step.argument}`"
        sentences.append(f"({number}) {step.replica} {action}.")
    return " ".join([*sentences, "The result lists the value after each step, at the replica that took it."])


_COUNTER = Specification(partial(_draw_steps, _ADDITIONS), partial(_values, GCounter()), draws=20, story=_story,
                         through=lambda answer, steps: _values(AnsweredCounter(answer), steps))
_SET = Specification(partial(_draw_steps, _EDITS), partial(_values, ORSet()), draws=50, story=_story,
                     through=lambda answer, steps: _values(AnsweredSet(answer), steps))


@specified_by(_COUNTER)
def counting(answer, nodes=3, **options):
    """Returns a system of `nodes` replicas that run `answer`, your subclass of `Counter`.

    Any further `options` are passed to `crdt.cluster`.
    """

    class Counting(crdt.Replica):
        """A replica of this counter."""

        named_in_task = ("value",)
        private = ("state",)
        payload = AnsweredCounter(answer)

    return _named(crdt.cluster(nodes, server=Counting, **options), "counting", answer, nodes, options)


@specified_by(_SET)
def sets(answer, nodes=3, **options):
    """Returns a system of `nodes` replicas that run `answer`, your subclass of `Set`.

    Any further `options` are passed to `crdt.cluster`.
    """

    class Holding(crdt.Replica):
        """A replica of this set."""

        named_in_task = ("value",)
        private = ("state",)
        payload = AnsweredSet(answer)

    return _named(crdt.cluster(nodes, server=Holding, **options), "sets", answer, nodes, options)


def counted(nodes=3, **options):
    """Returns a system of `nodes` replicas that run the ready-made grow-only counter (G-Counter) instead of yours.

    Any further `options` are passed to `crdt.cluster`.
    """
    return crdt.cluster(nodes, crdt="g-counter", **options)


def or_set(nodes=3, **options):
    """Returns a system of `nodes` replicas that run the ready-made observed-remove set (OR-Set) instead of yours.

    Any further `options` are passed to `crdt.cluster`.
    """
    return crdt.cluster(nodes, crdt="or-set", **options)


def _named(system, maker, answer, nodes, options):
    system.imports = "from dslab.protocols import crdt"
    return system.replace(code=f"crdt.steps.{maker}({answer.__name__}, {nodes}{keywords(options)})")
