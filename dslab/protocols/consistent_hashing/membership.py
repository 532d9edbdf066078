"""Who is on the ring: a server joins through any member, which tells all others the next numbered membership."""

from __future__ import annotations

from collections.abc import Callable

from dslab.sim import Node, message

PATIENCE = 100          # ms until the next contact or keeper is asked, and until a handover is repeated


@message
class Enter:
    """{source} asks {target} for admission, or for the latest member list."""

    joining: bool


@message
class Members:
    """{source} tells {target} that membership {epoch} is {names}; previously it was {before}."""

    epoch: int
    names: list
    before: list


class Membership(Node):
    """The part of a server that knows the members."""

    first_members = ()

    contact: str | None                                  # what it needs of Server, in consistent_hashing/protocol.py
    epoch: int
    members: list[str]
    before: list[str]
    begin: Callable[..., None]
    change: Callable[..., None]

    def on_start(self):
        """Resets this server's state and adopts the initial list of servers, whose version number (epoch) is 1."""
        self.begin()
        self.change(1, list(self.first_members), [])

    def on_join(self, contact):
        self.begin()
        self.change(1, [self.id], [])
        if contact is not None:
            self.epoch = 0
            self.contact = contact
            self.send(contact, Enter(True))
            self.set_timer("patience", after=PATIENCE)

    def on_enter(self, sender, m):
        if m.joining and sender not in self.members:
            before, names = self.members, [*self.members, sender]
            for name in names:
                if name != self.id:
                    self.send(name, Members(self.epoch + 1, names, before))
            self.change(self.epoch + 1, names, before)
        else:
            self.send(sender, Members(self.epoch, self.members, self.before))

    def on_members(self, sender, m):
        if m.epoch > self.epoch:
            self.contact = None
            self.change(m.epoch, list(m.names), list(m.before))

    def ask_next_contact(self) -> None:
        """A server that has not been let in yet tries the next one."""
        if self.contact is not None:
            self.contact = self.peers[(self.peers.index(self.contact) + 1) % len(self.peers)]
            self.send(self.contact, Enter(True))
