"""Evaluates properties on a trace: what must always hold, what must happen once, and what must hold in the end."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from math import ceil
from types import CodeType, GeneratorType
from typing import Any, NamedTuple

from dslab.sim import ScheduleError, Trace, Violation, World
from dslab.sim.errors import NotRecorded
from dslab.sim.properties import RESERVED, Judged, named_apart, not_recorded, set_own
from dslab.sim.records import records_of

from .clock import ClockedWorld, Tick, moments, needs_an_event
from .liveness.end_of_faults import Calm

HELD, VIOLATED, NOT_YET, REACHED, NOT_EVALUABLE = "held", "violated", "not yet", "reached", "not evaluable"
AFTER_FAULTS = "after faults"
FLICKERS = "The goal holds only intermittently"
RELAPSES = 3        # a goal that is lost so often after the system's patience has run out is violated
LASTING_SHARE = 5   # a goal must have held for at least this fraction of the patience

_Decision = tuple[str, int, int, Violation | None]      # the last fields of a Verdict


class Verdict(NamedTuple):
    """The result of checking one property.

    Attributes:
        name: the name of the property's function.
        title, sentence: the property's short title, and a sentence that says what it demands.
        kind: "always", "eventually" or "after faults".
        status: "held", "violated", "not yet", "reached" or "not evaluable".
        event: the id of the event that decided the status, or None.
        time_us: the time of that event in microseconds. If the property failed later, merely because time had passed,
            it is the time of the failure instead.
        violation: what went wrong, or None. Its `text` also explains why a property is "not evaluable", or why an
            "after faults" goal is "not yet" decided.
    """

    name: str
    title: str
    sentence: str
    kind: str
    status: str
    event: int | None = None
    time_us: int | None = None
    violation: Violation | None = None


class _TraceVerdict(Verdict):
    """A verdict among the results of `check_trace`. It is true only if its property has held or was reached."""

    def __bool__(self) -> bool:
        return self.status in (HELD, REACHED)

    def __repr__(self) -> str:
        return repr(Verdict(*self))


class _Verdicts(list[Verdict]):
    """The result of `check_trace`. It is true only if something was checked and every verdict has passed."""

    def __bool__(self) -> bool:
        return len(self) > 0 and all(self)


def check_trace(trace: Trace, always: Sequence[Callable[..., Any]] | None = None,
                eventually: Sequence[Callable[..., Any]] | None = None, *, to_first: bool = False,
                after_faults: Sequence[Callable[..., Any]] | None = None) -> list[Verdict]:
    """Checks each property in every state of a trace, and returns the verdicts.

    If you pass none of `always`, `eventually` and `after_faults`, the properties of the system that ran are checked.

    Time passes even when nothing happens, so a property that reads `world.time_us` is also checked between events and
    at the end of the run. These extra checks happen every 50 ms, or less often if nothing happens for a long time. In
    them, `world.changed` is None, and a property that raises an error because of that None is skipped for that moment.

    The status of a goal in `after_faults` depends on the system's `patience`, a time in ms:

    - It is "held" if `patience` ms have passed since the schedule's last action, and the goal has been true for the
      last fifth of that time. If the goal became false again after the faults, it must also have been true for twice
      as long as it ever was before.
    - It is "violated" if it has been false for the last `patience` ms, all of them after the last action, or if it
      becomes false three times after `patience` has run out.
    - It is "not yet" otherwise, and while a fault lasts. A run in which nothing more can happen is judged at once.

    A `Network` with `loss` keeps dropping messages after the other faults have ended, so there a goal may become false
    once per lost message, provided that it becomes true again.

    Args:
        trace: the run to check. For a run that ended with an error, pass `error.trace`.
        always: safety properties, which take a `World` and return None, or else a `Violation` or a sentence.
        eventually: goals, which take a `World` and return True once they are reached.
        to_first: True stops at the first event that violates a property.
        after_faults: goals that must hold once the faults have ended.

    Returns:
        A list with one `Verdict` per property, in order. A verdict's `status` is "held", "violated", "not yet",
        "reached" or "not evaluable", and its `violation` describes the first violation, if there is one. A verdict is
        true only if its status is "held" or "reached", and the list only if all its verdicts are true.

    Raises:
        ScheduleError: you passed no property and the trace has none, as when it was read from a file.

    Example:
        >>> from dslab import check_trace, raft, simulate
        >>> verdicts = check_trace(simulate(raft.cluster(3), seed=1, until=1_000))
        >>> verdicts[0].title, verdicts[0].status
        ('Election Safety', 'held')
    """
    if always is None and eventually is None and after_faults is None:
        always, eventually = trace.always, trace.eventually
        after_faults = trace.source.after_faults if trace.source else ()
        if not always and not eventually and not after_faults:
            raise ScheduleError("there is nothing to judge: the system had no properties, or the trace was read from a "
                                "file, which does not store them; pass them explicitly, as in check_trace(trace, "
                                "system.always)")
    verdicts = verdicts_on(trace, always or (), eventually or (), to_first=to_first, after_faults=after_faults or ())
    return _Verdicts(_TraceVerdict(*verdict) for verdict in verdicts)


def verdicts_on(trace: Trace, always: Sequence[Callable[..., Any]] = (), eventually: Sequence[Callable[..., Any]] = (),
                *, to_first: bool = False, after_faults: Sequence[Callable[..., Any]] = ()) -> list[Verdict]:
    """Returns the verdicts of `check_trace` as plain records, for code that hands on "a violation or None".

    Such a violation must be true, or `assert not found.verdict` would pass on a failure.
    """
    always, eventually, after_faults = named_apart(always, eventually, after_faults)
    verdicts = _judge_states(trace, always, eventually, to_first)
    if after_faults:
        calm = Calm(trace)
        verdicts += [_judge_recovery(trace, goal, calm) for goal in after_faults]
    return verdicts


def _judge_states(trace: Trace, always: Sequence[Callable[..., Any]], eventually: Sequence[Callable[..., Any]],
                  to_first: bool) -> list[Verdict]:
    pending: list[tuple[int, Any, dict[Any, Any]]] = [(i, prop, {}) for i, prop in enumerate([*always, *eventually])]
    decided: dict[int, _Decision] = {}
    early: dict[int, _Decision] = {}
    begun: dict[str, None] = {}                 # servers that have shown something
    for world in _readable(trace):
        asked = pending
        if isinstance(world, Tick):
            asked = [entry for entry in pending if id(entry[2]) in world._clock_readers]
        elif len(begun) < len(trace.servers) and world.changed.id in trace.servers:
            begun[world.changed.id] = None
        for i, prop, world.memory in asked:
            try:
                found = prop(world)
                if early:
                    early.pop(i, None)
                if found is None:
                    continue
                outcome = outcome_of(prop, i < len(always), found)
            except (Exception, SystemExit) as error:   # a property may ask for what this protocol does not show
                if needs_an_event(world, error):
                    continue
                early.pop(i, None)
                outcome = outcome_of_error(prop, i < len(always), error)
                if outcome and isinstance(error, AttributeError) and len(begun) < len(trace.servers):
                    early[i] = NOT_EVALUABLE, world.event, world._time_us, outcome[1]   # a server has yet to start
                    outcome = None
            if outcome is not None:
                decided[i] = outcome[0], world.event, world._time_us, outcome[1]
                pending = [one for one in pending if one[0] != i]
        if not pending or to_first and decided and any(status == VIOLATED for status, *_ in decided.values()):
            break
    return _verdicts(always, eventually, decided | early)


class _Relapse(NamedTuple):
    """A moment of the calm at which a goal was lost, with what it returned, and for how long it had held."""

    event: int
    time_us: int
    found: Any
    held_us: int


def _follow_goal(trace: Trace, goal: Callable[..., Any], from_us: int) -> tuple[Any, bool, int, list[_Relapse]]:
    """Returns a goal's last answer, whether it holds, since when in the calm that is so, and its relapses."""
    found: Any = False
    holds, since_us, relapses = False, from_us, []
    for world in _readable(trace):
        held = holds
        try:
            found = goal(world)
            holds = has_recovered(found)
        except (Exception, SystemExit) as error:       # it counts only at the end: an empty log has no last entry
            if not needs_an_event(world, error):
                found, holds = error, False
        if holds != held and world._time_us > from_us:
            if held:
                relapses.append(_Relapse(world.event, world._time_us, found, world._time_us - since_us))
            since_us = world._time_us
    return found, holds, since_us, relapses


