"""Chooses the goals of a drafted part, so that its check rejects the lab's class and answers that do nothing.

`module` is the part's module, made from authoring/new_part_from_lab.txt.
"""

from __future__ import annotations

import inspect
import re
from ast import literal_eval
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from pprint import pformat
from types import CodeType
from typing import Any

from dslab.check.invariants import REACHED, VIOLATED, check_trace, sentence_of, title_of
from dslab.check.liveness.control_run import open_requests
from dslab.sim import DslabError, Node, System
from dslab.sim.case import Case
from dslab.sim.plans import PLANS
from dslab.sim.properties import World
from dslab.sim.wording import listed

from .portable import replay

WORKLOAD = ("request", "join", "leave", "timeout")  # the actions that the run without faults keeps
SEEDS = 8  # runs that must agree on a value before it is required of an answer
LONGEST_VALUE = 60  # characters; the task quotes each required value


def handlers(cls: type[Node]) -> list[str]:
    """Returns the names of a class's message and timer handlers."""
    return [name for name, _ in inspect.getmembers(cls, callable) if name.startswith("on_") and not hasattr(Node, name)]


def _final_state(system: System, case: Case) -> dict[tuple[str, str], Any]:
    """Returns the servers' short, literal values at the end of a run, by server and attribute."""
    trace = replay(system, case)
    world, values = World(trace.servers, trace.clients), {}
    list(trace.replay(world))
    for server in world.servers:
        for name, value in vars(server).items():
            with suppress(ValueError, SyntaxError):
                if name != "status" and len(repr(value)) <= LONGEST_VALUE and literal_eval(repr(value)) == value:
                    values[server.id, name] = value
    return values


def _idle(faulty: type[Node]) -> type[Node]:
    return type("Idle", (faulty,), dict.fromkeys(handlers(faulty), lambda self, *arguments: None))


def _idleness_passes(module: Any) -> bool:
    """Whether the check passes a class that only starts, or one that does not even do that."""
    idle = _idle(module.Faulty)
    answers = idle, type("Inert", (idle,), {"on_start": Node.on_start}), Node
    return any(module.search(answer).result == "passed" for answer in answers)


def _names_in(code: CodeType) -> list[Any]:
    """Returns the names and constants in a function, including its comprehensions."""
    return [*code.co_names, *(_names_in(value) if isinstance(value, CodeType) else value for value in code.co_consts)]


def _hits_only_messages(case: Case) -> bool:
    """Whether a case is free of crashes, partitions and other faults that may rightly change the outcome."""
    return all(action["do"] in (*PLANS, *WORKLOAD) for action in case.schedule)


def _outcome(module: Any) -> dict[str, dict[str, Any]]:
    """Returns the values that all runs without faults settle on, but only if the class does its work."""
    system, calm = module.SYSTEM, module.NO_FAULTS
    if any(verdict.status == VIOLATED for verdict in check_trace(replay(system, calm))):
        return {}  # the class is wrong even here, so its values are no standard
    idle = _final_state(system.replace(classes=dict.fromkeys(module.SERVERS, _idle(module.Faulty))), calm)
    others = [_final_state(system, calm._replace(seed=seed)) for seed in range(SEEDS)]
    long_enough = calm.until + system.patience
    retimed = system.replace(network=replace(system.network, latency=(11, 14)))  # rules out timestamps
    others.append(_final_state(retimed, calm._replace(until=long_enough)))
    parent = module.Faulty.__base__
    if handlers(parent) == handlers(module.Faulty) and module.search(parent).result == "passed":
        # The class is a variant of a right one, which must still pass.
        right = system.replace(classes=dict.fromkeys(module.SERVERS, parent))
        others += [
            _final_state(right, case._replace(until=long_enough))
            for case in (calm, module.WHAT_IF)
            if _hits_only_messages(case)
        ]
    final = _final_state(system, calm)
    settled = [
        key for key in final if idle.get(key) != final[key] and all(run.get(key) == final[key] for run in others)
    ]
    # What a property or the caption mentions is a result. The rest may be bookkeeping, which answers can change.
    codes = [prop.__code__ for prop in system.always if hasattr(prop, "__code__")]
    mentioned = re.findall(r"\w+", f"{getattr(module.Faulty, 'caption', '')} {[_names_in(code) for code in codes]}")
    outcome: dict[str, dict[str, Any]] = {}
    for node, name in [key for key in settled if key[1] in mentioned] or settled:
        outcome.setdefault(node, {})[name] = final[node, name]
    return outcome


