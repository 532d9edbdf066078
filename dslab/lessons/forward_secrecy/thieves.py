"""Two thieves against whom Diffie–Hellman does not help: one comes early, and one finds a log of the secrets."""

from __future__ import annotations

import re
import ssl
from pathlib import Path
from tempfile import TemporaryDirectory

from dslab.services.tls import Authority
from dslab.services.tls.decrypt import plain_text
from dslab.services.tls.ends import End, shake_hands

from .line import ECDHE, PAYMENT, SHOP, connected, customer, own_shop, pay
from .theft import steal_key


def answer_as_the_shop(*, key_is_stolen: bool) -> str:
    """Lets an attacker pose as the shop while Ann pays, and returns a sentence that says what the attacker reads.

    If `key_is_stolen` is True, the attacker uses the shop's own key and certificate. Otherwise, the attacker presents a
    forged certificate.
    """
    settings = (steal_key() if key_is_stolen else Authority().issue(SHOP)).server_context()
    settings.minimum_version = ssl.TLSVersion.TLSv1_2
    browser, attacker = End(customer(ECDHE), SHOP), End(settings)
    shake_hands(browser, attacker)
    if browser.established:
        attacker.take(browser.encrypt(PAYMENT.encode()))
    return _report(attacker.received)


def steal_the_files(*, secrets_are_logged: bool) -> str:
    """Returns what an attacker reads after recording Ann's payment and stealing her browser's log folder.

    If `secrets_are_logged` is True, the browser writes the connection's TLS secrets to that folder.
    """
    browser = customer(ECDHE)
    with TemporaryDirectory(prefix="dslab-") as folder:
        if secrets_are_logged:
            browser.keylog_filename = str(Path(folder, "keys.log"))
        with connected(own_shop()) as line:
            pay(line, browser)
        browser.keylog_filename = None  # type: ignore[assignment]  # closes the file, so that Windows can delete it
        stolen = "".join(file.read_text("ascii") for file in Path(folder).iterdir())
    said = [text for secret in re.findall(r"CLIENT_RANDOM \w+ (\w+)", stolen)
            for from_client, text in plain_text(line.records, bytes.fromhex(secret)) if from_client]
    return _report(b"".join(said))


def _report(read: bytes) -> str:
    return f'The attacker reads "{read.decode().strip()}".' if read else "The attacker cannot read anything."