def _judge_recovery(trace: Trace, goal: Callable[..., Any], calm: Calm) -> Verdict:
    words = goal.__name__, title_of(goal), sentence_of(goal), AFTER_FAULTS
    found, holds, since_us, relapses = _follow_goal(trace, goal, calm.from_us)
    event, time_us = (len(trace) - 1, trace.events[-1].time_us) if len(trace) else (None, None)
    if isinstance(found, BaseException) and (outcome := outcome_of_error(goal, False, found)):
        return Verdict(*words, NOT_EVALUABLE, event, time_us, outcome[1])
    if calm.obstacle:
        return Verdict(*words, NOT_YET, violation=Violation(f"the faults have not ended: {calm.obstacle}"))
    # A network that always loses messages is never calm, and each loss may upset a right system.
    recurs = hasattr(goal, "recurs") or 0 < len(relapses) <= calm.losses
    due_us = calm.from_us + calm.patience_us
    # A goal must outlast its earlier spells, or the run may just have ended in one more of them.
    lasting_us = max([calm.patience_us // LASTING_SHARE, *(2 * relapse.held_us for relapse in relapses)])
    needed_us = max(due_us, since_us + (0 if recurs else lasting_us)) if holds else calm.deadline_us(since_us)
    is_decided = trace.until_us >= needed_us or calm.final
    late = [relapse for relapse in relapses if relapse.time_us > due_us]
    if not is_decided and (len(late) < RELAPSES or trace.until_us < calm.deadline_us(calm.from_us)):
        return Verdict(*words, NOT_YET, violation=Violation(
            f"the run is too short to tell; extend it to {ceil(needed_us / 1000):,} ms or later"))
    if (is_decided and holds) or (not is_decided and recurs):
        return Verdict(*words, HELD, event, time_us)
    if calm.final:
        ending = ", and nothing more can happen"
    elif is_decided:
        ending = f" after {(trace.until_us - since_us) // 1000:,} ms without a new fault"
    else:
        event, time_us, found, _ = late[-1]
        ending = (f". {FLICKERS}: it stopped holding {len(relapses):,} times in "
                  f"{(trace.until_us - calm.from_us) // 1000:,} ms without a new fault")
    why = _as_violation(_asserted(found) if isinstance(found, AssertionError) else found, "the goal does not hold")
    text = why.text.rstrip(".") + ending
    if calm.faulty:
        text += f" ({_advice_on_faulty(calm, goal)})"
    return Verdict(*words, VIOLATED, event, time_us, why._replace(text=text))


def _reads_status(code: object) -> bool:
    """Whether some code, or a comprehension or function inside it, reads an attribute called `status`."""
    return isinstance(code, CodeType) and ("status" in code.co_names or any(map(_reads_status, code.co_consts)))


def _advice_on_faulty(calm: Calm, goal: Callable[..., Any]) -> str:
    """Says what to do if a goal fails only because some servers stay faulty."""
    advice = [calm.faulty_text]
    # This comes first, because a lower `tolerates` would also hide the bugs that need a crash.
    if calm.down and not _reads_status(getattr(goal, "__code__", None)):
        advice.append('if your goal includes crashed servers, limit it to those with status == "up"')
    advice.append(f"if the system need not survive that fault, set tolerates={len(calm.faulty) - 1}")
    return "; ".join(advice)


def is_stall(verdict: Verdict) -> bool:
    """Whether a goal of `after_faults` has stayed false, unlike one that comes and goes."""
    flickers = verdict.violation is not None and FLICKERS in verdict.violation.text
    return verdict.kind == AFTER_FAULTS and verdict.status == VIOLATED and not flickers


def stalled_since_us(trace: Trace, goal: Callable[..., Any]) -> int:
    """Returns when progress ended, in a run that violates this goal of `after_faults`.

    That is the last event if nothing more can happen. Otherwise it is the first of these that exists and lies well
    before the end: the last change in what the goal returns, the moment when it last became false, the last change
    of a node's state, and the last action.
    """
    calm = Calm(trace)
    if calm.final:
        return int(trace.events[-1].time_us)
    complaint: str | None = None        # None while the goal holds
    complaint_us = false_us = state_us = 0
    patches = records_of(trace).patches
    for world in _readable(trace):
        if isinstance(world, Tick):
            continue
        previous, complaint = complaint, _complaint(goal, world)
        if complaint != previous:
            complaint_us = world.time_us
        if previous is None:
            false_us = world.time_us
        if any(not change[0].startswith("@") for change in patches.get(world.event, ())):    # "@" is a timer
            state_us = world.time_us
    late_us = max(calm.from_us, false_us, trace.until_us - calm.patience_us // 2)
    return next((us for us in (complaint_us, false_us, state_us) if 0 < us <= late_us), calm.from_us)


def _complaint(goal: Callable[..., Any], world: World) -> str | None:
    try:
        found = goal(world)
        return None if has_recovered(found) else _as_violation(found, "").text
    except (Exception, SystemExit) as error:
        return str(error)


def _verdicts(always: Sequence[Callable[..., Any]], eventually: Sequence[Callable[..., Any]],
              decided: dict[int, _Decision]) -> list[Verdict]:
    verdicts = []
    for i, prop in enumerate([*always, *eventually]):
        kind = "always" if i < len(always) else "eventually"
        decision = decided.get(i, (HELD if kind == "always" else NOT_YET, None, None, None))
        words = prop.__name__, title_of(prop), sentence_of(prop)
        verdicts.append(Verdict(*words, kind, *decision))
    return verdicts


def _readable(trace: Trace) -> Iterator[ClockedWorld]:
    """The `moments` of a trace, in which no property can read what the trace does not have."""
    missing: dict[int, list[tuple[str, str, str, bool]]] = {}
    for saved, table in ((True, trace.unsaved), (False, trace.unrecorded)):
        for (node, field), (event, kind) in table.items():
            missing.setdefault(event, []).append((node, field, kind, saved))
    world = ClockedWorld(trace.servers, trace.clients)
    for node, unshown in trace.unshown.items():
        world.nodes[node].__class__, world.nodes[node]._unshown = Judged, unshown
        for name in RESERVED.intersection(unshown):
            set_own(world.nodes[node], name)
    return moments(trace, world, _marked(trace.replay(world), missing) if missing else trace.replay(world))


def _marked(worlds: Iterator[World], missing: dict[int, list[tuple[str, str, str, bool]]]) -> Iterator[World]:
    for world in worlds:
        for node, *about in missing.get(world.event, ()):
            world.changed = world.nodes[node]
            not_recorded(world.changed, *about)  # type: ignore[arg-type]
        yield world


def first_violation(trace: Trace, always: Sequence[Callable[..., Any]]) -> Verdict | None:
    """The verdict on the property that is violated first, or None."""
    broken = [v for v in verdicts_on(trace, always, to_first=True) if v.status == VIOLATED]
    return min(broken, key=lambda v: v.event or 0) if broken else None


def title_of(prop: Callable[..., Any]) -> str:
    """The few words on a property's chip: its `title`, or its name in words."""
    return getattr(prop, "title", None) or prop.__name__.replace("_", " ").capitalize()


def sentence_of(prop: Callable[..., Any]) -> str:
    """What a property demands: the first line of its docstring."""
    return (prop.__doc__ or title_of(prop)).strip().splitlines()[0]


def outcome_of(prop: Callable[..., Any], always: bool, found: Any) -> tuple[str, Violation | None] | None:
    """What it means that a safety property (`always`) or a goal has returned this, or None while nothing is decided.

    Raises:
        NotRecorded: a goal has returned truth values that it has yet to combine, which Python takes for true.
    """
    if always:
        if found is None or found is True:
            return None
        return _broken(prop, found)
    if isinstance(found, GeneratorType) or (type(found) in (list, tuple) and any(item is False for item in found)):
        raise NotRecorded(f"it returns a {type(found).__name__}, which counts as true whatever it contains; make it "
                          "return True or False, for example with all(...) or any(...)")
    return None if _says_no(found) else (REACHED, None)


def _broken(prop: Callable[..., Any], found: Any) -> tuple[str, Violation] | None:
    """What a safety property has found. A value such as `[]` may have been meant as a pass, so the text names it."""
    text = f"{title_of(prop)}: violated"
    if type(found).__name__ in ("bool", "bool_"):       # NumPy has its own
        return None if found else (VIOLATED, Violation(text))
    what = repr(found) if isinstance(found, str | int) else f"a {type(found).__name__}"
    text += (f", because it returns {what}. Make it return None if the property holds, and an explanatory string "
             "otherwise")
    return VIOLATED, Violation(text) if what == "''" else _as_violation(found, text)


def has_recovered(found: Any) -> bool:
    """Whether a goal of `after_faults` holds, given what it has returned.

    Raises:
        NotRecorded: that could mean yes or no. None is yes from a safety property, and no from a search for a leader.
            A name or a list may be that of leaders as well as of laggards.
    """
    if found is not None and _says_no(found):
        return False
    if type(found).__name__ not in ("bool", "bool_"):       # NumPy has its own
        what = repr(found) if isinstance(found, str | int | None) else f"a {type(found).__name__}"
        raise NotRecorded(f"it returns {what}, which could mean yes or no; make it return True if its goal holds, and "
                          "False or an explanatory string otherwise")
    return True


def _says_no(found: Any) -> bool:
    """A sentence says why a goal is not reached. A single word is a value, as in `return server.leader`."""
    return not found or isinstance(found, Violation) or isinstance(found, str) and " " in found


def outcome_of_error(prop: Callable[..., Any], always: bool, error: BaseException) -> tuple[str, Violation] | None:
    """What it means that a property has raised this. A failed `assert` counts as if its message had been returned."""
    if not isinstance(error, AssertionError):
        return NOT_EVALUABLE, Violation(_why(prop, error))
    return (VIOLATED, _as_violation(_asserted(error), f"{title_of(prop)}: violated")) if always else None


def _asserted(error: AssertionError) -> Violation | str | None:
    if error.args and isinstance(error.args[0], Violation):
        return error.args[0]
    return str(error).partition("\n")[0] or None        # pytest adds lines of its own


def _as_violation(found: Any, otherwise: str) -> Violation:
    """A Violation of plain texts, whatever a property returned."""
    if not isinstance(found, Violation):
        return Violation(found if isinstance(found, str) else otherwise)
    text, nodes, index, expected, seen = found
    index = index if isinstance(index, int) else None
    return Violation(str(text), tuple(str(getattr(node, "id", node)) for node in nodes), index,
                     None if expected is None else str(expected), None if seen is None else str(seen))


def _why(prop: Callable[..., Any], error: BaseException) -> str:
    if isinstance(error, NotRecorded):
        return f"{prop.__name__} cannot be judged, because {error}"
    if isinstance(error, AttributeError) and isinstance(error.obj, str):
        return (f"{prop.__name__} reads {error.name!r} from {error.obj!r}, which is only a name; loop over "
                "world.servers to get the nodes themselves")
    if isinstance(error, AttributeError) and isinstance(error.obj, World):
        return (f"{prop.__name__} reads world.{error.name}, but a World has only the state of its `nodes`, `servers` "
                "and `clients`, and the `history`. To check messages, make the nodes record them in an attribute, or "
                "read trace.messages after a run")
    if isinstance(error, AttributeError) and error.name:
        return f"{prop.__name__} needs the attribute {error.name!r}, which a node does not show"
    return f"{prop.__name__} failed: {type(error).__name__}: {error}"
