"""Mutual TLS in one small run: a shop and an impostor both ask a bank for money."""

from __future__ import annotations

import os

from dslab.live.running import start
from dslab.sim import Node, System, message

SECONDS = 60            # for anything on a busy machine
CARD = "4929 3141 5926"


@message
class Charge:
    """{source} asks for money from the card {card}."""

    card: str


class Merchant(Node):
    """Asks once."""

    def on_start(self) -> None:
        self.send("bank", Charge(CARD))


class Bank(Node):
    """Pays every sender."""

    shows = ("paid",)

    def on_start(self) -> None:
        self.paid: list[str] = []

    def on_charge(self, sender: str, m: Charge) -> None:
        self.paid.append(sender)


def call_the_bank(*, tls: bool) -> None:
    """Runs a bank, a shop and an impostor as processes, and prints whom the bank pays and what an eavesdropper sees.

    With `tls`, they use mutual TLS, and the impostor presents a forged certificate for the name "hotel".
    """
    title = "With mutual TLS" if tls else "Without TLS"
    if os.name != "posix":
        print(f"{title}: this run needs Linux or macOS. On Windows, you can run the course in WSL.")
        return
    from dslab.common.certificates import Authority  # here, because each node's process imports this file

    system = System({"bank": Bank, "shop": Merchant, "hotel": Merchant})
    forged = {"hotel": Authority("Impostor").issue("hotel", use="both")} if tls else {}
    with start(system, tls=tls, certificates=forged) as running:
        running.wait(lambda states: len(states["bank"].paid) + len(running.refusals()) == 2, SECONDS)
        paid, refusals = running.states()["bank"].paid, running.refusals()
        readable = CARD.encode() in running.recording("shop", "bank")
    print(f"{title}:")
    for name, who in (("shop", "the shop"), ("hotel", "an impostor that calls itself the hotel")):
        print(f"  The bank pays {who}." if name in paid else f"  The bank hangs up on {who}: {refusals['bank', name]}.")
    print(f"  A recording of the shop's connection {'shows' if readable else 'does not show'} the card number.")
