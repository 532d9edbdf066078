"""The check of a server's TLS settings."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any

from dslab.check.exercises.advice import point_at_setting
from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.feedback import WrongAnswerError, wrong_answer
from dslab.check.exercises.outcome import right_answer
from dslab.services.student.old_shop import OLD_VERSIONS
from dslab.sim.feedback import Verbatim
from dslab.widgets.checks.hints import pointing
from dslab.widgets.progress.show import show_outcome

from .line import ECDHE, MODERN, PAYMENT, RSA, RSA_CIPHER
from .settings import SettingsError, Survey, survey


@pointing
def judge_tls_settings(name: str, configure: Callable[..., Any], *, one_by_one: bool = False,
                       offers: Sequence[str] = (), minutes: int = 10) -> None:
    """Checks your shop's TLS settings with real handshakes, and shows the verdict.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        configure: your function. It runs in the shop's process and changes an `ssl.SSLContext`.
        one_by_one: True tests each cipher suite that lacks forward secrecy with a separate client.
        offers: one `set_ciphers` string for each further client. The shop must not agree on a weak suite with any of
            these clients.
        minutes: how many minutes the exercise is expected to take.

    Raises:
        CheckFailed: the wrong customers get in, or the shop does not start. During grading, a missing answer fails too.
    """
    try:
        found = survey(configure, one_by_one, offers)
    except NotImplementedError:
        show_outcome(name, not_answered(name, minutes))
        return
    except SettingsError as error:
        raise wrong_answer(name, *map(Verbatim, str(error).split("\n"))) from None
    for setting, *fault in _faults(found):
        failed = WrongAnswerError(*fault).failed(name, "Your server")
        if setting:
            failed.pointer = point_at_setting(name, configure, setting, "This line makes the setting in question.",
                                              f"Your function does not use `{setting}`, so the old setting remains.")
        raise failed
    show_outcome(name, right_answer(name, "Your server rejected SSL 3, TLS 1.0 and TLS 1.1. Customers paid with "
                              "TLS 1.2 and TLS 1.3, and the stolen key could not decrypt either recording."))


def _faults(found: Survey) -> Iterator[tuple[str, str, str, str, str]]:
    """The setting at fault if that is certain, story, what was expected, what the server did, and a question."""
    for version in OLD_VERSIONS:
        if version in found.answered + found.allowed:
            yield ("minimum_version", f"A client offers only {version}.", f"does not allow {version}",
                   f"still allows {version}", "What is `context.minimum_version` after your function has run?")
    if not found.payments:
        yield ("", "Customers with TLS 1.2 and TLS 1.3 want to pay.", "accepts their payments", "rejects them all",
               "Which versions lie between your minimum and your maximum, and which cipher suite can they use?")
    if ECDHE not in found.payments:
        yield ("", f"A customer's old phone supports only {ECDHE}.", "accepts the payment", "rejects the customer",
               "Do your settings allow this version, and a cipher suite that begins with `ECDHE-RSA`?")
    if MODERN not in found.payments:
        yield ("maximum_version", "A customer's browser supports only TLS 1.3.", "accepts the payment",
               "rejects the customer", "What is the newest version that your settings allow?")
    if found.payments.get(RSA):
        yield ("set_ciphers", f"A customer offers only the cipher suite {RSA_CIPHER}. Later, the shop's key is stolen.",
               "rejects the customer", f'accepts the payment, and the attacker reads "{PAYMENT}"',
               "A customer can ask for any cipher suite in your list. Which of them send the secret over the network?")
    for cipher in found.weak:
        yield ("set_ciphers", "A client offers only cipher suites without forward secrecy.", "rejects the client",
               f"agrees to {cipher}",
               "NULL means no encryption. Which part of your list allows that?" if "NULL" in cipher
               else "Which key exchange does this cipher suite use?")
