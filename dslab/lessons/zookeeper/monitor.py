"""Asks the ensemble, again and again, what no wire shows: who leads, which sessions have ended, and the true tree."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterable
from contextlib import suppress

from kazoo.exceptions import ZookeeperError

from dslab.services.zookeeper import Ensemble
from dslab.services.zookeeper.inspector import Inspector
from dslab.services.zookeeper.members import Status

from .observations import Observations, as_text, now_us
from .tap import Tap

MOST_NODES = 40
_EVERY, _ANSWER_SECONDS = 0.1, 2


class Monitor:
    """A thread that adds observations, and calls `after` each time that it has asked."""

    def __init__(self, ensemble: Ensemble, seen: Observations, taps: Callable[[], Iterable[Tap]],
                 after: Callable[[], None]) -> None:
        self._ensemble, self._seen, self._taps, self._after = ensemble, seen, taps, after
        self.said: dict[str, Status] = {}
        self._read_at: Status | None = None
        self._owners: dict[int, str] = {}  # by session, which may outlive a restart of its client
        self._ended = {0}  # sessions; 0 is that of a client without one
        self._inspector: Inspector | None = None
        self._asking, self._closed = threading.Lock(), threading.Event()
        self.look()
        self._thread = threading.Thread(target=self._run, name="dslab-monitor", daemon=True)
        self._thread.start()

    def look(self) -> None:
        """Asks now. A leader without a majority may be outdated, so it only tells its role."""
        with self._asking:
            asked_us, said = now_us(), self._ensemble.status()
            for member, status in said.items():
                if status != self.said.get(member) and status.role not in ("down", "paused"):
                    self._seen.add("status", member, asked_us, role=status.role, zxid=status.zxid)
            self.said = said
            for leader in [member for member in self._ensemble.majority if said[member].role == "leader"][:1]:
                self._find_ended(leader)
                if said[leader] != self._read_at:
                    self._read_tree(leader)

    def close(self) -> None:
        """Asks a last time."""
        self._closed.set()
        self._thread.join()
        self.look()
        self._hang_up()

    def _run(self) -> None:
        while not self._closed.wait(_EVERY):
            self.look()
            self._after()

    def _find_ended(self, leader: str) -> None:
        self._owners |= {tap.session.session: tap.name for tap in self._taps()}
        known = {session: name for session, name in self._owners.items() if session not in self._ended}
        if known and (living := self._ensemble.sessions(leader)) is not None:
            for session in known.keys() - living:
                self._ended.add(session)
                self._seen.add("expire", known[session], session=session)

    def _read_tree(self, leader: str) -> None:
        """A tree that was read while a change passed a wire may be older than what is known, and is not noted."""
        begin_us, read = now_us(), None
        with suppress(OSError, ZookeeperError):
            if not self._inspector or self._inspector.member != leader:
                self._hang_up()
                self._inspector = Inspector(self._ensemble, leader, _ANSWER_SECONDS)
            read = self._inspector.tree(MOST_NODES)
        if read is None:
            self._hang_up()
        elif not any(tap.busy for tap in self._taps()) and self._seen.last_write_us < begin_us:
            self._read_at = self.said[leader]
            self._seen.add("tree", "", begin_us, nodes=[one._asdict() | {"data": as_text(one.data)} for one in read])

    def _hang_up(self) -> None:
        if self._inspector:
            self._inspector.close()
        self._inspector = None
