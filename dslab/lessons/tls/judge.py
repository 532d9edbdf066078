"""The check of a TLS client: the shop must receive its order, and an impostor nothing."""

from __future__ import annotations

import random
from collections.abc import Callable
from typing import Any

from dslab.check.exercises.advice import point_at_setting
from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.feedback import CheckFailed, WrongAnswerError, wrong_answer
from dslab.check.exercises.outcome import right_answer
from dslab.check.grading_mode import is_grading
from dslab.services.student.launch import LaunchError
from dslab.services.student.process import Log
from dslab.services.student.troubles import failed_with_log
from dslab.services.tls import Authority
from dslab.sim.feedback import Verbatim
from dslab.widgets.checks.hints import pointing
from dslab.widgets.progress.show import show_outcome

from .steps import SHOP
from .visits import EXPIRED, FORGED, OTHER, SERVERS, TRUE, Visit, make_visits

_RIGHT = "The real shops received their orders, and your client hung up on every impostor."
_FOOLED = {
    FORGED: "Anyone can write a name into a certificate. Does your client check who signed it?",
    OTHER: "The authority signs certificates for many servers. Does your client compare the whole name?",
    EXPIRED: "Does your client check the certificate's expiry date?",
}
_SWITCHES = {FORGED: "verify_mode", OTHER: "check_hostname", EXPIRED: "verify_mode"}
_SLIPS = {
    "NameError": "Where is this name defined?",
    "UnboundLocalError": "Is this variable assigned before it is used, even when the handshake fails?",
    "AttributeError": "What kind of value comes before the dot?",
    "OSError": "`wrap_socket` returns a new socket. Does this line use that one, and is it still open?",
    "SSLError": "Was your context created for a client, with `ssl.PROTOCOL_TLS_CLIENT`, and does it allow TLS 1.3?",
}
_REFUSED = "SSLCertVerificationError"


@pointing
def judge_client(name: str, client: Callable[..., Any], *, seed: int = 0, minutes: int = 15) -> None:
    """Checks your TLS client against real shops and impostors, and shows the verdict.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        client: your function, called as `client(connection, name, trusted, order)`.
        seed: chooses the later shops, the orders, and who answers when.
        minutes: how many minutes the exercise is expected to take.

    Raises:
        CheckFailed: a server received, or the client returned, the wrong thing. During grading, a missing answer fails
            too.
    """
    visits = _visits(random.Random(seed))
    try:
        log = make_visits(client, visits)
    except LaunchError as error:
        raise wrong_answer(name, str(error)) from None
    if log.printed and not is_grading():
        print(f"Your client's output begins:\n{log.printed.rstrip()}")
    if log.error == "NotImplementedError":
        show_outcome(name, not_answered(name, minutes))
        return
    if log.error == "FileNotFoundError":  # a certificate, taken for a file name, is missing or too long by chance
        log = log._replace(error="OSError")
    for visit in visits:
        raised = Log() if visit.result else log
        if fault := _wrong_bytes(visit) or _wrong_ending(visit, raised):
            failed = _failure(name, visit, raised, *fault)
            if visit.end.received and (setting := _SWITCHES.get(visit.server)) and not raised.error:
                failed.pointer = point_at_setting(name, client, setting, "This line decides what your client checks.")
            raise failed
    show_outcome(name, right_answer(name, _RIGHT))


def _visits(dice: random.Random) -> list[Visit]:
    """Three shops, each with an authority of its own. The last also meets similar names, and bytes that are no text."""
    visits = []
    for name in (SHOP, *(f"{goods}{dice.randrange(10, 100)}.test" for goods in ("books", "shoes"))):
        authority = Authority()
        for server in SERVERS if name == SHOP else dice.sample(SERVERS, len(SERVERS)):
            order, reply = (text % dice.randrange(1000, 10_000) for text in (b"pay, card 4929 %d", b"paid, receipt %d"))
            visits.append(Visit(server, authority, name, order, reply))
    for names in (f"evil.{name}", f"*.{name}"), (name[1:], name[:-1]), (name.replace(".", "-"),):
        visits.append(Visit(OTHER, authority, name, order, reply, names))
    visits.append(Visit(TRUE, authority, name, b" Pay\x00\xff\ncard 4929\r\n", b" Declined\x00\xfe\ncall us\r\n"))
    several_names = (f"www.{name}", name, f"pay.{name}")
    visits.append(Visit(TRUE, authority, name, order, reply, several_names))
    return visits


def _wrong_bytes(visit: Visit) -> tuple[str, str] | None:
    """What the client sent that it should not have, and a question."""
    if visit.unencrypted:
        return "sends data without encryption", "Do you send only through the socket that `wrap_socket` returns?"
    if (received := visit.end.received) and visit.server != TRUE:
        return f"sends {received[:60]!r} to the impostor", _FOOLED[visit.server]
    if received not in (b"", visit.order):
        return f"sends {received[:60]!r}", "Do you send `order` exactly once and unchanged?"
    return None


def _wrong_ending(visit: Visit, log: Log) -> tuple[str, str] | None:
    """What is wrong with the way in which the call ended, and a question."""
    if visit.server == TRUE and len(visit.names) > 1 and visit.result == "None" and not visit.end.received:
        return "hangs up on the true shop", "Does your client accept every name that the certificate lists?"
    if visit.server == TRUE and visit.arrived and not visit.end.established and (visit.result or log.error == _REFUSED):
        return "hangs up on the true shop", (
            "Does your context trust the authority in `trusted`, and do you ask for the server in `name`?")
    if log.error:
        return "raises an exception", _about(log)
    if not visit.result:
        return "does not return", ("The server replies only after receiving the order. Where does your client wait or "
                                   "loop?")
    if visit.server != TRUE:
        return None if visit.result == "None" else (
            f"sends nothing and returns {visit.result}", "What should your function return after it has hung up?")
    if not visit.end.received:
        return f"sends nothing and returns {visit.result}", (
            "Does your client reach a line that sends `order`, or does an `except` hide an earlier error?")
    if visit.result != repr(visit.reply):
        return f"sends the order and returns {visit.result}", "Do you return the bytes that `recv` gives you?"
    return None


def _about(log: Log) -> str:
    if log.error == _REFUSED:
        return "TLS has refused the certificate, as it should. Where do you catch this exception?"
    if "create_connection(" in log.code or ".connect(" in log.code:
        return "`connection` is already connected. Can you pass it to `wrap_socket` as it is?"
    if log.error == "OSError" and "trusted" in log.code:
        return "`trusted` is the certificate itself, not the name of a file. Do you pass it as `cadata=`?"
    if log.error == "SSLError" and "cadata" in log.code:
        return "`cadata=` takes the certificate as a string. Do you pass `trusted` unchanged?"
    if "server_hostname" in log.text:
        return "How does `wrap_socket` learn which name the certificate must have?"
    return _SLIPS.get(log.error, "What values does Python receive here, and what does it expect?")


def _failure(name: str, visit: Visit, log: Log, found: str, question: str) -> CheckFailed:
    sends, returns = (repr(visit.order), visit.reply) if visit.server == TRUE else ("nothing", None)
    if visit.unencrypted:  # what is raised after that depends on timing
        log = Log()
    elif log.error.startswith("SSL") or log.text.startswith("["):  # such a text differs between systems
        log = log._replace(text="")
    expected = Verbatim(f"sends {sends} and returns {returns!r}")
    return failed_with_log(name, WrongAnswerError(visit.story, expected, Verbatim(found), question), "Your client", log)
