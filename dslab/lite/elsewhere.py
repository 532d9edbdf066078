"""A browser has no processes, sockets or threads. A cell that asks for one is stopped, and says where it runs."""

from __future__ import annotations

import os
import shutil
import socket
import ssl
import subprocess
import sys
import threading
import traceback
from collections.abc import Callable
from typing import Any

PROCESSES, SOCKETS, TLS = "real processes", "real network connections", "real TLS connections"
_CALLS: list[tuple[Any, str, str]] = [
    (subprocess.Popen, "__init__", PROCESSES), (os, "fork", PROCESSES), (os, "system", PROCESSES),
    (shutil, "which", PROCESSES), (threading.Thread, "start", "real threads"),
    (socket.socket, "__init__", SOCKETS), (socket, "socketpair", PROCESSES), (socket, "getaddrinfo", SOCKETS),
    (ssl.SSLContext, "__new__", TLS),
]
# What the course imports only for work that a browser can't do.
MODULES = {
    **dict.fromkeys(("authlib", "flask", "requests", "werkzeug"), "real web servers"), "dslab.common.certificates": TLS,
    **dict.fromkeys(("grpc", "grpc_tools"), SOCKETS), **dict.fromkeys(("playwright", "psutil"), PROCESSES),
    **dict.fromkeys(("confluent_kafka", "kafka"), "real Kafka brokers"), "kazoo": "real ZooKeeper servers",
}


class NotHere(BaseException):
    """Not an Exception, so that no check takes it for a mistake of the student. Its text follows "This cell"."""


class Refusals:
    """`told` has what the running cell was refused, even if it caught `NotHere`. Between cells, it is None."""

    told: list[str] | None = None

    def stop(self, reason: str) -> None:
        """Raises NotHere if a cell is running. If none is, the caller goes on and fails in Python's own way."""
        if self.told is not None:
            self.told.append(reason)
            raise NotHere(reason)

    def refuse(self, needed: str) -> None:
        """As `stop`, for what only a computer has. A library may ask, because many can go on without it."""
        if not _library_asks():
            self.stop(f"needs {needed}, so it runs only on your own computer, on Binder or on a JupyterHub.")

    def guard_calls(self) -> None:
        """From now on, a cell is stopped when it opens a socket, or starts a process or a thread."""
        def guarded(original: Callable[..., Any], needed: str) -> Callable[..., Any]:
            def call(*arguments: Any, **named: Any) -> Any:
                self.refuse(needed)
                return original(*arguments, **named)
            return call

        for owner, name, needed in _CALLS:
            if hasattr(owner, name):
                setattr(owner, name, guarded(getattr(owner, name), needed))


def _library_asks() -> bool:
    """Whether the nearest caller, apart from the standard library and this folder, is an installed package."""
    for frame, _ in traceback.walk_stack(sys._getframe()):
        module = str(frame.f_globals.get("__name__"))
        if module.partition(".")[0] not in sys.stdlib_module_names and not module.startswith("dslab.lite."):
            return "site-packages" in frame.f_code.co_filename and not module.startswith("dslab")
    return False
