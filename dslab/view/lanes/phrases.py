"""Short words for faults, and for the messages and fields of classes that declare none."""

from __future__ import annotations

from itertools import islice
from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.verbs import NODE_VERBS
from dslab.view.captions import Wording, fill_in
from dslab.view.entries import entry_text
from dslab.view.gloss import type_in_words
from dslab.view.scene import Scene
from dslab.view.sentences.faults import filled, link_changes
from dslab.view.words import in_words, shorten

from .text import one_line

LONGEST_VALUE = 24  # characters
MOST_ITEMS = 4
ENVELOPE = ("msg_id", "in_reply_to")  # of the messages of programs
SELF_EXPLAINING = ("state", "role", "phase", "status", "logged")
BEHAVIOURS = {"silent": "silent", "delay": "slow", "corrupt": "lies", "equivocate": "lies"}


def is_simple(value: Any) -> bool:
    """Whether a value is no collection."""
    return not isinstance(value, (list, dict))


def value_phrase(value: Any) -> str:
    """Returns a value in a few characters. Of a long list, the end is kept."""
    if value is None:
        return "none"
    if isinstance(value, bool):
        return "yes" if value else "no"
    if isinstance(value, list) and len(value) > 1:
        if len(value) > MOST_ITEMS or len(in_words(value)) > LONGEST_VALUE:
            return f"… {value_phrase(value[-1])}"
    elif isinstance(value, dict) and "@" not in value and len(value) > MOST_ITEMS:
        return shorten(in_words(dict(islice(value.items(), MOST_ITEMS))) + " …", LONGEST_VALUE)
    return shorten(in_words(value), LONGEST_VALUE)


def log_commands(log: Any) -> Any:
    """Returns a log's last entries, with each pair (term, command) as its command. `value_phrase` needs no more."""
    if not isinstance(log, list):
        return log
    return [entry_text(entry) if isinstance(entry, list) else entry for entry in log[-MOST_ITEMS - 1 :]]


def result_phrase(result: Any) -> str:
    """Returns what a client gets. Of a transaction as in Spanner, that is the values read or the commit timestamp."""
    if isinstance(result, dict) and result.keys() == {"timestamp", "wrote"}:
        return f"timestamp {value_phrase(result['timestamp'])}"
    if isinstance(result, dict) and result.keys() == {"timestamp", "read"} and isinstance(result["read"], dict):
        return shorten(", ".join(map(result_phrase, result["read"].values())), LONGEST_VALUE)
    return "nothing" if result is None else value_phrase(result)


def field_phrase(name: str, value: Any, before: Any = None) -> str:
    """Returns a field with its value. Of a dict that is too long, only what differs from `before` is kept."""
    name = name.replace("_", " ").strip()
    if isinstance(value, bool):
        return name if value else f"not {name}"
    if name in SELF_EXPLAINING and isinstance(value, (str, list)) and value:
        return value_phrase(value)
    words = value_phrase(value)
    if words.endswith("…") and isinstance(value, dict) and isinstance(before, dict):
        changed = {key: item for key, item in value.items() if key not in before or before[key] != item}
        if 0 < len(changed) < len(value):
            words = f"… {value_phrase(changed)}"
    return f"{name}: {words}"


def message_phrase(record: MessageRecord, wording: Wording, has_log: bool = False) -> tuple[str, bool]:
    """Returns the words on a message, and whether it is routine, as the heartbeat of a sender with Raft's log is."""
    kind = one_line(type_in_words(record.type))
    declared = fill_in(wording.labels.get(record.type, []), record.fields)
    if declared is not None:
        return one_line(declared) or kind, not declared
    if has_log and record.fields.get("entries") == [] and "term" in record.fields:
        return "heartbeat", True
    if record.type in wording.labels:
        return kind, False
    fields = {name: value for name, value in record.fields.items() if value is not None and name not in ENVELOPE}
    if has_log:
        fields |= {name: log_commands(fields[name]) for name in ("log", "entries") if name in fields}
    telling = [name for name in (*(record.forged or ()), "command", "result") if name in fields]
    names = list(dict.fromkeys(telling)) or sorted(fields, key=lambda name: not is_simple(fields[name]))
    values = [
        field_phrase(name, fields[name]) if isinstance(fields[name], bool) else value_phrase(fields[name])
        for name in names[:2]
    ]
    return one_line(f"{kind} {', '.join(values)}") or "message", False


def node_fault(event: Event) -> tuple[str, str, str]:
    """Returns a node fault's two labels, as in `Shown.lane`, and its clause. Other events have empty labels."""
    detail = event.detail if isinstance(event.detail, dict) else {}
    now = afterwards = ""
    if event.kind == "turn_traitor":
        conduct = BEHAVIOURS[detail["behaviour"]]
        if "to" in detail:
            conduct += f" to {', '.join(detail['to'])}"
        return f"Byzantine: {conduct}", conduct, f"{event.node} becomes Byzantine ({conduct})"
    if event.kind == "skew":
        offset = f" {detail['offset']:+g} ms" if detail["offset"] else ""
        rate = f" ×{detail['rate']:g}" if detail["rate"] != 1 else ""
        error = (offset + rate).strip()
        label, state = f"clock {error or 'corrected'}", f"skewed ({error})" if error else "corrected"
        return label, label, f"{event.node}'s clock is {state}"
    if event.kind == "crash" and detail.get("unsent"):
        unsent = ", ".join(dict.fromkeys(detail["unsent"]))
        now, afterwards = f"crashes before sending to {unsent}", f"crashed before sending to {unsent}"
    elif event.kind == "restart" and detail.get("disk") is False:
        now, afterwards = "restarts with an empty disk", "lost its disk"
    elif verb := NODE_VERBS.get(event.kind):
        texts = verb.shown.lane or (verb.happens, verb.happened or verb.happens)
        now, afterwards = (filled(text.removeprefix("{node} "), event) for text in texts)
    return now, afterwards, f"{event.node} is {now}" if event.kind == "turn_loyal" else f"{event.node} {now}"


def partition_sides(scene: Scene) -> list[list[str]]:
    """Returns the sides of the present partition, with the clients that it names."""
    named = {node for group in scene.groups for node in group}
    rest = [node for node in scene.servers if node not in named and node not in scene.services]
    return [side for side in (*scene.groups, rest) if side]


def network_fault(event: Event, scene: Scene) -> tuple[str, str]:
    """Returns the label and the clause for a partition, a heal, or a change of one link."""
    if event.kind == "partition":
        sides = " | ".join(map(" ".join, partition_sides(scene)))
        return f"partition: {sides}", f"the network splits into {sides}"
    if event.kind == "heal":
        return "healed", "the network heals"
    link = " → ".join("all" if event.detail[end] == "*" else event.detail[end] for end in ("source", "target"))
    if event.kind == "link":
        changes = ", ".join(link_changes(event.detail, brief=True)) or "stays the same"
        return f"{link} {changes}", f"the link {link} {changes}"
    if event.kind == "cut":
        return f"cut {link}", f"the link {link} is cut"
    return f"mended {link}", f"the link {link} is restored"
