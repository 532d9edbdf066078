"""What a leader and its followers send each other in ZAB, in the order of a run."""

from __future__ import annotations

from dslab.sim import message

from .tree import Session, Transaction, Zxid


@message
class FollowerInfo:
    """{source} wants to follow {target}. The highest epoch that it has accepted is {accepted_epoch}."""

    accepted_epoch: int
    label = "follow"


@message
class LeaderInfo:
    """{source} asks {target} to accept epoch {epoch}."""

    epoch: int
    label = "epoch {epoch}?"


@message
class AckEpoch:
    """{source} accepts epoch {epoch}. Its log is from epoch {current_epoch} and ends at {zxid}."""

    epoch: int
    current_epoch: int
    zxid: Zxid
    counts: bool  # False if it has accepted the same epoch from another server before
    label = "epoch {epoch}"


@message
class NewLeader:
    """{source} tells {target} to keep {keep} entries of its log, and sends the rest of its own (TRUNC and DIFF)."""

    epoch: int
    keep: int
    diff: list[Transaction]
    label = "my log"


@message
class AckNewLeader:
    """{source} has adopted {target}'s log up to {zxid}."""

    epoch: int
    zxid: Zxid
    label = "has the log"


@message
class UpToDate:
    """{source} tells {target} to commit up to {committed}, and to serve clients."""

    epoch: int
    committed: Zxid
    label = "up to date"


@message
class Proposal:
    """{source} asks {target} to append a transaction after {previous}."""

    epoch: int
    previous: Zxid
    txn: Transaction
    label = "{txn.command}"


@message
class Ack:
    """{source} has saved all proposals up to {zxid}."""

    epoch: int
    zxid: Zxid
    label = "ack"


@message
class Commit:
    """{source} tells {target} that all proposals up to {committed} are committed."""

    epoch: int
    committed: Zxid
    label = "commit"


@message
class Ping:
    """{source} tells {target} that it is still leader in epoch {epoch}."""

    epoch: int
    proposed: Zxid
    committed: Zxid
    label = ""


@message
class Pong:
    """{source} replies to a ping and tells {target} which clients it has heard from."""

    epoch: int
    zxid: Zxid
    is_behind: bool
    touched: list[Session]
    label = ""
