"""What each check does to the clients. A script gets a trial and its size, and returns what a right answer has done."""

from __future__ import annotations

from collections.abc import Callable
from itertools import pairwise

from dslab.lessons.clusters.wrong import WrongError
from dslab.services.zookeeper.packets import CREATES

from . import sweeps
from .program import Program
from .stage import LINE
from .tap import Trap
from .trial import TOKEN, Trial

Script = Callable[[Trial, int], str]
_LINES = 2
_AWKWARD_LINES = [" Zoë ", "", " Zoë "]
_LATECOMER = "c0"  # arrives last but sorts first, so a line that is sorted by name lets it in beside the holder
_SKIPPED = 9  # numbers, so that the line does not begin at 0, and its second number has another digit
_MANY_TRIES, _LONG_JOB = 25, 2.5  # a long job lasts for so many requests of a waiting client, or so many seconds
_HURRIED_TRIES = 150  # fewer than the requests after which the tap slows a client down
_TOO_MANY, _QUIET = 4, 0.5  # requests, in so many seconds
_RARE = 5  # seconds after which a waiting client may look again, as the task says
_AT_ONCE = 0.4  # seconds of a client's own time, for a step that has nothing to wait for
_UNSORTED = ("`get_children` returns the names in no particular order, and only their numbers tell who came first. "
             "How does your function find its place in the line?")


def _line_up(trial: Trial, count: int, lines: int = _LINES, last: str = "") -> list[Program]:
    """c1 holds the lock, and c2, c3 and so on have asked for it. `last` is another name for the last of them."""
    names = [f"c{number}" for number in range(1, count)]
    first, *others = clients = trial.launch(*names, last or f"c{count}")
    trial.story = "The lock is free, and c1 requests it."
    trial.takes_lock(first, lines)
    trial.story = "c1 holds the lock, and another client requests it."
    for one in others:
        trial.queues(one, _LINES)
    return clients


def take_turns(trial: Trial, size: int) -> str:
    """Nothing fails."""
    _line_up(trial, size)
    trial.story = f"{size} clients request the lock, and nothing fails."
    trial.all_finish()
    return f"{size} clients took turns, and the lock was free at the end."


def race(trial: Trial, size: int) -> str:
    """Two clients find the lock free, and the request of the second arrives first."""
    first, second = trial.clients(2)
    trial.story = "c1 and c2 find the lock free at the same moment. c2's `create` arrives first."
    trial.questions["NodeExistsError"] = ("Another client can get in between two of your requests. Which single "
                                          "request both tests and acquires the lock?")
    first.tap.trap = Trap("hold", lambda request: request.does(*CREATES))
    first.give_job(_LINES)
    trial.wait(lambda: first.tap.holding, first)
    trial.takes_lock(second, _LINES)
    first.tap.trap = None
    trial.give_a_moment(first)
    trial.wait(lambda: first.tap.replies > _MANY_TRIES, first, patience=_LONG_JOB)
    second.tap.trap = Trap("hold", lambda request: request.xid > 0 and second.tap.deleted)
    for _ in second.lines:
        trial.writes(second)
    trial.story = "c2 releases the lock, and c1 acquires it before any further request from c2 arrives."
    if trial.wait(lambda: second.tap.holding or second.ended or second.ready, second) and second.tap.holding:
        trial.gets_turn(first)
    second.tap.trap = None
    trial.returns(second)
    trial.all_finish()
    _holds_for_hours(trial, first, second)
    return "Two clients requested the lock at the same moment, and one of them waited."


def _holds_for_hours(trial: Trial, holder: Program, waiter: Program) -> None:
    """A waiting client must neither give up nor break the lock, however long a live holder keeps it."""
    trial.story = (f"{holder.name} holds the lock for a job that takes hours, and {waiter.name} is waiting. The check "
                   f"advances {waiter.name}'s clock whenever it sleeps.")
    trial.takes_lock(holder, _LINES)
    enough = waiter.tap.replies + _HURRIED_TRIES
    waiter.hurry()
    trial.asks(waiter, _LINES)
    trial.wait(lambda: waiter.tap.replies > enough, waiter, patience=_LONG_JOB)
    trial.all_finish()


def owner_crashes(trial: Trial, size: int) -> str:
    """All holders but the last crash during their jobs. Only one client waits at a time, so that no race decides."""
    clients = trial.clients(size - 1)
    trial.story = "The lock is free, and c1 requests it."
    trial.takes_lock(clients[0], _LINES)
    for owner, waiting in pairwise(clients):
        trial.story = f"{owner.name} holds the lock, and {waiting.name} requests it."
        trial.queues(waiting, _LINES)
        trial.writes(owner)
        trial.gets_turn(owner)
        trial.story = f"{owner.name} crashes during its job, and its session expires. {waiting.name} is waiting."
        trial.crashes(owner)
        trial.gets_turn(waiting)
    trial.all_finish()
    return "The holder crashed, and the next client acquired the lock."


