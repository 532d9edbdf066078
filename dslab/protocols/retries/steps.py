"""The four runs in which a student's waits are judged, and what a check says about each."""

from __future__ import annotations

from bisect import bisect_left
from statistics import fmean
from typing import NamedTuple

from dslab.protocols.retries.record import Run, User
from dslab.sim.feedback import Fact, feedback_lines
from dslab.sim.wording import count, listed

from .protocol import CAPACITY, ROOM, Waits, service
from .runs import run
from .waits import EXPECTED, FOR_EVER, drawn, is_wait

__all__ = ["EXPECTED", "RIGHT", "cost_in_words", "drawn", "is_wait", "judge"]

USERS = 15          # a second
IN_TIME = 20_000    # ms from a user's first try to the reply
MINUTE = 60_000
LIKE_SECONDS = 40   # waits up to this were probably not meant as ms
RIGHT = ("Your clients got their replies after a restart and during a burst of requests. They let a slow server "
         "recover, and they gave up when the server did not come back.")
RESTART = "down for 3 seconds"
CROWD = "200 users at once"


class Trial(NamedTuple):
    """How hard the runs are."""

    seed: int = 1
    restart: int = 3_000
    slow: int = 12_000
    crowd: int = 200
    percent: int = 95       # of the users whom a short fault hits must get a reply in time


class Cost(NamedTuple):
    """The mean number of retries of the users whom a fault hits, and their mean time until a reply or an error."""

    retries: float
    seconds: float


def judge(waits: tuple[Waits, ...], seed: int | None = None) -> list[str]:
    """The story, the facts and a question about the first run that goes wrong; no lines if all go well.

    With a seed, other users come. The faults are then milder, so that an answer near a limit does not fail by chance.
    """
    trial = Trial() if seed is None else Trial(seed, restart=2_000, slow=6_000, crowd=160, percent=80)
    wrong = _restart(waits, trial) or _slow_disk(waits, trial) or _gone(waits, trial) or _crowd(waits, trial)
    if wrong and 0 < (longest := max(max(one, default=0) for one in waits)) <= LIKE_SECONDS:
        question = f"Your longest wait is {longest} ms. Did you count in seconds or in milliseconds?"
        return feedback_lines(*wrong[:-2], question=question)
    return wrong


def costs(waits: tuple[Waits, ...]) -> dict[str, Cost]:
    """Returns what these waits cost in the run with a restart and in the run with a crowd."""
    return {RESTART: _cost(_hit_by_restart(waits, Trial())), CROWD: _cost(_run_crowd(waits, Trial()).users)}


def cost_in_words(waits: tuple[Waits, ...]) -> str:
    """Returns a sentence for the check's verdict, by which two right answers can be told apart."""
    cost = costs(waits)[RESTART]
    return f"On average, the restart cost a user {cost.retries:.2f} retries and {cost.seconds:.2f} seconds."


def _cost(users: list[User]) -> Cost:
    retries = fmean(len(user.tries) - 1 for user in users)
    waited = fmean(min(user.waited, IN_TIME) for user in users)  # a few may still be waiting when the run ends
    return Cost(retries, waited / 1_000)


def _hit_by_restart(waits: tuple[Waits, ...], trial: Trial) -> list[User]:
    ran = run(service(users=USERS, waits=waits), seed=trial.seed, until=trial.restart + IN_TIME, down=trial.restart)
    return [user for user in ran.users if user.tries[0].sent < trial.restart]


def _run_crowd(waits: tuple[Waits, ...], trial: Trial) -> Run:
    return run(service(users=0, crowd=trial.crowd, waits=waits, shedding=True), seed=trial.seed, until=IN_TIME)


def _restart(waits: tuple[Waits, ...], trial: Trial) -> list[str]:
    hit = _hit_by_restart(waits, trial)
    facts, user = _unserved(hit, trial, waits)
    if user is None:
        return []
    question = _too_early_or_late(user) or "The server was still down at the last try. How can you delay that try?"
    return feedback_lines(f"The server restarts, which takes {_time(trial.restart)}. Meanwhile, {len(hit)} users "
                          "arrive.", *facts, question=question)


