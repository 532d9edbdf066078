"""One payment over TLS 1.3, and an attacker without a key who tries to have it charged twice."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dslab.services.student.old_shop import Shop
from dslab.sim.conversation import Check, Conversation, Key, Note, Send
from dslab.view.charts.sequence import draw_sequence
from dslab.widgets.charts.chart import Chart
from dslab.widgets.charts.controls import Choice, Switch
from dslab.widgets.predict import Prediction

from .line import MODERN, SHOP, Line, connected, customer, own_shop, pay
from .theft import ATTACKER, BROWSER, LANES

Steps = list[Send | Note | Check]

NOTHING, THE_PAYMENT, EVERYTHING = COPIES = "nothing", "the payment", "everything"
_PAY = "pay 10, order 7"  # students find the card number themselves
_KEYS = "k1", "k2"  # one for each try of the browser
_DEEDS = {"charged": "charges 10", "remembered": "knows order 7"}


def show_payment(*, drops: bool = True, predict: Prediction | None = None) -> Chart:
    """Returns a chart of a card payment over a real TLS connection, whose bytes you can replay as an attacker.

    `drops` sets the chart's switch *Drop the reply*, which keeps the shop's reply from reaching the customer.

    `predict` is a question to answer before the run is shown.
    """
    return Chart(_conversation, partial(draw_sequence, low=bool(predict)), [
        Choice("copies", "Replay", THE_PAYMENT, COPIES), Switch("drops", "Drop the reply", drops),
        Switch("remembers", "Check orders")], predict=predict)


def _conversation(copies: str, drops: bool, remembers: bool) -> Conversation:
    shop = own_shop(remembers)
    paid, steps = _try(shop, _KEYS[0], copies, drops)
    if not paid:
        steps += _try(shop, _KEYS[1])[1]
    events = [event for connection in shop.events for event in connection]
    once = events.count("charged") == 1
    reason = ("The retry was a new message on a new connection, so TLS delivered it." if not once
              else "TLS delivered the retry, but the shop recognised the order number." if "remembered" in events
              else "TLS rejected the replayed bytes." if "refused" in events else "The attacker only eavesdropped.")
    steps[-1] = replace(steps[-1], headline=f"The shop has charged Ann {'once' if once else 'twice'}", reason=reason)
    return Conversation(LANES, steps, [Key(name, (BROWSER, SHOP)) for name in _KEYS], chips=[("Ann pays once", once)],
                        asks_at=3)


def _try(shop: Shop, key: str, copies: str = NOTHING, drops: bool = False) -> tuple[bool, Steps]:
    """One connection of the browser: whether it got its reply, and what happened."""
    with connected(shop) as line:
        paid = pay(line, customer(MODERN), partial(_drop_reply, line) if drops else lambda: None)
        sent = [record.raw for record in line.records if record.from_client]
        if copies == THE_PAYMENT:
            line.send(sent[-1])
    first, *later = shop.events[-1]
    steps: Steps = [
        Send(BROWSER, SHOP, "handshake" if key == _KEYS[0] else "retry: new handshake",
             headline=f"The browser and the shop agree on key {key}"),
        Send(BROWSER, SHOP, _PAY, key),
        _deed(first),
        Send(SHOP, BROWSER, "paid", key) if paid
        else Send(SHOP, ATTACKER, "paid", key, meant_for=BROWSER, headline="The attacker drops the reply"),
    ]
    if copies == THE_PAYMENT:
        steps += [Send(ATTACKER, SHOP, _PAY, key, how="replayed"),
                  *(_deed(event, "TLS numbers its messages, and the copy has an old number.") for event in later)]
    if copies == EVERYTHING:
        with connected(shop) as again:
            again.send(b"".join(sent))
        steps += [Send(ATTACKER, SHOP, "handshake, pay 10", key, how="replayed"),
                  *(_deed(event, "Each connection gets a new key.") for event in shop.events[-1])]
    return paid, steps


def _drop_reply(line: Line) -> None:
    """Takes the reply off the line. For the browser, the connection breaks."""
    line.receive()
    raise ConnectionError


def _deed(event: str, why_refused: str = "") -> Note | Check:
    if event == "refused":
        return Check(SHOP, "rejects the copy", "refused", headline="The shop rejects the copy", reason=why_refused)
    return Note(SHOP, _DEEDS[event], headline=f"The shop {_DEEDS[event]}")