def job_fails(trial: Trial, size: int) -> str:
    """The holder's job raises an exception, and its program goes on."""
    first, _ = _line_up(trial, 2)
    trial.story = "c1's job raises an exception. c1 keeps running, so its session stays open."
    trial.questions["not deleted"] = "Which part of a `try` statement still runs after an exception?"
    trial.job_fails(first)
    trial.all_finish()
    return "A job raised an exception, but the lock was still released."


def _sleeps(trial: Trial, client: Program) -> None:
    """A client that has set its watch sends no more requests, apart from a rare one to be safe."""
    enough = client.tap.replies + _TOO_MANY
    if trial.wait(lambda: client.tap.replies >= enough, client, patience=_QUIET):
        raise WrongError(f"{client.name} sleeps until its watch fires", f"{client.name} keeps polling",
                         "Does your function really sleep, by waiting on an event that has not been set yet?")


def _sleeps_on(trial: Trial, client: Program) -> None:
    """The time is taken between two requests on the wire, so a busy machine can only make it longer."""
    last_us, soon = client.tap.asked_us, _RARE - _QUIET
    asks = trial.wait(lambda: client.tap.asked_us > last_us, client, patience=soon - _QUIET)
    if asks and client.tap.asked_us - last_us < soon * 1e6:
        raise WrongError(f"{client.name} sleeps until its watch fires, or for at least {_RARE} seconds",
                         f"{client.name} keeps polling, although nothing has changed",
                         "The watch wakes the client in time. Which timeout or sleep wakes it earlier?")


def one_wakes(trial: Trial, size: int) -> str:
    """Each waiting client watches only the node before its own, and sleeps."""
    trial.questions["too early"] = _UNSORTED
    trial.stage.skip_numbers(_SKIPPED)
    clients = _line_up(trial, size, last=_LATECOMER)
    trial.story = f"c1 holds the lock, and {size - 1} clients wait in line."
    nodes = [node.path for node in trial.lock_nodes()]
    for before, path, one in zip(clients, nodes, clients[1:]):
        expected = f"{one.name} watches only {before.name}'s node"
        if not trial.wait(lambda one=one: one.tap.watches, one):  # type: ignore[misc]
            raise WrongError(expected, f"{one.name} does not set a watch",
                             "A client that polls repeatedly keeps ZooKeeper busy. How can it be told instead?")
        if one.tap.watches != {path}:
            other = min(one.tap.watches - {path})
            herd = "How many clients are woken when the holder leaves? Which one needs to be woken?"
            raise WrongError(expected, f"{one.name} watches {other}", herd if other in (LINE, nodes[0]) else
                             _UNSORTED if other in nodes else "Does a node with this path exist?")
    _sleeps(trial, clients[-1])
    _sleeps_on(trial, clients[-1])
    trial.all_finish()
    return f"{size} clients acquired the lock in order of arrival, and each watched only the one before it."


def waiter_crashes(trial: Trial, size: int) -> str:
    """The clients between the holder and the last one crash, from the back."""
    trial.questions["too early"] = _UNSORTED
    first, *between, last = _line_up(trial, size, last=_LATECOMER)
    trial.story = f"c1 still holds the lock. {between[-1].name} crashes while waiting ahead of {last.name}."
    trial.questions["too early"] = "The node in front of yours is gone. Does that make yours the first?"
    for one in reversed(between):
        trial.crashes(one)
        trial.give_a_moment(last)
    in_front = {node.path for node in trial.lock_nodes()[:1]}
    if trial.wait(lambda: last.tap.watches & in_front, last, patience=_QUIET):  # another check judges other watches
        _sleeps(trial, last)
    trial.story = "A waiting client has crashed. Then the holder crashes too, and both sessions expire."
    trial.crashes(first)
    trial.all_finish("A watch fires only once. Which node does your function watch after it wakes up?")
    if len(between) == 1:  # a longer line would only repeat it
        _crashes_before_watch(trial, last, *trial.launch("c4", "c5"))
    return "A waiting client crashed, and the one behind it kept waiting for the holder."


