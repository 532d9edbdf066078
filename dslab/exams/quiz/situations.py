"""Makes a table for a situation, such as a conflict, from runs of the student's own cluster.

The situations are the same for all students and know nothing of a design, which makes sheets comparable.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from random import Random
from typing import Any, NamedTuple

from dslab.check.steering import steerable
from dslab.lessons.whole_quorum.director import Director
from dslab.lessons.whole_quorum.system import is_program
from dslab.lessons.whole_raft import scenarios
from dslab.lessons.whole_raft.steering import Missed, Run
from dslab.sim import Simulation
from dslab.sim.records import RawMessage

from .tables import (
    AT_START,
    FAILS,
    RAFT,
    RANDOM_NAME,
    STORE,
    Input,
    Output,
    Table,
    cluster_of,
    is_possible,
    replay,
    text_of,
)

FEWEST_ROWS, MOST_ROWS, MOST_CHARACTERS = 6, 10, 2_200  # in one table
LONGEST_CORE = 8  # rows that a situation itself may need
MOST_INPUTS, MOST_EVENTS = 60, 4_000  # of a recorded run
INSERTIONS = 24  # attempts for each table
OTHER_SEEDS = 2

Recording = tuple[Simulation, list[str]]  # a finished run, and the servers that may be in the situation


class Situation(NamedTuple):
    """Runs of a cluster, and what must happen in some row, given its input and the outputs before and after it."""

    runs: Callable[[Any, int], Iterator[Recording]]
    happens: Callable[[Input, Output, Output], bool]
    after_restart: bool = False  # that row must follow a restart that preserves a vote and a log

    def row_in(self, inputs: tuple[Input, ...], outputs: list[Output]) -> int:
        """Returns the first row in which the situation happens, or 0."""
        is_ready = not self.after_restart
        for at, (row, old, new) in enumerate(zip(inputs, [AT_START, *outputs], outputs), 1):
            if new == FAILS:
                break
            if is_ready and self.happens(row, old, new):
                return at
            if row.do == "restarts" and _log(new) and new.values["voted_for"] != "None":
                is_ready = True
        return 0


class Played(NamedTuple):
    """A table with the original's outputs, and the same with other timing and chance, under which a key must hold."""

    situation: str
    table: Table
    outputs: list[Output]
    variants: list[tuple[Table, list[Output]]]


def _raft_runs(steers: list[Callable[[Run], None]], answer: Any, seed: int) -> Iterator[Recording]:
    for steer in steers:
        run = Run(cluster_of(RAFT, answer, 3), seed)
        run.simulation.budget = MOST_EVENTS
        with run.simulation, suppress(Missed):
            if run.random.random() < 0.75:  # an earlier term's messages can fill the first rows, so keys vary more
                run.call("c1", "z=#", leader := run.leader())
                run.reboot(leader)
            run.wait(0)
            steer(run)
            run.finish(True)
        yield run.simulation, run.random.sample(run.servers, 3)


def _restarted_leader(run: Run) -> None:
    """A leader crashes with an entry that nobody else has, and restarts just as another server asks for votes."""
    leader = run.leader()
    run.split([leader, "c2"])
    run.ask("c2", "y=#", leader)
    run.wait(60)
    run.do("crash", node=leader)
    run.do("heal")
    run.find(lambda server: run[server].role == "candidate")
    run.do("restart", node=leader)
    run.wait(50)


def _inherited_entry(run: Run) -> None:
    """A leader crashes once one follower has stored a write. That follower is elected and passes the entry on."""
    leader = run.leader()
    run.wait(40)
    run.split([run.random.choice(run.others(leader))])
    command = run.ask("c1", "x=#", leader)
    run.find(lambda server: any(command in entry.writes for entry in run[server].log), run.others(leader))
    run.do("crash", node=leader)
    run.split(["c1"])  # its retry would give the next leader an entry from its own term too early
    run.leader()
    run.wait(150)


def _store_runs(writes: bool, answer: Any, seed: int) -> Iterator[Recording]:
    """A server misses some writes, and then coordinates a request among servers that hold different versions."""
    director = Director(steerable(cluster_of(STORE, answer, 5), seed))
    director.simulation.budget = MOST_EVENTS
    with director.simulation:
        director.begin(str(seed))
        director.sleep(director.start_ms)
        server, *majority, _ = director.servers
        director.split([server])
        for writer in director.dice.choices(majority, k=director.dice.randint(3, 5)):
            director.wait(director.write(writer, "k1"))
        director.split(majority)
        director.wait(director.write(majority[0], "k1"))
        director.heal()
        director.change(director.links(majority, [server]), latency=[11, 19])
        director.wait(director.write(server, "k1") if writes else director.read(server, "k1"))
        director.sleep(60)
    yield director.simulation, [server]