def _slow_disk(waits: tuple[Waits, ...], trial: Trial) -> list[str]:
    ran = run(service(users=USERS, waits=waits, slow=(0, trial.slow)), seed=trial.seed, until=trial.slow + MINUTE)
    if ran.recovered is not None:
        return []
    sent = sum(one.sent > ran.until - 10_000 for one in ran.requests) // 10
    queue = sum(one.queued[1] > ran.until for one in ran.requests)
    tries = max(len(user.tries) for user in ran.users)
    return feedback_lines(
        f"The disk is slow for {_time(trial.slow)}. Every second, {USERS} new users arrive.",
        ("Expected", "a minute later, the service has recovered"),
        ("Your clients", f"keep it down with {sent:,} requests per second and up to {tries} tries per user"),
        ("The server", f"can handle {CAPACITY} requests per second and has {queue:,} in its queue"),
        question="How many tries per user leave the server time to shorten its queue?")


def _gone(waits: tuple[Waits, ...], trial: Trial) -> list[str]:
    ran = run(service(users=0, crowd=trial.crowd, waits=waits), seed=trial.seed, until=MINUTE, down=FOR_EVER)
    waiting = [number for number, user in enumerate(ran.users) if user.waited > MINUTE]
    if not waiting:
        return []
    return feedback_lines(
        f"The server has crashed and does not come back. {trial.crowd} users send a request.",
        ("Expected", "every client gives up within a minute"),
        ("Your clients", f"{len(waiting)} of {trial.crowd} did not give up within that time"),
        _example(ran.users, waiting[0], waits),
        question="How long can all the waits and timeouts last in total before your function returns None?")


def _crowd(waits: tuple[Waits, ...], trial: Trial) -> list[str]:
    ran = _run_crowd(waits, trial)
    facts, user = _unserved(ran.users, trial, waits)
    if user is None:
        return []
    if not any(map(any, waits)):
        question = "Your clients retry at once. How much of its queue can the server clear in that time?"
    elif len(set(waits)) == 1:
        question = ("All your clients wait the same length of time, so they come back together. How can their waits "
                    "differ?")
    else:
        question = _too_early_or_late(user) or (f"The server needs {_time(trial.crowd * 1_000 / CAPACITY)} to serve "
                                                "all these users. Over what period do your clients spread their "
                                                "retries?")
    return feedback_lines(f"{trial.crowd} users arrive at the same moment. The server has room for {ROOM} requests and "
                          "rejects the others at once.", *facts, ("The server", _busiest(ran)), question=question)


def _busiest(ran: Run) -> str:
    times = sorted(one.sent for user in ran.users for one in user.tries[1:])
    most = max((bisect_left(times, time + 100) - number for number, time in enumerate(times)), default=0)
    return f"received {most:,} retries within 100 ms, and can handle {CAPACITY // 10} requests in that time"


def _unserved(users: list[User], trial: Trial, waits: tuple[Waits, ...]) -> tuple[list[Fact], User | None]:
    """If too few users got a reply in time: the facts, and one user of the more common kind among the others."""
    slow = [number for number, user in enumerate(users) if user.waited > IN_TIME]
    gave_up = [number for number, user in enumerate(users) if user.waited <= IN_TIME and not user.served]
    served, needed = len(users) - len(slow) - len(gave_up), -(-len(users) * trial.percent // 100)
    if served >= needed:
        return [], None
    number = max(gave_up, slow, key=len)[0]
    others = [f"{len(some)} {did}" for some, did in ((gave_up, "gave up"), (slow, "had to wait longer")) if some]
    return [("Expected", f"at least {needed} of them get a reply within {_time(IN_TIME)}"),
            ("Your clients", listed([f"{served} got a reply in time", *others])),
            _example(users, number, waits)], users[number]


def _too_early_or_late(user: User) -> str:
    if user.waited > IN_TIME:
        return "The server was ready much earlier. How long do your clients wait, in milliseconds?"
    if len(user.tries) == 1:
        return "Your function returned None after the first try. What would have happened on a later try?"
    return ""


def _example(users: list[User], number: int, waits: tuple[Waits, ...]) -> Fact:
    user, planned = users[number], waits[number % len(waits)]
    tries = len(user.tries)
    used = ["an hour or more" if wait == FOR_EVER else f"{wait:,} ms" for wait in planned[:tries - user.served]]
    said = "tried once" if tries == 1 else f"tried {tries} times"
    if used:
        shown = used if len(used) <= 5 else [*used[:4], count(len(used) - 4, "other")]
        said += f", with {'a wait' if len(used) == 1 else 'waits'} of {listed(shown)}"
    if user.waited < FOR_EVER:
        said += f", and {'got a reply' if user.served else 'gave up'} after {_time(user.waited)}"
    return "One client", said


def _time(ms: float) -> str:
    return f"{ms:.0f} ms" if ms < 1_000 else f"{round(ms / 1_000, 1):g} s"
