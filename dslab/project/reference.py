"""The design that every service is measured against."""

from __future__ import annotations

from typing import Any

from dslab.project.briefs import Brief
from dslab.protocols.raft import protocol as raft
from dslab.sim import ClientReply, Node
from dslab.sim.commands import ANY_TEXT

COMMANDS = ANY_TEXT


class Reference(raft.Server):
    """Sends every command through Raft's log, reads too."""

    shows = ("role", "term", "voted_for", "votes", "log", "commit_index", "last_applied", "leader")
    brief: Brief

    def apply(self, entry: Any) -> None:
        number, result = self.sessions.get(entry.client, (0, None))
        if entry.number > number:
            number, result = self.sessions[entry.client] = (entry.number,
                                                            self.brief.run(self.store, entry.client, entry.command))
        if self.role == "leader":
            self.send(entry.client, ClientReply(number, True, result))


def serving(design: type[Node], brief: Brief) -> type[Node]:
    """A design of this package as the server of one service."""
    return type(design.__name__, (design,), {"brief": brief, "__doc__": design.__doc__})
