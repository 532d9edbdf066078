"""The runs of each step. Each aims at a state in which a classic mistake shows, whatever the design.

A step has only the faults that it names, so that a Raft which lacks one thing keeps the other steps. For that reason,
a client mostly puts values under a key of its own, and under a new one where a retry may come late. Running such a
request twice does no harm.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from dslab.protocols.kv_store.cases import EXACT_TEXTS

from .progress import GOOD_LINK
from .steering import NEW_KEY, Missed, Run

OWN_KEY = {"c1": "x", "c2": "y", "c3": "z", "c4": "w"}
WRITERS = ["c2", "c3", "c4"]
MOST_REPEATED = 40      # old messages that one run delivers again
# A careless table takes the results of these three commands for "no result yet".
FAILED_SWAP = "s:ann>bob"       # returns False
MISSING_KEY = "y"               # returns None
EMPTY_KEY = "e"                 # returns an empty string, after SET_EMPTY
SET_EMPTY = "e:>"       # a compare-and-set, because the checker's model for other keys treats "" and None as equal
SET_IF_MISSING = "e:>a"         # returns False after SET_EMPTY, because an empty string is a value


def _put(run: Run, client: str, to: str | None = None) -> str:
    return run.ask(client, f"{OWN_KEY[client]}=#", to)


def _write(run: Run, to: str | None = None) -> None:
    _put(run, "c1", to)
    run.answered("c1")


def _harmless(run: Run, client: str, to: str | None) -> None:
    run.ask(client, run.random.choice([NEW_KEY, NEW_KEY, *list(run.keys)[-3:]]), to)


def _any_command(run: Run, client: str, to: str | None) -> None:
    seats = [one["command"].partition(">")[2] for one in run.simulation.history if one["result"] is True]
    swap = f"s:{seats[-1] if seats else ''}>#"
    run.ask(client, run.random.choices(["x+=(#)", "x", "x=(#)", swap, "s"], [8, 5, 1, 4, 1])[0], to)


def _begin(run: Run) -> tuple[str, list[str]]:
    """A leader that has committed a write, and its followers in random order."""
    _write(run, run.leader())
    leader = run.leader()
    run.wait(200, lambda: all(run[one].log == run[leader].log for one in run.servers))
    return leader, run.random.sample(run.others(leader), len(run.servers) - 1)


def _stores(run: Run, server: str, command: str) -> bool:
    return any(command in entry.writes for entry in run[server].log)


def _strand(run: Run, leader: str, *followers: str) -> None:
    """Cuts off a leader and lets it append writes that it can't commit. Then their clients are cut off from all."""
    run.split([leader, *followers, *WRITERS])
    commands = []
    for client in WRITERS:      # one after the other, or a batch would make one entry of them
        commands.append(_put(run, client, leader))
        run.wait(60, lambda: _stores(run, leader, commands[-1]))
    run.wait(150, lambda: all(_stores(run, one, command) for one in (leader, *followers) for command in commands))
    run.wait(2)
    run.split([leader, *followers], WRITERS)


# ---- without faults


def each_command(run: Run) -> None:
    """One client sends each kind of command, to one server after the other."""
    commands = ["x=a", "x", "y", "x+=b", "y+=c", "x", "s:>ann", "s:>bob", "s:ann>eve", "s", "x=d"]
    for number, command in enumerate(commands):
        run.call("c1", command, run.servers[number % len(run.servers)])


def same_commands(run: Run) -> None:
    """Clients repeat earlier commands as new requests."""
    leader, _ = _begin(run)
    for client, commands in (("c1", "x=a x=b x=a x y+=c y+=c s:a>b"), ("c2", "y+=c s=a s:a>b s:a>b")):
        for command in commands.split():
            run.call(client, command, leader)


def exact_texts(run: Run) -> None:
    """One client sends strings with spaces, capitals, digits or nothing, to be stored and compared unchanged."""
    leader, _ = _begin(run)
    for command in (*EXACT_TEXTS, SET_EMPTY, SET_IF_MISSING):
        run.call("c1", command, leader)


def many_clients(run: Run) -> None:
    """Four clients send commands at the same time."""
    leader, _ = _begin(run)
    for _round in range(4):
        for client in run.clients:
            _any_command(run, client, leader)
    run.answered(*run.clients)


# ---- crashes


