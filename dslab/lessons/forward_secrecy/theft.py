"""A payment is recorded today, and the shop's key is stolen tomorrow."""

from __future__ import annotations

import ssl
from dataclasses import dataclass

from cryptography.hazmat.primitives.asymmetric.rsa import RSAPrivateKey

from dslab.services.student.old_shop import Shop
from dslab.services.tls import Identity
from dslab.services.tls.decrypt import decrypt
from dslab.services.tls.records import (
    CLIENT_HELLO,
    CLIENT_KEY_EXCHANGE,
    DATA,
    KEY_SHARE,
    SERVER_HELLO,
    SERVER_KEY_EXCHANGE,
    Record,
    open_handshake,
    server_hello,
)
from dslab.services.tls.text import certificate_text, handshake_text, record_text
from dslab.sim import DslabError
from dslab.sim.conversation import Conversation, Field, Key, Lane, Note, Send
from dslab.view.charts.sequence import draw_sequence
from dslab.widgets.charts.chart import Chart
from dslab.widgets.charts.controls import Choice, Switch

from .line import CUSTOMERS, RSA, SHOP, certificates, connected, customer, own_shop, pay

BROWSER, ATTACKER = "browser", "attacker"
LANES = Lane(BROWSER, "client"), Lane(ATTACKER, "attacker", taps="reads"), Lane(SHOP)
_BOTH = BROWSER, SHOP


@dataclass(frozen=True, repr=False)
class Recording:
    """All bytes of one connection, and nothing else."""

    records: list[Record]

    def __repr__(self) -> str:
        return "<a recording of one TLS connection>"

    def lines(self, key: Identity) -> list[str]:
        """The messages that this key opens."""
        if not isinstance(key, Identity):
            raise DslabError("this is not a key: use the one returned by `steal_key()`")
        said = decrypt(self.records, key.key) if isinstance(key.key, RSAPrivateKey) else []
        return [f"{BROWSER if from_client else SHOP}: {text.decode().strip()}" for from_client, text in said]

    def open_with(self, key: Identity) -> str:
        """Returns the messages that `key` decrypts, or a sentence saying that it does not decrypt this recording."""
        return "\n".join(self.lines(key)) or "The key does not decrypt this recording."


def record_payment(connection: str) -> Recording:
    """Returns a recording of Ann's payment over `connection`: "TLS 1.2 with RSA", "TLS 1.2 with ECDHE" or "TLS 1.3"."""
    context = customer(connection)
    with connected(own_shop()) as line:
        if not pay(line, context):
            raise DslabError(f"this Python installation does not support {connection}: install Python from python.org")
    return Recording(line.records)


def steal_key() -> Identity:
    """Returns the shop's private key and certificate, as a thief would obtain them. They exist only for this lesson."""
    return certificates()[1]


def pay_and_steal(server: ssl.SSLContext, connection: str) -> str:
    """Records a payment to the shop, and then tries to decrypt the recording with the shop's stolen key.

    Args:
        server: the shop's TLS settings. This function loads the shop's certificate into them.
        connection: what the customer offers: "TLS 1.2 with RSA", "TLS 1.2 with ECDHE" or "TLS 1.3".

    Returns:
        A sentence that says whether the shop accepted the payment, and whether the key decrypts it.
    """
    context = customer(connection)
    certificates()[1].load_into(server)
    with connected(Shop(server)) as line:
        paid = pay(line, context)
    if not paid:
        return "The shop rejects the customer."
    opened = Recording(line.records).lines(steal_key())
    return f"The customer pays, and the stolen key decrypts {'the recording' if opened else 'nothing'}."


def show_recording() -> Chart:
    """Returns a chart of a recorded TLS payment, and of what an attacker can decrypt after stealing the shop's key."""
    return Chart(_conversation, draw_sequence,
                 [Choice("connection", "Connection", RSA, CUSTOMERS), Switch("stolen", "Steal the key")])


def _conversation(connection: str, stolen: bool) -> Conversation:
    recording = record_payment(connection)
    opened = stolen and bool(recording.lines(steal_key()))
    *_, payment, reply = (record_text(record.raw) for record in recording.records if record.kind == DATA)
    steps: list[Send | Note] = [
        *_handshake(recording),
        Send(BROWSER, SHOP, "pay 10, card …", "k1", ("card number",), evidence=payment),
        Send(SHOP, BROWSER, "paid", "k1", headline="The attacker has recorded every byte",
             reason="Without a key, the attacker cannot read the payment.", evidence=reply),
    ]
    if stolen:
        steps.append(Note(
            ATTACKER, "next day: steals the key", learns=("shop key",), danger=opened,
            headline="The attacker reads yesterday's payment" if opened else "The stolen key decrypts nothing",
            reason="The shop's key decrypts the secret, and k1 is computed from the secret." if opened
            else "The shop's key was used only for signing. The secret was never sent."))
    keys = Key("shop key", (SHOP,), public=True), Key("k1", made_from=("secret",))
    fields = Field("certificate"), Field("secret", secret_of=_BOTH), Field("card number", secret_of=_BOTH)
    return Conversation(LANES, steps, keys, fields, chips=[("The card stays secret", not opened)], writing=False)


def _handshake(recording: Recording) -> list[Send | Note]:
    """The key exchange that the recorded messages show. The closing messages, "finished", are left out."""
    messages = open_handshake(recording.records)
    texts = {kind: handshake_text(message) for kind, message in messages.items()}
    certificate = certificate_text(certificates()[1])
    computed = [Note(lane, "computes the secret", learns=("secret",),
                     reason="It uses the other side's share and its own private number.") for lane in _BOTH]
    if KEY_SHARE in server_hello(messages[SERVER_HELLO]).extensions:
        return [Send(BROWSER, SHOP, "hello, share", evidence=texts[CLIENT_HELLO]),
                Send(SHOP, BROWSER, "hello, share", evidence=texts[SERVER_HELLO]), *computed,
                Send(SHOP, BROWSER, "certificate, signature", "k1", ("certificate",), evidence=certificate)]
    hellos = [Send(BROWSER, SHOP, "hello", evidence=texts[CLIENT_HELLO]),
              Send(SHOP, BROWSER, "hello, certificate", fields=("certificate",), evidence=certificate)]
    if SERVER_KEY_EXCHANGE in messages:
        return [*hellos, Send(SHOP, BROWSER, "share, signature", evidence=texts[SERVER_KEY_EXCHANGE]),
                Send(BROWSER, SHOP, "share", evidence=texts[CLIENT_KEY_EXCHANGE]), *computed]
    return [*hellos, Note(BROWSER, "chooses the secret", learns=("secret",)),
            Send(BROWSER, SHOP, "secret", "shop key", ("secret",), evidence=texts[CLIENT_KEY_EXCHANGE],
                 reason="The secret is encrypted with the public key from the certificate.")]
