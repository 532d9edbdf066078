"""Between WSGI (PEP 3333) and plain requests and replies."""

from __future__ import annotations

import io
import re
import sys
from collections.abc import Callable, Iterable
from http.client import responses
from typing import Any
from urllib.parse import unquote, urlsplit

from .client import OUTGOING
from .messages import MAX_BODY, Reply, Request, Send, VisitError

Application = Callable[[dict[str, Any], Any], Iterable[bytes]]
_REQUEST = "dslab.request"
_MAX_HEADERS = 32_000  # characters
_HEADER = re.compile(r"[a-z0-9_-]+\n[\t -~\x80-\xff]*")
_FRAMING = {"connection", "content-encoding", "content-length", "keep-alive", "transfer-encoding", "upgrade"}


def _environ(request: Request) -> dict[str, Any]:
    url = urlsplit(request.url)
    headers = {f"HTTP_{name.upper().replace('-', '_')}": value for name, value in request.headers.items()}
    return headers | {
        "REQUEST_METHOD": request.method, "SCRIPT_NAME": "", "PATH_INFO": unquote(url.path or "/", "latin-1"),
        "QUERY_STRING": url.query, "SERVER_NAME": url.hostname, "HTTP_HOST": url.hostname, "SERVER_PORT": "443",
        "CONTENT_TYPE": request.headers.get("content-type", ""), "CONTENT_LENGTH": str(len(request.body)),
        "SERVER_PROTOCOL": "HTTP/1.1", "REMOTE_ADDR": "127.0.0.1", _REQUEST: request,
        "wsgi.version": (1, 0), "wsgi.url_scheme": "https", "wsgi.input": io.BytesIO(request.body),
        "wsgi.errors": sys.stderr, "wsgi.multithread": True, "wsgi.multiprocess": False, "wsgi.run_once": False,
    }  # fmt: skip


def call(application: Application, request: Request, outgoing: Send) -> Reply:
    """The application's reply. Its own requests go to `outgoing`. It is cut off just beyond MAX_BODY."""
    body = bytearray()
    started = [Reply(0, [], b"")]

    def start_response(status: str, headers: list[tuple[str, str]], _: Any = None) -> Callable[[bytes], None]:
        started.append(Reply(int(status[:3]), [(name.lower(), value) for name, value in headers], b""))
        return body.extend

    parts: Iterable[bytes] = ()
    before = OUTGOING.set(outgoing)
    try:
        for part in (parts := application(_environ(request), start_response)):
            body += part[: MAX_BODY + 1 - len(body)]
            if len(body) > MAX_BODY:
                break
    finally:
        OUTGOING.reset(before)
        if hasattr(parts, "close"):
            parts.close()
    return started[-1]._replace(body=bytes(body))


def too_large(site: str) -> VisitError:
    """The error for a site that sends too much."""
    return VisitError(f"{site} sends more than {MAX_BODY // 1_000_000} MB at once.")


def checked(site: str, reply: Reply) -> Reply:
    """The reply without the headers that say how its bytes travel.

    Raises:
        VisitError: it is too large, or is not HTTP.
    """
    if len(reply.body) > MAX_BODY:
        raise too_large(site)
    lines = [f"{name}\n{value}" for name, value in reply.headers]
    if not 200 <= reply.status < 600 or sum(map(len, lines)) > _MAX_HEADERS or not all(map(_HEADER.fullmatch, lines)):
        raise VisitError(f"{site} sends a reply that a browser cannot read.")
    return reply._replace(headers=[header for header in reply.headers if header[0] not in _FRAMING])


def forwarding(send: Send) -> Application:
    """A site that passes each request on, to an application in another process."""

    def application(environ: dict[str, Any], start_response: Any) -> list[bytes]:
        reply = send(environ[_REQUEST])
        start_response(f"{reply.status:03} {responses.get(reply.status, '')}", reply.headers)
        return [reply.body]

    return application
