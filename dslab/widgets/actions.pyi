# Made by `python -m tests.reference`; do not edit.
from collections.abc import Mapping, Sequence
from typing import Any

class Actions:
    def crash(self, node: str, *, at: float | None = None) -> None:
        """Stops a node at once; whatever it has not saved is lost."""
    def restart(self, node: str, disk: bool = True, *, at: float | None = None) -> None:
        """Starts a crashed node again, with its disk or (disk=False) without."""
    def join(self, node: str, to: str | None = None, *, at: float | None = None) -> None:
        """Starts a server that is absent; it asks the server `to`, or the first that runs, to let it in."""
    def leave(self, node: str, *, at: float | None = None) -> None:
        """Lets a server go in order: it hands over what it has and is absent."""
    def pause(self, node: str, *, at: float | None = None) -> None:
        """Freezes a node; what reaches it waits."""
    def resume(self, node: str, *, at: float | None = None) -> None:
        """Lets a paused node go on."""
    def lose_disk(self, node: str, *, at: float | None = None) -> None:
        """Wipes a node's disk; a running node keeps its memory."""
    def skew(self, node: str, offset: float = 0, rate: float = 1.0, *, at: float | None = None) -> None:
        """Sets a node's clock off by `offset` ms, or lets it run `rate` times as fast."""
    def timeout(self, node: str, timer: str | None = None, *, at: float | None = None) -> None:
        """Makes a node's timer run out now; without a name, the one that was set first."""
    def load_dice(self, node: str, outcomes: Sequence[int], *, at: float | None = None) -> None:
        """Decides what a node draws next from self.random: numbers of outcomes, counted from 0."""
    def turn_traitor(self, node: str, behaviour: str, fields: Mapping[str, Any] | None = None,
                     to: Sequence[str] | None = None, by: float | None = None, *, at: float | None = None) -> None:
        """Makes a node lie: silent, equivocate (to some, in `fields`), corrupt (to all) or delay (by ms)."""
    def turn_loyal(self, node: str, *, at: float | None = None) -> None:
        """Lets a Byzantine node send again what its code sends."""
    def partition(self, groups: Sequence[Sequence[str]], in_flight: str = "lost", *, at: float | None = None) -> None:
        """Splits the network into groups that cannot talk; servers in no group are one more."""
    def heal(self, *, at: float | None = None) -> None:
        """Removes the partition and all cuts."""
    def cut(self, source: str, target: str, *, at: float | None = None) -> None:
        """Stops messages in one direction of a link."""
    def mend(self, source: str, target: str, *, at: float | None = None) -> None:
        """Opens one direction of a link again."""
    def link(self, source: str, target: str, latency: float | Sequence[float] | None = None, loss: float | None = None,
             duplicate: float | None = None, fifo: bool | None = None, early: bool = False, *,
             at: float | None = None) -> None:
        """Changes one direction of a link (`*`: all nodes): latency in ms, chances of loss and duplication, order."""
    def drop(self, message: int, *, at: float | None = None) -> None:
        """Takes a message out of the air."""
    def hold(self, message: int, *, at: float | None = None) -> None:
        """Keeps a message in the air until it is released."""
    def release(self, message: int, *, at: float | None = None) -> None:
        """Lets a held message fly on."""
    def delay(self, message: int, by: float, *, at: float | None = None) -> None:
        """Makes a message arrive later, by a number of ms."""
    def duplicate(self, message: int, *, at: float | None = None) -> None:
        """Makes a message arrive twice."""
    def deliver(self, message: int, *, at: float | None = None) -> None:
        """Makes a message arrive now."""
    def request(self, command: Any, to: str | None = None, client: str = "c1", *, at: float | None = None) -> None:
        """Lets a client send a command to a server, or to the one it used last."""
    def drop_next(self, source: str, target: str, type: str | None = None, rank: int = 1, *,
                  at: float | None = None) -> None:
        """Loses the next message from `source` to `target`, or the `rank`-th from now. Only `type` counts, if given."""
    def delay_next(self, source: str, target: str, latency: float, type: str | None = None, rank: int = 1,
                   hold: bool = False, *, at: float | None = None) -> None:
        """Lets a message, chosen as in `drop_next`, take `latency` ms. With `hold`, it ignores cuts and FIFO order."""
    def duplicate_next(self, source: str, target: str, latency: float | None = None, type: str | None = None,
                       rank: int = 1, hold: bool = False, *, at: float | None = None) -> None:
        """Copies a message, chosen as in `drop_next`. The copy arrives with it, or as `delay_next` would deliver it."""
    def crash_after(self, node: str, messages: int, *, at: float | None = None) -> None:
        """Crashes a node once it has sent so many more messages, even inside a loop; with 0, when it tries to send."""
