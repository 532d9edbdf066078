"""The words that are true of every class: which message or timer it handled, and which values changed."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..gloss import gloss, message_name
from ..scene import NodeScene, changed_state
from ..words import Kind, Said, as_written, in_words, say, shorten, timer_names
from .teller import Facts

SERIAL = re.compile(r" \((?:request|operation|exchange) \{\w+\}\)")     # it only matches a reply with its request
COUNTS = frozenset({"sent_messages", "sent_bytes", "logged"})  # what changes with every message is no news


def tell_plainly(facts: Facts, event: Event, node: NodeScene, values: bool = True) -> Said | None:
    """Tells changes of any attribute, without reading a meaning into its name."""
    changed = [name for name in changed_state(event) if name not in COUNTS & node.declared]
    answers = [record for record in facts.sent_in.get(event.id, []) if record.fields.get("result") is not None]
    if known := bool(changed and (node.fields.keys() - COUNTS or not values)):
        changed = []  # what matters in a known protocol has its own sentence, and the rest is bookkeeping
    kind = Kind.TIMER if event.kind == "timer" else Kind.ARRIVAL
    headline: tuple[str, ...]
    if event.kind == "timer":
        named = [f"{node.id}'s {name} timer expires" for name in timer_names(event.detail)]
        headline = (*named, f"{node.id}'s timer expires")
    else:
        record = facts.reading.messages[event.message or 0]
        headline = (
            f"{node.id} receives its own `{message_name(record)}`" if record.source == node.id else
            f"{node.id} receives `{message_name(record)}` from {record.source}",
            f"{node.id} receives `{message_name(record)}`",
            f"{node.id} hears from {record.source}",
        )
    if changed:
        old, write = facts.state_before.get(node.id, {}), in_words if node.shown_as else _written
        became = listed([_became(name, old.get(name), node.state[name], 24, write) for name in changed])
        few = _became(changed[0], old.get(changed[0]), node.state[changed[0]], 40, write)
        return say(headline, (f"Now {became}.", f"Now {few}."), kind)
    if known and answers:
        result = shorten(in_words(answers[0].fields["result"]), 24)
        return say(headline, f"It replies `{result}` to {answers[0].target} in this step.", kind)
    if event.kind == "deliver":
        if "election" in node.shown_as and record.fields.get("entries") == []:
            # A user's message of another type may happen to have such a field.
            is_rafts = record.type == "AppendEntries" or record.source not in facts.wording.users_nodes
            if is_rafts and record.source not in facts.wording.own_words:
                return say(headline, "It is a heartbeat, which carries no entries.", kind)
        template = SERIAL.sub("", facts.templates.get(record.type, ""))
        if record.source == node.id:
            template = template.replace("{source} asks {target} ", "{source} asks itself ")
        return say(headline, gloss(record, template, record.source in facts.plain_senders), kind)
    sends = facts.sends(event, node.id)
    return say(headline, sends, kind) if sends else None


def _became(name: str, was: Any, now: Any, most: int, write: Callable[[Any], str]) -> str:
    """What a shown field is now; of a table or list that was not empty, what has come or gone."""
    come: Any
    name, come, gone = name.replace("_", " "), None, None
    if was and isinstance(was, dict) and isinstance(now, dict):
        come = {key: item for key, item in now.items() if key not in was or was[key] != item}
        gone = [key for key in was if key not in now]
        tables = [key for key, item in come.items() if isinstance(item, dict)]
        if "@" in now and tables:  # the whole table would be cut before its new item
            return _became(f"{name}.{tables[0]}", was.get(tables[0]), now[tables[0]], most, write)
    elif was and isinstance(was, list) and isinstance(now, list):
        places = [place for place, (old, new) in enumerate(zip(was, now)) if old != new]
        if len(was) == len(now) and len(places) == 1 and isinstance(now[places[0]], list):
            return _became(f"{name}[{places[0]}]", was[places[0]], now[places[0]], most, write)
        come, gone = ([item for item in these if item not in others] for these, others in ((now, was), (was, now)))
    if now is None:
        return f"`{as_written(name)}` has no value"
    verb, change = "is", None
    if come and not gone:
        verb, change = "includes", come
    elif gone and not come and now:
        verb, change = "no longer includes", gone
    value = _items(change) if change else now
    if len(write(value)) > most and isinstance(now, list) and len(now) > 1:
        return f"`{as_written(name)}` has {len(now)} items"
    if isinstance(change, list) and len(write(value)) <= most:  # in brackets, several items would read as one
        items = listed([f"`{write(item)}`" for item in change])
        return f"`{as_written(name)}` {verb} {items}"
    return f"`{as_written(name)}` {verb} `{shorten(write(value), most)}`"


def _written(value: Any) -> str:
    """A value of unknown meaning inside a sentence, where a table needs no braces."""
    if value in ([], {}):
        return "nothing"
    return as_written(value)[1:-1] if isinstance(value, dict) and "@" not in value else as_written(value)


def _items(found: Any) -> Any:
    return found[0] if isinstance(found, list) and len(found) == 1 else found
