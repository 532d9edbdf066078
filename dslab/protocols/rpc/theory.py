"""The proof about status codes in part 1.6: its steps as properties, and a run for each assumption.

In these runs no two calls have the same command, so a page tells which call has had its effect.
"""

from __future__ import annotations

from typing import Any

from dslab.sim import System, Violation, World, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without

from .cases import LOCAL, PRINT, Schedule, call, restart, slow
from .protocol import (
    DONE,
    OK,
    PRINTER,
    SERVER,
    STUB,
    PrintsFirst,
    ReadyStub,
    Reply,
    SavesFirst,
    at_most_once,
    call_of,
    cluster,
    page_of,
)


class Forgetful(ReadyStub):
    """After a crash, a stub may number its calls from the start."""

    def on_start(self) -> None:
        self.number = 0


class TakesAnyReply(ReadyStub):
    """Only one call is open, so every reply belongs to it."""

    def is_mine(self, m: Reply) -> bool:
        return True


class Extending(ReadyStub):
    """Each retry gets the whole time again."""

    def on_wake_timeout(self) -> None:
        left = self.left
        super().on_wake_timeout()
        self.left = left


class Hopeful(SavesFirst):
    """A request that was started before a crash has surely been printed."""

    def on_start(self) -> None:
        self.table = dict.fromkeys(self.table, DONE)


def _ids(world: World) -> dict[str | None, str]:
    """The id of each call so far, by its page."""
    ids, stub = world.memory.setdefault("ids", {}), world.nodes[STUB]
    if stub.status != "crashed" and stub.command is not None:
        ids[page_of(stub.command)] = str(stub.number)
    return dict(ids)


def _entries(world: World) -> dict[str | None, str | None]:
    """What the server's disk says of each call, by its page; nothing while the server is down."""
    ids, server = _ids(world), world.nodes[SERVER]
    return {} if server.status == "crashed" else {page: server.table.get(number) for page, number in ids.items()}


def _succeeded(world: World) -> list[str | None]:
    return [page_of(call_of(one["command"]).command) for one in world.history if one["result"] == OK]


@title("Step 1")
def ends_in_time(world: World) -> Violation | None:
    """No call is open after its deadline."""
    for one in world.history:
        timeout = call_of(one["command"]).timeout
        if one["completed_us"] is None and world.time_us > one["invoked_us"] + timeout * 1000:
            return violation(f"the call is still open, although its {timeout} ms have elapsed", nodes=[STUB])
    return None


@title("Step 2")
def saved_before(world: World) -> Violation | None:
    """If a call's page is printed, its id is on the server's disk."""
    for page, entry in _entries(world).items():
        if entry is None and page in world.nodes[PRINTER].pages:
            return violation(f"page {page} is printed, but its id is not on disk", nodes=[SERVER, PRINTER])
    return None


@title("Step 4")
def done_is_printed(world: World) -> Violation | None:
    """If a call's id is saved as done, its page is printed."""
    for page, entry in _entries(world).items():
        if entry == DONE and page not in world.nodes[PRINTER].pages:
            return violation(f'the id of "print {page}" is saved as done, but the page is not printed', nodes=[SERVER])
    return None


@title("Step 5")
def ok_is_done(world: World) -> Violation | None:
    """If a call ends with OK, its id is saved as done."""
    for page, entry in _entries(world).items():
        if entry != DONE and page in _succeeded(world):
            return violation(f'"print {page}" ends with OK, but its id is not saved as done', nodes=[STUB, SERVER])
    return None


@title("Once if OK")
def once_if_ok(world: World) -> Violation | None:
    """The page of a call that ends with OK is printed exactly once."""
    for page in _succeeded(world):
        if (count := world.nodes[PRINTER].pages.count(page)) != 1:
            return violation(f'"print {page}" has ended with OK, but the page was printed {count} times',
                             nodes=[PRINTER])
    return None


def _system(case: Case, **change: Any) -> System:
    return cluster(**change)


def _without(schedule: Schedule, **change: Any) -> Without:
    return Without(Case("print", "", schedule, 1_300), change)


PROOF = Proof(
    _system,
    {"step 1": ends_in_time, "step 2": saved_before, "step 3": at_most_once, "step 4": done_is_printed,
     "step 5": ok_is_done, "step 6": once_if_ok},
    {"A1": _without([*PRINT, *restart(300, STUB), call(400, "print B")], stub=Forgetful),
     "A2": _without([*LOCAL, slow(0, SERVER, STUB, 110), call(0, "print A within 250"), call(0, "print B")],
                    stub=TakesAnyReply),
     "A3": _without([*LOCAL, call(0, "print A within 500"), at(10, "crash", node=SERVER)], stub=Extending),
     "A4": _without([*PRINT, *restart(140, SERVER)], server=PrintsFirst),
     "A5": _without([*PRINT, *restart(80, SERVER)], server=Hopeful)},
    part="1.6",
)