def _log(output: Output) -> list[str]:
    return [entry for entry in output.values["log"][1:-1].split(", ") if entry]


def _refuses_vote(row: Input, old: Output, new: Output) -> bool:
    """A new term frees the vote, so only the comparison of logs can explain a refusal."""
    return row.sender == "candidate" and new.values["term"] != old.values["term"] and new.values["voted_for"] == "None"


def _hears_of_earlier_entry(row: Input, old: Output, new: Output) -> bool:
    """A follower has stored entries of a leader whose first uncommitted entry is from an earlier term."""
    if row.sender != "stored" or not old.values["role"] == new.values["role"] == "leader":
        return False
    uncommitted = _log(old)[int(old.values["commit_index"]) :]
    return bool(uncommitted) and not uncommitted[0].startswith(f"{old.values['term']}:")


def _replaces_entries(row: Input, old: Output, new: Output) -> bool:
    return _log(new)[: len(_log(old))] != _log(old)


def _leader_commits(row: Input, old: Output, new: Output) -> bool:
    has_risen = int(new.values["commit_index"]) > int(old.values["commit_index"])
    return new.values["role"] == "leader" and has_risen and _replies(row, old, new)


def _replies(row: Input, old: Output, new: Output) -> bool:
    return any(target.startswith("c") for target, _ in new.sent)


_CONFLICTS: list[Callable[[Run], None]] = [scenarios.deposed_leader, scenarios.old_leader_writes, scenarios.long_tail]
# A sheet uses the first ones. Raft's last replaces a situation that a design does not reach within a short table.
SITUATIONS = {
    RAFT: {
        "A vote after a restart": Situation(partial(_raft_runs, [_restarted_leader]), _refuses_vote, True),
        "A conflict": Situation(partial(_raft_runs, _CONFLICTS), _replaces_entries),
        "An entry from an earlier term": Situation(partial(_raft_runs, [_inherited_entry]), _hears_of_earlier_entry),
        "A leader commits": Situation(partial(_raft_runs, [scenarios.leaders_crash]), _leader_commits),
    },
    STORE: {
        "A write": Situation(partial(_store_runs, True), _replies),
        "A read": Situation(partial(_store_runs, False), _replies),
    },
}


def draw_table(build: str, title: str, answer: Any, random: Random) -> Played | None:
    """Returns a short table in which the situation happens, or None. Passes on the errors of the cluster's run."""
    situation, seed = SITUATIONS[build][title], random.randrange(10**6)

    def length(table: Table, strict: bool = True) -> int:
        """Returns the row in which the situation happens, or 0."""
        outputs = replay(answer, table)
        return situation.row_in(table.inputs, outputs) if not strict or is_possible(table.inputs, outputs) else 0

    def fits(table: Table) -> bool:
        return length(table) > 0 and _characters(table, replay(answer, table)) <= MOST_CHARACTERS

    for simulation, servers in situation.runs(answer, seed):
        for server in servers:
            inputs, foreign = _recorded_inputs(build, simulation, server)
            # A program needs time for its disk. A store that saves in batches gets longer rows.
            for row_ms in [3 if is_program(answer) else 0.5, *([8] if build == STORE else [])]:
                table = Table(build, len(simulation.system.servers), server, seed, row_ms, tuple(inputs))
                core = _shortened(table, length)
                padded = core and fits(core) and _padded(core, foreign, fits, random)
                if padded and len(padded.inputs) >= FEWEST_ROWS and (played := _with_variants(title, answer, padded)):
                    return played
    return None