def _crashes_before_watch(trial: Trial, holder: Program, waiter: Program, last: Program) -> None:
    """The last client must not begin. `gone_before_watch` judges whether it goes on in time."""
    trial.story = (f"{holder.name} holds the lock for a new job. {waiter.name} is waiting but crashes just before "
                   f"{last.name}'s watch on its node arrives.")
    trial.takes_lock(holder, _LINES)
    trial.queues(waiter, _LINES)
    last.tap.trap = Trap("hold", lambda request: request.watch)
    trial.queues(last, _LINES)
    trial.wait(lambda: last.tap.holding, last)
    trial.crashes(waiter)
    trial.questions["NoNodeError"] = "The node is already gone when your watch arrives. What does that call do then?"
    last.tap.trap = None
    trial.wait(lambda: not last.tap.holding, last)
    trial.give_a_moment(last)


def gone_before_watch(trial: Trial, size: int) -> str:
    """The holder leaves between a client's look at the line and its watch."""
    first, second = trial.clients(2)
    trial.story = "c2 has seen c1's node in the line. c1 deletes it just before c2's watch arrives."
    question = "The node is already gone when your watch arrives. How does your function notice that?"
    trial.questions["NoNodeError"] = question
    trial.takes_lock(first, _LINES)
    second.tap.trap = Trap("hold", lambda request: request.watch)
    trial.queues(second, _LINES)
    held = trial.wait(lambda: second.tap.holding, second)
    trial.finishes(first)
    replies, second.tap.trap = second.tap.replies, None
    knows = held and trial.wait(lambda: second.tap.replies > replies, second) and len(trial.lock_nodes()) == 1
    if knows and not trial.wait(lambda: second.ready or second.tap.replies > replies + 1, second, patience=_AT_ONCE):
        raise WrongError("c2 continues at once", "c2 waits for a node that is gone", question)
    trial.all_finish(question)
    return "The holder left just before a watch was set, and the next client noticed."


# ---- the lock service

_RETRY = "The connection can be lost during any request. Which of your requests is not repeated then?"


def _expect_lost_connections(trial: Trial) -> None:
    trial.questions |= {
        "ConnectionLoss": _RETRY, "SessionExpiredError": _RETRY,
        "NoNodeError": "The node may be gone before your `delete` arrives. Is that a problem for this client?",
        "not deleted": "A lost request to delete the node leaves the lock held. Does your function retry that request?",
    }


def reply_is_lost(trial: Trial, size: int) -> str:
    """The reply to the last client's create gets lost, and the create of the one before it."""
    _expect_lost_connections(trial)
    first, *others = trial.clients(size, first=f"c{size}0")
    trial.takes_lock(first, _AWKWARD_LINES)
    trial.questions["no node"] = f"Could your function mistake {first.name}'s node for c{size}'s?"
    for one, lost in zip(reversed(others), ("reply", "request")):
        what = "the reply to its `create`" if lost == "reply" else "its `create`"
        trial.story = (f"{first.name} holds the lock. {one.name} requests it, but the connection drops and {what} is "
                       "lost.")
        one.tap.trap = Trap(f"lose {lost}", lambda request: request.does(*CREATES))
        trial.queues(one, _LINES)
        trial.wait(lambda one=one: one.tap.watches, one)  # type: ignore[misc]
    trial.story = ("Two clients lose their connections during `create`. One loses the request, and the other loses the "
                   "reply.")
    trial.all_finish()
    return "A `create` request and a `create` reply were lost, but no node blocked the line."


def delete_is_lost(trial: Trial, size: int) -> str:
    """The first holder's delete gets lost, and then the reply to the second one's. Then each reply does."""
    _expect_lost_connections(trial)
    first, second, *_ = _line_up(trial, size)
    for one, lost in (first, "request"), (second, "reply"):
        what = "its `delete`" if lost == "request" else "the reply to its `delete`"
        trial.story = f"{one.name} has finished, but the connection drops and {what} is lost."
        one.tap.trap = Trap(f"lose {lost}", lambda request: request.does("delete"))
        trial.finishes(one)
        trial.gets_turn(trial.stage.programs[f"c{int(one.name[1:]) + 1}"])
    trial.all_finish()
    sweeps.lose_each_reply(trial, first)
    return "A `delete` request and a `delete` reply were lost, but the lock was still released."


def _crash_leader(trial: Trial) -> None:
    trial.stage.crash(trial.stage.ensemble.leader())
    trial.stage.ensemble.leader()
    for tap in trial.stage.taps.values():
        tap.dropped = False


def _notices(trial: Trial, client: Program, dials: int) -> None:
    """Waits until the client's kazoo knows that its connection is gone."""
    trial.wait(lambda: client.tap.dials > dials, client)


