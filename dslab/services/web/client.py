"""The library `requests` without a network: its requests go to a function."""

from __future__ import annotations

import io
from contextvars import ContextVar
from http.client import HTTPMessage, responses
from types import SimpleNamespace
from typing import Any

import requests
from requests.adapters import BaseAdapter

from .messages import Request, Send, VisitError

OUTGOING: ContextVar[Send] = ContextVar("outgoing")  # of the site that is handling a request


class _Body(io.BytesIO):
    def __init__(self, body: bytes, headers: HTTPMessage) -> None:
        super().__init__(body)
        self._original_response = SimpleNamespace(msg=headers)  # where requests looks for cookies


class _Adapter(BaseAdapter):
    def __init__(self, send: Send) -> None:
        self._send = send

    def send(self, request: Any, *_: Any, **__: Any) -> requests.Response:
        body = request.body.encode() if isinstance(request.body, str) else bytes(request.body or b"")
        headers = {_text(name).lower(): _text(value) for name, value in request.headers.items()}
        reply = self._send(Request(request.method, request.url.partition("#")[0], headers, body))
        message, response = HTTPMessage(), requests.Response()
        for name, value in reply.headers:
            message[name] = response.headers[name] = value
        response.status_code, response.reason = reply.status, responses.get(reply.status, "")
        response.url, response.request, response.encoding = request.url, request, "utf-8"
        response.raw = _Body(reply.body, message)
        return response

    def close(self) -> None:
        """It holds nothing."""


def _text(value: str | bytes) -> str:
    return value if isinstance(value, str) else value.decode("latin-1")


def connected(send: Send, session: requests.Session | None = None) -> requests.Session:
    """This session or a new one, whose requests all go to `send`, whatever their address."""
    session = session or requests.Session()
    session.trust_env = False  # no proxy and no password of the user's
    session.adapters.clear()
    session.mount("", _Adapter(send))
    return session


def _session() -> requests.Session:
    if (send := OUTGOING.get(None)) is None:
        raise VisitError("`get` and `post` work only while a web application handles a request.")
    return connected(send)


def get(url: str, params: Any = None, **options: Any) -> requests.Response:
    """Sends a GET request to another of the lesson's sites and returns the response, like `requests.get`."""
    return _session().get(url, params=params, **options)


def post(url: str, data: Any = None, **options: Any) -> requests.Response:
    """Sends a POST request to another of the lesson's sites and returns the response, like `requests.post`."""
    return _session().post(url, data, **options)
