"""Starts the old shop with a student's settings, and finds out by real handshakes who gets in."""

from __future__ import annotations

import socket
import ssl
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from typing import Any, NamedTuple

from dslab.check.exercises.report import folded
from dslab.check.grading_mode import is_grading
from dslab.services.student.launch import LaunchError, Server, launch
from dslab.services.student.old_shop import OLD_VERSIONS, host
from dslab.services.student.process import HOST, Log
from dslab.services.student.troubles import printed, troubles
from dslab.services.tls.records import HANDSHAKE, client_hello, server_hello
from dslab.sim import DslabError
from dslab.sim.feedback import feedback_lines, with_question
from dslab.view.words import UNANSWERED

from .line import CUSTOMERS, Line, certificates, customer, pay
from .theft import Recording, steal_key

_QUESTIONS = {
    "SSLError": "Does your list name a TLS 1.2 cipher suite, in full and in capital letters?",
    "AttributeError": "How is this name spelled in the old settings?",
    "NameError": "Where is this name defined?",
}


class SettingsError(DslabError):
    """The shop does not start with these settings."""


class Survey(NamedTuple):
    """What visitors found.

    Attributes:
        answered: the old versions whose hello the server answered with its own.
        allowed: those that its settings allow. This can only count against a server, so its word is enough.
        payments: for each customer who could pay, the lines that the stolen key opens.
        weak: the cipher suites without forward secrecy that it agreed to.
    """

    answered: list[str]
    allowed: list[str]
    payments: dict[str, list[str]]
    weak: list[str]


def try_out(configure: Callable[..., Any]) -> None:
    """Starts the shop with your TLS settings, and prints which customers can connect and which payments are exposed.

    `configure(context)` applies the settings to the shop's `ssl.SSLContext`. A payment is exposed if the shop's stolen
    key decrypts a recording of it.
    """
    try:
        found = survey(configure)
    except (NotImplementedError, SettingsError) as error:
        print(str(error) or UNANSWERED)
        return
    rows = [("customer", "the shop", "with the stolen key")]
    rows += [(name, "allows it" if name in found.answered + found.allowed else "refuses", "") for name in OLD_VERSIONS]
    for name in CUSTOMERS:
        if (lines := found.payments.get(name)) is None:
            rows.append((name, "refuses", ""))
        else:
            rows.append((name, "is paid", lines[0].partition(": ")[2] if lines else "unreadable"))
    print("\n".join(f"{name:20}{deed:11}{opened}".rstrip() for name, deed, opened in rows))


def survey(configure: Callable[..., Any], one_by_one: bool = False, offers: Sequence[str] = ()) -> Survey:
    """Visits the shop. With `one_by_one`, each weak suite is offered in a hello of its own, as is each of `offers`.

    Raises:
        NotImplementedError: the function is still a stub.
        SettingsError: it is no function, raises, does not return, or makes a context of its own.
    """
    hellos = [_ciphers(offer) for offer in offers]
    try:
        server = launch(configure, through=host)
    except LaunchError as error:
        raise SettingsError(folded(str(error))) from None
    found = None
    try:
        with suppress(OSError):
            found = _visit(server, one_by_one, hellos)
    finally:
        log = server.stop()
    if log.printed and not is_grading():
        print(printed(log))
    if found is None:
        raise NotImplementedError if log.error == "NotImplementedError" else SettingsError(_why_not(log))
    return found


def _why_not(log: Log) -> str:
    if not log.error:
        return with_question("Your server does not respond.", "Does your function change the settings and then return?")
    question = _QUESTIONS.get(log.error, "How does this differ from the old settings?")
    if log.error != "NameError":  # the texts of `ssl` differ between versions
        log = log._replace(text="")
    if log.error == "TypeError" and not log.line:
        question = "Does your function take one argument, `context`?"
    return folded(*feedback_lines("Your server does not start.", *troubles(log), question=question))


@contextmanager
def _line_to(server: Server) -> Iterator[Line]:
    with server.new_socket() as connection:
        connection.settimeout(10)
        connection.connect((HOST, server.port))
        yield Line(connection, server.pid)


def _visit(server: Server, one_by_one: bool, hellos: list[dict[int, str]]) -> Survey:
    with _line_to(server) as line:
        line.socket.sendall(certificates()[1].pem().encode())
        line.socket.shutdown(socket.SHUT_WR)
        replaced, *allowed = line.read(1 + len(OLD_VERSIONS))
    if replaced:
        raise SettingsError(with_question("Your function returns a new context, but the shop keeps its own.",
                                          "How can you modify the context that is passed to your function?"))
    answered = [name for name, version in OLD_VERSIONS.items() if _agreed(server, version, _ciphers("ALL:eNULL"))]
    payments = {}
    for name in CUSTOMERS:
        with _line_to(server) as line:
            if pay(line, customer(name)):
                payments[name] = Recording(line.records).lines(steal_key())
    weak = _ciphers("kRSA:eNULL")
    offers = [{number: name} for number, name in weak.items()] if one_by_one else [weak]
    agreed = [_agreed(server, ssl.TLSVersion.TLSv1_2, offer) for offer in [*hellos, *offers]]
    return Survey(answered, [name for name, yes in zip(OLD_VERSIONS, allowed, strict=True) if yes], payments,
                  [cipher for cipher in agreed if cipher and cipher in weak.values()])


def _ciphers(choice: str) -> dict[int, str]:
    """Numbers and names of such cipher suites up to TLS 1.2. The server has the same OpenSSL, so it knows no others."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.set_ciphers(f"{choice}:@SECLEVEL=0")
    return {one["id"] & 0xFFFF: one["name"] for one in context.get_ciphers() if one["protocol"] != "TLSv1.3"}


def _agreed(server: Server, version: int, ciphers: dict[int, str]) -> str | None:
    """The cipher suite with which the server answers this hello; None if it refuses."""
    with _line_to(server) as line, suppress(ConnectionError):
        line.send(client_hello(version, ciphers))
        if (reply := line.receive()).kind == HANDSHAKE:
            return ciphers.get(server_hello(reply.body).cipher)
    return None