def choose_goals(module: Any) -> dict[str, str]:
    """Adds the goals that keep an idle answer from passing to the module, and returns them as fields."""
    judged = module.search(module.Faulty).system  # a search adds the goals that the protocol declares
    if not (judged.after_faults or judged.eventually) or _idleness_passes(module):
        module.OUTCOME = _outcome(module)
    if module.OUTCOME:
        (module.IN_EVERY_RUN if _hits_only_messages(module.WHAT_IF) else module.IN_SOME_RUN).append(module.work_is_done)
    requests = [*replay(module.SYSTEM, module.WHAT_IF).history, *replay(module.SYSTEM, module.NO_FAULTS).history]
    if requests and not open_requests(requests) and module.every_request_is_answered not in judged.after_faults:
        module.IN_EVERY_RUN.append(module.every_request_is_answered)
    if _idleness_passes(module):
        raise DslabError("An answer that does nothing would pass. Add a goal: lab.watch(goal, eventually=True).")
    code = {goal: f"GOALS[{goal.__name__!r}]" for goal in module.SYSTEM.eventually}
    return {
        "outcome": pformat(module.OUTCOME, width=108, sort_dicts=False),
        "in_every_run": ", ".join(code.get(goal, goal.__name__) for goal in module.IN_EVERY_RUN),
        "in_some_run": ", ".join(code.get(goal, goal.__name__) for goal in module.IN_SOME_RUN),
    }


def require_failure(module: Any, broken_in_lab: list[str]) -> None:
    """Keeps the system's goals that these runs can reach, and makes sure that the lab's class fails the check."""
    system = module.SYSTEM
    runs = [replay(system, case) for case in (module.WHAT_IF, module.NO_FAULTS)]
    for goal in system.eventually:
        despite_faults, when_calm = (check_trace(run, [], [goal])[0].status == REACHED for run in runs)
        if despite_faults or when_calm:
            module.IN_SOME_RUN.append(goal)
        if when_calm and not despite_faults and module.search(module.Faulty).result != "violated":
            module.IN_EVERY_RUN.append(module.IN_SOME_RUN.pop())  # missing this goal is the failure
    found = module.search(module.Faulty)
    if found.result == "violated":
        return
    if found.excused:
        raise DslabError(
            "The protocol assumes that these faults never occur, so a check excuses the failure. Try other faults."
        )
    if found.result in ("not evaluable", "undecided"):
        raise DslabError(f"The check cannot judge this run. {found}")
    if broken_in_lab:
        raise DslabError(
            f"This run violates {listed(broken_in_lab)}, but none of the protocol's own properties. The check ignores "
            "the steps of a proof, so state your requirement with lab.watch(...)."
        )
    raise DslabError(
        "No property fails in this run. Break one first, or add your own with lab.watch(...). "
        "If the run is stuck, heal its partitions and restart its servers, because only then is progress required."
    )


def demands(module: Any) -> Iterator[str]:
    """Yields a sentence for each requirement of the check."""
    system = module.search(module.Faulty).system
    kinds = {
        "Always": system.always,
        "Once the faults end": system.after_faults,
        "At some point in one of the runs": system.eventually,
    }
    for when, properties in kinds.items():
        for prop in properties:
            if prop is not module.work_is_done:
                yield f"{when}: {sentence_of(prop) or title_of(prop)}"
                continue
            for node, values in module.OUTCOME.items():
                yield f"{when}: {node} has {listed(f'`{name} == {value!r}`' for name, value in values.items())}."
