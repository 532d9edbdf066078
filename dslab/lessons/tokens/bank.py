"""A login server, a photo service and a bank.

Tokens and signatures are real. The time is fixed and the key comes from a name, so that every run looks the same.
"""

from __future__ import annotations

from typing import Any

from dslab.services import tokens
from dslab.services.tokens.keys import Key

from .receiver import Receiver

NOW, MINUTE = 1_800_000_000, 60  # seconds
LOGIN = tokens.key_from_name("login")
PUBLIC = tokens.public(LOGIN)
BANK = Receiver("the bank", PUBLIC, "bank", "login", NOW)
PHOTOS = Receiver("the photo service", PUBLIC, "photos", "login", NOW)


def log_in(user: str, *, audience: str | list[str] | None, minutes: int = 10, key: Key = LOGIN, **more: Any) -> str:
    """Returns a token for `user`, as the login server would issue it.

    Args:
        user: the user's name, which becomes the claim `sub`.
        audience: the name of the server that the token is meant for, or a list of such names.
        minutes: the time until the token expires.
        key: the key that signs the token. By default, it is the login server's private key.
        more: further claims, such as `salary=5200`. A claim whose value is None is left out.
    """
    claims = {"iss": "login", "sub": user, "aud": audience, "exp": NOW + minutes * MINUTE, **more}
    return tokens.sign({name: value for name, value in claims.items() if value is not None}, key)


def signed_claims(token: str) -> dict[str, Any] | None:
    """Returns the claims of `token` if the login server signed it, and None otherwise. Nothing else is checked."""
    return tokens.signed_claims(token, PUBLIC)


def careless_check(token: str, now: float) -> str | None:
    """Checks a login token carelessly, and returns the user's name, or None to reject the token.

    `now` is the bank's time in seconds. Finding the mistake is your task.
    """
    header, claims = tokens.read(token)  # only decodes
    if header["alg"] == "none" or signed_claims(token):
        return claims["sub"]
    return None
