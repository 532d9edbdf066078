"""Finds the events of a chat by what was written; their ids are the nodes of `happened_before(trace)`."""

from __future__ import annotations

from dslab.sim import DslabError, MessageRecord, Trace


def writes(trace: Trace, text: str) -> int:
    """Returns the index of the event in `trace` in which a peer writes the message `text`.

    Raises:
        DslabError: no peer writes this message.
    """
    return min(m.sent_event for m in _carrying(trace, text) if m.sent_event is not None)


def receives(trace: Trace, peer: str, text: str) -> int:
    """Returns the index of the event in `trace` in which the message `text` first arrives at `peer`.

    Raises:
        DslabError: the peer never receives this message.
    """
    messages = _carrying(trace, text)
    if peer not in trace.servers:
        raise DslabError(f"there is no {peer!r} in this chat; choose from {', '.join(map(repr, trace.servers))}")
    arrivals = [m.end_event for m in messages if m.target == peer and m.fate == "delivered" and m.end_event is not None]
    if not arrivals:
        own = (f", because authors do not receive their own messages; use writes(trace, {text!r})"
               if messages[0].source == peer else "")
        raise DslabError(f"{peer} does not receive {text!r} in this run{own}")
    return min(arrivals)


def _carrying(trace: Trace, text: str) -> list[MessageRecord]:
    if not isinstance(trace, Trace):
        raise DslabError(f"the first argument must be a run, such as lab.trace(), not a {type(trace).__name__}")
    lines = [m for m in trace.messages if "text" in m.fields]
    found = [m for m in lines if m.fields["text"] == text]
    if not found:
        texts = ", ".join(dict.fromkeys(repr(m.fields["text"]) for m in lines))
        raise DslabError(f"nobody writes {text!r} in this run" + (f"; choose from {texts}" if texts else ""))
    return found
