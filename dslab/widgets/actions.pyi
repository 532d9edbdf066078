# Made by `python -m tests.reference`; do not edit.
from collections.abc import Mapping, Sequence
from typing import Any

class Actions:
    def crash(self, node: str, *, at: float | None = None) -> None:
        """Stops a node at once; whatever it has not saved is lost."""
    def restart(self, node: str, disk: bool = True, *, at: float | None = None) -> None:
        """Restarts a crashed node, keeping its disk unless disk=False."""
    def join(self, node: str, to: str | None = None, *, at: float | None = None) -> None:
        """Starts an absent server, which joins through the server `to` (by default, the first running server)."""
    def leave(self, node: str, *, at: float | None = None) -> None:
        """Shuts a server down gracefully: it hands over its data and becomes absent."""
    def pause(self, node: str, *, at: float | None = None) -> None:
        """Freezes a node; incoming messages and expired timers wait until it resumes."""
    def resume(self, node: str, *, at: float | None = None) -> None:
        """Resumes a paused node."""
    def lose_disk(self, node: str, *, at: float | None = None) -> None:
        """Wipes a node's disk; a running node keeps its memory."""
    def skew(self, node: str, offset: float = 0, rate: float = 1.0, *, at: float | None = None) -> None:
        """Shifts a node's clock by `offset` ms, or makes it run `rate` times as fast."""
    def timeout(self, node: str, timer: str | None = None, *, at: float | None = None) -> None:
        """Makes a node's timer expire now (by default, the timer that was set first)."""
    def load_dice(self, node: str, outcomes: Sequence[int], *, at: float | None = None) -> None:
        """Fixes a node's next draws from self.random, given as outcome indices counted from 0."""
    def turn_traitor(self, node: str, behaviour: str, fields: Mapping[str, Any] | None = None,
                     to: Sequence[str] | None = None, by: float | None = None, *, at: float | None = None) -> None:
        """Makes a node Byzantine, so that it withholds, delays or falsifies the messages that it sends."""
    def turn_loyal(self, node: str, *, at: float | None = None) -> None:
        """Makes a Byzantine node follow its code again."""
    def partition(self, groups: Sequence[Sequence[str]], in_flight: str = "lost", *, at: float | None = None) -> None:
        """Splits the network into groups that cannot communicate; unlisted servers form one more group."""
    def heal(self, *, at: float | None = None) -> None:
        """Removes the partition and all cuts."""
    def cut(self, source: str, target: str, *, at: float | None = None) -> None:
        """Blocks messages in one direction of a link."""
    def mend(self, source: str, target: str, *, at: float | None = None) -> None:
        """Restores one direction of a link."""
    def link(self, source: str, target: str, latency: float | Sequence[float] | None = None, loss: float | None = None,
             duplicate: float | None = None, fifo: bool | None = None, early: bool = False, *,
             at: float | None = None) -> None:
        """Changes one direction of a link (`*`: all nodes): latency in ms, loss and duplication rates, ordering."""
    def drop(self, message: int, *, at: float | None = None) -> None:
        """Drops a message that is in transit."""
    def hold(self, message: int, *, at: float | None = None) -> None:
        """Holds a message in transit until it is released."""
    def release(self, message: int, *, at: float | None = None) -> None:
        """Releases a held message."""
    def delay(self, message: int, by: float, *, at: float | None = None) -> None:
        """Delays a message by the given number of ms."""
    def duplicate(self, message: int, *, at: float | None = None) -> None:
        """Makes a message arrive twice."""
    def deliver(self, message: int, *, at: float | None = None) -> None:
        """Makes a message arrive now."""
    def request(self, command: Any, to: str | None = None, client: str = "c1", *, at: float | None = None) -> None:
        """Makes a client send a command to a server (by default, the one it used last)."""
    def drop_next(self, source: str, target: str, type: str | None = None, rank: int = 1, *,
                  at: float | None = None) -> None:
        """Drops the next (or `rank`-th) message from `source` to `target`, counting only those of `type`, if given."""
    def delay_next(self, source: str, target: str, latency: float, type: str | None = None, rank: int = 1,
                   hold: bool = False, *, at: float | None = None) -> None:
        """Makes a message, chosen as in `drop_next`, take `latency` ms. With `hold`, it ignores cuts and FIFO order."""
    def duplicate_next(self, source: str, target: str, latency: float | None = None, type: str | None = None,
                       rank: int = 1, hold: bool = False, *, at: float | None = None) -> None:
        """Copies a message, chosen as in `drop_next`. The copy arrives with it, or as `delay_next` would deliver it."""
    def crash_after(self, node: str, messages: int, *, at: float | None = None) -> None:
        """Crashes a node after it sends this many more messages, even mid-loop; with 0, when it next tries to send."""
