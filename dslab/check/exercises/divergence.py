"""Finds the first step in which the run of an answer differs from the run of a right answer.

A student trusts this hint most, so it is left out unless it is true and uses names from the task. A node class can
list those in `named_in_task`: attributes, types of messages, and timers as "@election". Without that list, every
attribute that both systems show may be named, except the `private` ones. Where a task leaves a choice, the right class
has a function `optional_in_task`, which gets a message and its receiver's state, and returns the names not to blame.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from typing import Any, NamedTuple

from dslab.sim import Event, MessageRecord, System, Trace
from dslab.sim.wording import listed

_MISSING = object()
Choices = Callable[[MessageRecord, Mapping[str, Any]], Collection[str]]


class Difference(NamedTuple):
    """An attribute, timer or type of message, and what a step does with it in each of the two runs."""

    name: str
    mine: str
    right: str
    brief: tuple[str, str] | None = None

    def in_brief(self) -> tuple[str, str]:
        """Returns `mine` and `right` without those fields of a message that do not differ."""
        return self.brief or (self.mine, self.right)


class Divergence(NamedTuple):
    """The first step with another effect than in a right run: its event, its time and cause in words, and how."""

    event: int
    moment: str
    difference: Difference


def limits_of_hint(mine: System, right: System) -> tuple[list[str], Collection[str] | None, Choices | None]:
    """Returns the last three arguments of `first_divergence`, as the classes of two systems declare them."""
    classes = [*mine.classes.values(), *right.classes.values()]
    named = next((cls.named_in_task for cls in classes if hasattr(cls, "named_in_task")), None)
    optional = next((cls.optional_in_task for cls in right.classes.values() if hasattr(cls, "optional_in_task")), None)
    return [attribute for cls in classes for attribute in cls.private], named, optional


def first_divergence(mine: Trace, reference: Trace, private: Collection[str] = (),
                     named: Collection[str] | None = None, optional: Choices | None = None) -> str | None:
    """Returns the result of `find_divergence` in three lines, or None."""
    if (found := find_divergence(mine, reference, private, named, optional)) is None:
        return None
    return (f"{found.moment}\nWith your answer:      {found.difference.mine}.\n"
            f"With a correct answer: {found.difference.right}.")


def find_divergence(mine: Trace, reference: Trace, private: Collection[str] = (),
                    named: Collection[str] | None = None, optional: Choices | None = None) -> Divergence | None:
    """Returns the first event with another effect than in the reference, or None if there is none to tell.

    Runs whose timers were drawn differently soon differ in every time, so the comparison ends there.

    Args:
        mine: a run of the system in question.
        reference: a run of the right one with the same seed and schedule.
        private: attributes and fields of messages that each system writes in its own way; they are not compared.
        named: the names that the student knows; None for all.
        optional: the right class's `optional_in_task`.
    """
    left_out = {*private, *(_attributes(mine) ^ _attributes(reference))}
    my_sent, right_sent = _sent(mine, private), _sent(reference, private)
    for here, there in zip(mine.events, reference.events):
        if here[:6] != there[:6]:
            return None
        found = [*_changes(mine, reference, here, left_out), *_timers(here, there)]
        sent, expected = my_sent.get(here.id, []), right_sent.get(here.id, [])
        if sent and not expected and _may_wait_for_disk(reference, there):
            found += _sent_too_early(sent, right_sent.get(_write_after(reference, there), []))
        elif sent or (expected and not _may_wait_for_disk(mine, here)):
            found += _messages(sent, expected)
            # Whatever else a node does with a message that it should have refused is only a consequence.
            accepting = _wrong_acceptances(sent, expected)
            found.sort(key=lambda difference: difference.name not in accepting)
        for one in found:
            if (named is None or one.name in named) and one.name not in _choices(reference, there, optional):
                return Divergence(here.id, _moment(mine, here), one)
        if found or len(sent) != len(expected):
            return None  # any later difference may only be a consequence of this one
    return None


def _choices(trace: Trace, event: Event, optional: Choices | None) -> Collection[str]:
    """Returns the names in which right answers may differ at this event."""
    if optional is None or event.node is None or event.node not in trace.servers:
        return ()
    first = (event.cause or 0) if event.kind == "write" else event.id     # a write sends what earlier steps held back
    return [name for step in trace.events[first:event.id + 1]
            if step.node == event.node and step.kind == "deliver" and step.message is not None
            for name in optional(trace.messages[step.message], trace.state_at(step.id - 1)[event.node])]


def first_change(old: Trace, new: Trace) -> tuple[float, list[str]]:
    """Returns when the runs of two versions of an answer first differ, in ms, and lines that say how."""
    left_out = _attributes(old) ^ _attributes(new)
    old_sent, new_sent = _sent(old, ()), _sent(new, ())
    for before, now in zip(old.events, new.events):
        ms = min(before.time_us, now.time_us) / 1000
        if before[:7] != now[:7]:
            return ms, ["The first difference is in what happens next.",
                        f"  Old run: {_moment(old, before)}", f"  New run: {_moment(new, now)}"]
        if len(old) != len(new) and now.id + 1 in (len(old), len(new)):
            break       # an error may have ended this event before its changes were recorded
        found = [*_changes(old, new, before, left_out), *_timers(before, now),
                 *_messages(old_sent.get(before.id, []), new_sent.get(now.id, [])), *_delays(before, now)]
        if found:
            return ms, [f"The first difference: {_moment(new, now)}",
                        f"  Old run: {found[0].mine}.", f"  New run: {found[0].right}."]
    if len(old) == len(new):
        return 0, ["Both runs have the same messages, timers and displayed values. An edit takes effect only after you "
                   "run its cell or save its file."]
    which, shorter = ("old", old) if len(old) < len(new) else ("new", new)
    ms = shorter.events[-1].time_us / 1000
    return ms, [f"The runs are identical until the last event of the {which} one, at {int(ms)} ms."]


def _moment(trace: Trace, event: Event) -> str:
    what = occasion(trace, event, otherwise=f"has an event of type `{event.kind}`")
    return f"At {event.time_us // 1000} ms, {what}."


def _delays(here: Event, there: Event) -> Iterator[Difference]:
    """The timers that both events start, but for different times."""
    mine, other = ({change[0]: (change[1][1] - change[1][0]) / 1000 for change in event.patch
                    if change[0].startswith("@") and change[1]} for event in (here, there))
    for name, delay in mine.items():
        if other.get(name, delay) != delay:
            old, new = (f"the `{name[1:]}` timer is set to {run[name]:g} ms" for run in (mine, other))
            yield Difference(name, old, new)


def occasion(trace: Trace, event: Event, otherwise: str = "takes a step", with_fields: bool = True) -> str:
    """What starts a step, in words. `otherwise` follows the node's name if the event is of no usual kind."""
    if event.kind == "deliver" and event.message is not None:
        m = trace.messages[event.message]
        received = message_text(m) if with_fields else f"`{m.type}`"
        return f"{event.node} receives {received} from {m.source}"
    if event.kind == "timer":
        return f"{event.node}'s {event.detail} timer expires"
    verbs = {"start": "starts", "restart": "restarts", "join": "joins", "write": "finishes writing to its disk"}
    return f"{event.node or 'the system'} {verbs.get(event.kind, otherwise)}"


