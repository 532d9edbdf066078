"""Stops the services that notebooks keep between cells, when something else needs their memory.

The kernel that keeps a service is asked, and stops it itself. Only that kernel knows whether a cell is using it.
Every lab begins with an empty service, so nothing is lost. Hubs run Linux, and elsewhere nothing is stopped.
"""

from __future__ import annotations

import os
import socket
import struct
import sys
import threading
from collections.abc import Callable
from contextlib import ExitStack, suppress

from dslab.common import memory

from . import confined

STOP_SECONDS = 2  # for which a lab waits, in case its service is just being stopped
_REPLY_SECONDS = 20


def offer_to_stop(
    service: str, stop: Callable[[], object], in_use: threading.Lock | threading.RLock, stack: ExitStack
) -> None:
    """Let `make_room` call `stop` while nobody holds `in_use`, until `stack` is closed."""
    if sys.platform != "linux" or confined.required() or memory.free_within_limits() == memory.UNLIMITED:
        return

    def serve() -> None:
        with suppress(OSError):  # the offer has ended
            while True:
                with listener.accept()[0] as asker:
                    _, user, _ = struct.unpack("iII", asker.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))
                    if user == os.geteuid() and in_use.acquire(blocking=False):
                        try:
                            stop()
                        finally:
                            in_use.release()
                        asker.sendall(b"y")

    def withdraw() -> None:
        listener.shutdown(socket.SHUT_RDWR)
        if thread is not threading.current_thread():
            thread.join(_REPLY_SECONDS)  # until it has left `accept`, the next offer can't have the address

    thread = threading.Thread(target=serve, name="dslab-idle", daemon=True)
    with suppress(OSError):  # the service works without the offer
        listener = stack.enter_context(socket.socket(socket.AF_UNIX))
        listener.bind(_address(service, os.getpid()))
        listener.listen()
        thread.start()
        stack.callback(withdraw)


def make_room(needed: int) -> set[str]:
    """Stop idle services of this Jupyter server until its limit leaves `needed` bytes. Returns their titles."""
    stopped: set[str] = set()
    if sys.platform != "linux" or memory.free_within_limits() >= needed:
        return stopped
    for process in memory.server_processes():
        for service, title in confined.TITLES.items():
            with suppress(OSError), socket.socket(socket.AF_UNIX) as owner:
                owner.settimeout(_REPLY_SECONDS)
                owner.connect(_address(service, process.pid))
                if owner.recv(1):
                    stopped.add(title)
                if memory.free_within_limits() >= needed:
                    return stopped
    return stopped


def describe_stopped(titles: set[str]) -> str:
    """Tell a student what `make_room` has stopped."""
    return (
        f"To free memory, dslab stopped {' and '.join(sorted(titles))} in your notebooks. Nothing is lost, and each "
        "cell restarts whatever it needs."
    )


def _address(service: str, pid: int) -> str:
    return f"\0dslab-{service}-{pid}"  # an abstract socket leaves no file behind
