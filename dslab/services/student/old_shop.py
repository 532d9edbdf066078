"""The shop whose payments are recorded. A student's process loads this file, so it needs only the standard library."""

from __future__ import annotations

import contextlib
import socket
import ssl
import tempfile
import warnings
from collections.abc import Callable
from pathlib import Path
from typing import Any

OLD_VERSIONS = {"SSL 3": 0x0300, "TLS 1.0": 0x0301, "TLS 1.1": 0x0302}
_SWITCHES = ssl.OP_NO_SSLv3, ssl.OP_NO_TLSv1, ssl.OP_NO_TLSv1_1


def old_settings(context: ssl.SSLContext) -> None:
    """Applies the old shop's TLS versions and cipher suites to `context`."""
    context.minimum_version = ssl.TLSVersion.MINIMUM_SUPPORTED
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    context.set_ciphers("AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:AES128-SHA")


class Shop:
    """Takes payments, one in a line. With `remembers`, it charges only once for equal lines: they name the order.

    Attributes:
        events: for each connection, what the shop did: "charged", "remembered" or "refused".
    """

    def __init__(self, context: ssl.SSLContext, remembers: bool = False) -> None:
        self._context, self._remembers = context, remembers
        self._paid: set[bytes] = set()
        self.events: list[list[str]] = []

    def serve(self, connection: socket.socket) -> None:
        """Serves one connection to its end."""
        events: list[str] = []
        self.events.append(events)
        with contextlib.suppress(OSError), connection:
            try:
                with self._context.wrap_socket(connection, server_side=True) as tls, tls.makefile("rb") as lines:
                    for line in lines:
                        events.append("remembered" if self._remembers and line in self._paid else "charged")
                        self._paid.add(line)
                        tls.sendall(b"paid\n")
            except ssl.SSLError as error:
                if "EOF" not in str(error):  # more than a hang-up; the name for a bad record differs between builds
                    events.append("refused")


def host(configure: Callable[[ssl.SSLContext], Any], listener: socket.socket) -> None:
    """Runs the old shop with a student's changes.

    The first connection brings key and certificate. It gets back one byte for whether the function returned another
    context, and one for each old version that the settings allow: an OpenSSL that lacks it refuses it in any case.
    """
    warnings.simplefilter("ignore", DeprecationWarning)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    first = listener.accept()[0]  # after an exception, it stays open until that is logged
    with tempfile.TemporaryDirectory(prefix="dslab-") as folder, first.makefile("rb") as sent:
        (file := Path(folder, "shop.pem")).write_bytes(sent.read())
        context.load_cert_chain(file)
    context.options &= ~(ssl.OP_NO_TLSv1 | ssl.OP_NO_TLSv1_1)
    context.set_ciphers("ALL:@SECLEVEL=2")
    old_settings(context)
    result = configure(context)
    _drop_security_level(context)
    allowed = [context.minimum_version <= version and not context.options & switch
               for version, switch in zip(OLD_VERSIONS.values(), _SWITCHES, strict=True)]
    first.sendall(bytes([isinstance(result, ssl.SSLContext) and result is not context, *allowed]))
    shop = Shop(context)
    while True:
        shop.serve(listener.accept()[0])


def _drop_security_level(context: ssl.SSLContext) -> None:
    """What a level forbids differs between builds. Only this is kept: no cipher without encryption or certificate."""
    names = [cipher["name"] for cipher in context.get_ciphers()]
    forbidden = ["!eNULL", "!aNULL"] if context.security_level else []
    with contextlib.suppress(ssl.SSLError):  # none is left, which the customers will show
        context.set_ciphers(":".join([*names, *forbidden, "@SECLEVEL=0"]))
