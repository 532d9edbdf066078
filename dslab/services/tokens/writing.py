"""Writes tokens in compact serialization: with a key, and as far as anyone can without one."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from joserfc import jwk, jws
from joserfc.util import urlsafe_b64encode

from .keys import Key, algorithms_of
from .reading import read


def sign(claims: Mapping[str, Any], key: Key, **header: Any) -> str:
    """Returns a token that contains `claims` and is signed with `key`, a private or secret JSON Web Key.

    The header has the key's `alg` and `kid`. Further keyword arguments add or replace entries of the header, and a
    value of None removes an entry, as in `kid=None`.
    """
    algorithms = algorithms_of(key) if isinstance(key, Mapping) else []
    if not algorithms or not key.keys() & {"d", "k"}:
        raise ValueError("signing needs a private or secret key as a JWK; a public key can only verify signatures")
    header = {"alg": algorithms[0], "kid": key.get("kid"), **header}
    if header["alg"] not in algorithms:
        raise ValueError(f"this key signs with {' or '.join(algorithms)}, not with {header['alg']}")
    text = unsigned({name: value for name, value in header.items() if value is not None}, claims)
    signature = jws.JWSRegistry.algorithms[header["alg"]].sign(text[:-1].encode(), jwk.import_key(dict(key)))
    return text + urlsafe_b64encode(signature).decode()


def unsigned(header: Mapping[str, Any], claims: Mapping[str, Any]) -> str:
    """Returns a token that contains `header` and `claims`, and whose signature is empty."""
    return f"{_encoded(header)}.{_encoded(claims)}."


def changed(token: str, header: Mapping[str, Any] | None = None, claims: Mapping[str, Any] | None = None) -> str:
    """The token with these entries replaced, and with its old signature."""
    entries, parts = read(token), token.split(".")
    for place, new in enumerate((header, claims)):
        if new:
            parts[place] = _encoded({**entries[place], **new})
    return ".".join(parts)


def _encoded(entries: Mapping[str, Any]) -> str:
    return urlsafe_b64encode(json.dumps(dict(entries), separators=(",", ":")).encode()).decode()
