"""Prepared runs, from simple to hard. n1, or a1 and b1, lead at first, and a request without faults takes 42 ms."""

from __future__ import annotations

from typing import Any

from dslab.sim.case import Case, at

Action = dict[str, Any]
ONE = ("n1", "n2", "n3")
TWO = ("a1", "a2", "a3", "b1", "b2", "b3")
EXACT_TEXTS = ("x=007", "x+=1", "X= Zoë, 0 ", "x", "X", "s:>anna", "s:ann>bob", "s")


def ask(ms: float, client: str, *commands: str, to: str | None = None) -> list[Action]:
    """A client sends these commands, each when the one before it is answered."""
    return [at(ms, "request", command=command, client=client, to=to) for command in commands]


def move(ms: float, shard: str) -> list[Action]:
    """c3 moves a shard to the other group."""
    return ask(ms, "c3", f"give {shard}", f"take {shard}")


def _lose_reply(ms: float, server: str) -> Action:
    return at(ms, "drop_next", source=server, target="c1")


def _reboot(ms: float, servers: tuple[str, ...]) -> list[Action]:
    return [*(at(ms, "crash", node=one) for one in servers), *(at(ms + 50, "restart", node=one) for one in servers)]


def _led(leaders: tuple[str, ...], actions: list[Action]) -> list[Action]:
    elections = [at(1, "timeout", node=leader, timer="election") for leader in leaders]
    return sorted([*elections, *actions], key=lambda action: action["at"])


def _one(name: str, shows: str, question: str, until: float, *actions: Action) -> Case:
    return Case(name, shows, _led(("n1",), list(actions)), until, clients=2, question=question)


def _two(name: str, shows: str, question: str, until: float, *actions: Action) -> Case:
    return Case(name, shows, _led(("a1", "b1"), list(actions)), until, clients=3, question=question)


def stale_read(cut_off: str) -> list[Action]:
    """Returns a schedule that isolates the server `cut_off`, such as "n1", between two writes to x.

    First, c1 writes x=1 while n1 is leader. After the partition begins, c2 writes x=2 at n2, and then c1 reads x at n1.
    """
    return _led(("n1",), [*ask(100, "c1", "x=1"), at(200, "partition", groups=[[cut_off]]),
                          *ask(600, "c2", "x=2", to="n2"), *ask(1_000, "c1", "x", to="n1")])


def write_in_a_move(write_at: float) -> list[Action]:
    """Returns a schedule in which a client writes a key while the key's shard is due to move to the other group.

    Shard x starts to move at 200 ms. c1 overwrites the key x1 at time `write_at` (in ms), and c2 reads x1 at 600 ms.
    """
    return _led(("a1", "b1"), [*ask(50, "c1", "x1=old"), *move(200, "x"), *ask(write_at, "c1", "x1=new"),
                               *ask(600, "c2", "x1", to="b1")])


POWER_CUT = _one(
    "power-cut", "c1 appends twice. All servers crash and restart, and then c1 reads.",
    "A server runs its whole log again after a restart. What must `store` and `sessions` contain before that?", 1_500,
    *ask(100, "c1", "x+=a", "x+=b"), *_reboot(300, ONE), at(400, "timeout", node="n1", timer="election"),
    *ask(500, "c1", "x"))

