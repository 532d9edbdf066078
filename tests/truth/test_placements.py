"""What a lab says of a hash ring is true, wherever a student's function puts the keys."""

import pytest

from dslab import at
from dslab.protocols import consistent_hashing
from dslab.protocols.consistent_hashing import placement_steps
from tests.truth.attested import Claims, changed_by_hiding, check_tellers, got, play, received, sent
from tests.truth.replica_words import NAMES, before, is_obstacle, me, names, number

TELLERS = ["sentences/rings.py", "sentences/lookups.py", "sentences/ring_surveys.py"]
CLAIMS = Claims()
claim = CLAIMS.of
KEYS = r"([Kk]ey \d+|\w+ keys)"


def keys(t, name):
    return set(t.get(name, "keys") or ())


def available(t):
    return {key for name in t.running() for key in keys(t, name)}


def are(text, found):
    first, second = text.split()
    return found == {int(second)} if second.isdigit() else len(found) == number(first)


def change(t):
    earlier = set(before(t, me(t), "keys"))
    return keys(t, me(t)) - earlier, earlier - keys(t, me(t))


@claim(rf"\w+ (?:forwards (\S+) to {NAMES}|handles (\S+) itself)")
def _(t, forwarded, who, handled):
    receivers = names(who.replace("itself", me(t))) if who else {me(t)}
    return got(t).fields["command"] == (forwarded or handled) and {m.target for m in sent(t)} == receivers


@claim("A key's hash determines where the key belongs|Each key belongs to the server with the next point on the ring")
def _(t):
    return t.get(me(t), "tokens")


@claim("But (.* (?:is|are) down)")
def _(t, why):
    return is_obstacle(t, why)


@claim(rf"\w+ (stores|drops) {KEYS}")
def _(t, verb, what):
    return are(what, change(t)[verb == "drops"])


@claim(rf"\w+ gets {KEYS} from (\w+)|{KEYS} moves? from (\w+) to \w+")
def _(t, copied, source, moved, former):
    has_left = not former or not t.up(former) or not change(t)[0] <= keys(t, former)
    return got(t).source == (source or former) and are(copied or moved, change(t)[0]) and has_left


@claim(r"\w+ now has (\w+) keys?")
def _(t, count):
    return len(keys(t, me(t))) == number(count)


@claim(r"It sends a replica to (\w+), but (.*)")
def _(t, target, why):
    return target in [m.target for m in sent(t)] and is_obstacle(t, why, me(t))


@claim(r"\w+ now knows of (\w+) servers")
def _(t, count):
    return len(t.get(me(t), "members")) == number(count)


@claim(r"\w+'s write (\S+) is acknowledged|\w+ (?:reads the value (\w+)|finds no value) for \w+")
def _(t, write, value):
    return received(t, me(t), "ClientReply")[-1].fields["result"] == (write.partition("=")[2] if write else value)


@claim(r"The operation is complete|The read has ended without finding a value|\w+ crashes")
def _(t):
    return t.event.kind in ("complete", "crash")


@claim(r"It held (\w+) keys?, (.*)")
def _(t, count, fate):
    held = set(before(t, me(t), "keys"))
    lost = len(held) if fate.startswith("which") else number(fate.split()[1]) if fate.startswith("including") else 0
    return len(held) == number(count) and len(held - available(t)) == lost


@claim(rf"No running server has {KEYS}, which only {NAMES} held")
def _(t, what, who):
    return are(what, {key for name in names(who) for key in keys(t, name)} - available(t))


@claim(rf"Key (\d+) is available on {NAMES}")
def _(t, key, who):
    return {name for name in t.running() if int(key) in keys(t, name)} == names(who)


@claim(r"(\w+) belongs to (\w+)")
def _(t, key, owner):
    points = [(point, name) for name in t.servers for point in t.get(name, "tokens")]
    return placement_steps.clockwise(points, placement_steps.position_of(key))[0] == owner


@claim(r"It hashes to (\d+), and the next point on the ring is (\w+)'s, at (\d+)")
def _(t, key, owner, point):
    return int(key) in keys(t, owner) and int(point) in t.get(owner, "tokens")


def moves(t, newcomer):
    """Return the keys that each server has gained since a join."""
    join = next(event for event in t.trace.events if (event.kind, event.node) == ("join", newcomer))
    now, t.event = t.event, join
    earlier = {name: set(before(t, name, "keys") or ()) for name in t.servers}
    t.event = now
    return {name: keys(t, name) - earlier[name] for name in t.servers if keys(t, name) - earlier[name]}


@claim(r"Since (\w+) joined, (?:(\d+) of \d+ )?keys have moved, (all to \w+|some to servers that were already there)")
def _(t, newcomer, count, where):
    gained = moves(t, newcomer)
    is_counted = not count or len(set().union(*gained.values())) == int(count)
    return is_counted and ({*gained} == {newcomer}) == where.startswith("all")


@claim(r"The running servers hold between (\d+) and (\d+) keys")
def _(t, least, most):
    loads = [len(keys(t, name)) for name in t.running()]
    return (min(loads), max(loads)) == (int(least), int(most))


@claim(r"Each has (\w+) points? on the ring")
def _(t, count):
    return all(len(t.get(name, "tokens")) == number(count) for name in t.running())


def owner(points, position):
    return next((name for point, name in points if point >= position), points[0][1])


def first(points, position):
    return points[0][1]


def by_number(points, position):
    return points[position % len(points)][1]


ONE_KEY = [
    at(10, "request", command="key1=a", to="n2"),
    at(100, "request", command="key1", to="n3"),
    at(200, "request", command="key2", to="n3"),
    at(300, "crash", node="n1"),
    at(310, "request", command="key1", to="n3"),
]
JOIN = [
    *(at(10 + key, "request", command=f"key{key}={key}", to="n1", client=f"c{key + 1}") for key in range(4)),
    at(200, "join", node="n6", to="n1"),
    at(900, "request", command="key1", to="n2"),
    at(1_000, "crash", node="n3"),
]


@pytest.mark.slow
def test_every_attested_sentence_is_true():
    runs = [play(placement_steps.owning(answer, 3), *ONE_KEY, until=400) for answer in (owner, first, by_number)]
    runs += [play(consistent_hashing.variants.placing(answer), *JOIN, until=1_100) for answer in (owner, by_number)]
    unreplicated = consistent_hashing.cases.stage(6, clients=4, copies=1)
    runs.append(play(unreplicated, *JOIN[:4], at(150, "leave", node="n3"), until=900))
    many = [at(10, "request", command=f"key{key}={key}", to="n1", client=f"c{key % 4 + 1}") for key in range(16)]
    runs.append(play(unreplicated, *many, at(400, "join", node="n6", to="n1"), until=900))
    check_tellers(TELLERS, runs, CLAIMS)


TRUE_WITH_LESS = [
    r"It loses its timers and everything it has not saved to disk|n\d is down",
    r"Key 39 is available on n1",
    r"n\d drops key \d+|n\d now has (one key|two keys|no keys)",
]


@pytest.mark.slow
@pytest.mark.parametrize(
    "make",
    [
        lambda: play(placement_steps.owned_by_ring(3), *ONE_KEY, until=400),
        lambda: play(placement_steps.copied(5), *ONE_KEY, until=400),
        lambda: play(consistent_hashing.cases.stage(6, clients=4), *JOIN, until=1_100),
    ],
)
def test_a_hidden_attribute_makes_no_sentence_false(make):
    assert changed_by_hiding(make(), TRUE_WITH_LESS, also=["table"]) == []
