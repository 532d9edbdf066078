"""The scenes of a run. Each begins with all servers up and a calm network, and uses keys of its own.

A scene judges nothing. It makes the history in which one kind of mistake would show, for three to five servers.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial

from dslab.sim.wording import listed

from .director import Director
from .system import CLIENT_MS, CLIENTS, LATENCY_MS

Scene = Callable[[Director], None]
SLOW_MS, FAST_MS, MINUTE_MS = 2 * LATENCY_MS, 0.1, 60_000


def _names(servers: Sequence[str]) -> str:
    return listed(sorted(servers))


def _majorities(d: Director) -> list[list[str]]:
    """For each server, its neighbours to either side; then the first of these again. The server comes first."""
    size = len(d.servers)
    found = [[d.servers[(i + way * k) % size] for k in range(d.majority)] for way in (1, -1) for i in range(size)]
    return [*found, found[0]]


def _read_everywhere(d: Director, *keys: str) -> None:
    """Reads within one majority after the other, while the other servers are cut off."""
    d.heal()
    for group in _majorities(d):
        d.split(group)
        d.wait(*[d.read(group[0], key) for key in keys])


def _read_from_all_sides(d: Director, *keys: str) -> None:
    """As `_read_everywhere`, but the other servers only answer later."""
    for group in _majorities(d):
        late = d.links(set(d.servers) - set(group), group[:1])
        d.change(late, latency=SLOW_MS)
        d.wait(*[d.read(group[0], key) for key in keys])
        d.change(late, latency=LATENCY_MS)


def with_zero(place: int, scene: Scene, d: Director) -> None:
    """Plays a scene in which the write at this place stores 0, which a careless server takes for no value."""
    d.plan_zero(place)
    scene(d)


# ---- without faults


def first_write(d: Director) -> None:
    """Opens every run, and measures the store's pace."""
    d.tell("Nothing fails, and a client writes a key.", "What does your server do with a write?")
    d.sleep(d.start_ms)
    began = d.now
    d.wait(d.write(min(d.servers), d.key()))
    d.pace = max(d.pace, d.now - began)


def new_key(d: Director) -> None:
    """Finds a missing value that is confused with 0."""
    d.tell("Nothing fails. A new key is read, written and read again. One of its values is 0.",
           "What does a read return for a key with no value, and for a key whose value is 0?")
    key = d.key()
    d.wait(d.read(d.servers[0], key))
    for writer, reader, value in zip(d.servers, d.servers[::-1], (5, 0, 5)):
        d.wait(d.write(writer, key, value))
        d.wait(d.read(reader, key))


def in_turns(d: Director) -> None:
    """Finds versions that do not grow, or are compared as text."""
    d.tell("Nothing fails. One key is written twelve times through different servers and read after each write.",
           "Which version does each write get, and how do your servers compare two versions?")
    key = d.key()
    for _ in range(12):
        d.wait(d.write(d.dice.choice(d.servers), key))
        d.wait(d.read(d.dice.choice(d.servers), key))


def many_keys(d: Director) -> None:
    """Finds state that keys or requests share."""
    a, b = d.servers[:2]
    d.tell(f"Nothing fails. Several clients write different keys at once through {a} and read them through {b}.",
           "Which state does a server keep per key, and which per request?")
    keys = [d.key() for _ in range(3)]
    for count in (3, 1, 2):
        d.wait(*[d.write(a, key) for key in keys[:count]])
        d.wait(*[d.read(b, key) for key in [*keys, keys[0]]])


# ---- concurrent writes


def _read_for_a_tie(d: Director, key: str, order: Sequence[str], from_outside: bool) -> None:
    """Reads within the first majority of this order, within the last, and within the first again.

    What leaves or enters a majority is held, or else the first write-back could make all servers agree.
    """
    first, last = order[:d.majority], order[-d.majority:]
    for group in (first, last[::-1] if from_outside else last, first):
        others = set(order) - set(group)
        d.hold([*d.links(group, others), *d.links(others, group)])
        d.wait(d.read(group[0], key))


