"""A shop that speaks HTTPS on this computer, for clients such as `requests`."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer

from dslab.services.student.process import HOST
from dslab.services.tls import Identity

from .steps import REPLY


class _Till(BaseHTTPRequestHandler):
    timeout = 5  # seconds for a client that says nothing

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(REPLY)))
        self.end_headers()
        self.wfile.write(REPLY)


class _Site(HTTPServer):
    def server_bind(self) -> None:
        """Leaves out the search for this computer's name, which can take seconds."""
        self.socket.bind(self.server_address)

    def handle_error(self, request: object, client_address: object) -> None:
        """A client that refuses the certificate hangs up, which is no error here."""


@contextmanager
def website(identity: Identity) -> Iterator[str]:
    """Runs an HTTPS server on this computer for the duration of a block, as in `with website(identity) as url:`.

    The server presents the certificate in `identity`, and replies "paid".
    """
    with _Site((HOST, 0), _Till) as site:
        site.socket = identity.server_context().wrap_socket(site.socket, server_side=True,
                                                            do_handshake_on_connect=False)
        threading.Thread(target=site.serve_forever, args=[0.01], daemon=True).start()
        try:
            yield f"https://{HOST}:{site.socket.getsockname()[1]}"
        finally:
            site.shutdown()
