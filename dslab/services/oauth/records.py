"""What an authorization server is told and what it remembers. Authlib calls the `get_…` and `check_…` methods."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlsplit

SHORTEST_SECRET = 32  # characters: room for 128 random bits, even as hexadecimal digits
SCOPES = {  # with the words of the consent page
    "openid": "See your user name",
    "photos:read": "See your photos",
    "photos:delete": "Delete your photos",
}


@dataclass(frozen=True, kw_only=True)
class Defences:
    """The checks of the authorization server that a lesson can switch off.

    Args:
        exact_redirect: without it, a redirect address only has to begin with the registered `https://host`.
        single_use: without it, a code works again and again until it expires.
        pkce_required: without it, a request needs no challenge. A challenge that was sent still counts.
        refuse_downgrade: without it, a verifier is ignored if its code has no challenge.
            Such a code exists only without `pkce_required`.
    """

    exact_redirect: bool = True
    single_use: bool = True
    pkce_required: bool = True
    refuse_downgrade: bool = True


@dataclass(frozen=True)
class Client:
    """An application that is registered at an authorization server. One without a secret is a public client.

    Give `refresh_tokens` only to a client that needs access for longer, and can keep such a token safe.
    """

    id: str
    name: str
    redirect_uris: tuple[str, ...]
    secret: str | None = field(default=None, repr=False)
    refresh_tokens: bool = False

    def __post_init__(self) -> None:
        if self.secret is not None and len(self.secret) < SHORTEST_SECRET:
            raise ValueError(f"The secret for client {self.id} has fewer than {SHORTEST_SECRET} characters; generate "
                             "one with secrets.token_urlsafe().")
        if not self.redirect_uris or isinstance(self.redirect_uris, str):
            raise ValueError(f"The client {self.id} requires a tuple of at least one redirect URI.")
        for uri in self.redirect_uris:
            if not uri.startswith("https://") or not urlsplit(uri).hostname or "#" in uri:
                raise ValueError(f"The redirect URI {uri} must begin with https:// and a host, and must not contain #.")


@dataclass
class Consent:
    """One click on Allow. A code and a chain of refresh tokens come from it, and are revoked with it."""

    client_id: str
    user: str
    scope: str
    revoked: bool = False


@dataclass(kw_only=True)
class Credential:
    """What a client can exchange for tokens once: a refresh token or a code."""

    consent: Consent
    expires: float
    used: bool = False

    def get_scope(self) -> str:
        return self.consent.scope

    def check_client(self, client: Any) -> bool:
        return client.get_client_id() == self.consent.client_id


@dataclass(kw_only=True)
class Code(Credential):
    """An authorization code, with the parts of the request that it is bound to."""

    redirect_uri: str
    code_challenge: str | None
    code_challenge_method: str | None
    nonce: str | None
    auth_time: int | None

    def get_redirect_uri(self) -> str:
        return self.redirect_uri
