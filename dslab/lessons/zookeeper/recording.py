"""Turns observations into a trace, in the format of simulated runs. `dslab.lessons.zookeeper.replay` reads it.

Beside the members, its servers are "znodes", with the field `nodes`, and "file", with the field `lines`.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dslab.lessons.zookeeper.replay.moments import FILE, ZNODES
from dslab.sim import Trace
from dslab.sim.records import RawEvent

from .monitor import MOST_NODES
from .observations import Observation

_NEW_CLIENT = {"server": "", "session": "", "timeout_ms": 0, "heard_us": 0, "watches": [], "working": False}
_SETS: dict[str, dict[str, Any]] = {  # what these kinds change in a client
    "work": {"working": True}, "return": {"working": False}, "raise": {"working": False}, "done": {"working": False},
}


def trace_of(system: str, members: Sequence[str], seen: Sequence[Observation], start_us: int, end_us: int) -> Trace:
    """The run so far. `system` names what has run, and the observations are in order."""
    run = _Run(members, start_us)
    for one in seen:
        run.time_us = max(0, one.time_us - start_us)
        getattr(run, f"on_{one.kind}", run.on_other)(one.kind, one.node, one.detail)
    return Trace(system=system, seed=0, schedule=[], until_us=max(end_us - start_us, run.time_us),
                 servers=[*members, ZNODES, FILE], clients=run.clients, events=run.events, patches=run.patches,
                 messages=[])


class _Run:
    def __init__(self, members: Sequence[str], start_us: int) -> None:
        self.time_us, self._start_us = 0, start_us
        self.events: list[RawEvent] = []
        self.patches: dict[int, list[list[Any]]] = {}
        self.clients: list[str] = []
        self._state: dict[str, dict[str, Any]] = {}
        self._nodes: dict[str, dict[str, Any]] = {}  # by path
        self._owners: dict[int, str] = {}  # by session
        self._ended: set[int] = set()
        self._faults: dict[str, str] = {}
        self._lines = 0
        for member in members:
            self._event("start", member, {}, role="", zxid=0, delay_ms=0)
        self._event("start", ZNODES, {}, nodes=[])
        self._event("start", FILE, {}, lines=[])

    def _event(self, kind: str, node: str, detail: dict[str, Any], **fields: Any) -> None:
        state = self._state.setdefault(node, {})
        self.patches[len(self.events)] = [[name, new] for name, new in fields.items() if state.get(name, ...) != new]
        self.events.append(RawEvent(self.time_us, kind, node or None, detail=detail))
        state |= fields

    def _tree_event(self, kind: str, **detail: Any) -> None:
        shown = [[path, one["data"], one["version"], self._owners.get(one["session"], "?") if one["session"] else ""]
                 for path, one in list(self._nodes.items())[:MOST_NODES]]
        self._event(kind, ZNODES, detail, nodes=shown)

    def on_other(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        shown = {name: value for name, value in detail.items() if name != "session"}
        self._event(kind, node, shown, **_SETS.get(kind, {}))

    # ---- members, and faults of members and clients

    def on_status(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        if not self._faults.get(node):
            self._event(kind, node, {}, **detail)

    def on_delay(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        self._event(kind, node, {}, **detail)

    def on_crash(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        self._faults[node] = kind
        self._event(kind, node, {}, **self._heard(detail), **{"working": False} if detail else {"role": "looking"})

    def on_pause(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        self._faults[node] = kind
        self._event(kind, node, {}, **self._heard(detail))

    def on_resume(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        self._faults[node] = ""
        self._event(kind, node, {})

    on_restart = on_resume

    def _heard(self, detail: dict[str, Any]) -> dict[str, int]:
        return {"heard_us": max(0, detail["heard_us"] - self._start_us)} if detail else {}

    # ---- sessions

    def on_join(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        self._faults[node] = ""
        if node not in self.clients:
            self.clients.append(node)
        self._event(kind, node, {}, **_NEW_CLIENT, state="")

    def on_connect(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        again = "same" if detail["session"] in self._owners else "new" if node in self._owners.values() else ""
        self._owners[detail["session"]] = node
        self._event(kind, node, {"again": again}, server=detail["server"], timeout_ms=detail["timeout_ms"],
                    session="open")

    def on_state(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        self._event(kind, node, detail, **detail)

    def on_disconnect(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        self._event(kind, node, {}, server="", watches=[], **self._heard(detail))

    def on_expire(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        """It may be seen several times: by the monitor, on the wire, and by a node that vanishes."""
        if (session := detail["session"]) in self._ended or session not in self._owners:
            return
        self._ended.add(session)
        gone = [path for path, one in self._nodes.items() if one["session"] == session]
        self._nodes = {path: one for path, one in self._nodes.items() if path not in gone}
        is_latest = session == [one for one, owner in self._owners.items() if owner == node][-1]
        self._event(kind, node, {"gone": gone}, **{"session": "ended", "watches": []} if is_latest else {})
        if gone:
            self._tree_event("vanish")

    on_close = on_expire

    def _is_gone(self, path: str) -> None:
        """Nobody has deleted this node. If its owner is silent, that session has ended."""
        session = self._nodes.get(path, {}).get("session")
        if (owner := self._owners.get(session or 0)) and (self._faults[owner] or not self._state[owner]["server"]):
            self.on_expire("expire", owner, {"session": session})

    # ---- nodes and watches

    def on_create(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        path = detail["path"]
        if self._nodes.get(path, detail)["created"] != detail["created"]:
            self._is_gone(path)
            self._nodes.pop(path, None)
        self._nodes[path] = detail | {"version": 0}
        self._tree_event(kind, client=node, path=path, ephemeral=bool(detail["session"]))

    def on_delete(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        self._nodes.pop(detail["path"], None)
        self._tree_event(kind, client=node, path=detail["path"])

    def on_set(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        if (path := detail["path"]) in self._nodes:
            self._nodes[path] = self._nodes[path] | detail
        self._tree_event(kind, client=node, path=path, data=detail["data"])

    def on_tree(self, kind: str, _: str, detail: dict[str, Any]) -> None:
        """The end of a session may be known a moment before its nodes are gone."""
        true = {one["path"]: one for one in detail["nodes"] if one["session"] not in self._ended}
        for path in [path for path in self._nodes if path not in true and len(true) < MOST_NODES]:
            self._is_gone(path)
        if true != self._nodes:
            self._nodes = true
            self._tree_event(kind)

    def on_watch(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        self._event(kind, node, detail, watches=sorted({*self._state[node]["watches"], detail["path"]})[:MOST_NODES])

    def on_told(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        if detail["what"] == "deleted":
            self._is_gone(detail["path"])
        self._event(kind, node, detail, watches=[one for one in self._state[node]["watches"] if one != detail["path"]])

    # ---- the file

    def on_write(self, kind: str, node: str, detail: dict[str, Any]) -> None:
        line = [node, detail["line"], detail["ticket"], detail["stored"]]
        self._event(kind, FILE, {})
        self.patches[len(self.events) - 1] = [["lines", self._lines, 0, [line]]]
        self._lines += 1
        if detail["last"]:
            self._event("done", node, {}, working=False)
