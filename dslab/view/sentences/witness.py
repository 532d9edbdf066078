"""Tells the bare facts of a step: what arrived, what changed and what was sent, but never why."""

from __future__ import annotations

from collections.abc import Collection

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..entries import common_prefix, entry_text
from ..gloss import message_name
from ..scene import NodeScene, changed_state
from ..words import Basis, Said, as_written, counted, say, span, timer_names
from .teller import Facts, term_words

_MOST_NAMED = 3  # receivers


def tell_bare_facts(facts: Facts, event: Event, kind: str = "") -> Said:
    """Tell a message or a timer. The sentence has the `kind` of the one that it replaces, so key moments stay."""
    node = facts.scene.nodes[str(event.node)]
    if event.kind == "deliver":
        got = facts.reading.messages[event.message or 0]
        name = _written(got, _flags(got))
        triggers = (f"{node.id} receives `{name}` from {got.source}", f"{node.id} receives `{message_name(got)}`")
        occasion = f"On `{name}` from {got.source}, it"
    else:
        timer = timer_names(event.detail)[-1]
        triggers = (f"{node.id}'s {timer} timer expires", f"{node.id}'s timer expires")
        occasion = f"When its {timer} timer expires, it"
    news = _news(facts, event, node)
    reasons = _sends(facts, event, "It")
    if news:
        reasons = (*_sends(facts, event, occasion), *reasons)
    said = say((*news, *triggers, f"{node.id} takes a step"), reasons, kind)
    said.basis = Basis.BARE
    return said


def _news(facts: Facts, event: Event, node: NodeScene) -> tuple[str, ...]:
    """Return headlines for what has changed, best first. A class's own caption comes before the words of its topic."""
    caption = changed_caption(facts, node)
    if node.id in facts.wording.own_words:
        return caption or _changed_log(facts, event, node)
    return _changed_log(facts, event, node) or _changed_field(facts, event, node) or caption


def changed_caption(facts: Facts, node: NodeScene) -> tuple[str, ...]:
    """Return headlines that quote a node's caption, or none unless this step has changed it."""
    before = facts.wording.parts(node.id, facts.state_before.get(node.id, {})) or []
    now = facts.wording.parts(node.id, node.state) or []
    fresh = [part for part in now if part not in before]
    if not fresh:
        return ()
    return tuple(f"{node.id}: {as_written(', '.join(parts))}" for parts in (now, fresh))


def _changed_log(facts: Facts, event: Event, node: NodeScene) -> tuple[str, ...]:
    changed = changed_state(event)
    old_log = facts.before.get(node.id, {}).get("log")
    if "log" not in changed or "snapshot_index" in changed or not isinstance(old_log, list):
        return ()
    same = common_prefix(event, old_log, node.log)
    verb, entries = ("discards", old_log[same:]) if old_log[same:] else ("appends", node.log[same:])
    first = node.base + same + 1
    if len(entries) > 1:
        return (f"{node.id} {verb} entries {span(first, first + len(entries) - 1)}",)
    if entries:
        return f"{node.id} {verb} `{entry_text(entries[0])}` at index {first}", f"{node.id} {verb} entry {first}"
    return ()


def _changed_field(facts: Facts, event: Event, node: NodeScene) -> tuple[str, ...]:
    old = facts.before.get(node.id, {})
    changed = {name: node.fields[name] for name in changed_state(event) if name in node.fields and name in old}
    in_term = f" in {term_words(node)}" if node.term else ""
    if "role" in changed:
        return (f"{node.id} becomes {as_written(changed['role'])}{in_term}",)
    if "commit_index" in changed:
        return (f"{node.id} sets its commit index to {as_written(changed['commit_index'])}",)
    if changed.get("voted_for") is not None:
        return (f"{node.id} sets `voted_for` to {as_written(changed['voted_for'])}{in_term}",)
    if node.term and not {"term", "view", "epoch"}.isdisjoint(changed):
        return (f"{node.id} moves to {term_words(node)}",)
    return ()


def _sends(facts: Facts, event: Event, subject: str) -> tuple[str, ...]:
    """Return sentences for what a step sends, the most detailed first."""
    sent = facts.sent_in.get(event.id)
    when = ""
    if not sent:
        sent = facts.sent_once_saved(event)
        when = " after saving"
    if not sent:
        return (f"{subject} sends nothing now.",)
    first = sent[0]
    names = list(dict.fromkeys(f"`{message_name(record)}`" for record in sent))
    if len(names) > 1:
        return f"{subject} sends {listed(names)}{when}.", f"{subject} sends {counted(len(sent), 'message')}{when}."
    targets = list(dict.fromkeys(record.target for record in sent))
    receivers = listed(targets) if len(targets) <= _MOST_NAMED else counted(len(targets), "node")
    are_alike = all(record.fields == first.fields for record in sent)
    details: list[Collection[str]] = [first.fields, _flags(first), ()] if are_alike else [()]
    return tuple(f"{subject} sends `{_written(first, fields)}` to {receivers}{when}." for fields in details)


def _flags(record: MessageRecord) -> list[str]:
    return [name for name, value in record.fields.items() if isinstance(value, bool)]


def _written(record: MessageRecord, fields: Collection[str]) -> str:
    # A field without a value is noise, like the `leader` of a `ClientReply` in a protocol that has no leader.
    given = [name for name in fields if record.fields[name] is not None]
    inside = ", ".join(f"{name}={as_written(record.fields[name])}" for name in given)
    return f"{record.type}({inside})" if inside else message_name(record)