def _attributes(trace: Trace) -> set[str]:
    return {change[0] for event in trace.events for change in event.patch}


def _changes(mine: Trace, reference: Trace, event: Event, left_out: Collection[str]) -> Iterator[Difference]:
    """The attributes whose values differ after an event."""
    here, there = ([change for change in run.events[event.id].patch if change[0] not in left_out
                    and not change[0].startswith("@")] for run in (mine, reference))
    if here == there or event.node is None:
        return
    my_state, right_state = (run.state_at(event.id)[event.node] for run in (mine, reference))
    for name in dict.fromkeys(change[0] for change in [*here, *there]):
        place, one, other = name, my_state.get(name, _MISSING), right_state.get(name, _MISSING)
        while one != other and isinstance(one, dict) and isinstance(other, dict):
            key = next(key for key in [*one, *other] if one.get(key, _MISSING) != other.get(key, _MISSING))
            place, one, other = f"{place}[{key!r}]", one.get(key, _MISSING), other.get(key, _MISSING)
        if one != other:
            yield Difference(name, f"`{place}` is then {_show(one)}", f"`{place}` is then {_show(other)}")


def _timers(here: Event, there: Event) -> Iterator[Difference]:
    """The timers that only one of the events starts or stops; when they are due is left to chance."""
    mine, right = ({change[0]: "is not running afterwards" if change[1] is None else "is restarted"
                    for change in event.patch if change[0].startswith("@")} for event in (here, there))
    for name in mine | right:
        if mine.get(name) != right.get(name):
            told, expected = (f"the `{name[1:]}` timer {run.get(name, 'is not changed')}" for run in (mine, right))
            yield Difference(name, told, expected)


