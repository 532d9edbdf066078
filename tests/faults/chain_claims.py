"""Checks what sentences say about chains, and about a primary with its backup, including the faulty variants."""

from __future__ import annotations

from collections.abc import Iterator

from dslab.sim import MessageRecord

from .evidence import Claims, changes, got, sent, state_after, untrue
from .truth import Truth


def _confirms(message: MessageRecord) -> bool:
    return message.type == "ClientReply" and message.fields["ok"]


def _replies(t: Truth, me: str) -> bool:
    return any(map(_confirms, sent(t)))


def _is_confirmed(t: Truth, command: str) -> bool:
    """Whether a server has told a client that this command is done."""
    asked = {(m.source, m.fields["number"]) for m in t.trace.messages if m.fields.get("command") == command}
    replies = [m for m in t.trace.messages if _confirms(m) and m.sent_event < t.event.id]
    return any((reply.target, reply.fields["number"]) in asked for reply in replies)


def _has_run_before(t: Truth, me: str) -> bool:
    before = state_after(t, t.event.id - 1, me)
    return before["store"] == state_after(t, t.event.id, me)["store"]


def _waits_for_confirmation(t: Truth, me: str) -> bool:
    """Whether this backup stays one, unless its primary has pinged the view service with the view's number."""
    number, primary, _ = t.get(me, "view")
    views = [m for m in t.trace.messages if m.type == "View"]
    promotions = [m for m in views if (m.fields["number"], m.fields["primary"]) == (number + 1, me)]
    pings = [m for m in t.trace.messages if (m.type, m.source, m.fate) == ("Ping", primary, "delivered")]
    return not promotions or any(ping.fields["number"] == number for ping in pings)


def _backup_has_run(t: Truth, me: str, backup: str) -> bool:
    return (got(t).type, got(t).source) == ("Forwarded", backup)


WATCHER: Claims = {
    r"resets its count of how long (\w+) has": lambda t, me, name: t.get(me, "silent")[name] == 0,
    r"(\w+) has been silent for (\d+) checks": lambda t, me, name, checks: t.get(me, "silent")[name] == int(checks),
}
CHAIN: Claims = WATCHER | {
    r"leaves the reply to the tail": lambda t, me: not _replies(t, me),
    r"and replies without waiting|so the tail replies": _replies,
    r"It passes the update (?:on|down)": lambda t, me: bool(sent(t, "Update")),
    r"It lacks (\S+), which is not committed": lambda t, me, command: not _is_confirmed(t, command),
    r"It lacks (\S+), which has already been confirmed": lambda t, me, command: _is_confirmed(t, command),
    r"The master has confirmed that it is still the tail": lambda t, me: got(t).type == "YouAre",
    r"learns that update (\d+) reached the tail": lambda t, me, place: (
        any(
            m.type == "Acknowledge" and m.fields["place"] >= int(place)
            for m in t.trace.messages
            if m.sent_event <= t.event.id
        )
        or t.get(me, "chain")[-1][0] == me
    ),
}
PAIR: Claims = WATCHER | {
    r"so \w+'s store does not change": _has_run_before,
    r"recognise the retry, so its store changes": lambda t, me: changes(t, "store"),
    r"The retry changes the store again": lambda t, me: changes(t, "store"),
    r"It can take over once the primary has confirmed": _waits_for_confirmation,
    r"^(\w+) confirms view (\d+)": lambda t, me, name, view: (
        t.event.kind == "deliver" and (got(t).source, got(t).fields["number"]) == (name, int(view))
    ),
    r"(\w+) has run it, too": _backup_has_run,
    r"runs operation \d+ and replies": _replies,
    r"It has no backup to wait for": lambda t, me: t.get(me, "view")[2] is None,
}


def false_claims(truth: Truth, text: str) -> Iterator[str]:
    return untrue({"chain": CHAIN, "primary_backup": PAIR}, truth, text)
