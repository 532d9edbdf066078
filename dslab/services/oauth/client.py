"""An authorization server as a web application sees it. The server's metadata gives all its addresses and keys."""

from __future__ import annotations

import base64
import hashlib
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any
from urllib.parse import quote_plus, urlencode, urlsplit

import requests

from dslab.services import web
from dslab.services.tokens import TokenRefused, verify
from dslab.sim import DslabError

Tokens = dict[str, Any]


class MetadataError(DslabError):
    """A server's description of itself can't be used."""


def challenge_for(verifier: str) -> str:
    """Returns the PKCE challenge for `verifier`, which is its SHA-256 hash in base64url (RFC 7636, section 4.2)."""
    _need_text(verifier=verifier)
    return base64.urlsafe_b64encode(hashlib.sha256(verifier.encode()).digest()).decode().rstrip("=")


def bearer(access_token: str) -> dict[str, str]:
    """The header that carries an access token."""
    return {"Authorization": f"Bearer {access_token}"}


def _need_text(**values: object) -> None:
    for name, value in values.items():
        if not isinstance(value, str):
            raise TypeError(f"the {name} must be a string, not {'None' if value is None else type(value).__name__}")


def _given(**values: str | None) -> dict[str, str]:
    given = {name: value for name, value in values.items() if value is not None}
    _need_text(**given)
    return given


def _json(reply: requests.Response) -> dict[str, Any]:
    try:
        found = reply.json()
    except ValueError:
        return {}
    return found if reply.status_code == 200 and isinstance(found, dict) else {}


@dataclass
class Server:
    """One server at which an application is registered.

    Attributes:
        issuer: the server's address, which is also its name.
        client_id, secret, redirect_uri: the application's registration. An app on a phone has no secret.
        scope: what the application asks for.
        photos: the address of the photo service that takes this server's tokens, if there is one.
    """

    issuer: str
    client_id: str
    redirect_uri: str
    secret: str | None = field(default=None, repr=False)
    scope: str = "openid photos:read"
    photos: str = ""

    def login_address(self, state: str | None = None, challenge: str | None = None) -> str:
        """The address at which the user logs in and allows the access."""
        query = _given(response_type="code", client_id=self.client_id, redirect_uri=self.redirect_uri, scope=self.scope,
                       state=state, code_challenge=challenge, code_challenge_method="S256" if challenge else None)
        address = self._address("authorization_endpoint")
        return f"{address}{'&' if urlsplit(address).query else '?'}{urlencode(query)}"

    def get_tokens(self, code: str | None, verifier: str | None = None) -> Tokens | None:
        """Exchanges an authorization code for tokens. Returns None if the server refuses."""
        return self._tokens(grant_type="authorization_code", code=code, redirect_uri=self.redirect_uri,
                            code_verifier=verifier)

    def refresh(self, refresh_token: str) -> Tokens | None:
        """Gets new tokens without the user. Returns None if the server refuses."""
        return self._tokens(grant_type="refresh_token", refresh_token=refresh_token)

    def revoke(self, token: str) -> None:
        """Tells the server not to accept a refresh token any more, if the server offers that."""
        _need_text(token=token)
        if "revocation_endpoint" in self._metadata:
            self._post("revocation_endpoint", token=token)

    def user_of(self, id_token: str) -> str | None:
        """The user whom an ID token names, if this server made it for this application and it has not expired."""
        keys = _json(web.get(self._address("jwks_uri")))
        try:
            claims = verify(id_token, keys, audience=self.client_id, issuer=self.issuer)
        except TokenRefused:
            return None
        if not isinstance(claims, dict) or not {"exp", "iat"} <= claims.keys():
            return None
        only_for_us = claims["aud"] in (self.client_id, [self.client_id])
        return claims["sub"] if only_for_us and isinstance(claims.get("sub"), str) else None

    @cached_property
    def _metadata(self) -> dict[str, Any]:
        found = _json(web.get(f"{self.issuer.rstrip('/')}/.well-known/openid-configuration"))
        if found.get("issuer") != self.issuer:
            raise MetadataError(f"{self.issuer} has no metadata that names it as the issuer.")
        if "S256" not in found.get("code_challenge_methods_supported", ()):
            raise MetadataError(f"{self.issuer} does not offer PKCE with SHA-256.")
        return found

    def _address(self, name: str) -> str:
        address = str(self._metadata.get(name))
        if not address.startswith("https://"):
            raise MetadataError(f"{self.issuer} does not provide an https URL as its {name}.")
        return address

    def _post(self, endpoint: str, **values: str | None) -> dict[str, Any]:
        auth = (quote_plus(self.client_id), quote_plus(self.secret)) if self.secret else None
        form = _given(**values, client_id=None if auth else self.client_id)
        return _json(web.post(self._address(endpoint), data=form, auth=auth, allow_redirects=False))

    def _tokens(self, **values: str | None) -> Tokens | None:
        tokens = self._post("token_endpoint", **values)
        return tokens if "access_token" in tokens and str(tokens.get("token_type")).lower() == "bearer" else None
