"""Rewrites a lab's actions on numbered messages as plans, so that a clicked run can test other people's code."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import combinations, islice
from typing import Any

from dslab.check.exercises.printed import captured
from dslab.sim import DslabError, MessageRecord, System, Trace, simulate
from dslab.sim.case import Case
from dslab.sim.plans import PLANS, plan_hits
from dslab.sim.schedule import Action, check_schedule, to_us, whole_ms
from dslab.sim.user_warnings import warn_user

MOVES = ("hold", "delay", "deliver_now")  # the events that change when a message arrives
HANDLED = ("deliver", "timer", "request", "crash", "restart")
MOST_ATTEMPTS = 64  # each is one run


def portable_schedule(system: System, trace: Trace) -> list[Action]:
    """Returns a run's schedule with every message named by link, type and rank.

    Warns if some node would then see other events than in the run, or see them in another order.
    """
    if not any("message" in action for action in trace.schedule):
        return check_schedule(trace.schedule)
    plain, expected = _Rewriter(trace).schedule(), experiences(trace)
    for schedule in islice(_with_holds(plain), MOST_ATTEMPTS):
        case = Case("attempt", "", schedule, trace.until_us / 1000, seed=trace.seed)
        if experiences(replay(system, case, budget=10_000 + 2 * len(trace))) == expected:
            return check_schedule(schedule)
    warn_user(
        "this case does not reproduce the lab's run exactly, probably because a moved message arrives at the same "
        "instant as another one. Watch it with Lab(system, seed=case.seed, schedule=case.schedule). If the difference "
        "matters, move that message by a millisecond."
    )
    return plain


def _with_holds(schedule: list[Action]) -> Iterator[list[Action]]:
    """Yields a schedule with `hold` on none of its delays and copies, then on one, on all, on two, and so on.

    Clicks can carry a message past a cut or break its link's order. A case should do that only where the run depends
    on it, because it may violate the protocol's assumptions.
    """
    timed = [place for place, action in enumerate(schedule) if action["do"] in ("delay_next", "duplicate_next")]
    for size in dict.fromkeys([0, 1, len(timed), *range(len(timed))]):
        for held in combinations(timed, size):
            for early in (False, True) if held else (False,):
                yield [_held(action, early) if place in held else action for place, action in enumerate(schedule)]


def _held(plan: Action, early: bool) -> Action:
    """A held message arrives last in its instant, so it needs a microsecond's head start to come first."""
    if early and plan.get("latency"):
        return plan | {"hold": True, "latency": whole_ms(plan["latency"] - 0.001)}
    return plan | {"hold": True}


class _Rewriter:
    """Describes what became of each clicked message, however many clicks that took."""

    def __init__(self, trace: Trace) -> None:
        self._trace, self._events, self._messages = trace, list(trace.events), list(trace.messages)
        self._kept = [action for action in trace.schedule if "message" not in action]
        effective = [event for event in self._events if isinstance(event.detail, dict) and "message" in event.detail]
        self._moved = {event.detail["message"] for event in effective if event.kind in MOVES}
        self._dropped = {event.message for event in self._events if (event.kind, event.detail) == ("drop", "action")}
        copied = {event.detail["message"] for event in effective if event.kind == "duplicate"}
        # An action that came when its message was not in flight had no effect, so it is left out.
        named = {action["message"] for action in trace.schedule if "message" in action}
        self._clicked = named & (self._moved | self._dropped | copied)

    def schedule(self) -> list[Action]:
        families: dict[int, list[MessageRecord]] = {}
        for message in self._messages:
            families.setdefault(self._original(message).id, []).append(message)
        places: list[list[Action]] = [[action] for action in self._kept]
        hits = plan_hits(self._kept, self._trace)
        for number in sorted({self._original(self._messages[clicked]).id for clicked in self._clicked}):
            old = {position: self._kept[position] for position, hit in hits.items() if hit == number}
            was_delayed = any(action["do"] == "delay_next" for action in old.values())
            name, plans = self._name(self._messages[number]), self._plans(families[number], was_delayed)
            for position, action in old.items():
                places[position] = []
                if action["do"] != "duplicate_next":  # other plans may be queuing behind it, so its place stays taken
                    old_name = {key: value for key, value in action.items() if key in name}
                    places[position].append(old_name | plans.pop(0))
            places.append([name | plan for plan in plans])
        return check_schedule([action for place in places for action in place])

    def _original(self, message: MessageRecord) -> MessageRecord:
        return message if message.copy_of is None else self._original(self._messages[message.copy_of])

    def _plans(self, family: Sequence[MessageRecord], was_delayed: bool) -> list[Action]:
        """Returns the verbs and latencies that repeat a message's fate, followed by those that make its copies."""
        original, *copies = family
        made_by_network = [copy for copy in copies if copy.sent_event == original.sent_event]
        plans: list[Action] = []
        if original.id in self._dropped or made_by_network:
            # A plan would apply to the network's own copy too, so both are dropped and copied anew.
            plans, copies = [{"do": "drop_next"}], list(family)
        elif original.id in self._moved or was_delayed:
            plans = [{"do": "delay_next", "latency": self._latency(original)}]
        for copy in copies:
            if copy.id not in self._dropped:
                is_with_original = not plans and self._latency(copy) == self._latency(original)
                plans.append({"do": "duplicate_next", "latency": None if is_with_original else self._latency(copy)})
        return plans

    def _latency(self, message: MessageRecord) -> float:
        """Returns the ms from the original's departure to the arrival. A held message outlasts the run."""
        if message.fate == "held" and message.id in self._moved:
            return min(self._trace.until_us // 1000 + 1, 86_400_000)
        return min(whole_ms((message.due_us - self._original(message).sent_us) / 1000), 86_400_000)

    def _name(self, message: MessageRecord) -> Action:
        """Returns a message's link, type and rank, and the time from which its rank counts.

        A low rank survives extra messages, and an early time survives a faster answer. So counting starts at the
        earliest action that gives the lowest rank, but not before the action that led to the message.
        """
        cause = self._events[message.sent_event or 0]
        while cause.cause is not None:
            cause = self._events[cause.cause]
        times = [0, *(action["at"] for action in self._kept if action["do"] not in PLANS)]
        earliest = max(time for time in times if to_us(time) <= cause.time_us)
        kind = message.source, message.target, message.type, None
        alike = [m.sent_us for m in self._messages[: message.id + 1] if (m.source, m.target, m.type, m.copy_of) == kind]
        rank, since = min(
            (sum(sent_us >= to_us(time) for sent_us in alike), time)
            for time in times
            if time >= earliest and to_us(time) <= message.sent_us
        )
        return {"at": since, "source": message.source, "target": message.target, "type": message.type, "rank": rank}


def replay(system: System, case: Case, **options: Any) -> Trace:
    """Runs a case silently, up to the first handler that fails."""
    try:
        with captured():
            return simulate(system, seed=case.seed, schedule=case.schedule, until=case.until, **options)
    except DslabError as error:  # a case may well be about a handler that fails
        if getattr(error, "trace", None) is None:
            raise
        return error.trace


def experiences(trace: Trace) -> dict[str | None, list[Any]]:
    """Returns what happens to each node, in order and without times or message numbers."""
    seen: dict[str | None, list[Any]] = {}
    messages = trace.messages
    for event in trace.events:
        if event.kind in HANDLED:
            message = None if event.message is None else messages[event.message]
            what = (message.source, message.type, message.fields) if message else (event.kind, event.detail)
            seen.setdefault(event.node, []).append(what)
    return seen
