"""Takes a token apart. Nothing here needs a key, so nothing here can be believed yet."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from typing import Any, NamedTuple

from joserfc.util import urlsafe_b64decode

from dslab.common.limits import TOKEN_CHARACTERS

from .refusal import TokenRefused, quoted

LONGEST = TOKEN_CHARACTERS
MOST_SIGNATURES = 32  # each one costs a calculation for each key
TOO_LONG = f"the token is longer than {LONGEST:,} characters"
NO_TOKEN = "this is not a token: expected three parts separated by dots"
NO_JSON_TOKEN = "this is not a token: its JSON should contain a payload and either one signature or a list of them"


class Signed(NamedTuple):
    """One signature, and the bytes that it must fit: `covered`."""

    header: dict[str, Any]
    payload: bytes
    covered: bytes
    signature: bytes


def read(token: str) -> tuple[dict[str, Any], dict[str, Any]]:
    """Decodes `token` and returns its header and its claims as two dicts, without checking the signature.

    Raises:
        TokenRefused: the text is not a JSON Web Token in compact serialization.
    """
    if not isinstance(token, str):
        raise TokenRefused(NO_TOKEN)
    signed = opened(*_compact(_text(token)))
    claims = json_object(signed.payload)
    if claims is None:
        raise TokenRefused("the second part of the token does not contain any claims")
    return signed.header, claims


def split(token: object) -> tuple[str, list[dict[str, Any]]]:
    """The payload and the signatures of any serialization, still encoded, as the general JSON one has them."""
    text = _text(token)
    if not text.lstrip().startswith("{"):
        payload, entry = _compact(text)
        return payload, [entry]
    whole = json_object(text.encode()) or {}
    entries = whole.get("signatures", [whole])
    both_forms = "signatures" in whole and whole.keys() & {"protected", "header", "signature"}
    if (both_forms or not isinstance(whole.get("payload"), str) or not isinstance(entries, list) or not entries
            or not all(isinstance(entry, dict) for entry in entries)):
        raise TokenRefused(NO_JSON_TOKEN)
    if len(entries) > MOST_SIGNATURES:
        raise TokenRefused(f"the token has more than {MOST_SIGNATURES} signatures")
    return whole["payload"], entries


def opened(payload: str, entry: dict[str, Any]) -> Signed:
    """Decodes one signature of `split`."""
    protected = json_object(_decoded(entry["protected"], "header")) if "protected" in entry else {}
    unprotected = entry.get("header", {})
    if protected is None or not isinstance(unprotected, dict):
        raise TokenRefused("the header of the token is not a JSON object")
    if unprotected.keys() & {*protected, "crit", "b64"}:
        raise TokenRefused("the unsigned header of the token has an entry that belongs in the signed one")
    content = _decoded(payload, "payload") if _is_encoded(protected) else _utf8(payload)
    return Signed(protected | unprotected, content, _utf8(f"{entry.get('protected', '')}.{payload}"),
                  _decoded(entry.get("signature"), "signature"))


def json_object(data: bytes) -> dict[str, Any] | None:
    """The JSON object in these bytes, or None if they hold something else."""
    if not data.lstrip().startswith(b"{"):
        return None
    try:
        return dict(json.loads(data.decode(), object_pairs_hook=_without_repeats))
    except (json.JSONDecodeError, UnicodeError):
        return None
    except (ValueError, RecursionError):  # it may be an object, whose claims must not go unchecked
        raise TokenRefused("the JSON in the token is nested too deeply, or has a number that is too long") from None


def _without_repeats(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    entries = dict(pairs)
    if len(entries) < len(pairs):
        raise TokenRefused("the token has two entries with the same name, so parsers could interpret it differently")
    return entries


def _text(token: object) -> str:
    try:
        if isinstance(token, Mapping):
            token = _written(token)
        if not isinstance(token, str | bytes):
            raise TokenRefused(NO_TOKEN)
        if len(token) > LONGEST:
            raise TokenRefused(TOO_LONG)
        return (token if isinstance(token, bytes) else token.encode()).decode()
    except (ValueError, TypeError, RecursionError):
        raise TokenRefused(NO_TOKEN) from None


def _written(token: Mapping[str, Any]) -> str:
    """As JSON, piece by piece, to stop at the limit."""
    pieces, length = [], 0
    for piece in json.JSONEncoder(separators=(",", ":")).iterencode(dict(token)):
        pieces.append(piece)
        length += len(piece)
        if length > LONGEST:
            raise TokenRefused(TOO_LONG)
    return "".join(pieces)


def _compact(text: str) -> tuple[str, dict[str, Any]]:
    if scheme := re.match(r"\s*((authorization:\s*)?(bearer|dpop))\s", text, re.IGNORECASE):
        raise TokenRefused(f"the text begins with {quoted(scheme[1])}; pass only the token that follows it")
    if text.count(".") == 4 and text.startswith("eyJ"):
        raise TokenRefused("the token has five parts, as an encrypted one does; only signed tokens can be read here")
    if text.count(".") != 2:
        raise TokenRefused(NO_TOKEN)
    protected, payload, signature = text.split(".")
    if re.search(r"""[\s"']""", protected + signature):
        raise TokenRefused("the token has a space, a line break or a quotation mark in or around it; remove that "
                           "character")
    return payload, {"protected": protected, "signature": signature}


def _is_encoded(protected: dict[str, Any]) -> bool:
    """`crit` lists what a reader must understand. The only extension known here is `b64` of RFC 7797."""
    if not protected.keys() & {"crit", "b64"}:
        return True
    if protected.get("crit") != ["b64"] or not isinstance(protected.get("b64"), bool):
        raise TokenRefused("the token's header uses an extension that is unknown or wrongly declared")
    return bool(protected["b64"])


def _utf8(text: str) -> bytes:
    try:
        return text.encode()
    except UnicodeError:
        raise TokenRefused("the payload of the token is not valid Unicode") from None


def _decoded(part: Any, name: str) -> bytes:
    try:
        return urlsafe_b64decode(part.encode())
    except (ValueError, AttributeError):
        raise TokenRefused(f"the {name} of the token is not valid base64url") from None
