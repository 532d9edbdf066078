"""Free ports for programs that open them themselves."""

from __future__ import annotations

import socket
import sys

HOST = "127.0.0.1"


class Ports:
    """Ports that nobody else gets until `close`, also while their program is down.

    Each is bound and does not listen. Only Linux then lets a program listen there, so elsewhere it is freed at once.
    """

    def __init__(self, count: int) -> None:
        self._sockets = [socket.socket() for _ in range(count)]
        for one in self._sockets:
            one.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            one.bind((HOST, 0))
        self.numbers: list[int] = [one.getsockname()[1] for one in self._sockets]
        if sys.platform != "linux":
            self.close()

    def close(self) -> None:
        """Frees them."""
        for one in self._sockets:
            one.close()
