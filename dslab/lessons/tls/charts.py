"""The charts of the handshake. Each setting of the controls makes a new, real TLS connection."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from dslab.services.tls import Authority
from dslab.sim import DslabError
from dslab.sim.conversation import Conversation, Key, Note, Send, Step
from dslab.view.charts.sequence import draw_sequence
from dslab.widgets import Prediction
from dslab.widgets.charts.chart import Chart
from dslab.widgets.charts.controls import Choice, Switch

from .attacks import ATTACKS, FORGES, READS, pay
from .steps import ATTACKER, CARD, CLIENT, FIELDS, KEY, LANES, ORDER, REPLY, SECRET, SHOP, handshake_steps
from .visits import OTHER, SERVERS, TRUE, Visit, make_visits


def show_unchecked(*, predict: Prediction | None = None) -> Chart:
    """Returns a chart of a payment by a client that accepts any certificate.

    `predict` is a question to answer before the run is shown.
    """
    return Chart(partial(pay, FORGES, check_name=False, check_authority=False),
                 partial(draw_sequence, low=bool(predict)), predict=predict)


def show_handshake(attacker: str = READS, *, check_name: bool = True) -> Chart:
    """Returns a chart of a TLS payment by a client that trusts one authority, with a menu of attacks.

    Args:
        attacker: what the attacker does when the chart opens: "reads", "repeats the order", "alters the order", "forges
            a certificate" or "uses its own certificate".
        check_name: whether the client checks the name in the server's certificate.
    """
    return Chart(pay, draw_sequence, [Choice("attacker", "The attacker", attacker, ATTACKS),
                                      Switch("check_name", "Check the name", check_name)])


def show_client(client: Callable[..., Any], server: str = OTHER) -> Chart:
    """Returns a chart of what the shop or an impostor receives from your `client(connection, name, trusted, order)`.

    `server` selects who answers the client when the chart opens: "the true shop", or an impostor with a "forged
    certificate", a certificate for "another name" or an "expired certificate".
    """
    return Chart(partial(_visit, client), draw_sequence, [Choice("server", "Other end", server, SERVERS)])


def _visit(client: Callable[..., Any], server: str) -> Conversation:
    visit = Visit(server, Authority(), SHOP, ORDER, REPLY)
    log = make_visits(client, [visit])
    if log.error == "NotImplementedError":
        raise NotImplementedError
    if visit.unencrypted:
        raise DslabError("Your client sends data without encryption. See the check above for details.")
    if not visit.result:
        ending = f"raises {log.error}" if log.error else "does not return"
        raise DslabError(f"Your client {ending}. See the check above for details.")
    lane = SHOP if server == TRUE else ATTACKER
    got_order = ORDER in visit.end.received
    return Conversation(
        LANES, [*handshake_steps(visit.end, lane, visit.identity), *_after_handshake(visit, lane, got_order)],
        [Key(KEY, (CLIENT, lane))], FIELDS, chips=[(SECRET, lane == SHOP or not got_order)], writing=False,
        note=visit.story,
    )


def _after_handshake(visit: Visit, lane: str, got_order: bool) -> list[Step]:
    steps: list[Step] = []
    if visit.end.received:
        steps.append(Send(CLIENT, lane, ORDER.decode(), KEY, (CARD,)) if got_order else Send(CLIENT, lane, "data", KEY))
    if visit.replied:
        steps.append(Send(lane, CLIENT, REPLY.decode(), KEY))
    who = "shop" if lane == SHOP else ATTACKER
    headline = f"The {who} has your order" if got_order else f"The {who} does not receive your order"
    return [*steps, Note(CLIENT, "hangs up", headline=headline, reason=f"Your function returns `{visit.result}`.")]
