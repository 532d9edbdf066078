"""The ends of a real TLS connection, without sockets: the caller carries the bytes, and may change them."""

from __future__ import annotations

import contextlib
import ssl
from typing import NamedTuple

_HANDSHAKE = 22  # the type of a record
_NAMES = {1: "hello", 2: "hello", 11: "certificate", 15: "signature", 20: "finished"}  # by the type of a message


class Message(NamedTuple):
    """A message of the handshake, which an end has `sent` or else received."""

    name: str
    sent: bool


class End:
    """One end of an in-memory TLS connection: a client of the server `name`, or a server if `name` is None.

    `context` holds its TLS settings, and must not be shared with another end.

    Attributes:
        messages: the handshake messages so far, without extensions and session tickets.
        transcript: the bytes of each of these messages, without encryption.
        established: whether the handshake was completed.
        received: the data that this end has decrypted.
        error: the `SSLError` that ended the connection, or None.
    """

    def __init__(self, context: ssl.SSLContext, name: str | None = None) -> None:
        self.messages: list[Message] = []
        self.transcript: list[bytes] = []
        self.established, self.received = False, b""
        self.error: ssl.SSLError | None = None
        context._msg_callback = self._note  # type: ignore[attr-defined]  # `ssl` has no public way to these messages
        self._arrived, self._leaving = ssl.MemoryBIO(), ssl.MemoryBIO()
        self._tls = context.wrap_bio(self._arrived, self._leaving, server_side=name is None, server_hostname=name)

    def take(self, arrived: bytes) -> bytes:
        """Reads the bytes that have `arrived` from the other end, and returns the bytes to send back.

        Handshake messages advance the handshake, and data is decrypted and appended to `received`. If TLS rejects the
        bytes, the exception is stored in `error`, and this end ignores all further bytes.
        """
        if self.error:
            return b""
        self._arrived.write(arrived)
        try:
            self._tls.do_handshake()
            self.established = True
            while data := self._tls.read():
                self.received += data
        except (ssl.SSLWantReadError, ssl.SSLZeroReturnError):
            pass
        except ssl.SSLError as error:
            self.error = error
        return self._leaving.read()

    def encrypt(self, data: bytes) -> bytes:
        """Encrypts `data`, and returns the TLS records to pass to the other end's `take`."""
        self._tls.write(data)
        return self._leaving.read()

    def goodbye(self) -> bytes:
        """The bytes which say that no more data will come."""
        with contextlib.suppress(ssl.SSLWantReadError):
            self._tls.unwrap()
        return self._leaving.read()

    def _note(self, _tls: object, direction: str, _version: int, record: int, kind: int, data: bytes) -> None:
        if record == _HANDSHAKE and kind in _NAMES:
            self.messages.append(Message(_NAMES[kind], direction == "write"))
            self.transcript.append(data)


def shake_hands(client: End, server: End) -> None:
    """Performs a TLS handshake by passing bytes between `client` and `server` until it completes or fails."""
    data = client.take(b"")
    while data:
        data = client.take(server.take(data))
