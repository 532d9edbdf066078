"""The nodes of one member. Members that apply the same changes in the same order have the same tree."""

from __future__ import annotations

import re
import struct
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from functools import partial
from typing import NamedTuple

from ..packets import (
    CHANGED,
    CHILDREN,
    CREATED,
    CREATES,
    DELETED,
    EPHEMERAL,
    NO_NODE,
    NODE_EXISTS,
    SEQUENTIAL,
    Request,
    buffer,
)

INCONSISTENT, UNIMPLEMENTED, BAD_ARGUMENTS, BAD_VERSION = -2, -6, -8, -103
EPHEMERAL_PARENT, NOT_EMPTY = -108, -111
_PATH = re.compile(r"(/(?!\.\.?(/|$))[^/\x00-\x1f\x7f-\x9f]+)+")
_NUMBERS = {"create": 1, "delete": 2, "set": 5, "check": 13}  # of the parts of a multi


class RefusedError(Exception):
    """Its one argument is the error code of the reply."""


class Change(NamedTuple):
    """A request in the leader's order."""

    zxid: int
    time_ms: int
    session: int
    request: Request


@dataclass
class Znode:
    """The fields of ZooKeeper's `Stat`. `numbered` counts the children that were ever created."""

    data: bytes | None = b""
    czxid: int = 0
    mzxid: int = 0
    ctime: int = 0
    mtime: int = 0
    version: int = 0
    cversion: int = 0
    owner: int = 0
    pzxid: int = 0
    numbered: int = 0
    children: dict[str, None] = field(default_factory=dict)

    def stat(self) -> bytes:
        """As in a reply."""
        return struct.pack("!qqqqiiiqiiq", self.czxid, self.mzxid, self.ctime, self.mtime, self.version, self.cversion,
                           0, self.owner, len(self.data or b""), len(self.children), self.pzxid)


class Tree:
    """After `apply`, `events` has what watches are told: (kind, path)."""

    def __init__(self) -> None:
        self.nodes = {"/": Znode(children={"zookeeper": None}), "/zookeeper": Znode()}
        self.zxid = 0
        self.events: list[tuple[int, str]] = []
        self._undo: list[Callable[[], object]] = []

    def read(self, request: Request) -> bytes:
        """The reply to a request that changes nothing."""
        node = self._node(request.path)
        if request.operation in ("exists", "get"):
            return (buffer(node.data) if request.operation == "get" else b"") + node.stat()
        names = [buffer(name.encode()) for name in reversed(node.children)]  # ZooKeeper does not sort them either
        return struct.pack("!i", len(names)) + b"".join(names) + node.stat() * (request.operation == "children2")

    def apply(self, change: Change) -> bytes:
        """Makes a change, and returns its reply."""
        self.zxid, self.events, self._undo = change.zxid, [], []
        if change.request.operation == "close":
            for path in [path for path, node in self.nodes.items() if node.owner == change.session]:
                self._delete(path)
            return b""
        return self._multi(change) if change.request.operation == "multi" else self._one(change, change.request)

    def _multi(self, change: Change) -> bytes:
        parts, replies = change.request.parts, []
        try:
            for part in parts:
                replies.append(struct.pack("!i?i", _NUMBERS.get(part.operation, 15), 0, 0) + self._one(change, part))
        except RefusedError as refused:
            while self._undo:
                self._undo.pop()()
            self.events = []
            codes = [0] * len(replies) + [refused.args[0]] + [INCONSISTENT] * (len(parts) - len(replies) - 1)
            replies = [struct.pack("!i?ii", -1, False, code, code) for code in codes]
        return b"".join(replies) + struct.pack("!i?i", -1, True, -1)

    def _one(self, change: Change, request: Request) -> bytes:
        if request.operation in CREATES:
            path = self._create(change, request)
            return buffer(path.encode()) + self.nodes[path].stat() * (request.operation == "create2")
        node = self._node(request.path)
        if request.version not in (-1, node.version):
            raise RefusedError(BAD_VERSION)
        if request.operation == "set":
            self._update(request.path, data=request.data, version=node.version + 1, mzxid=self.zxid,
                         mtime=change.time_ms)
            self.events.append((CHANGED, request.path))
            return self.nodes[request.path].stat()
        if request.operation == "delete":
            if node.children or request.path == "/zookeeper":
                raise RefusedError(NOT_EMPTY)
            self._delete(request.path)
        return b""

    def _create(self, change: Change, request: Request) -> str:
        sequential = bool(request.flags & SEQUENTIAL)
        if request.flags > EPHEMERAL | SEQUENTIAL:
            raise RefusedError(UNIMPLEMENTED)
        if request.path != "/" and not _PATH.fullmatch(request.path + "0" * sequential):
            raise RefusedError(BAD_ARGUMENTS)
        above = _split(request.path)[0]
        parent = self._node(above)
        path = f"{request.path}{parent.numbered:010}" if sequential else request.path
        if path in self.nodes:
            raise RefusedError(NODE_EXISTS)
        if parent.owner:
            raise RefusedError(EPHEMERAL_PARENT)
        self._update(above, numbered=parent.numbered + 1, cversion=parent.cversion + 1, pzxid=self.zxid)
        self._put(path, Znode(request.data, self.zxid, self.zxid, change.time_ms, change.time_ms, pzxid=self.zxid,
                              owner=change.session if request.flags & EPHEMERAL else 0))
        self._undo.append(partial(self._take, path))
        self.events += [(CREATED, path), (CHILDREN, above)]
        return path

    def _delete(self, path: str) -> None:
        above = _split(path)[0]
        self._update(above, cversion=self.nodes[above].cversion + 1, pzxid=self.zxid)
        self._undo.append(partial(self._put, path, self._take(path)))
        self.events += [(DELETED, path), (CHILDREN, above)]

    def _update(self, path: str, **fields: int | bytes | None) -> None:
        self._undo.append(partial(self.nodes.update, {path: self.nodes[path]}))
        self.nodes[path] = replace(self.nodes[path], **fields)  # type: ignore[arg-type]

    def _put(self, path: str, node: Znode) -> None:
        above, name = _split(path)
        self.nodes[path], self.nodes[above].children[name] = node, None

    def _take(self, path: str) -> Znode:
        above, name = _split(path)
        del self.nodes[above].children[name]
        return self.nodes.pop(path)

    def _node(self, path: str) -> Znode:
        if path not in self.nodes:
            raise RefusedError(NO_NODE)
        return self.nodes[path]


def _split(path: str) -> tuple[str, str]:
    above, _, name = path.rpartition("/")
    return above or "/", name
