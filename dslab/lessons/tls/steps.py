"""A handshake that has happened, as steps of a conversation."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from dslab.services.tls import Identity
from dslab.services.tls.ends import End
from dslab.services.tls.text import certificate_text, handshake_text
from dslab.sim.conversation import Field, Lane, Send, Step

CLIENT, ATTACKER, SHOP = "client", "attacker", "shop.test"
LANES = (Lane(CLIENT, "client"), Lane(ATTACKER, "attacker", taps="reads"), Lane(SHOP))
NAME, CARD = "server's name", "card number"
FIELDS = (Field(NAME), Field(CARD, secret_of=(CLIENT, SHOP), known_to=(CLIENT,)))
KEY = "k1"  # stands for all the keys that one handshake gives to both ends
ORDER, REPLY = b"pay, card 4929 3100", b"paid"
SECRET = "The card number stays secret"


def handshake_steps(server: End, lane: str, identity: Identity, checks: Sequence[Step] = ()) -> list[Step]:
    """The messages that `server` has sent and received. The client's `checks` follow the server's signature."""
    shown: dict[tuple[str, bool], list[Step]] = {
        ("hello", False): [Send(CLIENT, lane, "hello", fields=(NAME,), headline="The client says hello",
                                reason="It names the server it wants and sends a number for computing a new key.")],
        ("hello", True): [Send(lane, CLIENT, "hello", headline=f"Both ends compute the key {KEY}",
                               reason="Each combines the other's number with a secret that it never sends.")],
        ("certificate", True): [Send(lane, CLIENT, f"certificate: {identity.names[0]}", KEY,
                                     headline="The client receives a certificate",
                                     reason=f"It states that a public key belongs to {identity.names[0]}.",
                                     evidence=certificate_text(identity))],
        ("signature", True): [Send(lane, CLIENT, "signature, finished", KEY, headline="The server signs the handshake",
                                   reason="This shows that it has the private key for its certificate."), *checks],
        ("finished", False): [Send(CLIENT, lane, "finished", KEY, headline="The handshake is complete",
                                   reason="Both ends have confirmed that they saw the same messages.")],
    }
    return [replace(step, evidence=step.evidence or handshake_text(data))
            for message, data in zip(server.messages, server.transcript, strict=True)
            for step in shown.get(message, ())]
