"""Faults at each request of a lock service in turn, whichever requests the student's function makes."""

from __future__ import annotations

from collections.abc import Callable
from itertools import count

from dslab.services.zookeeper.packets import Request

from .program import Program
from .stage import LINE
from .tap import Trap
from .trial import Trial

_MOST_REQUESTS = 12  # that are tried of one job; the model answer makes five for one line


def lose_each_reply(trial: Trial, client: Program) -> None:
    """Gives the client one job after another, and each loses a later reply."""
    for number in range(1, _MOST_REQUESTS + 1):
        trial.story = (
            f"{client.name} gets a new job, and the lock is free. The connection drops, and the reply to its request "
            f"number {number} is lost."
        )
        client.tap.trap = Trap("lose reply", _nth_request(number, lambda: True))
        trial.asks(client, 2)  # with two lines, a reply is also lost after part of the job is done
        trial.all_finish()
        if client.tap.trap:
            break
    client.tap.trap = None


def expire_before_each_request(trial: Trial, client: Program, successor: Program) -> None:
    """Gives the client one job after another, and in each its session ends before a later request."""
    for number in range(1, _MOST_REQUESTS + 1):
        trial.story = f"{client.name} gets a new job, and the lock is free."
        trial.wait(lambda: client.tap.member, client)
        client.tap.created = {}
        client.tap.trap = Trap("cut", _nth_request(number, lambda: _nodes_created(client) > 0))
        trial.asks(client, 1)
        while trial.wait(lambda: client.ready or client.ended or client.tap.cut, client) and client.ready:
            trial.writes(client)
        client.tap.trap = None
        if not client.tap.cut:
            break
        trial.story = (
            f"{client.name} has created its node. Its session expires before request {number}, counting from that "
            f"point. {successor.name} acquires the lock and writes, and then {client.name} reconnects."
        )
        trial.may_be_late(client)
        trial.loses_session(client)
        trial.takes_lock(successor, 2)
        trial.writes(successor)
        _comes_back(trial, client, successor)
    trial.all_finish()


def expire_in_line(trial: Trial, client: Program, holder: Program) -> None:
    """Ends the session of a waiting client. Its token is higher than the holder's, so the file would not stop it."""
    trial.story = (
        f"{holder.name} holds the lock. {client.name}'s session expires while it is waiting, and then it reconnects."
    )
    trial.takes_lock(holder, 2)
    trial.asks(client, 1)
    trial.wait(lambda: client.ended or _nodes_created(client), client)
    trial.give_a_moment(client)
    trial.loses_session(client)
    _comes_back(trial, client, holder)


def join_together(trial: Trial, first: Program, second: Program) -> None:
    """Both create their nodes before either asks anything else, so both see the same line."""
    trial.story = f"{first.name} and {second.name} get new jobs, and both create their nodes before either continues."
    first.tap.trap = Trap("hold", _nth_request(1, lambda: _nodes_created(first) > 0))
    trial.asks(first, 1)
    trial.wait(lambda: first.tap.holding or first.ready, first)
    trial.queues(second, 1)
    first.tap.trap = None
    trial.all_finish()


def _comes_back(trial: Trial, client: Program, holder: Program) -> None:
    """The client may return, try a line in vain, or queue again as kazoo's lock does. The holder keeps its node."""
    trial.gets_turn(holder)
    before, client.tap.cut = _nodes_created(client), False
    trial.wait(lambda: client.ended or client.ready or _nodes_created(client) > before, client)
    if _nodes_created(client) > before:
        trial.judge_afresh(client)
    else:
        if client.ready:
            trial.is_fenced(client, holder)
        trial.returns(client)
    trial.judge_afresh(holder)
    trial.finishes(holder)
    trial.wait(lambda: client.ended or client.ready, client)
    trial.all_finish()


def _nodes_created(client: Program) -> int:
    return sum(path.startswith(f"{LINE}/") for path in client.tap.created.values())


def _nth_request(number: int, has_begun: Callable[[], bool]) -> Callable[[Request], bool]:
    """Matches the request with this number. It counts from when `has_begun` holds, and leaves out heartbeats."""
    numbers = count(1)
    return lambda request: request.xid > 0 and has_begun() and next(numbers) == number