def _messages(sent: list[MessageRecord], expected: list[MessageRecord]) -> Iterator[Difference]:
    for source, target, kind in dict.fromkeys((m.source, m.target, m.type) for m in [*sent, *expected]):
        mine, right = ([m for m in run if (m.target, m.type) == (target, kind)] for run in (sent, expected))
        if [m.fields for m in mine] != [m.fields for m in right]:
            whole = [" and ".join(map(message_text, run)) or f"no {kind}" for run in (mine, right)]
            sentences = [f"{source} sends {text} to {target}" for text in whole]
            brief = (_sending(source, target, kind, mine, right), _sending(source, target, kind, right, mine))
            yield Difference(kind, sentences[0], sentences[1], brief)


def _sending(source: str, target: str, kind: str, sent: list[MessageRecord], others: list[MessageRecord]) -> str:
    """Says what one run sends, with only the fields by which it differs from the other run."""
    if not sent:
        return f"{source} does not send `{kind}` to {target}"
    messages = [*sent, *others]
    differing = [name for name, value in sent[0].fields.items() if any(m.fields.get(name) != value for m in messages)]
    contents = [listed(f"{name}={_show(m.fields.get(name))}" for name in differing) for m in sent]
    times = f" {len(sent)} times" if len(sent) > 1 else ""
    fields = f" with {', and then with '.join(contents)}" if differing else ""
    return f"{source} sends `{kind}` to {target}{times}{fields}"


def _wrong_acceptances(sent: list[MessageRecord], expected: list[MessageRecord]) -> set[str]:
    """Returns the types of the messages that say True where the right ones say False."""
    refusals = {(m.target, m.type, name) for m in expected for name, value in m.fields.items() if value is False}
    return {m.type for m in sent for name, value in m.fields.items()
            if value is True and (m.target, m.type, name) in refusals}


def _sent_too_early(sent: list[MessageRecord], after_write: list[MessageRecord]) -> Iterator[Difference]:
    for m in sent:
        if any((m.target, m.type, m.fields) == (later.target, later.type, later.fields) for later in after_write):
            yield Difference(m.type, f"{m.source} sends its {m.type} to {m.target} at once",
                             f"{m.source} sends the same {m.type}, but only after it has written to its disk")


def _write_after(trace: Trace, event: Event) -> int:
    """The event that ends a write which is under way after this event; -1 if there is none."""
    return next((later.id for later in trace.events[event.id + 1:] if later.kind == "write"
                 and later.node == event.node and (later.cause or 0) <= event.id), -1)


def _may_wait_for_disk(trace: Trace, event: Event) -> bool:
    """Whether a write may hold the event's messages back. A crash or the end of the run can hide such a write."""
    following = next((later.kind for later in trace.events[event.id + 1:] if later.node == event.node), None)
    return following in ("crash", None) or _write_after(trace, event) >= 0


def _sent(trace: Trace, private: Collection[str]) -> dict[int | None, list[MessageRecord]]:
    sent: dict[int | None, list[MessageRecord]] = {}
    for message in trace.messages:
        if message.copy_of is None:
            fields = {name: value for name, value in message.fields.items() if name not in private}
            sent.setdefault(message.sent_event, []).append(message._replace(fields=fields))
    return sent


def message_text(m: MessageRecord) -> str:
    """Returns a message with all its fields, written like a call."""
    return f"{m.type}({', '.join(f'{name}={_show(value)}' for name, value in m.fields.items())})"


def _show(value: Any) -> str:
    if isinstance(value, dict) and "command" in value and "term" in value:
        return f"`{value['command']}` from term {value['term']}"
    if isinstance(value, list):
        return "[" + ", ".join(map(_show, value)) + "]"
    return "missing" if value is _MISSING else repr(value)
