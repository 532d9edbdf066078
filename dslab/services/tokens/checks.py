"""What a careful receiver checks: who signed a token, whom it is for, and when it is valid."""

from __future__ import annotations

import sys
import time
from collections.abc import Collection, Mapping
from typing import Any

from joserfc import jws

from .keys import Key, Keys, algorithms_of, each_set, for_verifying, is_ambiguous
from .reading import Signed, json_object, opened, split
from .refusal import TokenRefused, quoted

Names = str | Collection[str] | None

STAGES = ("", "kid", "alg", "signature")  # of several signatures, the one that got furthest gives the reason


def verify(token: str | bytes | Mapping[str, Any], keys: Keys, *, algorithms: Collection[str] | None = None,
           audience: Names = None, issuer: Names = None, now: float | None = None) -> Any:
    """Returns what a token says, if one of these keys signed it and it is meant for this receiver at this time.

    Args:
        token: in compact or JSON serialization, with at most 200,000 characters and 32 signatures. One valid
            signature is enough. If both a signature and a key have a `kid`, the two must be equal.
        keys: a JWK, a JWK set, or a list of them. A set must not mix secret and public keys. Nor may two different keys
            in it fit the token's `kid` and algorithm. A list may do both. A weak key verifies nothing.
        algorithms: the only ones to accept. With or without them, a key is used only for the algorithm that it names,
            or else for those of its kind.
        audience: the receiver's own name, or a list of its names. Without it, a token with an audience is refused.
        issuer: who must have written the token, or a list of those who may have.
        now: seconds since 1970; without it, the clock counts. A token without `exp` never expires.

    Returns:
        The claims as a dictionary, or the payload's bytes if it is not a JSON object.

    Raises:
        TokenRefused: with the reason in words.
    """
    payload = signed_payload(token, keys, [algorithms] if isinstance(algorithms, str) else algorithms)
    claims = json_object(payload)
    check_issuer(claims or {}, issuer)
    check_audience(claims or {}, audience)
    now = time.time() if now is None else now
    check_expiry(claims or {}, now)
    check_start(claims or {}, now)
    return payload if claims is None else claims


def signed_claims(token: str, keys: Keys) -> dict[str, Any] | None:
    """Returns the claims of `token` if one of `keys` verifies its signature, or else None. Nothing else is checked."""
    try:
        return json_object(signed_payload(token, keys))
    except TokenRefused:
        return None


def signed_payload(token: object, keys: Keys, algorithms: Collection[str] | None = None) -> bytes:
    """The payload, if one of these keys signed it."""
    payload, entries = split(token)
    given, refusals = each_set(keys), []
    for entry in entries:
        try:
            signed = opened(payload, entry)
            _check_signature(signed, _keys_for(signed.header, given, algorithms))
            return signed.payload
        except TokenRefused as refusal:
            refusals.append(refusal)
    raise max(refusals, key=lambda refusal: STAGES.index(refusal.at))


def _keys_for(header: Mapping[str, Any], sets: list[list[Key]], algorithms: Collection[str] | None) -> list[Key]:
    """The header only chooses among the receiver's own keys. A key or an address in it is never used."""
    named = [key for keys in sets for key in keys
             if "kid" not in header or "kid" not in key or key["kid"] == header["kid"]]
    if not named:
        raise TokenRefused(f"the receiver has no key called {quoted(header['kid'])}", "kid")
    algorithm = header.get("alg")
    if not isinstance(algorithm, str):
        raise TokenRefused("the token does not specify an algorithm", "alg")
    if algorithm.lower() == "none":
        raise TokenRefused("the token declares that it is unsigned", "alg")
    if algorithms is not None and algorithm not in algorithms:
        raise TokenRefused(f"the algorithm {quoted(algorithm)} is not allowed", "alg")
    fitting = [key for key in named if algorithm in algorithms_of(key)]
    if not fitting:
        raise TokenRefused(f"the key cannot be used with the algorithm {quoted(algorithm)}", "alg")
    if "kid" in header and any(is_ambiguous(keys, header["kid"], algorithm) for keys in sets):
        raise TokenRefused(f"two different keys in the set have the `kid` {quoted(header['kid'])} and match the "
                           "algorithm; give each key its own `kid`", "signature")
    return fitting


def _check_signature(signed: Signed, keys: list[Key]) -> None:
    name = signed.header["alg"]
    refusals = []
    for key in keys:
        try:
            usable = for_verifying(key, name)
        except TokenRefused as unusable:
            refusals.append(unusable)
            continue
        # OpenSSL also accepts a PSS signature without its leading zeros, which gives one token a second spelling.
        whole = key["kty"] != "RSA" or len(signed.signature) == (usable.public_key.key_size + 7) // 8
        if whole and jws.JWSRegistry.algorithms[name].verify(signed.covered, signed.signature, usable):
            return
    if len(refusals) == len(keys):
        raise refusals[-1]
    raise TokenRefused("the signature does not match the token's contents and the key", "signature")


def _names(given: object, what: str, claim: str) -> list[str]:
    """The names that the receiver accepts in a claim."""
    names = [given] if isinstance(given, str) else list(given) if isinstance(given, Collection) else []
    if not names or not all(isinstance(name, str) for name in names):
        raise TokenRefused(f"the argument `{what}` must be a name or a list of names, not {quoted(given)}", claim)
    return names


def check_issuer(claims: Mapping[str, Any], issuer: Names) -> None:
    """Refuses claims from anyone but these issuers, if there are any."""
    if issuer is None:
        return
    if "iss" not in claims:
        raise TokenRefused("the token does not name its issuer", "iss")
    if claims["iss"] not in (trusted := _names(issuer, "issuer", "iss")):
        raise TokenRefused(f"the issuer is {quoted(claims['iss'])}, not {_either(trusted)}", "iss")


def _either(names: list[str]) -> str:
    return " or ".join(map(repr, sorted(names)))


def check_audience(claims: Mapping[str, Any], audience: Names) -> None:
    """Refuses claims that are not for this receiver."""
    if "aud" not in claims:
        if audience is not None:
            raise TokenRefused("the token does not specify an audience", "aud")
        return
    named = claims["aud"] if isinstance(claims["aud"], list) else [claims["aud"]]
    if not all(isinstance(name, str) for name in named):
        raise TokenRefused("the audience is neither a name nor a list of names", "aud")
    if audience is None:
        raise TokenRefused(f"the token is for {quoted(claims['aud'])}, but no expected audience was given", "aud")
    if set(named).isdisjoint(own := _names(audience, "audience", "aud")):
        raise TokenRefused(f"the audience is {quoted(claims['aud'])}, not {_either(own)}", "aud")


def check_expiry(claims: Mapping[str, Any], now: float) -> None:
    """Refuses claims from the second `exp` on."""
    if "exp" in claims and not now < _seconds(claims, "exp"):
        raise TokenRefused("the token has expired", "exp")


def check_start(claims: Mapping[str, Any], now: float) -> None:
    """Refuses claims before the second `nbf`."""
    if "nbf" in claims and not now >= _seconds(claims, "nbf"):
        raise TokenRefused("the token is not valid yet", "nbf")


def _seconds(claims: Mapping[str, Any], name: str) -> float:
    value = claims[name]
    if isinstance(value, bool) or not isinstance(value, int | float) or not abs(value) <= sys.float_info.max:
        raise TokenRefused(f"the claim `{name}` is not a time in seconds", name)
    return value