def leaders_crash(run: Run) -> None:
    """A leader crashes as soon as it has replied, and a client immediately reads from the new leader."""
    _begin(run)
    for _ in range(len(run.servers) // 2):
        _write(run, leader := run.leader())
        run.do("crash", node=leader)
        run.call("c2", "x", run.leader())


def crash_during_write(run: Run) -> None:
    """The leader crashes once the first follower has stored a write."""
    leader, followers = _begin(run)
    command = _put(run, "c1", leader)
    run.find(lambda one: _stores(run, one, command), followers)
    run.do("crash", node=leader)


def followers_crash(run: Run) -> None:
    """Followers crash until only a majority is left."""
    _, followers = _begin(run)
    for follower in followers[:len(run.servers) // 2]:
        run.do("crash", node=follower)
        _write(run, follower)


# ---- partitions


def deposed_leader(run: Run, slow: bool = False) -> None:
    """The leader is cut off together with a client, which reads from it after the others have committed a write."""
    leader, followers = _begin(run)
    run.call("c2", "x", leader)
    if slow:
        run.do("skew", node=leader, rate=0.05)
    run.split([leader, *followers[:0 if slow else len(run.servers) // 2 - 1], "c2"])
    _write(run, run.leader(leader))
    run.ask("c2", "x", leader)
    run.wait(150)


def paused_leader(run: Run) -> None:
    """The leader is paused and replaced. When it resumes, the first thing that it receives is a read."""
    leader, _ = _begin(run)
    run.do("pause", node=leader)
    run.split([leader, "c2"])
    _write(run, run.leader())
    run.ask("c2", "x", leader)
    run.wait(20)
    run.do("resume", node=leader)
    run.wait(50)


def old_leader_writes(run: Run) -> None:
    """The leader is paused and replaced. On resuming, it receives a write and contacts a follower of the new leader."""
    leader, _ = _begin(run)
    run.do("pause", node=leader)
    run.split([leader, "c2"])
    _write(run, new := run.leader())
    _put(run, "c2", leader)
    run.wait(20)
    run.split([new])
    run.do("resume", node=leader)
    run.wait(100)


def new_leader_reads(run: Run) -> None:
    """A leader is cut off just after replying. The next leader immediately receives a read while its follower lags."""
    leader, (behind, *_) = _begin(run)
    run.split([behind])
    _write(run)
    run.split([leader])
    run.call("c2", "x", run.leader(leader))


def long_tail(run: Run) -> None:
    """A former leader has several entries where the new leader has only one."""
    leader, _ = _begin(run)
    _strand(run, leader)
    new = run.leader(leader)
    if all(entry.term < run[new].term for entry in run[new].log):
        _write(run, new)
    run.split(WRITERS)
    run.wait(600, lambda: run[leader].log == run[new].log)


def conflicting_entries(run: Run) -> None:
    """A leader in the minority appends entries, which a later leader must replace."""
    leader, followers = _begin(run)
    _strand(run, leader, *followers[:len(run.servers) // 2 - 1])
    _write(run, new := run.leader(leader))
    run.split([new], WRITERS)       # the next leader begins behind the conflict, and must go back
    last = run.leader(leader, new)
    run.wait(600, lambda: run[leader].log == run[last].log)


def first_entries(run: Run, empty: bool = False) -> None:
    """A server is cut off before anything is committed. A later leader must repair its log from the first entry."""
    behind = run.random.choice(run.servers) if empty else run.leader()
    if empty:
        run.split([behind])
    else:
        _strand(run, behind)
    _write(run, new := run.leader(behind))
    run.split([new], WRITERS)
    _write(run, run.leader(behind, new))


def short_log_stands(run: Run) -> None:
    """A server that has missed writes stands for election."""
    leader, (behind, *_) = _begin(run)
    run.split([behind])
    _write(run)
    run.split([leader])
    run.favour(behind, 900)


def old_log_stands(run: Run) -> None:
    """A former leader with a long log from an old term rejoins the others and stands for election."""
    leader, _ = _begin(run)
    _strand(run, leader)
    _write(run, new := run.leader(leader))
    run.split([new], WRITERS)
    run.favour(leader, 900)


def figure_8(run: Run, missed: int) -> None:
    """Two leaders each append at the same index in isolation. Then the first returns and replicates its old entries."""
    first, followers = _begin(run)
    run.split(followers[:1])
    for _ in range(missed):     # so that a message with a limited number of entries ends before a later no-op
        _write(run, first)
    _strand(run, first)
    second = run.leader(first)
    run.split([first], [second, "c1"], WRITERS)
    command = _put(run, "c1", second)
    run.wait(150, lambda: _stores(run, second, command))
    run.split([second], run.clients)
    if not run.favour(first):
        run.reached = False
        return
    third, = run.others(first, second)
    with run.catching(lambda source, target: (source, target) == (first, third), "hold") as held:
        for place in range(30):     # one at a time, so that each reply is in before the next entries arrive
            if run[third].log == run[first].log or not run.wait(150, partial(lambda n: len(held) > n, place)):
                break
            run.wait(1)
            run.release([held[place]])
            run.wait(31)
    run.wait(50)


# ---- lost, late and duplicated messages


def two_candidates(run: Run, between: str = "") -> None:
    """Two candidates in the same term ask the same servers for votes, one after the other."""
    with run.catching(lambda source, _: source in run.servers and run[source].role == "candidate", "hold") as held:
        first = run.find(lambda one: run[one].role == "candidate")
        run.find(lambda one: run[one].role == "candidate" and run[one].term == run[first].term, run.others(first))
    early = [number for number in held if run.recorder.message_at(number).source == first]
    run.release(early)
    voter = run.find(lambda one: run[one].voted_for == first, run.others(first))
    if between == "restart":
        run.reboot(voter)
    elif between == "heartbeat":
        run.wait(45)
    run.release(number for number in held if number not in early)
    run.wait(50)


def voter_is_behind(run: Run) -> None:
    """A server that has missed a write votes, hears from the winner, and is then asked by another candidate."""
    leader, (voter, *rest) = _begin(run)
    with run.skewing(voter, 0.05):
        run.split([voter])
        _write(run)
        run.wait(30)
        run.split([leader])
        with run.catching(lambda source, _: source in rest and run[source].role == "candidate", "hold") as held:
            first = run.find(lambda one: run[one].role == "candidate", rest)
            run.find(lambda one: run[one].role == "candidate" and run[one].term == run[first].term, run.others(first))
    run.do("heal")
    early = [number for number in held if run.recorder.message_at(number).source == first]
    run.release(early)
    run.wait(60, lambda: run.leads(first))
    run.do("cut", source=voter, target=first)       # so that its log is not repaired
    run.wait(40)
    run.release(number for number in held if number not in early)
    run.wait(50)


def votes_of_two_terms(run: Run) -> None:
    """A candidate receives one server's vote in one term and another server's in a later term."""
    candidate = run.find(lambda one: run[one].role == "candidate")

    def is_other_vote(source: str, target: str) -> bool:
        return run.is_vote(source, target) and (source, target) != (voters[run[target].term % 4], candidate)

    voters, term = run.others(candidate), run[candidate].term
    with run.skewing(candidate), run.catching(is_other_vote, "drop"):
        run.wait(900, lambda: run[candidate].term > term + 1)
        run.wait(30)


def doubled_votes(run: Run) -> None:
    """A candidate can reach only one server, whose messages arrive twice."""
    candidate = run.find(lambda one: run[one].role == "candidate")
    voter = run.random.choice(run.others(candidate))
    run.split([candidate, voter])
    run.do("link", source=voter, target=candidate, duplicate=1)
    run.wait(100)


def doubled_replies(run: Run) -> None:
    """A leader can reach only one follower, whose messages arrive twice."""
    leader, (follower, *_) = _begin(run)
    run.do("link", source=follower, target=leader, duplicate=1)
    _strand(run, leader, follower)
    run.wait(150)


def late_votes(run: Run) -> None:
    """Votes arrive late, when the candidate is standing again in a later term."""
    with run.catching(run.is_vote, "hold") as held:
        run.reach(lambda: held)
        run.wait(30)
    candidate = run.recorder.message_at(held[0]).target
    term = run[candidate].term
    with run.skewing(candidate), run.catching(run.is_vote, "drop"):
        run.reach(lambda: run[candidate].role == "candidate" and run[candidate].term > term)
    run.split([candidate])
    run.release(held)
    run.wait(30)


def late_entries(run: Run) -> None:
    """Duplicates of the leader's messages reach a follower after it has stored later entries."""
    leader, followers = _begin(run)
    run.split(followers[:len(run.servers) // 2])
    with run.catching(lambda source, target: (source, target) == (leader, followers[-1]), "duplicate", "hold") as held:
        _write(run)
        run.wait(110)
    _write(run)
    _write(run)
    run.release(reversed(held))
    run.wait(30)


def late_first_messages(run: Run) -> None:
    """Messages from the first election and the first write arrive again once a bare majority has a later write."""
    with run.catching(lambda *link: {*link} <= {*run.servers}, "duplicate", "hold") as held:
        _, followers = _begin(run)
    run.split(followers[:1])
    _write(run)
    run.release(held[:MOST_REPEATED])
    run.wait(50)


def late_repair(run: Run, empty: bool) -> None:
    """Leaders change, and a log is repaired from its first entry. Then old messages between servers arrive again."""
    with run.catching(lambda *link: {*link} <= {*run.servers}, "duplicate", "hold") as held:
        first_entries(run, empty)
    _write(run)
    for number in held[::-1][:MOST_REPEATED]:
        run.release([number])
        run.wait(2)


def late_replies(run: Run) -> None:
    """Messages between a leader and a follower arrive in a later term, when other entries occupy those indexes."""
    leader, (follower, helper, *_) = _begin(run)
    with run.catching(lambda *link: {*link} == {follower, leader}, "duplicate", "hold") as held:
        _strand(run, leader, follower)
    _write(run, new := run.leader(leader, follower))
    run.split(WRITERS)
    run.reach(lambda: run[leader].log == run[new].log)
    run.split([new], WRITERS)
    if not run.favour(leader):
        raise Missed
    run.split([leader, helper, follower, "c1"], WRITERS)
    run.do("cut", source=leader, target=follower)
    command = _put(run, "c1", leader)
    run.wait(200, lambda: _stores(run, helper, command))
    run.release(held)
    run.wait(150)


def late_confirmations(run: Run) -> None:
    """A deposed leader receives old replies from its followers while a read is pending."""
    leader, followers = _begin(run)
    with run.catching(lambda source, target: source in followers and target == leader, "duplicate", "hold") as held:
        run.call("c2", "x", leader)
        run.wait(110)
    _read_at_deposed(run, leader, held)


def late_refusals(run: Run) -> None:
    """Followers answer messages from a leader's earlier term. Once deposed, the leader gets the replies and a read."""
    leader, followers = _begin(run)
    with run.catching(lambda source, target: source == leader and target in followers, "duplicate", "hold") as old:
        run.call("c2", "x", leader)
    run.split([leader])
    new = run.leader(leader)
    run.do("heal")
    run.reach(lambda: (run[leader].term, run[leader].log) == (run[new].term, run[new].log))
    run.split([new])
    if not run.favour(leader):
        raise Missed
    _write(run, leader)
    with run.catching(lambda source, target: source in followers and target == leader, "hold") as held:
        run.release(old)
        run.wait(40)
    _read_at_deposed(run, leader, held)


def _read_at_deposed(run: Run, leader: str, held: list[int]) -> None:
    run.split([leader, "c2"])
    _write(run, run.leader(leader))
    run.ask("c2", "x", leader)
    run.wait(16)
    run.release(held)
    run.wait(50)


# ---- retries


def lost_results(run: Run, then: str = "") -> None:
    """Two writes are committed, but their clients receive no reply and retry."""
    leader, _ = _begin(run)
    with run.catching(lambda _, target: target in ("c1", "c2"), "drop") as lost:
        run.ask("c1", "x+=(#)", leader)
        run.ask("c2", "s:>#", leader)
        run.reach(lambda: {run.recorder.message_at(number).target for number in lost} == {"c1", "c2"})
    run.split(["c1", "c2"])
    run.call("c3", "x+=(#)", leader)
    if then == "crash":
        run.do("crash", node=leader)
    elif then == "restart":
        run.wait(120)
        run.reboot(*run.servers)


def retry_after_every_role(run: Run) -> None:
    """Two clients' results are lost. Before they retry, the leader is deposed, catches up and is re-elected."""
    lost_results(run)
    first, waiting = run.leader(), ["c1", "c2", "c4"]
    run.split([first, "c4"], waiting[:2])
    command = _put(run, "c4", first)
    run.wait(60, lambda: _stores(run, first, command))
    run.split([first], waiting)
    run.call("c3", "x+=(#)", second := run.leader(first))
    run.split([second], waiting)
    run.call("c3", "x+=(#)", third := run.leader(first, second))
    run.split([third], waiting)     # of the other two, only the first has the last entry
    run.leader(second, third)
    run.split([third])
    run.answered(*waiting)


def retry_before_commit(run: Run, crash: bool = False) -> None:
    """A client retries while its request is in the logs but not yet committed."""
    leader, followers = _begin(run)
    for follower in followers:
        run.do("cut", source=follower, target=leader)
    command = run.ask("c1", "x+=(#)", leader)
    run.reach(lambda: all(_stores(run, one, command) for one in followers))
    if crash:
        run.do("crash", node=leader)
    else:
        run.wait(360)


def late_request(run: Run) -> None:
    """A duplicate of a request arrives after the client's later requests."""
    leader, _ = _begin(run)
    held = _call_with_copy(run, "x+=(#)", leader)
    run.call("c1", "x+=(#)")
    run.release(held)
    run.wait(150)


def two_late_requests(run: Run) -> None:
    """Duplicates of two requests arrive after both have been executed, the older one first."""
    leader, _ = _begin(run)
    copies = [_call_with_copy(run, "x+=(#)", leader) for _ in range(2)]
    for held in copies:
        run.release(held)
        run.wait(150)


def _call_with_copy(run: Run, command: str, leader: str) -> list[int]:
    """Completes a request of c1, and returns its duplicates, which are still in transit."""
    with run.catching(lambda source, _: source == "c1", "duplicate", "hold") as held:
        run.call("c1", command, leader)
    return held


def late_failed_swap(run: Run) -> None:
    """A duplicate of a compare-and-set that failed arrives when it would succeed."""
    leader, _ = _begin(run)
    copies = _call_with_copy(run, FAILED_SWAP, leader)
    run.call("c2", "s=ann", leader)
    run.release(copies)
    run.wait(150)


def late_after_empty_results(run: Run) -> None:
    """Duplicates of appends arrive just after their client has received False, None or an empty string."""
    leader, _ = _begin(run)
    run.call("c2", SET_EMPTY, leader)
    for command in (FAILED_SWAP, MISSING_KEY, EMPTY_KEY):
        copies = _call_with_copy(run, "x+=(#)", leader)
        run.call("c1", command, leader)
        run.release(copies)
        run.wait(80)


def lost_empty_results(run: Run, restart: bool = False) -> None:
    """The results False, None and an empty string are lost. On its retry, the failed compare-and-set would succeed."""
    leader, _ = _begin(run)
    run.call("c3", SET_EMPTY, leader)
    commands = {"c1": FAILED_SWAP, "c2": MISSING_KEY, "c4": EMPTY_KEY}
    with run.catching(lambda _, target: target in commands, "drop") as lost:
        for client, command in commands.items():
            run.ask(client, command, leader)
        run.reach(lambda: {run.recorder.message_at(number).target for number in lost} == set(commands))
    run.split(list(commands))
    run.call("c3", "s=ann", leader)
    if restart:
        run.wait(120)
        run.reboot(*run.servers)


# ---- restarts


def power_cuts(run: Run) -> None:
    """All servers restart at once, first after a write and then during one."""
    leader, _ = _begin(run)
    run.call("c1", "x+=(#)", leader)
    run.wait(120)
    run.reboot(*run.servers)
    run.call("c2", "x", leader := run.leader())
    command = run.ask("c1", "x+=(#)", leader)
    run.find(lambda one: _stores(run, one, command), run.others(leader))
    run.reboot(*run.servers)


def follower_returns(run: Run) -> None:
    """A follower misses writes, restarts, and is then needed for a majority."""
    leader, (follower, *rest) = _begin(run)
    run.do("crash", node=follower)
    for _ in range(3):
        _write(run, leader)
    run.do("restart", node=follower)
    for other in rest[:len(run.servers) // 2]:
        run.do("crash", node=other)
    _write(run)


# ---- random faults


def _fault(run: Run, kind: str) -> None:
    random, running = run.random, run.others()
    leaders = [one for one in running if run[one].role == "leader"]
    victim = random.choice(leaders if leaders and random.random() < 0.6 else run.servers)
    rest = [one for one in run.servers if one != victim]
    if kind == "crash" and len(running) > len(run.servers) // 2 + 1:
        run.do("crash", node=victim)
    elif kind == "restart":
        down = [one for one, verb in run.faults.stopped.items() if verb == "crash"]
        run.reboot(*(down or random.choice([[victim], [victim], run.servers])))
    elif kind == "partition":
        run.split([victim, *random.sample(rest, random.randrange(len(rest) // 2)), *random.sample(run.clients, 1)])
    elif kind == "cut":
        source, target = random.sample([victim, random.choice(rest)], 2)
        run.do("cut", source=source, target=target)
    elif kind == "heal":
        run.do("heal")
    elif kind == "pause":
        paused = [one for one, verb in run.faults.stopped.items() if verb == "pause"]
        run.do("resume" if paused else "pause", node=paused[0] if paused else victim)
    elif kind in ("links", "clients"):
        bad = GOOD_LINK | {"latency": [5, random.choice([40, 150, 400])], "loss": random.choice([0, 0.2, 0.4]),
                           "duplicate": random.choice([0, 0.3]), "fifo": False}
        for other in random.sample(rest if kind == "links" else run.clients, 2):
            run.do("link", source=victim, target=other, **bad)
            run.do("link", source=other, target=victim, **bad)


def random_faults(run: Run, kinds: tuple[str, ...]) -> None:
    """Clients keep sending requests during random faults, which often hit the leader or follow a change of leader."""
    send = _any_command if "clients" in kinds else _harmless

    def leaders() -> list[str]:
        return [one for one in run.servers if run.recorder.shown[one]["role"] == "leader"]

    run.leader()
    for _ in range(8):
        for client in run.random.sample(run.clients, 3):
            if not run.waits(client):
                send(run, client, run.random.choice([None, *leaders(), run.random.choice(run.servers)]))
        run.wait(run.random.randint(5, 60))
        _fault(run, run.random.choice(kinds))
        run.wait(run.random.randint(20, 450), partial(lambda before: leaders() != before, leaders()))
    run.expect_service()


class Scenario(NamedTuple):
    """A way to steer a run, and the number of servers. Unless `ends_calm`, the run ends where the steering does."""

    steer: Callable[[Run], None]
    nodes: int = 3
    ends_calm: bool = True
    story: str = ""

    @property
    def function(self) -> Callable[..., None]:
        """Has its name, and its usual story as docstring."""
        return getattr(self.steer, "func", self.steer)


def _random(*kinds: str, nodes: int = 3) -> Scenario:
    return Scenario(partial(random_faults, kinds=kinds), nodes)


_PARTITIONS = ("partition", "partition", "cut", "heal", "pause")
_ALL = (*_PARTITIONS, "heal", "crash", "links", "clients")

STEPS: dict[str, list[Scenario]] = {
    "no faults": [Scenario(each_command), Scenario(many_clients, 5), Scenario(same_commands), Scenario(exact_texts)],
    "crashes": [Scenario(followers_crash, 5), Scenario(leaders_crash), Scenario(crash_during_write),
                Scenario(leaders_crash, 5)],
    "partitions": [Scenario(deposed_leader), Scenario(paused_leader), Scenario(partial(deposed_leader, slow=True)),
                   Scenario(new_leader_reads), Scenario(old_leader_writes), Scenario(long_tail),
                   Scenario(short_log_stands), Scenario(old_log_stands), Scenario(conflicting_entries, 5),
                   Scenario(partial(figure_8, missed=3)), Scenario(partial(figure_8, missed=7)), _random(*_PARTITIONS),
                   Scenario(first_entries), Scenario(deposed_leader, 5)],
    "messages": [Scenario(two_candidates), Scenario(partial(two_candidates, between="heartbeat")),
                 Scenario(doubled_votes, 5), Scenario(late_votes), Scenario(late_entries),
                 Scenario(doubled_replies, 5), Scenario(late_confirmations), Scenario(late_replies, 5),
                 _random("links"), Scenario(voter_is_behind, 5), Scenario(votes_of_two_terms, 5),
                 Scenario(partial(late_repair, empty=True)), Scenario(partial(late_repair, empty=False)),
                 Scenario(late_first_messages), Scenario(late_refusals)],
    "retries": [Scenario(lost_results), Scenario(retry_before_commit), Scenario(late_request),
                Scenario(partial(lost_results, then="crash")), Scenario(partial(retry_before_commit, crash=True)),
                _random("clients"), Scenario(retry_after_every_role), Scenario(two_late_requests),
                Scenario(late_failed_swap), Scenario(late_after_empty_results), Scenario(lost_empty_results)],
    "restarts": [Scenario(partial(two_candidates, between="restart")), Scenario(follower_returns),
                 Scenario(power_cuts), Scenario(partial(lost_results, then="restart")), _random("crash", "restart"),
                 Scenario(partial(lost_empty_results, restart=True))],
    "mixed": [_random(*_ALL), _random(*_ALL, nodes=5)],
    "mixed with restarts": [_random(*_ALL, "restart", "restart", "restart"),
                            _random(*_ALL, "restart", "restart", "restart", nodes=5)],
}
VISIBLE = tuple(STEPS)[:6]
BEFORE_VOTE_RULES = VISIBLE[:2]
WITH_RESTARTS = ("restarts", "mixed with restarts")
