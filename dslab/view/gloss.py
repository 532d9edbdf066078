"""What a message is: its class, which decides its shape on the stage, and a sentence in plain language."""

from __future__ import annotations

import re
from collections.abc import Callable
from functools import lru_cache
from typing import Any

from dslab.sim import Message, MessageRecord
from dslab.sim.message import TEMPLATE_HEADING
from dslab.sim.records import records_of
from dslab.sim.shown_as import drawing_words

from .scene import Reading, term_of
from .words import as_written, in_words, payload, shorten, without_none

ANSWERS = re.compile(r"(Reply|Response|Result|Ack|Acknowledged?|Answer|Kept|Pong|Prepared)$")
CONSENT = ("ok", "granted", "success", "accepted")      # other flags of a reply are data, not a yes or no
PLACE = re.compile(r"\{(\w+)\}")       # in a docstring that is a template
BRACE = re.compile(r"[{}]")             # one that is not
TERM_FIELD = re.compile(r"(^|_)(term|view|epoch)$")
NO_NOUN = re.compile(r".*(ed|ing|s)(?<!Ping)|Kept|Held|Behind|Found|Done|Chosen|Alive|Keep|Store|Notify|Ask"
                     r"|Invalidate|Acquire|Ready|Election|Put|Fill|Save|View|Accept|Prepare|Read|State")
TAUGHT_NAMES = ("RequestVote", "AppendEntries", "InstallSnapshot", "PrePrepare", "ViewChange", "NewView")
WORD = re.compile(r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])")


def reply_types(reading: Reading) -> frozenset[str]:
    """Message types that answer others.

    A type is one if its first message went back to the sender of the message that was just being handled,
    or to a client that had asked its sender earlier.
    """
    events, messages = reading.events, reading.messages
    answers: dict[str, bool] = {}
    clients, asked = set(reading.trace.clients), set()
    for record in messages:
        if record.source in clients and record.target not in clients:
            asked.add((record.source, record.target))
        if record.type in answers:
            continue
        event = None if record.sent_event is None else events[record.sent_event]
        if event is not None and event.kind == "write" and event.cause is not None:
            event = events[event.cause]  # what a node saved before it answered
        heard = None if event is None or event.message is None else messages[event.message]
        echo = record.type == "Echo" and "tree" in reading.trace.shown_as[record.source]    # answers an earlier wave
        answers[record.type] = echo or (record.target, record.source) in asked or bool(ANSWERS.search(record.type)) or (
            heard is not None
            and heard.source == record.target
            and heard.type != record.type
            and not answers.get(heard.type)
        )
        if heard and heard.source == record.target and ANSWERS.search(record.type) and not ANSWERS.search(heard.type):
            answers[heard.type] = False      # it gets an answer, so it asks, whatever caused it
    return frozenset(name for name, is_answer in answers.items() if is_answer)


def plain_senders(reading: Reading) -> frozenset[str]:
    """The nodes whose class declares no protocol, so that the names of their messages' fields mean nothing."""
    words = reading.trace.shown_as
    return frozenset(node for node in words if drawing_words(words[node]) in ((), ("program",)))


def message_class(record: MessageRecord, answers: frozenset[str], plain: bool = False,
                  has_log: bool = True) -> tuple[str, int]:
    """The class and the term that a message's glyph shows.

    Args:
        record: the message.
        answers: types that are replies, from `reply_types`.
        plain: its sender is one of `plain_senders`.
        has_log: its sender replicates a log as in Raft, where a term with no entries is a heartbeat.

    Returns:
        ("request" | "reply" | "yes" | "no" | "heartbeat" | "entry" | "forged", term or 0).
    """
    fields = {} if plain else record.fields
    term = term_of(fields)
    if record.forged:
        return "forged", term
    entries = fields.get("entries")
    if isinstance(entries, list) and (entries or (has_log and "term" in fields)):
        return ("entry", term_of(entries[-1]) or term) if entries else ("heartbeat", term)
    if record.type in answers:
        flags = [value for name, value in fields.items() if name in CONSENT and isinstance(value, bool)]
        return ("reply" if len(flags) != 1 else "yes" if flags[0] else "no"), term
    return ("heartbeat" if record.type.lower() in ("heartbeat", "groupheartbeat") else "request"), term


def message_classes(reading: Reading, answers: frozenset[str]) -> Callable[[MessageRecord], tuple[str, int]]:
    """`message_class` for one run, with "message" and "marker" for what asks for nothing.

    That is what chats and banks send, and what plain servers send in a run without clients and replies.
    """
    words, plain = reading.trace.shown_as, plain_senders(reading)
    telling = {node for node in words if "chat" in words[node] or "snapshot" in words[node]}
    if not answers and not reading.trace.clients:
        telling |= plain
    with_log = {node for node in words if "log" in words[node] or "broker" in words[node]}  # its controller runs Raft

    def classify(record: MessageRecord) -> tuple[str, int]:
        shape, term = message_class(record, answers, record.source in plain, record.source in with_log)
        if record.source in telling and shape in ("request", "reply"):
            shape = "marker" if record.type == "Marker" and "snapshot" in words[record.source] else "message"
        return shape, term

    return classify


