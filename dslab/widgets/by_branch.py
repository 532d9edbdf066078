"""Sends a lab's branches one by one, so that an update holds only those that have changed.

They are keys of the widget's state, and no custom messages, because reloads and later views read only the state.
static/shared/bybranch.js joins them again.
"""

from __future__ import annotations

from itertools import count
from typing import Any

import traitlets

from .onpage import OnPage

Piece = tuple[int, Any]  # a version, and the value

# Undo gives a branch's name to another one, so no version is used twice.
_next_version = count()


class ByBranch(OnPage):
    """A widget whose three traits below travel as pieces, with keys such as "chunks/B".

    Each update lists the versions of all pieces, by which a page notices that it has missed one.
    """

    branches: traitlets.List[dict[str, Any]] = traitlets.List()
    chunks = traitlets.Dict()
    _words = traitlets.Dict()
    _versions: traitlets.List[tuple[str, int]] = traitlets.List().tag(sync=True)
    # These are replaced and never changed, so another thread always reads a whole one.
    _pieces: dict[str, Piece] = {}
    _sent: dict[str, int] = {}  # the versions in the last update
    _opened: dict[str, int] = {}  # and in the opening, which every page has

    def _set_branches(
        self, branches: list[dict[str, Any]], chunks: dict[str, bytes], words: dict[str, bytes], travels: bool = True
    ) -> None:
        """Sets the traits. If the change `travels`, each piece that has changed gets a new version."""
        self.chunks, self._words, self.branches = chunks, words, branches
        if not travels:
            return
        by_name = {branch["id"]: branch for branch in branches}
        traits: dict[str, dict[str, Any]] = {"branches": by_name, "chunks": chunks, "_words": words}
        pieces = {}
        for trait, values in traits.items():
            for branch, value in values.items():
                known = self._pieces.get(key := f"{trait}/{branch}")
                pieces[key] = known if known and known[1] == value else (next(_next_version), value)
        # `ipywidgets.embed` takes each key of the state for an attribute.
        for key in self._pieces.keys() - pieces.keys():
            delattr(self, key)
        self.__dict__.update(pieces)
        self._pieces = pieces
        self._versions = _list_versions(pieces)

    def get_state(self, key: Any = None, drop_defaults: bool = False) -> dict[str, Any]:
        """Returns the whole state with all pieces, or an update with those that differ from the last update's."""
        state: dict[str, Any] = super().get_state(key, drop_defaults)
        if "_versions" not in state:
            return state
        pieces = self._pieces
        state["_versions"] = _list_versions(pieces)
        if key is None:  # it goes to one page, so the others still lack what they lacked
            return state | pieces
        sent, self._sent = self._sent, dict(state["_versions"])
        gone = dict.fromkeys(sent.keys() - pieces.keys())
        return state | gone | {name: piece for name, piece in pieces.items() if piece[0] != sent.get(name)}

    def open(self) -> None:
        """Puts it on the page, with all pieces."""
        if self._carries_program and self.comm is None:
            self._sent = self._opened = dict(self._versions)
        super().open()

    def _leave(self) -> None:
        """Takes it off the page, and forgets the bytes: IPython's `Out` keeps every lab that a cell has ended with."""
        super()._leave()
        self._set_branches(self.branches, {}, {})

    def _catch_up(self) -> None:
        """Sends what has changed since it opened."""
        self._sent = self._opened
        super()._catch_up()


def _list_versions(pieces: dict[str, Piece]) -> list[tuple[str, int]]:
    return [(key, version) for key, (version, _) in pieces.items()]
