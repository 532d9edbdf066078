"""What an `Ensemble` needs of its members, whether they are ZooKeeper's processes or the stand-in."""

from __future__ import annotations

from typing import NamedTuple, Protocol

from dslab.services import cluster

TICK_MS = 250  # sessions end at a multiple of this
SILENCE_SECONDS = 5  # after which leader and follower give each other up
SHORTEST_SESSION, LONGEST_SESSION = 1, 120  # seconds


class Status(NamedTuple):
    """What a member says about itself.

    Attributes:
        role: "leader" or "follower"; "looking" while it serves no client; "down" or "paused".
        zxid: the number of the last change that it has. The upper 32 bits count the leaders.
    """

    role: str
    zxid: int = 0

    @property
    def epoch(self) -> int:
        """The number of the leader that made this change."""
        return self.zxid >> 32


class Members(cluster.Members, Protocol):
    """See `Ensemble` for what each call does."""

    def delay(self, member: str, seconds: float) -> None: ...
    def status(self, member: str) -> Status: ...

    def sessions(self, leader: str) -> set[int] | None:
        """The sessions that live; None if the leader does not tell."""
