"""Lets a receiver decide about a token, and says in words what it did."""

from __future__ import annotations

from typing import Any

from dslab.check.exercises.calling import Raised, call_answer
from dslab.check.exercises.wrong_calls import outcome_of
from dslab.lessons.tokens.figure import Check
from dslab.services.tokens import TokenRefused, read
from dslab.view.charts.drawing import Caption, Chip
from dslab.view.words import shorten

from .receiver import Finding, Receiver, findings

OF_SIGNATURE = ("kid", "alg", "signature")
LET_IN = {"kid": "a token with an unknown key", "alg": "a forged token", "signature": "a forged token",
          "iss": "a token from another issuer", "aud": "a token not meant for it", "exp": "an expired token",
          "nbf": "a token too early", "jti": "a revoked token"}


def verdict(token: str, receiver: Receiver, left_out: str | None) -> tuple[dict[str, Check], Caption]:
    """The check of each entry, and the caption. A receiver without a function of its own skips the check `left_out`."""
    found = findings(token, receiver)
    skipped = () if receiver.decide is not None else OF_SIGNATURE if left_out == "signature" else (left_out,)
    failed = [one for one in found if not one.holds]
    noticed = [one for one in failed if one.entry not in skipped]
    if receiver.decide is None:
        user, accepted = read(token)[1].get("sub"), not noticed
    else:
        user = _decision(call_answer(receiver.decide, (token, receiver.now)))
        accepted = isinstance(user, str)
    checks, reached = {}, True
    for number, one in enumerate(found, start=1):
        if accepted and not one.holds:
            checks[one.entry] = Check(number, "missed", one.words)
        elif one.entry in skipped or not reached:
            checks[one.entry] = Check(number, "skipped" if one.entry in skipped else "unreached", "")
        else:
            checks[one.entry] = Check(number, "passed" if one.holds else "refused", one.words)
            reached = one.holds
    genuine = not any(one.entry in OF_SIGNATURE for one in failed)
    if accepted:
        did, reason = _acceptance(user, failed)
    elif receiver.decide is None or user is None:
        did, reason = _refusal(noticed, genuine)
    else:
        outcome = ("" if isinstance(user, Raised) else "returns ") + shorten(outcome_of(user), 100).removesuffix(".")
        did, reason = "cannot decide", f"Its function {outcome}. It should return a name or `None`."
    chip = Chip("Accepts only valid tokens", False)
    return checks, Caption(capital(f"{receiver.name} {did}"), reason, chips=[chip] if accepted and failed else [])


def capital(words: str) -> str:
    """With a capital first letter, and the others as they are."""
    return words[:1].upper() + words[1:]


def _decision(result: Any) -> Any:
    if isinstance(result, Raised) and isinstance(result.error, NotImplementedError):
        raise result.error
    return None if isinstance(result, Raised) and isinstance(result.error, TokenRefused) else result


def _acceptance(user: object, failed: list[Finding]) -> tuple[str, str]:
    name = shorten(user, 24) if isinstance(user, str) and user.isprintable() else ""
    effect = f"opens {name}'s account" if name else "lets the sender in"
    if failed:
        return f"accepts {LET_IN[failed[0].entry]}", f"It {effect}, although {failed[0].words}."
    return effect, "The token passes every check."


def _refusal(failed: list[Finding], genuine: bool) -> tuple[str, str]:
    if not failed:
        return "rejects the token", "Its function rejects the token, although it passes every check shown."
    if genuine:
        return "rejects a genuine token", f"The signature is valid, but {failed[0].words}."
    return "rejects the token", capital(f"{failed[0].words}.")
