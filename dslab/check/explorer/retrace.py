"""Reconstructs the steps between the states of a search, and from them a counterexample.

A search keeps of each state nothing but the one before it. So a way is found again by trying the steps of each state
on it until one leads to the next.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from dslab.sim import DslabError
from dslab.sim.case import Case
from dslab.sim.system import A_DAY

from ..invariants import NOT_YET, title_of, verdicts_on
from ..steps_text import trace_of
from .bounds import LOSS
from .counterexample import NO_HANDLER_FAILS, case_of, replayed, schedule_of
from .dead_ends import Goal
from .exploration import VIOLATED, Exploration
from .judge import Broken
from .runtime import HandlerFailed
from .space import Space
from .steps import Deed

WAITED = re.compile(r" after [\d,]+ ms without a new fault")


def prove(found: Exploration, last: int | None, error: Broken | HandlerFailed) -> None:
    """Makes a case of the way to a violation, runs it, and notes what it shows.

    Args:
        found: the search. last: the state from which the last step went; None if the first state is wrong already.
        error: what was met.

    Raises:
        DslabError: the run does not show it.
    """
    space = found.space
    name = error.name if isinstance(error, Broken) else NO_HANDLER_FAILS
    deeds: list[Deed] = []
    if last is not None:
        deeds, state = _deeds(found, _way(found, last))
        deeds.append(_breaking(space, state, name))
    stepped, case = space.system.stepped(), _case(space, name, deeds)
    verdict = replayed(stepped, case, space.judge.safety[len(found.after_faults):], name)
    if verdict is None:
        title = next((title_of(prop) for prop in space.judge.always if prop.__name__ == name), name)
        raise DslabError(f"the search found a violation of {title!r} ({error}), but replaying its {len(case.schedule)} "
                         "steps does not reproduce it; look for a property that depends on dict order, or for state "
                         "outside the nodes")
    found.result, found.verdict, found.case, found.system = VIOLATED, verdict, case, stepped
    found.deeds = deeds


def prove_dead_end(found: Exploration, state: int, goal: Goal) -> None:
    """Makes a case of the way to a dead end, runs it, and notes what it shows.

    Raises:
        DslabError: the run does not show it.
    """
    space, name = found.space, goal.function.__name__
    deeds, state = _deeds(found, _way(found, state))
    if not space.flights.kept:          # the messages that are left go to servers that are down
        left = [space.flights.messages[number] for number in space.flights.of(state)]
        deeds += [Deed(LOSS, message[1], message) for message in left]
    stepped, case = space.system.stepped(), _case(space, name, deeds)
    verdict, = verdicts_on(trace_of(stepped, case), after_faults=[goal.function])
    if verdict.status == NOT_YET:       # a trace waits for its timers, and in a run by hand they take a day
        case = case._replace(until=case.until + A_DAY + stepped.patience)
        verdict, = verdicts_on(trace_of(stepped, case), after_faults=[goal.function])
        if verdict.violation is not None:
            text = WAITED.sub(", and no timer or message will ever change that", verdict.violation.text)
            verdict = verdict._replace(violation=verdict.violation._replace(text=text))
    if verdict.status != VIOLATED:
        raise DslabError(f"the search found a dead end for the goal {name}, but replaying its {len(case.schedule)} "
                         "steps does not reproduce it; look for a property that depends on dict order, or for state "
                         "outside the nodes")
    found.result, found.verdict, found.case, found.system = VIOLATED, verdict, case, stepped
    found.deeds, found.why = deeds, ""


def _case(space: Space, name: str, deeds: Sequence[Deed]) -> Case:
    started = [space.flights.messages[m] for m in space.start_sent]
    return case_of(space.system, name.replace("_", "-"), schedule_of(started, deeds, space.bounds.traitors))


def path(found: Exploration, state: int) -> list[Deed]:
    """The steps from the start to a state of a search."""
    return _deeds(found, _way(found, state))[0]


def _way(found: Exploration, state: int) -> list[int]:
    """The states from the start of a search to one of them."""
    states = [state]
    while (parent := found.parents[states[-1]]) is not None:
        states.append(parent)
    return states[::-1]


def _deeds(found: Exploration, states: Sequence[int]) -> tuple[list[Deed], int]:
    """The steps along states of a search, and the real state at their end (which symmetry may rename)."""
    root, space = states[0], found.space
    deeds = path(*found.roots[root]) if root in found.roots else []
    now = found.roots_real.get(root, root)
    for wanted in states[1:]:
        for step, new in space.steps(now):
            try:
                new = space.after(step, new)
            except Broken:
                continue
            if found.canonical(new) == wanted:
                deeds.append(space.deed(step))
                now = new
                break
        else:
            raise DslabError("a step of the search cannot be reproduced; a property or a handler depends on something "
                             "that is not part of the state")
    return deeds, now


def _breaking(space: Space, state: int, name: str) -> Deed:
    """The step from a state that breaks a property, or at which a handler fails."""
    try:
        for step, new in space.steps(state):
            try:
                space.after(step, new)
            except Broken as broken:
                if broken.name == name:
                    return space.deed(step)
    except HandlerFailed as failed:
        assert space.handlers.attempt is not None
        return space.deed(space.handlers.attempt)._replace(script=failed.script)
    raise DslabError(f"the step that violates {name} cannot be reproduced")