def _recorded_inputs(build: str, simulation: Simulation, server: str) -> tuple[list[Input], list[Input]]:
    """Returns what a server was given in a run, and the messages from other servers that could also reach it."""
    recorder = simulation.recorder
    assert recorder is not None
    messages = [recorder.message_at(number) for number in range(len(recorder.messages))]
    sending = {record.sent_event for record in messages if record.source == server != record.target}
    inputs, leaders, senders, last_us = [], set(), {}, 0
    events = recorder.select_events("time_us", "kind", "node", "message")
    for number, (time_us, kind, node, message) in enumerate(events):
        patches = recorder.patches.get(number, ())
        if ["role", "leader"] in patches:
            leaders.add(node)
        if ["voted_for", node] in patches:
            senders[number] = "candidate"
        elif any(patch[0] == "log" for patch in patches):
            senders[number] = "stored"
        if node != server:
            continue
        if kind == "deliver" and (record := messages[message]).source != server:
            source, last_us = record.source, time_us
            is_request = source.startswith("c") or source in leaders
            answers = "" if is_request else _request(build, recorder, messages, record)
            inputs.append(Input("gets", source, record.body, answers, senders.get(record.sent_event, "")))
        elif kind == "restart":
            inputs.append(Input("restarts"))
        elif kind == "timer" and number in sending and (build == RAFT or time_us - last_us > 8_000):
            inputs.append(Input("waits"))
    lost = [record for record in messages if record.target == server and record.fate == "dropped"]
    foreign = inputs[: len(inputs) // 2 + 10]
    foreign += [Input("gets", record.source, record.body) for record in lost if build == STORE] * 2
    return inputs[:MOST_INPUTS], [row for row in foreign if row.source.startswith("n")]


def _request(build: str, recorder: Any, messages: list[RawMessage], reply: RawMessage) -> str:
    """Returns the text of the message that a reply answers, or "" if it is no reply."""
    if build == RAFT:
        event = None if reply.sent_event is None else recorder.event_at(reply.sent_event)
        earlier = [messages[event.message]] if event and event.kind == "deliver" else []
    else:  # a store may reply later, after it has saved
        earlier = [record for record in messages if record.fate == "delivered" and record.end_us <= reply.sent_us]
    link = reply.target, reply.source
    return next((text_of(record.body) for record in reversed(earlier) if (record.source, record.target) == link), "")


def _shortened(table: Table, length: Callable[..., int]) -> Table | None:
    """Leaves out the inputs that the situation does not need. Returns None if too many remain."""
    inputs = table.inputs[: length(table, strict=False)]
    for size in (8, 4, 2, 1):
        for at in range(len(inputs) - 1 - size, -1, -size):
            shorter = inputs[:at] + inputs[at + size :]
            if at + size < len(inputs) and (end := length(table._replace(inputs=shorter))):
                inputs = shorter[:end]
    table = table._replace(inputs=inputs)
    return table if 0 < len(inputs) <= LONGEST_CORE else None


def _padded(table: Table, foreign: list[Input], fits: Callable[[Table], bool], random: Random) -> Table:
    """Inserts late, repeated and foreign messages, often at either end, so that keys cannot be memorised or guessed."""
    wanted = random.randint(max(8, len(table.inputs) + 2), MOST_ROWS)
    for _ in range(INSERTIONS):
        inputs = table.inputs
        repeated = [row for row in inputs if row.source.startswith("n")]
        choices = random.choice([repeated, foreign, foreign]) or foreign
        if len(inputs) == wanted or not choices:
            break
        row, at = random.choice(choices), random.randint(0, len(inputs))
        if (not row.answers or table.build == STORE) and random.random() < 0.5:
            at = len(inputs) if row.answers else 0
        longer = table._replace(inputs=(*inputs[:at], row, *inputs[at:]))
        if inputs.count(row) < 2 and fits(longer):
            table = longer
    return table


def _with_variants(title: str, answer: Any, table: Table) -> Played | None:
    """Returns None if the table's course depends on timing or chance."""

    def course(outputs: list[Output]) -> list[object]:
        return [([target for target, _ in output.sent], output.values) for output in outputs]

    outputs = replay(answer, table)
    slower = table._replace(row_ms=2 * table.row_ms)
    variants = []
    for variant in [slower, *(table._replace(seed=table.seed + 1 + step) for step in range(OTHER_SEEDS))]:
        other = replay(answer, variant)
        if course(other) == course(outputs):
            variants.append((variant, other))
        elif variant is slower or is_possible(table.inputs, other):
            return None  # otherwise its requests have random names, which the sheet shows
    return Played(title, table, outputs, variants)


def _characters(table: Table, outputs: list[Output]) -> int:
    """Counts the characters of the messages. A broadcast is printed once."""
    texts = [text_of(row.message) for row in table.inputs if row.do == "gets"]
    texts += [text for output in outputs for text in {text for _, text in output.sent}]
    return sum(len(RANDOM_NAME.sub("R1", text)) for text in texts)
