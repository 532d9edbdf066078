"""The authorization server as a web site: its addresses, the login and the consent."""

from __future__ import annotations

import hmac
import re
import secrets
import threading
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any
from urllib.parse import urlencode
from wsgiref.types import StartResponse, WSGIEnvironment

from authlib.oauth2.rfc6749 import InvalidClientError, InvalidRequestError, OAuth2Error
from authlib.oidc.core import AuthorizationSessionMixin
from flask import Flask, Response, redirect, request, session
from flask.typing import ResponseReturnValue
from werkzeug.datastructures import ImmutableMultiDict, MultiDict

from . import pages
from .grants import ALGORITHM, AUTH_METHODS, GRANT_TYPES, Provider
from .passwords import Passwords
from .records import SCOPES, Client, Defences

HEADERS = {
    "Cache-Control": "no-store",
    "Pragma": "no-cache",
    "Content-Security-Policy": "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'",
    "X-Frame-Options": "DENY",
    "Referrer-Policy": "no-referrer",
}


class AuthorizationServer(Provider):
    """A WSGI application that logs users in, asks for their consent, and gives tokens to clients.

    Each one has its own key, and keeps everything in memory.

    Args:
        issuer: its address, such as "https://login.test".
        clients: the applications that may ask for tokens.
        users: the password of each user.
        audience: the address of the API that the access tokens are for.
        defences: the checks that are on; all of them, unless you say otherwise.
        clock: returns the seconds since 1970.
    """

    def __init__(
        self,
        issuer: str,
        *,
        clients: Sequence[Client],
        users: Mapping[str, str],
        audience: str,
        defences: Defences | None = None,
        clock: Callable[[], float] = time.time,
    ) -> None:
        if not re.fullmatch(r"https://[\w.-]+(:\d+)?", issuer):
            raise ValueError(f"The issuer {issuer} must consist of https:// and a host, with nothing after it.")
        super().__init__(issuer, clients, audience, defences or Defences(), clock)
        self.metadata = _metadata(issuer)
        self._site = issuer.removeprefix("https://")
        self._users = Passwords(users, clock)
        self._lock = threading.Lock()  # or two requests could both be the first to use a code
        self._app = app = Flask(__name__, static_folder=None)
        app.config.update(
            SECRET_KEY=secrets.token_bytes(32),
            SESSION_COOKIE_NAME="__Host-login",
            SESSION_COOKIE_SECURE=True,
            SESSION_COOKIE_SAMESITE="Lax",
            MAX_CONTENT_LENGTH=64 * 1024,
        )
        app.before_request(_read_request)
        app.after_request(_add_headers)
        app.register_error_handler(OAuth2Error, lambda error: self.handle_error_response(None, error))
        for name in ("oauth-authorization-server", "openid-configuration"):
            app.add_url_rule(f"/.well-known/{name}", name, lambda: self.metadata)
        app.add_url_rule("/jwks", "jwks", lambda: self.jwks)
        app.add_url_rule("/authorize", view_func=self._authorize, methods=["GET", "POST"])
        app.add_url_rule("/token", view_func=self._token, methods=["POST"])
        app.add_url_rule("/revoke", view_func=self._revoke, methods=["POST"])

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        return self._app(environ, start_response)

    def _authorize(self) -> ResponseReturnValue:
        csrf = session.setdefault("csrf", secrets.token_urlsafe(32))
        if request.method == "POST" and not hmac.compare_digest(request.form.get("csrf", "").encode(), csrf.encode()):
            return pages.refusal(self._site, "The form has expired or comes from another site. Start again."), 400
        try:
            grant = self.get_consent_grant(session=_Session())
        except OAuth2Error as error:
            if error.redirect_uri:
                raise
            return pages.refusal(self._site, error.get_error_description() or "The request is not valid."), 400
        here = "/authorize?" + urlencode(list(request.args.items(multi=True)))
        if {"login", "select_account"} & set(grant.interactions):
            return self._log_in(here, grant.request.authorization_key)
        if request.method != "POST" or "decision" not in request.form:
            client = self.clients[grant.client.get_client_id()]
            return pages.consent(self._site, here, csrf, session["user"], client.name, grant.request.scope or "")
        allowed = request.form["decision"] == "allow"
        return self.create_authorization_response(grant=grant, grant_user=session["user"] if allowed else None)

    def _log_in(self, here: str, request_key: str | None) -> ResponseReturnValue:
        user, sent = request.form.get("username", ""), request.method == "POST"
        with self._lock:
            right = sent and self._users.check(user, request.form.get("password", ""))
        if not right:
            return pages.login(self._site, here, session["csrf"], failed=sent)
        session.clear()
        session.update(user=user, login_time=self.clock(), login_for=request_key)
        return redirect(here, 303)  # after a 307, the browser would send the password again

    def _token(self) -> Response:
        _check_form("grant_type")
        with self._lock:
            return self.create_token_response()

    def _revoke(self) -> Response:
        _check_form("token")
        with self._lock:
            return self.create_endpoint_response("revocation")


