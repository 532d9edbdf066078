"""Judges servers that build a spanning tree and tell its root when it is complete.

Only `parent`, the root's `done` and the ways of the messages count, so any algorithm may be used.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterable
from functools import partial
from typing import Any, NamedTuple

from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.error_text import student_line
from dslab.check.exercises.feedback import CheckFailed, wrong_answer
from dslab.check.exercises.outcome import CheckOutcome, right_answer
from dslab.check.exercises.printed import held_back
from dslab.check.exercises.retry import Attempt, Retry, can_be_shown
from dslab.sim import DslabError, Node, System, Trace, World, simulate
from dslab.sim.case import Case
from dslab.sim.errors import BudgetError

UNTIL = 100_000         # ms; a run ends by itself long before, or by its budget
EVENTS_PER_LINK = 20    # in each direction; the echo algorithm needs one


class Fault(NamedTuple):
    """What is wrong with a run, and what to ask about it."""

    facts: str
    question: str


def judge_tree(name: str, answer: Any, cluster: Callable[..., System], cases: Iterable[tuple[str, Any, Any]], *,
               latency: Any = 10, minutes: int = 20) -> CheckOutcome:
    """Checks that your servers build a spanning tree in several networks, with the first server as the root.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name, minutes: the exercise's id, and how many minutes the exercise is expected to take.
        answer: your class.
        cluster: `cluster(graph, server=answer, latency=latency)` returns the system to run.
        cases: tuples (story, graph, schedule), which are tried in order.
        latency: how long a message takes in ms, as a number or a pair (lowest, highest).

    Raises:
        CheckFailed: a run goes wrong. During grading, a missing answer fails too.
    """
    if not (isinstance(answer, type) and issubclass(answer, Node)):
        raise wrong_answer(name, "the answer must be a server class. Does your cell still begin with its original "
                                 "`class` line?")
    with held_back() as printed:
        for seed, (story, graph, schedule) in enumerate(cases, start=1):
            printed.begin()
            case = Case(name, story, schedule, UNTIL, seed=seed)
            try:
                attempt = _attempt(answer, partial(cluster, graph, latency=latency), case)
            except NotImplementedError:
                return not_answered(name, minutes)
            if attempt.failure:
                raise attempt.failure
    return right_answer(name, "Your servers built a spanning tree in every network, and the root waited until it "
                  "was complete.")


def _attempt(answer: Any, cluster: Callable[..., System], case: Case) -> Attempt:
    """Plays one case. A failure that has no run to show is raised."""
    system = cluster(server=answer)
    budget = EVENTS_PER_LINK * sum(1 + len(system.peers(server)) for server in system.servers)
    try:
        trace = simulate(system, seed=case.seed, schedule=case.schedule, until=UNTIL, budget=budget)
        fault = _first_fault(trace)
        failed = _failure(case.name, case.shows, fault) if fault else None
    except DslabError as error:
        if isinstance(error.__cause__, NotImplementedError):
            raise error.__cause__ from None
        failed = _stopped(case.name, case.shows, error, budget).caused_by(error)
        if not can_be_shown(error):
            raise failed from None
        trace = error.trace
    attempt = Attempt(system, case._replace(until=trace.events[-1].time_us // 1000 + 10), failed, recorded=trace)
    if failed:
        failed.system, failed.case = system, attempt.case
        failed.retry = Retry(attempt, lambda edited, *_: _attempt(edited, cluster, case), "timed")
    return attempt


def _failure(name: str, story: str, fault: Fault, **about: Any) -> CheckFailed:
    facts = [f"  {line}" for line in fault.facts.splitlines()]
    return wrong_answer(name, story, *facts, question=fault.question, observed=facts[0].strip(), **about)


def _stopped(name: str, story: str, error: DslabError, budget: int) -> CheckFailed:
    """Explains a run that an error has ended."""
    trace = getattr(error, "trace", None)
    if isinstance(error, BudgetError) and trace is not None and len(trace) >= budget / 2 and trace.messages:
        (source, kind, target), times = Counter((m.source, m.type, m.target) for m in trace.messages).most_common(1)[0]
        fault = Fault(f"The run does not end. {source} has already sent {kind} to {target} {times} times.",
                      f"When should {source} stop sending?") if times > 2 else Fault(
                          "The run does not end.", "Does your server keep setting a timer?")
    elif error.code == "not-a-message" and (sent := re.search(r"<class '[\w.]*\.(\w+)'>", error.subject)):
        fault = Fault(f"Your server tried to send the class `{sent[1]}` itself rather than a message.",
                      f"Did you leave out the parentheses in `{sent[1]}()`?")
    elif made := re.search(r"\b(Wave|Echo)\(\) (takes|got)", str(error)):
        fault = Fault(f"Your server passed a value to `{made[1]}()`, but this message has no fields.",
                      "The receiver gets `sender` with every message. Does it need to know more?")
    else:
        told = student_line(error)
        where = "" if error.place in told else f"\nWhere: {error.place}."
        fault = Fault(("L" + told[1:] if told.startswith("line ") else told) + where,
                      "What should your server do at this point?")
    return _failure(name, story, fault, answer_line=getattr(error.__cause__, "answer_line", None))


def _first_fault(trace: Trace) -> Fault | None:
    root, messages = trace.servers[0], list(trace.messages)
    senders: dict[str, list[str]] = {name: [] for name in trace.servers}
    # Of which servers can each one know that they have a parent? A message carries all that its sender knew.
    knows: dict[str, frozenset[str]] = dict.fromkeys(trace.servers, frozenset())
    knew: dict[int | None, frozenset[str]] = {}
    done = False
    for event, world in zip(trace.events, trace.states(), strict=True):
        if event.node is None:
            continue
        if event.kind == "deliver" and event.message is not None:
            record = messages[event.message]
            senders[event.node].append(record.source)
            knows[event.node] |= knew[record.sent_event]
        if getattr(world.nodes[event.node], "parent", None) is not None:
            knows[event.node] |= {event.node}
        knew[event.id] = knows[event.node]
        if not done and getattr(world.nodes[root], "done", False):
            done = True
            if fault := _too_early(world, root, knows[root]) or _no_tree(world, root, senders):
                return fault
    return _no_tree(world, root, senders) or (None if done else _never_done(trace, world, senders))


def _too_early(world: World, root: str, known: frozenset[str]) -> Fault | None:
    when = f"{root} set `done` at {world.time_us / 1000:g} ms"
    for server in world.servers[1:]:
        if getattr(server, "parent", None) is None:
            return Fault(f"{when}, but {server.id} had no parent yet.",
                         "Which server reported too early, and which neighbour had it not yet heard from?")
    for server in world.servers[1:]:
        if server.id not in known:
            return Fault(f"{when}. At that point, nothing from {server.id} had reached it, even through other servers.",
                         f"How could {root} know that {server.id} has a parent, if messages may be slow?")
    return None


def _no_tree(world: World, root: str, senders: dict[str, list[str]]) -> Fault | None:
    parents: dict[str, Any] = {server.id: getattr(server, "parent", None) for server in world.servers}
    if parents[root] != root:
        return Fault(f"The root {root} must be its own parent, but its `parent` is {parents[root]!r}.",
                     "Where does your class set `parent`, and does it still call `super().on_start()`?")
    for name, parent in parents.items():
        if parent is None:
            return Fault(f"At the end, {name} has no parent.",
                         f"What should {name} remember when its first wave arrives?" if senders[name] else
                         f"Which server should have sent the wave to {name}?")
        if name != root and parent not in senders[name]:
            return Fault(f"{name}'s `parent` is {parent!r}, which is not a neighbour that has sent it a message.",
                         f"From which server did {name} receive its first wave?")
    for name in parents:
        way = [name]
        while way[-1] != root and way[-1] not in way[:-1]:
            way.append(parents[way[-1]])
        if way[-1] != root:
            return Fault(f"The parents form a cycle and never lead to {root}: {' → '.join(way)}.",
                         "Which of the waves that a server receives should determine its parent?")
    return None


def _never_done(trace: Trace, world: World, senders: dict[str, list[str]]) -> Fault:
    """Follows the missing reports down the tree, to a server that has heard from all its children."""
    root = name = trace.servers[0]
    while silent := [s.id for s in world.servers[1:] if s.parent == name and s.id not in senders[name]]:
        name = silent[0]
    got = ", ".join(f"{m.type} from {m.source}" for m in trace.messages if m.target == name) or "nothing"
    facts = f"All messages have arrived, but {root} has not set `done`.\n{name} received: {got}."
    if name == root:
        return Fault(facts, f"After which of these messages should {root} set `self.done = True`?")
    return Fault(f"{facts} It sent nothing to its parent {world.nodes[name].parent}.",
                 f"{name} will not receive any more messages. How can it tell that it has waited long enough?")
