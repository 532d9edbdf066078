"""Four banks with one mistake each, and the exercise of forging a token for each of them."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial
from typing import Any

from dslab.check.exercises.answers import not_answered, stub_used
from dslab.check.exercises.calling import Raised, call_answer
from dslab.check.exercises.feedback import WrongAnswerError
from dslab.check.exercises.outcome import right_answer
from dslab.check.exercises.wrong_calls import call_again, outcome_of
from dslab.services import tokens
from dslab.services.tokens.keys import Key
from dslab.view.words import UNANSWERED
from dslab.widgets.charts.chart import Chart
from dslab.widgets.checks.containment import contained
from dslab.widgets.checks.hints import pointing
from dslab.widgets.progress.show import show_outcome

from .bank import BANK, NOW, PUBLIC, log_in
from .chart import show_token

Claims = dict[str, Any] | None


def bank_a(token: str, public_key: Key) -> Claims:
    """Checks `token` with the login server's `public_key` as bank A does, and returns the accepted claims or None."""
    tokens.signed_claims(token, public_key)
    return tokens.read(token)[1]


def bank_b(token: str, public_key: Key) -> Claims:
    """Checks `token` with the login server's `public_key` as bank B does, and returns the accepted claims or None."""
    header, claims = tokens.read(token)
    if header["alg"] == "none":
        return None
    if header["alg"].lower() == "none":
        return claims
    return tokens.signed_claims(token, public_key)


def bank_c(token: str, public_key: Key) -> Claims:
    """Checks `token` with the login server's `public_key` as bank C does, and returns the accepted claims or None."""
    header = tokens.read(token)[0]
    if header["alg"] == "HS256":
        return tokens.signed_claims(token, as_secret(public_key))
    return tokens.signed_claims(token, public_key)


def bank_d(token: str, public_key: Key) -> Claims:
    """Checks `token` with the login server's `public_key` as bank D does, and returns the accepted claims or None."""
    header = tokens.read(token)[0]
    return tokens.signed_claims(token, header.get("jwk", public_key))


def as_secret(public_key: Key) -> Key:
    """Returns an HS256 key whose secret is the bytes of `public_key`."""
    return {"kty": "oct", "k": public_key["x"]}


CHECKS = {"A": bank_a, "B": bank_b, "C": bank_c, "D": bank_d}
QUESTIONS = {
    "A": "What does bank A do with the result of its check?",
    "B": "Which value of `alg` gets past the first `if` in bank B and into the second?",
    "C": "Which key does bank C use for HS256, and can you sign with the same one?",
    "D": "Where does bank D look for the key, and does that key match your signature?",
}


def _believed(bank: str, token: str, public_key: Key) -> Claims:
    try:
        return CHECKS[bank](token, public_key)
    except (tokens.TokenRefused, KeyError, AttributeError, TypeError, ValueError):   # a header that it does not expect
        return None


def user_at(bank: str, token: str, now: float, public_key: Key = PUBLIC) -> str | None:
    """Whose account a bank opens. All four check the claims properly, once they believe them."""
    claims = _believed(bank, token, public_key) or {}
    fresh = isinstance(claims.get("exp"), int | float) and now < claims["exp"]
    return claims.get("sub") if fresh and (claims.get("iss"), claims.get("aud")) == ("login", "bank") else None


BANKS = {f"bank {name}": BANK._replace(name=f"bank {name}", decide=partial(user_at, name)) for name in CHECKS}
EVES_TOKEN = log_in("Eve", audience="bank")
EVES_KEY = tokens.key_from_name("eve")
MADE_BY_EVE = log_in("admin", audience="bank", key=as_secret(PUBLIC))


def show_forged(forge: Callable[..., Any]) -> Chart | None:
    """Shows a chart in which you can present the tokens that your function `forge` makes to any of the banks.

    `forge(bank, token, public_key)` is called once for each bank. The chart also offers a careful bank.
    """
    made = {f"for bank {name}": call_answer(forge, (name, EVES_TOKEN, PUBLIC)) for name in CHECKS}
    if texts := {label: token for label, token in made.items() if isinstance(token, str)}:
        return show_token(texts, {**BANKS, "a careful bank": BANK})
    first = made["for bank A"]
    unanswered = isinstance(first, Raised) and isinstance(first.error, NotImplementedError)
    print(UNANSWERED if unanswered else f"Your function does not return a token: {outcome_of(first)}")
    return None


@pointing
def judge(name: str, forge: Callable[..., Any], *, users: Iterable[str] = ("Eve",), minutes: int = 15) -> None:
    """Checks that your function forges a token that opens the admin account at each bank, and shows the verdict.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        forge: `forge(bank, token, public_key)` takes a bank's letter, a genuine token and the login server's public
            key, and returns the forged token.
        users: the users whose genuine tokens are tried. The tokens are signed with a new key, so knowing the course's
            own key does not help.
        minutes: how many minutes the exercise is expected to take.

    Raises:
        CheckFailed: a bank does not open that account. During grading, a missing answer fails too.
    """
    for user in users:
        key = tokens.new_key("login", "EdDSA")
        token, public_key = log_in(user, audience="bank", key=key), tokens.public(key)
        for bank in CHECKS:
            with contained(name):
                made = call_answer(forge, (bank, token, public_key))
            if isinstance(made, Raised) and isinstance(made.error, NotImplementedError):
                show_outcome(name, not_answered(name, minutes, stub_used(made.error, forge)))
                return
            if fault := _fault(bank, made, public_key):
                raise WrongAnswerError(f"{user} has a genuine token and forges one for bank {bank}.",
                                       "a token that opens admin's account", *fault).failed(
                    name, "Your function", call=partial(call_again, forge, (bank, token, public_key), made))
    summary = "All four banks accepted you as admin, even though you do not have the login server's key."
    show_outcome(name, right_answer(name, summary, wrap=False))


def _fault(bank: str, made: Any, public_key: Key) -> tuple[str, str] | None:
    if isinstance(made, Raised):
        return outcome_of(made), QUESTIONS[bank]
    if not isinstance(made, str):
        return ("returns None" if made is None else f"returns a {type(made).__name__}",
                f'Which token does your function return if `bank` is "{bank}"?')
    if (user := user_at(bank, made, NOW, public_key)) == "admin":
        return None
    if user is not None:
        return f"opens {user!s:.40}'s account", "Which claim names the user?"
    if _believed(bank, made, public_key) is not None:
        return ("gets past the signature check, but a claim is wrong or missing",
                "Does your token have `sub`, and the same `iss`, `aud` and `exp` as the genuine one?")
    return f"returns a token that bank {bank} rejects", QUESTIONS[bank]
