"""Judges a service of `kv_store` by what its clients are told: in prepared runs, in random runs, and as processes.

The checker has one model with append and one with compare-and-set, so no run uses both on the same key.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import FIRST_COMPLETED, wait
from dataclasses import dataclass
from itertools import count
from random import Random
from typing import Any

from dslab.check.consistency.history import LEGAL, VIOLATION, check_history
from dslab.check.invariants import first_violation
from dslab.check.liveness.progress import settled
from dslab.check.random_faults import Kind, random_schedule
from dslab.protocols.kv_store import cases, one_group, parse, shards, specifications
from dslab.protocols.raft import LATENCY
from dslab.sim import DslabError, System, Trace, World, simulate, title
from dslab.sim.case import Case, at
from dslab.sim.feedback import feedback_lines
from dslab.sim.specification import Specification
from dslab.sim.wording import listed

FAULTS: tuple[Kind, ...] = ("crash", "restart", "restart", "reboot", "partition", "heal", "loss", "duplicate", "pause")
FAULTS_MS, USUAL_MS, LONGEST_MS = 1_500, 3_500, 7_000    # faults end; most runs are done; every run must be done
TEXTS, SEAT = ("x1", "z1"), "y1"                         # keys for append; the key for compare-and-set
SECONDS = 60                                             # for a batch of requests on a busy machine
MOST_LISTED = 8                                          # requests in a report
RESULTS = {"get": "a string or None", "put": '"ok"', "append": '"ok"', "cas": "True or False"}
ANY_QUESTION = "Follow these requests in the run. Where does a server first do something that you did not expect?"

Request = dict[str, Any]                                 # an item of Trace.history


def wrong_result(history: Sequence[Request]) -> list[str]:
    """Lines that say why a history is not linearizable; none if it is.

    Raises:
        DslabError: the checker could not decide.
    """
    keys: dict[str, list[Request]] = {}
    for one in history:
        if shards.shard_of(one["command"]) is None:
            continue
        command = parse(one["command"])
        if one["completed_us"] is not None and not _possible(command.do, one["result"]):
            return [_told(one), f"  The result of this command must be {RESULTS[command.do]}."]
        keys.setdefault(command.key, []).append(one)
    for key, requests in keys.items():
        model = "register" if any(parse(one["command"]).do == "cas" for one in requests) else "key-value"
        found = check_history(requests, model, smallest=False)
        if found.verdict == VIOLATION and found.stuck is not None:
            last = requests[found.stuck]
            before = [one for one in requests if one["invoked"] < last["completed"] and one is not last]
            cut = [f"  These are the last requests for {key}:"] * (len(before) >= MOST_LISTED)
            return [*cut, *map(_told, [*before, last][-MOST_LISTED:]),
                    "  This is not linearizable: no ordering of the requests explains the result in the last line."]
        if found.verdict != LEGAL:
            raise DslabError(f"the checker could not judge the requests for {key}: {found.why}")
    return []


def no_reply(history: Sequence[Request]) -> list[str]:
    """A line about the first request that has no result; none if all have one."""
    return [_told(one) for one in history if one["completed_us"] is None][:1]


@title("Linearizable")
def linearizable_keys(world: World) -> str | None:
    """The results that clients get for their keys are linearizable.

    This safety property takes the system's state, `world`, and returns None or a sentence describing the violation.
    """
    for kind, client, _, result in world.recorded:
        if kind == "complete" and wrong_result(world.history):
            return f"{client} received {result!r}, which no ordering of the requests can explain"
    return None


def _possible(do: str, result: Any) -> bool:
    if do == "get":
        return result is None or (isinstance(result, str) and result != "failed")
    return isinstance(result, bool) if do == "cas" else result == "ok"


def _told(one: Request) -> str:
    sent = f"  {one['client']} sent `{one['command']}` at {one['invoked_us'] // 1000} ms"
    if one["completed_us"] is None:
        return f"{sent} but still had no result when the run ended."
    return f"{sent} and received {one['result']!r} at {one['completed_us'] // 1000} ms."


def _commands(random: Random) -> Iterable[str]:
    """Commands without an end. Each text is written once, so that a result shows where it comes from."""
    for number in count(1):
        key, old, new = random.choice(TEXTS), random.choice(["", "ann", "bob"]), random.choice(["ann", "bob"])
        yield random.choices([key, f"{key}+=({number})", f"{key}=({number})", SEAT, f"{SEAT}:{old}>{new}"],
                             [6, 8, 1, 1, 4])[0]


@dataclass(frozen=True)
class Trial:
    """One exercise, as `judge_runs` needs it.

    Attributes:
        make: `one_group` or `two_groups`.
        moves: whether the client c3 moves shards; otherwise it is a client like c1 and c2.
    """

    make: Callable[..., System]
    moves: bool
    CASES: Sequence[Case]
    RIGHT: str
    SPECIFICATION: Specification | None = None

    def system(self, server: Any, case: Case) -> System:
        """The system for a case. In a random one, which has no question, latencies vary too."""
        return self.make(server=server, clients=case.clients, **({} if case.question else {"latency": LATENCY}))

    def random_case(self, seed: int) -> Case:
        """Requests and faults at random, also between clients and servers. When the faults end, c1 reads all keys."""
        system, random = self.make(clients=3), Random(f"store/{seed}")
        users = system.clients[:2] if self.moves else system.clients
        actions = random_schedule(system, seed, FAULTS_MS, FAULTS)
        for _, command in zip(range(18), _commands(random), strict=False):
            ms, client, to = random.randrange(200, FAULTS_MS), random.choice(users), random.choice(system.servers)
            actions += cases.ask(ms, client, command, to=random.choice([None, None, to]))
        for _ in range(4 * self.moves):
            actions += cases.move(random.randrange(200, FAULTS_MS), random.choice("xxyz"))
        for server in system.servers:
            ms, client, slow = random.randrange(200, FAULTS_MS), random.choice(system.clients), random.choice(users)
            actions += [at(ms, "drop_next", source=server, target=client),
                        at(ms, "delay_next", source=slow, target=server, latency=random.randrange(100, 900))]
        schedule = settled(sorted(actions, key=lambda action: action["at"]), system, FAULTS_MS)
        return Case(f"seed-{seed}", f"Random run {seed} has crashes, pauses, network partitions and lost messages.",
                    [*schedule, *cases.ask(FAULTS_MS + 500, "c1", *TEXTS, SEAT)], LONGEST_MS, clients=3, seed=seed)

    def judge(self, case: Case, trace: Trace) -> list[str]:
        """What is wrong with a run, and a question; nothing for a right one."""
        history = trace.history
        wrong = wrong_result(history) or no_reply(history)
        if wrong and (broken := first_violation(trace, trace.always)) and broken.violation:
            return feedback_lines(
                *wrong, f"  The Raft layer beneath your service has failed: {broken.violation.text}.",
                question="Does your Raft pass its own checks, and does `durable` still list everything that it needs?")
        return wrong and feedback_lines(*wrong, question=case.question or ANY_QUESTION)

    def random_history(self, server: Any, seed: int) -> list[Request]:
        """What the clients are told in a random run. It ends early if all have their results."""
        case = self.random_case(seed)
        for until in (USUAL_MS, LONGEST_MS):
            history = simulate(self.system(server, case), seed=seed, schedule=case.schedule, until=until).history
            if not no_reply(history):
                break
        return history

    def killed_history(self, server: Any, seed: int = 1, seconds: float = SECONDS) -> list[Request]:
        """What the clients are told by real processes, while each server in turn gets SIGKILL and is restarted.

        A leader comes first, because its death makes clients ask again. Clients are not killed. The run ends early
        if a batch of requests is not answered within so many seconds.

        Raises:
            LiveError, NodeError: see `dslab.live.start`.
        """
        from dslab.live import start

        system, random = self.make(server=server, clients=3), Random(f"kills/{seed}")
        users, commands = system.clients[:2] if self.moves else system.clients, iter(_commands(random))
        with start(system, seed=seed) as running:
            spared = list(system.servers)
            while spared:
                batch = [running.request(next(commands), client=client) for _ in range(8) for client in users]
                if self.moves:
                    steps = cases.move(0, random.choice("xxyz"))
                    batch += [running.request(step["command"], client="c3") for step in steps]
                wait(batch, seconds, FIRST_COMPLETED)    # the kill comes while the rest of the batch is under way
                states = running.states()
                victim = max(spared, key=lambda one: getattr(states[one], "role", "") == "leader")
                spared.remove(victim)
                running.crash(victim)
                batch += [running.request(key, client=client) for key in (*TEXTS, SEAT) for client in users]
                if wait(batch, seconds).not_done:
                    break
                running.restart(victim)
            else:
                last = [running.request(key, client=client) for key in (*TEXTS, SEAT) for client in system.clients]
                wait(last, seconds)
            return running.trace().history

    def kill_each(self, server: Any) -> str:
        """Runs servers of the class `server` as real processes, and kills and restarts one after another.

        It returns a short report that says whether every request was answered and the history is linearizable.
        """
        from dslab.live import LiveError

        try:
            self.random_history(server, 1)               # finds a stub before any process starts
            history = self.killed_history(server)
        except LiveError as error:
            return f"Real processes cannot run here: {error}.\nThe exercise and its check work without them."
        except DslabError as error:
            if isinstance(error.__cause__, NotImplementedError):
                return "The exercise above is not answered yet. Answer it, and then run this cell again."
            return f"Your server stopped with an error. Does it pass the check above?\n  {error}"
        if wrong := wrong_result(history) or no_reply(history):
            return "\n".join(["Something went wrong while the servers were being killed in turn:", *wrong])
        return (f"{listed(self.make().servers)} were each killed with SIGKILL and restarted.\n"
                f"All {len(history)} requests received a result, and the history is linearizable.")


SERVICE = Trial(one_group, False, cases.SERVICE, "Every request received a result, and every history was linearizable.",
                specifications.SERVICE)
SHARDS = Trial(shards.two_groups, True, cases.SHARDS, "The shards moved, and every history was linearizable.",
               specifications.SHARDS)