SERVICE = (
    _one("put-and-get", "One client puts and gets values, and nothing fails.",
         "Does each new request reach `execute`, and does its result come back through `run`?", 500,
         *ask(100, "c1", "x", "x=a", "x", "x=b", "x", "y")),
    _one("append", "One client appends to a key that has no value yet.",
         "What happens to the key's existing value?", 400, *ask(100, "c1", "x+=a", "x+=b", "x")),
    _one("compare-and-set", "One client tries to book a seat twice, and then passes it on.",
         "When may a compare-and-set change the value, and what does it return otherwise?", 500,
         *ask(100, "c1", "seat:>ann", "seat:>bob", "seat", "seat:ann>eve", "seat")),
    _one("two-clients", "Two clients take turns. Each of them numbers its requests from 1.",
         "How does your table tell the requests of two clients apart?", 600,
         *ask(100, "c1", "x=a"), *ask(200, "c2", "x=b", "x"), *ask(400, "c1", "x")),
    _one("one-seat", "Two clients try to book the same seat at the same moment.",
         "Both requests arrive before either is committed. At which moment does your server compare the values?", 400,
         *ask(100, "c1", "seat:>ann", "seat"), *ask(102, "c2", "seat:>bob", "seat")),
    _one("lost-reply", "The reply to an append is lost, so c1 sends the request again.",
         "How does your server recognise a retry, and what does it send back?", 1_200,
         _lose_reply(90, "n1"), *ask(100, "c1", "x+=a", "x")),
    _one("lost-result", "c1 books a seat, but the reply is lost. c2 changes the seat before c1 retries.",
         "What result did the request produce when it ran, and where is that result now?", 1_200,
         _lose_reply(90, "n1"), *ask(100, "c1", "seat:>ann", "seat"), *ask(200, "c2", "seat:ann>bob")),
    _one("twice-in-the-log", "The network duplicates an append, and both copies end up in the log.",
         "The second copy arrived before the first one had run. Which method can still detect it?", 500,
         at(90, "link", source="c1", target="n1", duplicate=1), *ask(100, "c1", "x+=a"), *ask(300, "c2", "x")),
    _one("late-copy", "The first copy of c1's request 1 is slow. It arrives after request 2 has run.",
         "What does your server do with a number that is lower than the one in its table?", 1_200,
         at(90, "delay_next", source="c1", target="n1", latency=700), *ask(100, "c1", "x+=a", "x+=b"),
         *ask(1_000, "c2", "x")),
    _one("follower-behind", "n3 is cut off from the other servers. c1 writes, and then c2 asks n3.",
         "How can n3 know whether its store is up to date?", 1_200,
         at(90, "partition", groups=[["n3"]]), *ask(100, "c1", "x=a"), *ask(200, "c2", "x", to="n3")),
    _one("old-leader", "The leader n1 is cut off. c2 writes through a new leader, and then c1 asks n1.",
         "n1 still believes that it is leader. What would stop it from answering this get?", 2_000,
         *stale_read("n1")[1:]),
    _one("never-committed", "The leader n1 is cut off just before c1 sends it a put. Later, c2 asks the new leader.",
         "Was the put committed when your server replied to it?", 2_000,
         at(90, "partition", groups=[["n1"]]), *ask(100, "c1", "x=a"), *ask(1_200, "c2", "x", to="n2")),
    _one("new-leader", "The reply to an append is lost, and the leader crashes. c1 asks the other servers.",
         "Which servers have this request in their table?", 2_000,
         _lose_reply(90, "n1"), *ask(100, "c1", "x+=a", "x"), at(250, "crash", node="n1")),
    POWER_CUT,
    _one("no-majority", "n1 has run an append, but its reply is lost. The other servers crash, and c1 retries.",
         "n1 cannot commit anything now. Does it need the log to answer this retry?", 1_200,
         _lose_reply(90, "n1"), *ask(100, "c1", "x+=a"), at(200, "crash", node="n2"), at(200, "crash", node="n3")),
    _one("late-failure", "c1's compare-and-set is slow, and its retry fails. c2 writes before the slow copy arrives.",
         "When must a compare-and-set fail, and how does your table show that it has nevertheless run?", 1_500,
         at(90, "delay_next", source="c1", target="n1", latency=900), *ask(100, "c1", "seat:ann>bob", "seat"),
         *ask(800, "c2", "seat=ann"), *ask(1_200, "c2", "seat")),
    _one("long-run", "c1 appends the same letter 20 times. Then a slow copy of its first request arrives.",
         "Does each of the 20 requests run exactly once, however old its number is?", 3_000,
         at(90, "delay_next", source="c1", target="n1", latency=2_000), *ask(100, "c1", *["x+=a"] * 20),
         *ask(2_500, "c2", "x")),
    _one("long-outage", "The reply to an append is lost. c1 and all servers pause for 20 minutes, and then c1 retries.",
         "Can your server tell from the elapsed time that no retry will arrive?", 1_203_000,
         _lose_reply(90, "n1"), *ask(100, "c1", "x+=a", "x"),
         *(at(300, "pause", node=node) for node in (*ONE, "c1")),
         *(at(1_200_000, "resume", node=node) for node in (*ONE, "c1"))),
    _one("exact-texts", "One client uses strings that differ only slightly, and nothing fails.",
         "Does your service store and compare each string exactly as it came in, including spaces and capital "
         "letters?", 800,
         *ask(100, "c1", *EXACT_TEXTS)),
    _one("two-late-copies", "c1 has to resend two appends. Then the two slow copies arrive, the older first.",
         "Which number does your table hold for c1 after the late copy of request 1?", 2_800,
         at(90, "delay_next", source="c1", target="n1", latency=2_000), *ask(100, "c1", "x+=a"),
         at(990, "delay_next", source="c1", target="n1", latency=1_300), *ask(1_000, "c1", "x+=b"),
         *ask(2_500, "c2", "x")),
)