class Glosses:
    """Sentences for messages, made from the docstrings of their classes."""

    def __init__(self, reading: Reading) -> None:
        self._templates, self._plain = glossary(reading), plain_senders(reading)

    def of(self, record: MessageRecord, fields: str = "") -> str:
        """The sentence for a message; `fields` has no effect."""
        return gloss(record, self._templates.get(record.type, ""), record.source in self._plain)


def glossary(reading: Reading) -> dict[str, str]:
    """{message type: the template in its docstring}, for types whose class is at hand."""
    found: dict[str, str] = {}
    bodies = records_of(reading.trace).select_messages("body")
    for cls in dict.fromkeys(map(type, bodies)):
        if issubclass(cls, Message) and cls.__name__ not in found:
            found[cls.__name__] = template_of(cls)
    return found


def template_of(cls: type) -> str:
    """Return the line after `TEMPLATE_HEADING` in a message's docstring, or else the docstring's first line."""
    return (cls.__doc__ or "").rpartition(TEMPLATE_HEADING)[2].strip().partition("\n")[0]


def gloss(record: MessageRecord, template: str = "", plain: bool = False) -> str:
    """The sentence for one message.

    Args:
        record: the message.
        template: text with {source}, {target} and field names in braces; empty for a list of all fields.
        plain: its sender is one of `plain_senders`.
    """
    fields, word = record.fields, _plain_word if plain else _word
    ends = {"source": record.source, "target": record.target}
    pieces, needed = _pieces(template)
    if pieces and fields.keys() >= needed:
        filled = list(pieces)
        filled[1::2] = [ends.get(name) or word(name, fields[name]) for name in pieces[1::2]]
        return "".join(filled).rstrip(".") + "."  # no str.format: the text may be a student's
    listed = ", ".join(f"{name.replace('_', ' ')} {word(name, fields[name])}" for name in fields)
    return f"{record.source} sends {record.type} to {record.target}" + (f": {listed}." if listed else ".")


@lru_cache(256)
def _pieces(template: str) -> tuple[tuple[str, ...], frozenset[str]]:
    """Texts and names in turns, none if it is no template; and the fields that it names."""
    pieces = tuple(PLACE.split(template))
    usable = template and not any(map(BRACE.search, pieces[::2]))
    return pieces if usable else (), frozenset(pieces[1::2]) - {"source", "target"}


def _plain_word(name: str, value: Any) -> str:
    text = shorten(as_written(value), 60)
    return f"`{text}`" if isinstance(value, (list, dict)) else text


def _word(name: str, value: Any) -> str:
    return _known_word(name, value) if isinstance(value, (int, str)) else _new_word(name, value)


def _new_word(name: str, value: Any) -> str:
    if name.endswith("ballot") and isinstance(value, list):
        return ".".join(map(str, value))
    if TERM_FIELD.search(name) and isinstance(value, int) and value > 0:
        return f"{{term:{value}}}"
    if isinstance(value, list) and all(isinstance(item, dict) and "@" in item for item in value):
        if not value:
            return "nothing"
        noun = " ".join(WORD.split(value[0]["@"])).lower()
        if len(value) == 1:
            return f"1 {noun} (`{payload(value[0])}`)"
        return f"{len(value)} {noun[:-1] + 'ies' if noun.endswith('y') else noun + 's'}"
    if name in ("command", "value", "result", "key") and value is not None:
        return f"`{shorten(in_words(value), 24)}`"
    return shorten(in_words(without_none(value)), 60)


_known_word = lru_cache(1024, typed=True)(_new_word)


def message_name(record: MessageRecord) -> str:
    """Returns a message's class. A decision is called by its outcome, as in the picture."""
    if record.type == "Decision" and isinstance(record.fields.get("commit"), bool):
        return "Commit" if record.fields["commit"] else "Abort"
    return record.type


def short_name(record: MessageRecord) -> str:
    """ "n2's vote", "n1's `RequestVote`": a message in a few words."""
    return f"{record.source}'s {_noun(message_name(record))}"


@lru_cache(256)
def type_in_words(kind: str) -> str:
    """Returns "put reply" for the class `PutReply`. A single word, and a name that the lessons teach, stay."""
    words = WORD.split(kind)
    return kind if len(words) == 1 or kind in TAUGHT_NAMES else " ".join(words).lower()


@lru_cache(256)
def _noun(kind: str) -> str:
    if type_in_words(kind) != kind:
        return f"“{type_in_words(kind)}” message"
    return f"`{kind}`" if WORD.search(kind) or NO_NOUN.fullmatch(kind) else kind.lower()