class _Session(AuthorizationSessionMixin):
    """Tells Authlib what the browser's cookie says. A login is remembered, but a consent never is."""

    def get_user(self) -> str | None:
        return session.get("user")

    def get_interaction_time(self, request: Any, interaction: str) -> float | None:
        return session.get("login_time") if interaction == "login" else None

    def is_interaction_done(self, request: Any, interaction: str) -> bool:
        return interaction == "login" and session.get("login_for") == request.authorization_key

    def is_consent_needed(self, request: Any) -> bool:
        return True

    def end_request(self, request: Any) -> None:
        session.pop("login_for", None)


def _read_request() -> None:
    if not request.is_secure:
        raise InvalidRequestError("Use https.")
    request.args, request.form = _without_empty(request.args), _without_empty(request.form)


def _without_empty(parameters: MultiDict[str, str]) -> ImmutableMultiDict[str, str]:
    return ImmutableMultiDict([(name, value) for name, value in parameters.items(multi=True) if value])


def _check_form(required: str) -> None:
    """The rules of RFC 6749 for a client's own requests that Authlib leaves to us."""
    if required not in request.form:
        raise InvalidRequestError(f"The body must be a form containing '{required}'.")
    if any(len(values) > 1 for _, values in request.values.lists()):
        raise InvalidRequestError("Send each parameter only once.")
    if not request.headers.get("Authorization", "").isascii():
        raise InvalidClientError("The 'Authorization' header must be ASCII.", status_code=401)
    if "client_secret" in request.args:
        raise InvalidRequestError("Do not put the secret in the URL.")
    if "client_secret" in request.form and "Authorization" in request.headers:
        raise InvalidRequestError("Send the secret in the header or in the form, not in both.")


def _add_headers(response: Response) -> Response:
    response.headers.update(HEADERS)
    return response


def _metadata(issuer: str) -> dict[str, Any]:
    return {
        "issuer": issuer,
        "authorization_endpoint": f"{issuer}/authorize",
        "token_endpoint": f"{issuer}/token",
        "revocation_endpoint": f"{issuer}/revoke",
        "jwks_uri": f"{issuer}/jwks",
        "scopes_supported": list(SCOPES),
        "response_types_supported": ["code"],
        "response_modes_supported": ["query"],
        "grant_types_supported": list(GRANT_TYPES),
        "token_endpoint_auth_methods_supported": list(AUTH_METHODS),
        "revocation_endpoint_auth_methods_supported": list(AUTH_METHODS),
        "code_challenge_methods_supported": ["S256"],
        "authorization_response_iss_parameter_supported": True,
        "subject_types_supported": ["public"],
        "id_token_signing_alg_values_supported": [ALGORITHM],
        "request_uri_parameter_supported": False,
    }
