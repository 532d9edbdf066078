"""The charts about OAuth. Each setting of the controls plays its scene anew, and shows what was recorded."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from typing import Any

from dslab import extras
from dslab.services import confined
from dslab.services.oauth.first_shop import first_shop
from dslab.services.oauth.logins import Logins
from dslab.services.oauth.shop import PrintShop
from dslab.services.student.hosting import AnswerRaisedError, host
from dslab.services.web.browser import real_browser, why_no_room_for_browser
from dslab.sim import DslabError
from dslab.sim.conversation import Conversation
from dslab.view.charts.sequence import draw_sequence
from dslab.widgets.charts.chart import Chart
from dslab.widgets.charts.controls import Choice, Switch
from dslab.widgets.note import show_note
from dslab.widgets.predict import Prediction

from .access import PROOFS, first_stage, read_and_delete, token_as_proof
from .attacks import ATTACKS, login_and_logout, stolen_code
from .recording import conversation
from .stage import DEFENCES, Stage

Function = Callable[..., Any]
NONE, NOTHING = "none", "nothing"
QUIZ_HAS_TOKEN, CODE_IS_CAUGHT = 7, 5  # the steps after which the predictions ask


def show_access(*answers: Function) -> Chart:
    """Shows a chart in which the shop fetches Ann's photos and then tries to delete one.

    Args:
        answers: your `ask_for_access` and `fetch_photos`. Without them, the shop uses ready-made functions.
    """
    def run(scope: bool) -> Conversation:
        with _shop(first_shop, answers) as shop:
            stage = first_stage(shop)
            stage.api.check_scope = scope
            return replace(conversation(stage, read_and_delete(stage), "Ann keeps her photos"), opens_at=0)

    return Chart(run, draw_sequence, [Switch("scope", "Check the scope", True)])


def show_proof(*, predict: Prediction | None = None) -> Chart:
    """Shows a chart in which Mallory presents the shop with a token that Ann gave to a quiz site.

    `predict` is a question to answer before the outcome is shown.
    """
    def run(proof: str = "access token") -> Conversation:
        stage = Stage()
        shown = conversation(stage, token_as_proof(stage, proof), "Only Ann gets in")
        return replace(shown, fields=(), asks_at=QUIZ_HAS_TOKEN)  # no table: Ann lets the quiz read her photos

    controls = [] if predict else [Choice("proof", "The shop wants an", "ID token", list(PROOFS))]
    return Chart(run, partial(draw_sequence, low=bool(predict)), controls, predict=predict)


def show_stolen_code(*, predict: Prediction | None = None) -> Chart:
    """Shows a chart in which Mallory intercepts Ann's code while the shop has every defence except PKCE.

    `predict` is a question to answer before the outcome is shown.
    """
    _say_who_visits()
    return Chart(lambda: replace(_played("stolen code", ["PKCE"]), asks_at=CODE_IS_CAUGHT),
                 partial(draw_sequence, low=bool(predict)), predict=predict)


def show_attacks() -> Chart:
    """Shows a chart in which you choose an attack on the ready-made shop and switch off up to two defences."""
    _say_who_visits()
    return Chart(lambda attack, first, second: _played(attack, [first, second]), draw_sequence, [
        Choice("attack", "Attack", "stolen code", [NONE, *ATTACKS]),
        Choice("first", "Switch off", NOTHING, [NOTHING, *DEFENCES]),
        Choice("second", "and", NOTHING, [NOTHING, *DEFENCES])])


def show_own_shop(login: Function, callback: Function, logout: Function) -> Chart:
    """Shows a chart of a login and of each attack at a shop that uses your `login`, `callback` and `logout`."""
    def run(attack: str, pkce: bool) -> Conversation:
        with _shop(PrintShop, [login, callback, logout]) as shop:
            return _played(attack, [] if pkce else ["PKCE"], shop)

    _say_who_visits()
    return Chart(run, draw_sequence, [Choice("attack", "Attack", NONE, [NONE, *ATTACKS]),
                                      Switch("pkce", "The server checks PKCE", True)])


def show_verifiers() -> Chart:
    """Shows a chart in which Mallory intercepts Ann's code at a shop that uses PKCE.

    Two switches decide whether the authorization server checks PKCE, and whether the shop creates a new verifier for
    each login.
    """
    def run(checked: bool, new: bool) -> Conversation:
        stage = Stage([] if checked else ["PKCE"], Logins(fixed_verifier="" if new else secrets.token_urlsafe(32)).shop)
        return conversation(stage, stolen_code(stage), "Ann is safe")

    return Chart(run, draw_sequence, [Switch("checked", "The server checks PKCE", True),
                                      Switch("new", "A new verifier for each login", True)])


def _say_who_visits() -> None:
    """Tells the student whether Ann has a real browser on this computer."""
    if why := why_no_room_for_browser():
        show_note(f"An HTTP client stands in for Ann's browser. {why}.")
        return
    with real_browser() as browser:
        if browser:
            show_note("Ann uses a real browser, which runs without a window.")
            return
    standin = "No browser can be automated on this computer, so an HTTP client stands in for Ann's browser."
    reason = extras.provide("browser") if confined.find("browser") else ""
    show_note(f"{standin} {reason}." if reason else standin)


def _played(attack: str, without: Collection[str], shop: Function | None = None) -> Conversation:
    play = login_and_logout if attack == NONE else ATTACKS[attack].play
    with real_browser() as browser:
        stage = Stage(without, shop, browser)
        return conversation(stage, play(stage), "Ann is safe")


@contextmanager
def _shop(build: Function, answers: Sequence[Function]) -> Iterator[Function | None]:
    if not answers:
        yield None
        return
    try:
        with host(build, *answers) as hosted:
            yield hosted.application
    except AnswerRaisedError as raised:
        if raised.log.error == "NotImplementedError":
            raise NotImplementedError from None
        raise DslabError(f"Your code raises {raised.log.error}. See the checks above for details.") from None