LOST_REPLY = _two(
    "lost-reply", "Group a runs an append, but the reply is lost. The shard moves, and c1 asks group b.",
    "How can group b know that this request has already run?", 1_000,
    _lose_reply(90, "a1"), *ask(100, "c1", "x1+=m", "x1"), *move(200, "x"))

SHARDS = (
    _two("no-move", "c1 uses keys in both groups, and no shard moves.",
         "Does your `run` return the result for a shard that this group owns?", 400,
         *ask(100, "c1", "x1=m", "z1=n", "x1", "z1")),
    _two("move", "Shard x moves to group b, which already owns shard z. Then c2 reads keys from all shards.",
         "Which shards and which keys does each group have after the move?", 900,
         *ask(50, "c1", "x1=m", "y1=n", "z1=o"), *move(200, "x"),
         *ask(400, "c2", "x1", "z1", to="b1"), *ask(400, "c2", "y1")),
    _two("given-away", "Shard x moves to group b, and c2 writes there. c1 still asks group a.",
         "What should group a answer for a shard that it has given away?", 900,
         *ask(100, "c1", "x1=m"), *move(200, "x"), *ask(400, "c2", "x1=n", to="b1"), *ask(500, "c1", "x1")),
    _two("on-its-way", "The parcel is slow. While it is in transit, c1 asks both groups, and then it asks them again.",
         "A refused request has not run. What does your table say about it?", 1_200,
         at(190, "delay_next", source="c3", target="b1", latency=250), *move(200, "x"),
         *ask(260, "c1", "x1=m", "x1")),
    _two("behind-the-move", "A put reaches group a just after `give x`, before either of them is committed.",
         "The put comes after `give x` in the log. When does your server look at its shards?", 900,
         *write_in_a_move(210)[2:]),
    LOST_REPLY,
    _two("saved-none", "c1 appends in group a, and then reads a key that has no value. The shard moves, and a slow "
         "copy of the append reaches group b.", "c1's saved result is None. Does its row reach group b's table?", 1_800,
         at(90, "delay_next", source="c1", target="b1", latency=1_200), *ask(100, "c1", "x1+=m", to="b1"),
         *ask(800, "c1", "x2"), *move(1_000, "x"), *ask(1_500, "c2", "x1", to="b1")),
    _two("known-client", "c1 uses group b. Then the reply to its append in group a is lost, and that shard moves.",
         "Both tables have an entry for c1. Which of the two does group b need?", 1_000,
         *ask(50, "c1", "z1=n"), _lose_reply(90, "a1"), *ask(100, "c1", "x1+=m", "x1"), *move(200, "x")),
    _two("older-table", "Group b runs an append, but the reply is lost. A slow parcel arrives before c1 retries.",
         "The parcel has an older entry for c1. What happens to the newer one?", 1_800,
         *ask(100, "c1", "x1=m"), at(190, "delay_next", source="c3", target="b1", latency=200),
         *move(200, "x"), _lose_reply(240, "b1"), *ask(250, "c1", "z1+=n", "z1")),
    _two("there-and-back", "Shard x moves to group b and back. In between, c1 changes keys in shards x and y.",
         "Which keys belong in a parcel, and which value counts if the group has an old one?", 1_200,
         *ask(50, "c1", "x1=m", "y1=m"), *move(200, "x"), *ask(350, "c1", "y1=n", "x1=n"),
         *move(600, "x"), *ask(800, "c2", "x1", "y1")),
    _two("power-cut", "Shard x moves. Then all servers crash and restart, and c1 reads.",
         "A server runs its whole log again after a restart. Does it end up with the same shards and keys?", 1_500,
         *ask(100, "c1", "x1+=m"), *move(200, "x"), *_reboot(400, TWO),
         *(at(500, "timeout", node=leader, timer="election") for leader in ("a1", "b1")), *ask(600, "c1", "x1")),
    _two("similar-keys", "c1 writes the keys x, x10 and yx. Shard x moves, and c2 reads all three.",
         "What does `shard_of` return for each of these keys?", 1_200,
         *ask(50, "c1", "x=m", "x10=m", "yx=m"), *move(250, "x"), *ask(450, "c2", "yx", "x", "x10")),
    _two("other-shard", "Shard y moves to group b, while x stays. Then c2 reads keys from both.",
         "Which keys must group a keep?", 1_200,
         *ask(50, "c1", "x1=m", "y1=n"), *move(200, "y"), *ask(400, "c2", "x1", "y1")),
)
