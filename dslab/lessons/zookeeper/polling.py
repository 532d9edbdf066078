"""Counts the requests of clients that wait for a lock, first if they poll and then with a student's function."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from dslab.services.student.troubles import is_stub
from dslab.view.words import UNANSWERED
from dslab.widgets.note import show_measured

from .lab import ZooKeeperLab
from .recipes import polling_lock
from .stage import LINE

HOLDER = "c1"
WAITING = ("c2", "c3", "c4")
SECONDS = 2
_SESSION = 60  # seconds, so that no session expires on a busy machine


def count_requests(in_line: Callable[..., Any]) -> None:
    """Shows how many requests three clients send to ZooKeeper while they wait two seconds for a lock.

    The table compares a lock that retries ten times a second with your `in_line(zk, job)`. Pings are not counted.
    """
    if is_stub(in_line):
        print(UNANSWERED)
        return
    rows = [["Lock", f"Requests in {SECONDS} seconds"]]
    for title, function in ("retries every 0.1 seconds", polling_lock), ("yours", in_line):
        requests = _requests_while_waiting(function)
        if requests is None:
            return
        rows.append([title, str(requests)])
    show_measured(rows)


def _requests_while_waiting(function: Callable[..., Any]) -> int | None:
    """Returns None if the lock does not work. The reason has then been printed."""
    with ZooKeeperLab(chart=False) as lab:
        lab.stage.create(LINE)
        for name in HOLDER, *WAITING:
            lab.start(name, function, lines=1, session=_SESSION)
        clients = [lab.stage.programs[name] for name in WAITING]
        before = sum(client.tap.replies for client in clients)
        lab.wait(SECONDS)
        after = sum(client.tap.replies for client in clients)
        if any(client.ready or client.ended for client in clients):
            print("One of your clients does not wait for its turn. Run the checks above to find out why.")
            return None
        lab.finish()  # a client that sleeps forever would also send no requests
        return after - before
    return None
