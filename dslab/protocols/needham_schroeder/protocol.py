"""The three messages of Needham and Schroeder's public-key protocol. Everybody knows all public keys already.

`cluster` runs it without an attacker, and `dslab.find_attack(Party)` with one. Students write the repair.
"""

from __future__ import annotations

from typing import Any

from dslab.sim import Node, System, World, message, title
from dslab.sim.symbolic import Handshake, encrypt

from ..as_code import code_and_imports


@message
class Hello:
    """This is the first message of the handshake, which the caller (Alice) sends to the partner she has chosen (Bob).

    Attributes:
        content: Alice's nonce and her name, encrypted for Bob.

    Labs describe it as:
        {source} begins a handshake with {target}.
    """

    content: Any


@message
class Reply:
    """The second message of the handshake, with which the partner (Bob) answers a `Hello` from the caller (Alice).

    Attributes:
        content: in the original protocol, Alice's nonce and Bob's nonce, encrypted for Alice.

    Labs describe it as:
        {source} returns {target}'s nonce and adds a new one.
    """

    content: Any


@message
class Confirm:
    """The third and last message of the handshake.

    The caller (Alice) sends it to her partner (Bob) when a `Reply` has returned her own nonce.

    Attributes:
        content: Bob's nonce, encrypted for Bob.

    Labs describe it as:
        {source} returns {target}'s nonce.
    """

    content: Any


class Party(Handshake):
    """A party in the Needham-Schroeder public-key protocol, which accepts a partner who returns its encrypted nonce."""

    def on_call(self, partner: str) -> None:
        self.partner = partner
        self.send(partner, Hello(encrypt(partner, self.nonce, self.id)))

    def on_hello(self, sender: str, m: Hello) -> None:
        [self.theirs, self.partner] = self.decrypt(m.content)
        self.send(self.partner, Reply(encrypt(self.partner, self.theirs, self.nonce)))

    def on_reply(self, sender: str, m: Reply) -> None:
        [mine, self.theirs] = self.decrypt(m.content)
        if mine == self.nonce:
            self.send(self.partner, Confirm(encrypt(self.partner, self.theirs)))
            self.accept(self.partner, self.theirs)

    def on_confirm(self, sender: str, m: Confirm) -> None:
        [mine] = self.decrypt(m.content)
        if mine == self.nonce and hasattr(self, "partner"):     # a restart forgets the handshake
            self.accept(self.partner, self.theirs)


@title("Both sides accept")
def both_accept(world: World) -> bool:
    """The handshake is complete."""
    return all(getattr(server, "accepted", None) for server in world.servers)


def cluster(*, server: type[Node] = Party) -> System:
    """One handshake, in which n1 calls n2.

    Args:
        server: the class to run.
    """
    code, imports = code_and_imports(__name__, "cluster()" if server is Party else f"cluster(server={server.__name__})")
    return System(server, 2, options={"call": ("n1", "n2")}, eventually=(both_accept,), name="Needham-Schroeder",
                  code=code, imports=imports)
