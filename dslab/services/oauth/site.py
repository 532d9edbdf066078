"""What the small web applications of the lessons share: a table of routes, and plain pages."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from html import escape
from typing import Any

from werkzeug import Request, Response
from werkzeug.utils import redirect

HEADERS = {"Cache-Control": "no-store", "Referrer-Policy": "no-referrer",
           "Content-Security-Policy": "default-src 'none'; frame-ancestors 'none'"}
_KINDS = {type(None): "None", bool: "True or False", str: "a string", dict: "a dictionary", list: "a list"}


class Site:
    """A WSGI application with one function for each route, such as "GET /". It lets exceptions out."""

    def __init__(self, routes: Mapping[str, Callable[[Request], Response]]) -> None:
        self._routes = routes

    def reply(self, request: Request) -> Response:
        """The page for a request."""
        route = self._routes.get(f"{request.method} {request.path}")
        return route(request) if route else page("There is no such page.", status=404)

    def __call__(self, environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
        response = self.reply(Request(environ))
        response.headers.update(HEADERS)
        return response(environ, start_response)


def page(*sentences: str, controls: str = "", status: int = 200) -> Response:
    """A page of plain sentences; `controls` is HTML."""
    text = "\n".join(f"<p>{escape(sentence, quote=False)}</p>" for sentence in sentences)
    return Response(f'<!doctype html><html lang="en"><body>{text}\n{controls}</body></html>', status,
                    mimetype="text/html")


def wrong_result(function: str, value: object, wanted: str) -> Response:
    """The page for a student's function that returned the wrong kind of value."""
    kind = _KINDS.get(type(value), f"a value of type {type(value).__name__}")
    return page(f"`{function}` returned {kind}, but the shop needs {wanted}.", status=500)


def go_to(address: object, function: str) -> Response:
    """Sends the browser to the address that a student's function returned."""
    if isinstance(address, str) and address.startswith("https://") and address.isprintable():
        return redirect(address, 303)
    return wrong_result(function, address, "a single-line URL that begins with https://")
