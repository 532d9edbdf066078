"""A network for one server and its clients: a loopback that leads nowhere else.

A socket belongs to the network namespace in which it was made, whichever process uses it. So a small supervisor, the
*keeper*, owns the namespace and hands out sockets: one that listens for the student's process, the others for the
check. The keeper runs no student's code, and the student's process has no rights over its namespace.
"""

from __future__ import annotations

import socket
import struct
from collections.abc import Collection

from dslab.services.student.process import BACKLOG, DOORS, HOST

_INTERFACE = struct.Struct("16sH22x")  # struct ifreq: name and flags
_GET_FLAGS, _SET_FLAGS, _UP = 0x8913, 0x8914, 1  # see netdevice(7)


def keeper_layers(layers: Collection[str]) -> set[str]:
    """Which of the sandbox's layers the keeper gets. With none, its sockets are on the machine's own loopback.

    Some systems give namespaces, but no rights in them. There the loopback can't be started, and `mount` is missing.
    """
    return {"user", "net"} & set(layers) if {"net", "mount"} <= set(layers) else set()


def start_loopback() -> None:
    """Makes 127.0.0.1 work in a new network namespace."""
    import fcntl

    with socket.socket() as any_socket:
        _, flags = _INTERFACE.unpack(fcntl.ioctl(any_socket, _GET_FLAGS, _INTERFACE.pack(b"lo", 0)))
        fcntl.ioctl(any_socket, _SET_FLAGS, _INTERFACE.pack(b"lo", flags | _UP))


def keep(descriptor: int, private: bool) -> None:
    """In the keeper: sends a new socket for each byte that comes. `private` says that it has its own namespace."""
    if private:
        start_loopback()
    control = socket.socket(fileno=descriptor)
    while control.recv(1):
        with socket.socket() as made:
            socket.send_fds(control, [b"s"], [made.fileno()])


def open_doors(descriptor: int) -> None:
    """In a new sandbox's own network, before any answer runs: listens at DOORS, and gives these sockets away."""
    start_loopback()
    with socket.socket(fileno=descriptor) as grader:
        doors = [socket.create_server((HOST, port)) for port in DOORS]
        socket.send_fds(grader, [b"d"], [one.fileno() for one in doors])
        for one in doors:
            one.close()


class Network:
    """The grader's end of a keeper. The namespace is gone when the keeper and all its sockets are."""

    def __init__(self, descriptor: int) -> None:
        self._control = socket.socket(fileno=descriptor)

    def new_socket(self) -> socket.socket:
        """An unconnected TCP socket.

        Raises:
            RuntimeError: the keeper has ended.
        """
        try:
            self._control.sendall(b"s")
            return socket.socket(fileno=socket.recv_fds(self._control, 1, 1)[1][0])
        except (OSError, IndexError):
            raise RuntimeError("this machine cannot provide a network for a student's server; grade on another "
                               "machine") from None

    def listen(self) -> socket.socket:
        """A socket that listens at a free port."""
        listener = self.new_socket()
        listener.bind((HOST, 0))
        listener.listen(BACKLOG)
        return listener

    def close(self) -> None:
        """Lets the keeper end."""
        self._control.close()