def two_writers(turn: int, from_outside: bool, d: Director) -> None:
    """Finds ties between two servers. `turn` chooses the servers that the first read leaves out."""
    a, b = d.servers[:2]
    d.tell(f"Two clients write the same key at the same moment, through {a} and {b}. The key is then read three times "
           "while some messages are delayed.", "Which versions do the two writes get? Do all servers agree on which is "
                                         "newer?")
    key = d.key()
    d.wait(d.write(a, key), d.write(b, key))
    d.sleep(d.pace)
    _read_for_a_tie(d, key, [*d.servers[turn:], *d.servers[:turn]], from_outside)


def twin_writers(d: Director) -> None:
    """Finds ties between servers whose counters are equal. For that, it must be the first scene of its run."""
    a, b = sorted(d.servers)[-2:]
    d.tell(f"{a} and {b} have not handled any requests yet. Both receive writes to the same keys at the same moments. "
           "Each key is then read three times while some messages are delayed.",
           "Which versions do the two writes get? Can two servers' counters have reached the same number?")
    keys = [d.key() for _ in range(6)]
    for key in keys:
        d.wait(d.write(a, key), d.write(b, key))
        d.sleep(d.pace)
    for turn, key in enumerate(keys):
        _read_for_a_tie(d, key, [*d.servers[turn // 2:], *d.servers[:turn // 2]], turn % 2 == 0)
        d.release()


def writers_apart(through: int, d: Director) -> None:
    """Finds a read that breaks a tie by the order of the answers. It goes through this server of each majority."""
    sides = d.servers[:d.majority], d.servers[::-1][:d.majority]
    a, b = sides[0][0], sides[1][0]
    d.tell(f"Two clients write the same key at the same moment, through {a} and {b}. Messages between these two "
           "servers are delayed. The key is then read from two different "
           "majorities.", "How does a read choose among the replies that it receives?")
    key = d.key()
    d.hold(d.links([a, b], [a, b]))
    d.wait(d.write(a, key), d.write(b, key))
    for side in sides:
        d.hold([link for link in d.links() if not {*link} <= {*side}])
        d.wait(d.read(side[through], key))


def one_coordinator(from_outside: bool, d: Director) -> None:
    """Finds one version for two writes through one server."""
    a, late = d.servers[0], d.servers[d.majority:]
    d.tell(f"Two clients write the same key through {a} at the same moment. That server's messages reach "
           f"{_names(late)} late and in reverse order. The key is then read three times while some messages are "
           "delayed.",
           f"Which versions does {a} assign to the two writes?")
    key = d.key()
    d.hold(d.links([a], late))
    writes = d.write(a, key), d.write(a, key)
    d.wait_a_little(*writes)
    for one in reversed(d.take_held()):
        d.do("release", message=one.number)
        d.sleep(FAST_MS)
    d.wait(*writes)
    d.sleep(d.pace)
    _read_for_a_tie(d, key, d.servers, from_outside)


TWO_WRITERS: list[Scene] = [partial(two_writers, turn, outside) for turn in range(3) for outside in (True, False)]
WRITERS_APART: list[Scene] = [partial(writers_apart, through) for through in (0, -1)]
ONE_COORDINATOR: list[Scene] = [partial(one_coordinator, outside) for outside in (True, False)]


def many_writers(d: Director) -> None:
    """Finds ties in random orders of messages."""
    d.tell(f"Messages take 1 to {SLOW_MS} ms. Several clients write the same key at once, and then it is read at every "
           "server.", "Can two writes get the same version? What does a server do with a version lower than its own?")
    d.change(d.links(), latency=[1, SLOW_MS])
    for key in [d.key() for _ in range(4)]:
        d.wait(*[d.write(d.dice.choice(d.servers[:2]), key) for _ in range(CLIENTS)])
        d.sleep(d.pace)
        for server in [*d.servers, d.servers[0]]:
            d.wait(d.read(server, key))


# ---- partitions


def two_sides(d: Director) -> None:
    """Finds quorums that do not overlap, or are too large."""
    half = len(d.servers) // 2
    few, rest = d.servers[:half], d.servers[half:]
    d.tell(f"The network is split between {_names(few)} on one side and {_names(rest)} on the other. Each side "
           "receives a write, followed by a read of the key that the other side was asked to write.",
           "How many servers does each round of a request wait for? Can two such groups have no server in common?")
    one, two = d.key(), d.key()
    d.wait(d.write(few[0], one), d.write(rest[0], two))
    d.split(few)
    wait = d.wait if len(rest) >= d.majority else d.wait_a_little
    wait(d.write(rest[0], two))
    d.wait_a_little(d.write(few[0], one))
    wait(d.read(rest[-1], one))
    d.wait_a_little(d.read(few[-1], two))
    _read_everywhere(d, one, two)


def _miss_writes(d: Director, doubled: bool, new_keys: bool = False) -> None:
    """A minority misses three writes. When it is back, its servers hear each other first."""
    most, few = d.servers[:d.majority], d.servers[d.majority:]
    one, two = d.key(), d.key()
    if not new_keys:
        d.wait(d.write(few[0], one), d.write(few[0], two))
    d.split(few)
    for _ in range(3):
        d.wait(d.write(most[0], one), d.write(most[0], two))
    d.change(d.links(few, few), latency=1, duplicate=int(doubled))
    d.split([*few, *most[len(few) - d.majority:]])
    d.wait(d.read(few[0], one), d.write(few[0], two))
    _read_everywhere(d, two)


def missed_writes(d: Director) -> None:
    """Finds a request without a first round."""
    few = d.servers[d.majority:]
    d.tell(f"A partition prevents three writes from reaching {_names(few)}. Then {few[0]} can reach a majority again "
           "and at once receives a read and a write.",
           f"How does {few[0]} learn the newest version before it reads or writes?")
    _miss_writes(d, doubled=False)


def half_written(share: float, d: Director) -> None:
    """The write is disturbed after this share of its usual time."""
    a = d.servers[0]
    few, rest = d.servers[:len(d.servers) - d.majority], d.servers[len(d.servers) - d.majority:]
    readers = [few[-1], *rest[:d.majority - 1]]
    d.tell(f"While {a} is performing a write, the network starts dropping its messages to {_names(rest)}. A client "
           f"reads through {few[-1]}. Immediately afterwards, another reads through {rest[-1]}, which can reach only "
           f"{_names(rest[:-1])}.",
           "How many servers have stored a value by the time a read returns it?")
    key = d.key()
    d.wait(d.write(a, key))
    write = d.write(a, key)
    d.sleep(round(share * d.pace))
    d.cut(d.links([a], rest))
    d.wait_a_little(write)
    d.heal()
    d.split(readers)
    d.wait(d.read(few[-1], key))
    d.split(rest)
    d.wait(d.read(rest[-1], key))


HALF_WRITTEN: list[Scene] = [partial(half_written, share) for share in (0.15, 0.3, 0.45, 0.6, 0.75, 0.9)]
HALF_WRITTEN_ZEROS: list[Scene] = [partial(with_zero, 1, scene) for scene in HALF_WRITTEN[2:4]]


def _reach_only(d: Director, few: Sequence[str], share: float, *requests: int) -> None:
    """After this share of a write's usual time, all that some servers send to the others is lost."""
    d.sleep(round(share * d.pace))
    d.cut(d.links(few, set(d.servers) - set(few)))
    d.wait_a_little(*requests)


def _read_without(d: Director, few: Sequence[str], key: str) -> None:
    rest = [server for server in d.servers if server not in few][-d.majority:]
    d.split(rest)
    d.wait(d.read(rest[-1], key))


def small_minorities(holders: int, reached: int, through: int, share: float, d: Director) -> None:
    """Finds a read that is content with a minority. A write reaches `holders` servers, and a write-back `reached`."""
    few = d.servers[:min(reached, len(d.servers) - d.majority)]
    a, reader = few[0], few[through]
    d.tell(f"During a write through {a}, the network starts dropping messages from {_names(few[:holders])} to the "
           f"other servers. During a read through {reader}, the same happens to {_names(few)}. Then a client reads on "
           "the other side.", "How many servers have stored a value by the time a read returns it?")
    key = d.key()
    _reach_only(d, few[:holders], share, d.write(a, key))
    d.heal()
    d.split(d.servers[:d.majority])
    if reader != a:
        d.cut(d.links([a], d.servers[len(few):]))          # or a repeated message could finish the write
    _reach_only(d, few, share, d.read(reader, key))
    _read_without(d, few, key)


SMALL_MINORITIES: list[Scene] = [partial(small_minorities, *sizes, share) for share in (0.45, 0.65)
                                 for sizes in ((1, 1, 0), (1, 2, 0), (1, 2, -1), (2, 2, -1))]


def write_during_read(d: Director) -> None:
    """Finds a read that returns a newer value than the one that it has written back."""
    a, b = d.servers[:2]
    few = [b, a][:len(d.servers) - d.majority]
    d.tell(f"{a} has missed a write. While it is performing a read, {b} starts another write, whose messages soon "
           f"reach only {a}. Then a client performs a read that does not involve {_names(few)}.",
           "Does a read return the same value that it has stored on a majority?")
    key = d.key()
    d.split([a])
    d.wait(d.write(b, key))
    d.split(d.servers[:d.majority])
    d.write(b, key)
    read = d.read(a, key)
    d.sleep(round(0.45 * d.pace))
    d.cut(d.links([b], d.servers[2:]))
    d.wait_a_little(read)
    _read_without(d, few, key)


def same_value(d: Director) -> None:
    """Finds a server that keeps its old version when it gets the value that it has."""
    most, last = d.servers[:d.majority], d.servers[-d.majority:]
    d.tell("Two keys are set to 7, 8 and 7 again, each time through a different majority. Then they are read.",
           "What does a server do with a newer version of the value that it already has?")
    keys = d.key(), d.key()
    for group, value in ((d.servers, 7), (most, 8), (last, 7)):
        d.split(group)
        d.wait(d.write(group[0], keys[0], value), d.write(group[-1], keys[1], value))
        d.sleep(d.pace)
    d.split([most[0], *last[1:]])
    d.wait(*[d.read(most[0], key) for key in keys])


def same_value_half_written(share: float, d: Director) -> None:
    """Finds a write that is skipped because its first round has seen that value."""
    a = d.servers[0]
    d.tell(f"{a}'s messages are lost in the middle of a write. It then receives a write of the same value, and a "
           "client reads through other servers.", "How many servers have a value when its write is acknowledged?")
    key = d.key()
    _reach_only(d, [a], share, d.write(a, key, 7))
    d.heal()
    d.wait(d.write(a, key, 7))
    _read_without(d, [a], key)


def same_value_read(share: float, d: Director) -> None:
    """Finds a read that skips its write-back because the values agree, although the versions differ."""
    most, last = d.servers[:d.majority], d.servers[-d.majority:]
    a, key = most[-1], d.key()
    d.tell(f"A key is set to 7, and then to 8 on a majority. {a}'s messages are lost while it writes 7 again. The key "
           "is then read from two different majorities.", "Do servers with the same value also have the same version?")
    d.wait(d.write(a, key, 7))
    d.split(most)
    d.wait(d.write(a, key, 8))
    _reach_only(d, [a], share, d.write(a, key, 7))
    d.heal()
    d.split(last)
    d.wait(d.read(a, key))
    _read_without(d, [a], key)


SAME_VALUES: list[Scene] = [same_value, *[partial(scene, share) for scene in (same_value_half_written, same_value_read)
                                          for share in (0.45, 0.65)]]


def stuck_requests(share: float, outage_ms: int, d: Director) -> None:
    """Finds requests that wait behind one whose messages were lost, after this share of a write's usual time."""
    a = d.servers[0]
    d.tell(f"{a} is cut off for over {outage_ms:,} ms in the middle of a write and a read, and misses another write. "
           "When it reconnects, it receives two more requests for that key.",
           "What does a server do with a request while another is in progress?")
    key = d.key()
    d.write(a, key)
    d.read(a, key)
    d.sleep(round(share * d.pace))
    d.split([a])
    d.wait(d.write(d.servers[1], key))
    d.sleep(outage_ms)
    d.heal()
    d.wait(d.read(a, key), d.write(a, key))


STUCK: list[Scene] = [partial(stuck_requests, *how) for how in ((0.1, 100), (0.4, 100), (0.7, 100), (0.1, 3_500))]


def alone_for_long(d: Director) -> None:
    """Finds a server that does without a majority when it has waited long enough."""
    a, b = d.servers[:2]
    d.tell(f"{a} is cut off for a long time and misses a write. It receives a read and a write, whose clients wait for "
           "up to a second. Then a client reads through "
           f"{b}.", "How does a server reply when it cannot reach a majority?")
    one, two = d.key(), d.key()
    d.split([a])
    d.wait(d.write(b, one))
    d.wait(d.read(a, one), d.write(a, two))
    d.wait(d.read(b, two))


def slow_read(share: float, d: Director) -> None:
    """The reader's messages are held after this share of a write's usual time."""
    a, b, rest = d.servers[0], d.servers[1], d.servers[1:]
    d.tell(f"{a} has missed a write. While it is performing a read, the network starts delaying its messages. They "
           f"arrive after {b} has finished a newer "
           "write.", "Which version does a write-back carry, and what does a server do with "
                                               "a version lower than its own?")
    key = d.key()
    d.split([a])
    d.wait(d.write(b, key))
    d.heal()
    read = d.read(a, key)
    d.sleep(round(share * d.pace))
    d.hold(d.links([a], rest))
    d.sleep(d.pace)
    d.wait(d.write(b, key))
    d.release()
    d.wait(read)
    d.sleep(d.pace)
    _read_from_all_sides(d, key)


# ---- late and repeated messages

SLOW_READS: list[Scene] = [partial(slow_read, share) for share in (0.1, 0.4)]


def second_read(share: float, d: Director) -> None:
    """Finds a read that takes its result from an earlier one, which is held after this share of a write's time."""
    a, b = d.servers[:2]
    d.tell(f"While {a} is performing a read, the network starts delaying messages to it. Then {b} completes a write, "
           f"and {a} receives a second read.", "May a read use replies that were sent before it began?")
    key = d.key()
    d.wait(d.write(b, key))
    first = d.read(a, key)
    d.sleep(round(share * d.pace))
    d.hold(d.links(None, [a]))
    d.sleep(d.pace)
    d.wait(d.write(b, key))
    second = d.read(a, key)
    d.sleep(2 * CLIENT_MS)
    for one in d.take_held():                              # in their order, so the old answers come first
        d.do("release", message=one.number)
        d.sleep(FAST_MS)
    d.wait(first, second)


SECOND_READS: list[Scene] = [partial(second_read, share) for share in (0.1, 0.6)]


def late_write(d: Director) -> None:
    """Finds an old version that replaces a newer one."""
    a, early, late = d.servers[0], d.servers[1:d.majority], d.servers[d.majority:]
    newer = [*late, *early][:d.majority]
    d.tell(f"The messages for a write through {a} reach {_names(late)} only after a newer write, which {a} has missed.",
           "What does a server do with a version lower than its own?")
    key = d.key()
    d.hold(d.links([a], late))
    d.wait(d.write(a, key))
    held = d.take_held()
    d.split(newer)
    d.wait(d.write(late[0], key))
    d.heal()
    for one in held:
        d.do("release", message=one.number)
    d.sleep(LATENCY_MS + 1)
    d.split([a, *late, *early[:0:-1]][:d.majority])
    d.sleep(d.pace)
    d.wait(d.read(a, key))


late_write_over_zero: Scene = partial(with_zero, 1, late_write)


def doubled_answers(d: Director, *, new_keys: bool = False) -> None:
    """Finds a first round that counts a server twice; with new keys, one that has answered "no value"."""
    few = d.servers[d.majority:]
    d.tell(f"A partition prevents three writes from reaching {_names(few)}. Then {few[0]} receives a read and a write "
           "while each message within that group arrives "
           "twice.", "Does a round count replies, or the servers that have replied?")
    _miss_writes(d, doubled=True, new_keys=new_keys)


doubled_empty_answers: Scene = partial(doubled_answers, new_keys=True)


def doubled_acks(share: float, d: Director) -> None:
    """The write is disturbed after this share of its usual time."""
    few, rest = d.servers[:len(d.servers) - d.majority], d.servers[len(d.servers) - d.majority:]
    d.tell(f"While {few[0]} is performing a write, the network cuts off {_names(few)}. Each message within that group "
           "arrives twice. Then a client reads on the other side.",
           "Does a round count replies, or the servers that have replied?")
    key = d.key()
    d.change(d.links(few, few), duplicate=1)
    write = d.write(few[0], key)
    d.sleep(round(share * d.pace))
    d.split(few)
    d.wait_a_little(write)
    d.wait(d.read(rest[0], key))


DOUBLED_ACKS: list[Scene] = [partial(doubled_acks, share) for share in (0.3, 0.55, 0.8)]


def old_answers(d: Director, *, restarts: bool = False) -> None:
    """Finds answers that count for another request; with restarts, names of rounds that two lives share."""
    a, b = d.servers[:2]
    again = " Before each pair, it restarts with the same time on its clock." if restarts else ""
    d.tell(f"{a} performs a read and a write, and later receives another such pair of requests.{again} The second "
           "time, its own messages are lost, but late duplicates of the earlier replies arrive.",
           f"How can {a} distinguish a reply to its new request from one that was meant for "
           f"{'it before the restart' if restarts else 'an earlier request or round'}?")

    def new_life() -> None:
        if restarts:
            d.crash(a)
            d.do("skew", node=a, offset=round(10 * MINUTE_MS - d.now, 3))
            d.restart(a)

    one, two = d.key(), d.key()
    d.wait(d.write(b, one), d.write(b, two))
    d.sleep(d.pace)
    new_life()                                             # so that both lives count from the same number
    d.change(d.links(None, [a]), duplicate=1)
    rounds = []
    for ask, key in ((d.read, one), (d.write, two)):
        d.hold(d.links(None, [a]), copies=True)
        began = d.now
        d.wait(ask(a, key))
        d.sleep(d.pace)
        rounds.append((ask, key, [(held.number, held.sent_ms - began) for held in d.take_held()]))
    d.change(d.links(None, [a]), duplicate=0)
    d.split([a])
    d.wait(d.write(b, one))
    new_life()
    d.heal()
    d.cut(d.links([a]))
    for ask, key, copies in rounds:
        began, request = d.now, ask(a, key)
        for number, after in copies:
            d.sleep(max(0, began + after - d.now))
            d.do("release", message=number)
        d.wait_a_little(request)
    d.wait(d.read(b, two))


def old_empty_answers(d: Director) -> None:
    """Finds an answer of "no value" that counts for a later request, as when it has a message type of its own."""
    a, b = d.servers[:2]
    d.tell(f"{a} reads a key that has no value, and then misses a write of that key. Just after it receives a second "
           "read, late duplicates of the earlier replies arrive.",
           f"How can {a} tell which request a reply of \"no value\" belongs to?")
    key = d.key()
    inward = d.links(None, [a])
    d.change(inward, duplicate=1)
    d.hold(inward, copies=True)
    d.wait(d.read(a, key))
    d.sleep(d.pace)
    copies = d.take_held()
    d.change(inward, duplicate=0)
    d.split([a])
    d.wait(d.write(b, key))
    d.heal()
    read = d.read(a, key)
    d.sleep(LATENCY_MS)                                    # the read has begun, but no new reply can have arrived
    d.release(copy.number for copy in copies)
    d.wait(read)


def late_round(d: Director) -> None:
    """Finds answers that count for another round."""
    a, late = d.servers[0], d.servers[d.majority:]
    d.tell(f"{a} performs writes while messages from {_names(late)} are slow. Partway through each write, all further "
           f"messages from {a} are lost. Then a client reads through another server.",
           "Can a late reply from the first round be counted in the second?")
    d.change(d.links(late, [a]), latency=SLOW_MS)
    for share in (0.3, 0.5):
        key = d.key()
        write = d.write(a, key)
        d.sleep(round(share * d.pace))
        d.cut(d.links([a]))
        d.wait_a_little(write)
        d.wait(d.read(late[0], key))
        d.heal()


# ---- clocks


def wrong_clocks(d: Director) -> None:
    """Finds versions that rely on clocks."""
    a, b = d.servers[:2]
    d.tell(f"{a}'s clock is a minute fast. Clients write through {a} and then through {b}. The clock is then "
           f"corrected, and {a} receives another write.", "Does a later write always get a higher version?")
    key = d.key()
    for offset, writers in ((MINUTE_MS, (a, b)), (0, (a,))):
        d.do("skew", node=a, offset=offset)
        for writer in writers:
            d.wait(d.write(writer, key))
            d.wait(d.read(d.servers[-1], key, d.clients[-1]))      # or one client would make every request


# ---- power failures


def blackouts(d: Director) -> None:
    """Finds what is acknowledged but not on the disk."""
    most, few = d.servers[:d.majority], d.servers[d.majority:]
    d.tell(f"Initially, messages are fast, and {_names(few)} {'is' if len(few) == 1 else 'are'} cut off. All servers "
           "lose power just as some writes are acknowledged. They restart and receive more writes. Then a majority "
           "loses power again.",
           "What is on a server's disk when it acknowledges a value? What does it load when it restarts?")
    one, two, three, four = (d.key() for _ in range(4))
    d.change(d.links(most[:1], most), latency=3)           # so that the first server has saved before the others begin
    d.change([*d.links(most[1:], most), *[(most[0], client) for client in d.clients]], latency=FAST_MS)
    d.split(most)
    for _ in range(3):
        d.wait(d.write(most[0], three), d.write(most[0], four))
    d.sleep(int(d.pace + d.now) - d.now)                   # a program's fsync ends at the next whole ms
    d.wait(d.write(most[0], one), d.write(most[0], two, 0))     # a store must save and load 0 like any other value
    d.crash(*d.servers)
    d.restart(*d.servers)
    sides = [*few, *most][:d.majority], [*few, *most[::-1]][:d.majority]
    for side, key in zip(sides, (one, two)):
        d.split(side)
        d.wait(d.read(few[0], key))
    d.wait(d.write(few[0], three))
    d.heal()
    d.wait(d.write(few[0], one))                           # so that every server saves something in this life
    d.sleep(d.pace)
    d.crash(*most)
    d.restart(*most)
    _read_everywhere(d, three, four)


def written_back(d: Director) -> None:
    """Finds a write-back that is not on the disk."""
    a, b = d.servers[:2]
    most = d.servers[:d.majority]
    d.tell(f"{a} is cut off in the middle of some writes. Then clients read these keys through {a}, and "
           f"{_names(most[1:])} {'loses' if len(most) == 2 else 'lose'} power just as the reads end. Later reads "
           f"cannot reach {a}.", "Is a value from a write-back stored as durably as one from an ordinary write?")
    keys = _staggered_writes(d, a, CLIENTS - 2)
    d.split([a])
    d.sleep(d.pace)
    d.split(most)
    d.wait(*[d.read(a, key) for key in keys])
    d.crash(*most[1:])
    d.split([a])
    d.restart(*most[1:])
    d.wait(*[d.read(b, key) for key in keys])


def _staggered_writes(d: Director, server: str, count: int) -> list[str]:
    """Begins writes of new keys, so that in the end each has got to another point."""
    keys = [d.key() for _ in range(count)]
    for key in keys:
        d.write(server, key)
        d.sleep(round(d.pace / (count + 1)))
    return keys


def interrupted_writes(d: Director) -> None:
    """Finds a version that is used again after a restart."""
    a = d.servers[0]
    first, second = d.servers[:d.majority], [a, *d.servers[1 - d.majority:]]
    d.tell(f"{a} loses power in the middle of some writes, while it can reach only {_names(first[1:])}. After "
           f"restarting, it can reach only {_names(second[1:])}, and clients write the same keys through it again.",
           f"Can {a} assign the same version to a write before the crash and to one after it?")
    d.split(first)
    keys = _staggered_writes(d, a, CLIENTS - 1)
    d.crash(a)
    d.restart(a)
    d.split(second)
    d.wait(*[d.write(a, key) for key in keys])
    _read_everywhere(d, *keys)


def interrupted_saves(d: Director, *, times: int = 2) -> None:
    """Finds a way of saving that puts older values at risk."""
    most = d.servers[:d.majority]
    a, b = most[0], most[-1]
    d.tell(f"A write reaches only {_names(most)}. During a write to another key, {b} loses power just before its last "
           "reply is due. After restarting, it receives a read of the first key.",
           "What is left of the older values if the power fails while a server is saving a new one?")
    for turn in range(times):
        key = d.key()
        d.split(most)
        d.sleep(int(d.pace + d.now) - d.now)
        began, first = d.now, len(d.recorder.messages)
        d.wait(d.write(a, key))
        sent = d.recorder.select_messages("source", "target", "sent_us", start=first)
        answers = [sent_us / 1000 - began for source, target, sent_us in sent if (source, target) == (b, a)]
        d.sleep(int(d.pace + d.now) - d.now)
        d.write(a, d.key())
        d.sleep(max(0, max(answers, default=0) - (1.5 if turn % 3 == 1 else 0.5)))      # a save may need two syncs
        d.crash(b)
        d.split(d.servers[d.majority - 1:] + most[:1 - len(d.servers) % 2])
        d.restart(b)
        d.wait(d.read(b, key))


answers_to_an_earlier_life: Scene = partial(old_answers, restarts=True)


# ---- random faults


def storm(d: Director, *, crashes: int = 0, turns: int = 60) -> None:
    """Clients read and write two keys, while the faults change at random; so many servers crash and restart."""
    d.tell("", "Which servers had which version when each of these requests was answered?")
    keys, dice, down = (d.key(), d.key()), d.dice, list[str]()
    moments = dice.sample(range(5, turns), crashes)
    d.change(d.links(), latency=[1, SLOW_MS])
    for turn in range(turns):
        if down and dice.random() < 0.4:
            d.do("restart", node=down.pop(0))
        for _ in range(moments.count(turn)):
            if up := [server for server in d.servers if server not in down]:
                down.append(dice.choice(up))
                d.crash(down[-1])
        _random_fault(d, crashes > 0)
        for _ in range(min(2, len(d.free_clients())) or int(dice.random() < 0.3)):
            dice.choice((d.read, d.read, d.write))(dice.choice(d.servers), dice.choice(keys))
        d.sleep(round(dice.uniform(0.05, 0.6) * d.pace))
    d.calm()
    d.restart(*down)
    _read_everywhere(d, *keys)


def _random_fault(d: Director, with_clocks: bool) -> None:
    dice, kind = d.dice, d.dice.randrange(10)
    links = d.links([dice.choice(d.servers)], dice.sample(d.servers, d.majority))
    if kind == 0:
        d.split(dice.sample(d.servers, dice.randint(1, len(d.servers) // 2)))
    elif kind == 1:
        d.cut(links)
    elif kind in (2, 3):
        d.heal()
    elif kind == 4:
        d.change(links, latency=[1, 10 * SLOW_MS], duplicate=0.5)
    elif kind == 5:
        d.change(links, loss=0.3)
    elif kind in (6, 7):
        d.change(links, latency=[1, SLOW_MS], loss=0)
    elif kind == 8 and with_clocks:
        d.do("skew", node=dice.choice(d.servers), offset=dice.choice((0, 300, MINUTE_MS)))


storm_with_crashes: Scene = partial(storm, crashes=4)
