"""The photo API, which OAuth calls a resource server."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Mapping
from typing import Any, NoReturn
from wsgiref.types import StartResponse, WSGIEnvironment

from flask import Flask, abort, make_response, request
from flask.typing import ResponseReturnValue

from ..tokens import TokenRefused, verify


class PhotoAPI:
    """A WSGI application with `GET /photos` and `DELETE /photos/NAME`. It checks each token without asking anybody.

    Args:
        address: its own address, which a token must name as its audience.
        issuer: the authorization server that it trusts.
        jwks: that server's public keys.
        photos: the names of each user's photos.
        check_scope: without it, any valid token may do everything with its user's photos.
        clock: returns the seconds since 1970.
    """

    def __init__(
        self,
        address: str,
        issuer: str,
        jwks: dict[str, Any],
        *,
        photos: Mapping[str, Iterable[str]],
        check_scope: bool = True,
        clock: Callable[[], float] = time.time,
    ) -> None:
        self.address, self.issuer, self.jwks = address, issuer, jwks
        self.photos = {user: list(names) for user, names in photos.items()}
        self.check_scope = check_scope
        self._clock = clock
        self._app = Flask(__name__, static_folder=None)
        self._app.add_url_rule("/photos", view_func=self._list)
        self._app.add_url_rule("/photos/<name>", view_func=self._delete, methods=["DELETE"])

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        return self._app(environ, start_response)

    def _list(self) -> ResponseReturnValue:
        owner = self._owner("photos:read")
        return {"owner": owner, "photos": self.photos.get(owner, [])}

    def _delete(self, name: str) -> ResponseReturnValue:
        photos = self.photos.get(self._owner("photos:delete"), [])
        try:
            photos.remove(name)
        except ValueError:
            return {"error": "not_found"}, 404
        return "", 204

    def _owner(self, scope: str) -> str:
        """The user whose photos the request's token is for. Ends the request unless the token has this scope."""
        if not request.is_secure:
            _refuse(400, "invalid_request", "Use https.")
        scheme, _, token = request.headers.get("Authorization", "").partition(" ")
        if scheme.lower() != "bearer":
            _refuse(401, "invalid_token", "Send the access token in an 'Authorization: Bearer TOKEN' header.")
        try:
            claims = verify(token.strip(), self.jwks, audience=self.address, issuer=self.issuer, now=self._clock())
        except TokenRefused as refusal:
            _refuse(401, "invalid_token", str(refusal))
        if not isinstance(claims, dict) or "scope" not in claims:
            _refuse(401, "invalid_token", "This is not an access token.")
        if self.check_scope and scope not in claims["scope"].split():
            _refuse(403, "insufficient_scope", f"The token does not have the scope {scope}.")
        return claims["sub"]


def _refuse(status: int, error: str, reason: str) -> NoReturn:
    challenge = 'Bearer realm="photos"' + (f', error="{error}"' if "Authorization" in request.headers else "")
    abort(make_response({"error": error, "error_description": reason}, status, {"WWW-Authenticate": challenge}))
