"""Three slow clients keep a copy of a price with the help of watches. Which price does each show later?"""

from __future__ import annotations

from collections.abc import Collection
from random import Random
from typing import NamedTuple

from dslab.exams.figures import Bar, Figure, Table, Tick, Timeline
from dslab.exams.question import Number, Question, Replay

from .model import Connection, Server

EVENTS, WORDS = 12, 102
END = 20  # prices change at even times and are read at odd ones, so the order is always clear


class Reader(NamedTuple):
    """It reads with a watch at `first`, and `delay` after each message. It `renews` the watch then, or does not."""

    name: str
    first: int
    delay: int
    renews: bool


class Setting(NamedTuple):
    prices: dict[int, int]  # from each time on
    readers: list[Reader]
    asked: list[int]  # a time for each reader


def draw(random: Random) -> Setting | None:
    times = [0, *sorted(random.sample(range(2, END - 2, 2), 5))]
    readers = list(map(Reader, ("c2", "c3", "c4"), random.sample([1, 3, 5, 7], 3), random.choices([1, 3, 3, 5], k=3),
                       random.sample([True, True, False], 3)))
    setting = Setting(dict(zip(times, random.sample(range(30, 90), 6))), readers, [])
    runs = [_reads(setting, wrong) for wrong in ((), ("lasting",), ("next",), ("lasting", "next"))]
    errors = [[False, False, False], [True, False, True], [False, True, True]]  # of the three other kinds of student
    for reader in readers:
        fitting = []
        for time in range(END, 0, -2):
            if sum(read < time for read in runs[0][reader.name]) < 2 + reader.renews:
                break
            right, *others = (_shown(setting, run[reader.name], time) for run in runs)
            fitting += [(time, error) for error in errors if error == [one != right for one in others]]
        if not fitting:
            return None
        time, error = random.choice(fitting)
        errors.remove(error)
        setting.asked.append(time)
    return setting if len(set(solve(setting))) == len(readers) else None


def _reads(setting: Setting, wrong: Collection[str] = ()) -> dict[str, list[int]]:
    """The times at which each client reads."""
    reads = {reader.name: [reader.first] for reader in setting.readers}
    watching: list[Reader] = []
    for time in range(1, END):
        if time in setting.prices:
            told = watching[:1] if "next" in wrong else watching
            watching = watching[len(told) :] + told * ("lasting" in wrong)
            for reader in told:
                reads[reader.name].append(time + reader.delay)
        elif time % 2:
            watching += [one for one in setting.readers if time in reads[one.name] and one not in watching
                         and (one.renews or time == one.first)]
    return reads


def _shown(setting: Setting, reads: list[int], time: int) -> int:
    last = max(read for read in reads if read <= time)
    return setting.prices[max(change for change in setting.prices if change < last)]


def solve(setting: Setting, wrong: Collection[str] = ()) -> list[int]:
    """Each change uses up all watches on the node and makes their clients read it again later. A client shows the price
    that the node held when the client last read it."""
    reads = _reads(setting, wrong)
    return [_shown(setting, reads[reader.name], time) for reader, time in zip(setting.readers, setting.asked)]


def confirm(setting: Setting) -> list[int]:
    """Run the clients second by second against a server from the course's ZooKeeper model, noting what they show."""
    server, connections = Server(), [Connection() for _ in setting.readers]
    alarms, screens = [[reader.first] for reader in setting.readers], [[0] for _ in setting.readers]
    for now in range(END):
        if now in setting.prices:
            server.change("set" if now else "create", "/price", setting.prices[now])
        for reader, connection, alarm, screen in zip(setting.readers, connections, alarms, screens):
            alarm += [now + reader.delay] * connection.told
            connection.told = 0
            watch = reader.renews or now == reader.first
            screen.append(server.get("/price", connection, watch) if now in alarm else screen[-1])
    return [screen[time] for screen, time in zip(screens, setting.asked)]


def _why(setting: Setting, reader: Reader, asked: int) -> str:
    reads = [time for time in _reads(setting)[reader.name] if time < asked]
    return " ".join([
        f"{reader.name} sets its first watch at time {reader.first}.",
        *(f"It is notified at {time - reader.delay} and reads a price of {_shown(setting, reads, time)} at {time}."
          for time in reads[1:]),
        f"It does not read again before {asked}." if reader.renews else "It sets no new watch and hears nothing more.",
        f"At time {asked}, it therefore shows {_shown(setting, reads, asked)}."])


def ask(setting: Setting) -> Question:
    prices, readers, asked = setting
    changes: dict[str, list[Bar | Tick]] = {"c1": [Tick(time, f"sets {price} at {time}" if time else f"price {price}")
                                                   for time, price in prices.items()]}
    story: list[str | Figure] = [
        "The `/price` node holds a price, which c1 changes five times. Clients c2, c3 and c4 each show the price that "
        "they last read. Each first reads the node at the time marked on the timeline, setting a watch in the same "
        "call.",
        Timeline(changes | {one.name: [Tick(one.first, f"first read ({one.first})")] for one in readers}, "s"),
        "Whenever ZooKeeper notifies a client of a change, the client reads the node again after a delay. It reads at "
        "no other time. All messages arrive instantly, and no connection is lost.",
        Table(["client", "delay in seconds", "how it rereads"],
              [[one.name, one.delay, "with `watch=`" if one.renews else "without `watch=`"] for one in readers]),
    ]
    parts = [Number(f"Which price does {reader.name} show at time {time}?", _why(setting, reader, time))
             for reader, time in zip(readers, asked)]
    reads = _reads(setting)
    shown = dict(changes)
    for reader in readers:
        times = reads[reader.name]
        rereads = [Bar(time - reader.delay, time, f"told, reads {_shown(setting, times, time)}") for time in times[1:]]
        shown[reader.name] = [Tick(reader.first, "first read"), *rereads]
    steps = sorted((time, part.why) for time, part in zip(asked, parts))
    return Question(story, parts, Replay(Timeline(shown, "s"), steps))