def leader_crashes(trial: Trial, size: int) -> str:
    """The leader is killed during the holder's job, and the holder is the last to get a new connection."""
    _expect_lost_connections(trial)
    first, *_ = _line_up(trial, size, lines=3)
    trial.writes(first)
    trial.gets_turn(first)
    trial.story = "ZooKeeper's leader crashes during c1's job. c1 is disconnected for a while but keeps its session."
    dials, first.tap.cut = first.tap.dials, True
    _crash_leader(trial)
    _notices(trial, first, dials)
    trial.writes(first)
    trial.give_a_moment(first)
    if first.ready:
        raise WrongError("c1 does not start a new line until it knows that its node still exists",
                         "c1 keeps writing without a connection",
                         "c1 cannot know whether its session has expired. What can it ask ZooKeeper before each line?")
    first.tap.cut = False
    trial.all_finish()
    return "The leader crashed. The holder waited for a new connection, and then all clients finished their jobs."


def _is_paused(trial: Trial, size: int, meanwhile: Callable[[Trial], None], story: str) -> None:
    _expect_lost_connections(trial)
    trial.stage.skip_numbers(_SKIPPED)
    first, second, *_ = clients = _line_up(trial, size, lines=size + 1)
    for _ in range(size - 2):
        trial.writes(first)
    trial.gets_turn(first)
    trial.story, dials = story, first.tap.dials
    trial.stage.pause(first.name)
    meanwhile(trial)
    trial.loses_session(first)
    trial.writes(second)
    trial.gets_turn(second)
    trial.stage.resume(first.name)
    _notices(trial, first, dials)
    trial.is_fenced(first, second)
    trial.give_a_moment(first)
    first.tap.cut = False
    trial.returns(first)
    trial.all_finish()
    _tokens_grow(clients)
    sweeps.join_together(trial, *clients[-2:])
    _tokens_grow(clients[-2:])


def _tokens_grow(holders: list[Program]) -> None:
    """Any holder could have been the paused one, at any line. The file has refused lower tokens already."""
    owners: dict[int, str] = {}
    for holder in holders:
        for write in holder.writes:
            if write.ticket is None:
                raise WrongError("each line has a token", f"one of {holder.name}'s lines has none", TOKEN)
            if (owner := owners.setdefault(write.ticket, holder.name)) != holder.name:
                raise WrongError("each holder has a higher token than all earlier ones",
                                 f"{owner} and {holder.name} both use token {write.ticket}", TOKEN)


def owner_is_paused(trial: Trial, size: int) -> str:
    """The holder is paused between its look at the lock and its write."""
    _is_paused(trial, size, lambda _: None,
               "c1 is paused just before it writes a line. Its session expires, c2 writes, and then c1 wakes up.")
    return "The holder was paused. The file rejected its late line, and the client stopped."


def leader_crashes_during_pause(trial: Trial, size: int) -> str:
    """Both at once."""
    _is_paused(trial, size, _crash_leader, "c1 is paused just before it writes a line, and ZooKeeper's leader crashes. "
                                           "c1's session expires, c2 writes, and then c1 wakes up.")
    return "The leader crashed while the holder was paused, and lines from different holders were never interleaved."


def session_ends(trial: Trial, size: int) -> str:
    """The holder is cut off until its session has ended, and no token stops it. Then it ends at other steps."""
    _expect_lost_connections(trial)
    first, second = trial.clients(2)
    trial.takes_lock(first, lines=size + 1)
    trial.writes(first)
    trial.gets_turn(first)
    trial.story = "c1 is cut off until its session expires, and then it reconnects. No other client has written."
    trial.loses_session(first)
    first.tap.cut = False
    trial.wait(lambda: len(first.tap.sessions) > 1, first)
    trial.give_a_moment(first)
    trial.writes(first)
    trial.returns(first)
    trial.all_finish()
    gone = "A session can expire between any two requests. What happens on this line if your node is gone by then?"
    trial.questions |= dict.fromkeys(["AttributeError", "IndexError", "NoNodeError", "ValueError"], gone)
    sweeps.expire_in_line(trial, first, second)
    sweeps.expire_before_each_request(trial, first, second)
    return "The holder's session expired, and it stopped even though it had reconnected."


LOCK: dict[str, Script] = {"turns": take_turns, "race": race, "crash": owner_crashes, "exception": job_fails}
QUEUE: dict[str, Script] = {"turns": take_turns, "watches": one_wakes, "crash": waiter_crashes,
                            "missed": gone_before_watch, "exception": job_fails}
SERVICE: dict[str, Script] = {"turns": take_turns, "create": reply_is_lost, "delete": delete_is_lost,
                              "leader": leader_crashes, "pause": owner_is_paused, "session": session_ends,
                              "both": leader_crashes_during_pause}
