"""A server that gets tokens, and what each of its checks finds. They are the checks of `verify`, made one by one."""

from __future__ import annotations

from collections.abc import Callable, Collection
from typing import Any, NamedTuple

from dslab.services.tokens import TokenRefused, checks, read
from dslab.services.tokens.keys import Keys


class Receiver(NamedTuple):
    """A server with its arguments for `verify`.

    Attributes:
        name: as in a sentence, such as "the bank".
        decide: decide(token, now) takes the place of the checks. It returns the user's name, or refuses with None or
            `TokenRefused`.
        revoked: if given, a token must have a `jti` that is not in here.
    """

    name: str
    keys: Keys
    audience: str | None
    issuer: str | None
    now: float
    decide: Callable[..., Any] | None = None
    revoked: Collection[str] | None = None

    def using(self, decide: Callable[..., Any]) -> Receiver:
        """Returns a copy of this server that checks tokens with the function `decide`.

        `decide(token, now)` gets the token and the server's time in seconds. It returns the user's name to accept the
        token, or None to reject it.
        """
        return self._replace(decide=decide)


class Finding(NamedTuple):
    """Whether an entry of the token is as it must be, and why."""

    entry: str
    holds: bool
    words: str


def findings(token: str, receiver: Receiver) -> list[Finding]:
    """Every check in its order, also after one has failed."""
    claims, now = read(token)[1], receiver.now
    wanted: list[tuple[str, bool, Callable[[Any, Any], None], Any, str]] = [
        ("iss", receiver.issuer is not None, checks.check_issuer, receiver.issuer, "a trusted issuer"),
        ("aud", receiver.audience is not None or "aud" in claims, checks.check_audience, receiver.audience,
         f"meant for {receiver.name}"),
        ("exp", True, checks.check_expiry, now, "has not expired" if "exp" in claims else "never expires"),
        ("nbf", "nbf" in claims, checks.check_start, now, "is already valid"),
        ("jti", receiver.revoked is not None, _check_revoked, receiver.revoked, "has not been revoked"),
    ]
    found = _of_signature(token, receiver.keys)
    for entry, applies, check, argument, words in wanted:
        if applies:
            refusal = _refusal(check, claims, argument)
            found.append(Finding(entry, not refusal, str(refusal or words)))
    return found


def _refusal(check: Callable[..., object], *arguments: Any) -> TokenRefused | None:
    try:
        check(*arguments)
    except TokenRefused as refusal:
        return refusal
    return None


def _of_signature(token: str, keys: Keys) -> list[Finding]:
    refusal = _refusal(checks.signed_payload, token, keys)
    if refusal and refusal.at in ("kid", "alg"):
        return [Finding(refusal.at, False, str(refusal)), Finding("signature", False, "no trusted key verifies it")]
    return [Finding("alg", True, "the algorithm that belongs to the key"),
            Finding("signature", not refusal, str(refusal or "matches the header, claims and key"))]


def _check_revoked(claims: dict[str, Any], revoked: Collection[str]) -> None:
    if not isinstance(claims.get("jti"), str):
        raise TokenRefused("the token has no id to look up", "jti")
    if claims["jti"] in revoked:
        raise TokenRefused("the token has been revoked", "jti")
