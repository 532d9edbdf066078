"""The table behind a hop explains what the protocol really did.

The tests read each table as a student would, and compare the outcome with the messages of the run. The ring's view
never reads the fields of these messages, so they are an independent record of each choice.
"""

import json
import subprocess
from collections import Counter
from pathlib import Path
from random import Random

import pytest

from dslab import Lab, at
from dslab.protocols import chord, kademlia
from tests.benchmarks.reading_time import model_state

pytestmark = [pytest.mark.slow, pytest.mark.needs("node")]

SEEDS = range(15)


def troubled_lab(protocol, seed, servers=14):
    """Six lookups in a whole network, after crashes, or in a partition. Servers repair their tables meanwhile."""
    random = Random(seed)
    bits = random.choice([6, 8, 16])
    names = [f"n{number}" for number in range(1, servers + 1)]
    random.shuffle(names)
    crashes = [at(20, "crash", node=name) for name in names[-3:]]
    partition = [at(20, "partition", groups=[names[-5:]])]
    faults = [[], crashes, partition][seed % 3]
    requests = [
        at(50 + 300 * turn, "request", command=f"#{random.randrange(2**bits)}", to=names[turn], client=f"c{turn + 1}")
        for turn in range(6)
    ]
    system = protocol.cluster(servers, bits=bits, positions=random.sample(range(2**bits), servers), clients=6)
    return Lab(system, seed=seed, schedule=faults + requests, until=2_500)


def lesson_lab(seed):
    """Reads and writes on the lesson's ring, soon after a crash, a join, a partition and its healing."""
    random = Random(seed)
    names = [f"n{number}" for number in range(1, 8)]
    random.shuffle(names)
    faults = [
        at(100, "crash", node=names[0]),
        at(1_100, "join", node="n8", to=names[1]),
        at(2_100, "partition", groups=[names[-3:]]),
        at(4_100, "heal"),
    ]
    commands = [random.choice(["song=1", *dict(chord.dht.PLAYS)]) for _ in range(10)]
    requests = [at(110 + 500 * turn, "request", command=text, to=names[1]) for turn, text in enumerate(commands)]
    return Lab(chord.dht.ring(), seed=seed, schedule=faults + requests, until=5_500)


def lookups_on_screen(labs):
    """Yields each lookup as the browser shows it, with its run."""
    command = ["node", Path(__file__).with_name("read_hop_tables.js")]
    states = json.dumps([model_state(lab) for lab in labs])
    output = subprocess.check_output(command, input=states, encoding="utf-8")
    for lab, lookups in zip(labs, json.loads(output), strict=True):
        for lookup in lookups:
            yield lab.trace(), lookup


def queries_of(trace, lookup, kind):
    sent = (message for message in trace.messages if (message.type, message.source) == (kind, lookup["node"]))
    return [message for message in sent if message.fields["number"] == lookup["number"]]


def rows_with(table, *verdicts):
    return [row["node"] for row in table["rows"] if row["verdict"] in verdicts]


def usable_servers(table, *, past_the_key):
    rows = (row for row in table["rows"] if row["isPast"] == past_the_key and row["verdict"] != "silent")
    return [row["node"] for row in rows if row["node"]]


def test_chord_takes_the_last_row_above_the_key_and_names_the_first_successor_below_it():
    seen = Counter()
    labs = [troubled_lab(chord, seed) for seed in SEEDS]
    labs += [troubled_lab(chord, seed, servers=48) for seed in (5, 6, 7)]
    labs += [lesson_lab(seed) for seed in range(8)]
    for trace, lookup in lookups_on_screen(labs):
        requests = queries_of(trace, lookup, "Fetch") + queries_of(trace, lookup, "Store")
        owners = {request.sent_event: request.target for request in requests}
        queries = {query.sent_event: query for query in queries_of(trace, lookup, "FindSuccessor")}
        assert set(queries) <= {hop["event"] for hop in lookup["hops"]}, "every query has a row"
        for hop in lookup["hops"]:
            query, table, (step, reason) = queries.get(hop["event"]), hop["table"], hop["step"]
            if "replica" in reason or reason == "names itself":
                continue  # no table is consulted
            if step.startswith("back to"):
                assert step == f"back to {query.target}"
                seen["back"] += 1
            elif query is None:
                owner = owners.get(hop["event"], lookup["owner"])
                assert usable_servers(table, past_the_key=True)[0] == owner
                assert rows_with(table, "chosen") == [owner]
                assert not usable_servers(table, past_the_key=False)
                seen["owner after a silence" if rows_with(table, "silent") else "owner"] += 1
            else:
                assert usable_servers(table, past_the_key=False)[-1] == query.target
                assert rows_with(table, "chosen") == [query.target]
                assert set(rows_with(table, "silent")) <= set(query.fields["avoid"])
                assert table["title"].startswith(f"{chooser_of(trace, query)}'s")
                assert step.startswith(f"{chooser_of(trace, query)} → {query.target} ")
                seen["hop after a silence" if rows_with(table, "silent") else "hop"] += 1
                seen["shortened"] += table["omitted"] > 0
        is_named_in_a_row = any(hop["event"] not in queries for hop in lookup["hops"])
        assert lookup["owner"] is None or is_named_in_a_row or lookup["note"], "every owner has a reason"
    kinds = "hop", "back", "owner", "hop after a silence", "owner after a silence", "shortened"
    assert all(seen[kind] >= 5 for kind in kinds), seen


def chooser_of(trace, query):
    """The server whose referral led to a query, or else the asker."""
    cause = trace.events[query.sent_event].message
    is_referral = cause is not None and trace.messages[cause].type == "AskNext"
    return trace.messages[cause].source if is_referral else query.source


def test_kademlia_takes_the_nearest_rows_that_it_has_not_asked():
    checked = 0
    for trace, lookup in lookups_on_screen([troubled_lab(kademlia, seed) for seed in SEEDS]):
        queries = queries_of(trace, lookup, "FindNode")
        assert len(lookup["hops"]) == len(queries)
        final = trace.state_at(len(trace.events) - 1)
        for hop in lookup["hops"]:
            table = hop["table"]
            asked = [query.target for query in queries if query.sent_event == hop["event"]]
            assert rows_with(table, "chosen") == asked == rows_with(table, "chosen", "")[: len(asked)]
            earlier = {query.target for query in queries if query.sent_event < hop["event"]}
            assert set(rows_with(table, "answered", "awaited")) <= earlier
            for row in table["rows"]:
                position = final[row["node"]].get("position")  # a crashed server has none
                assert position is None or int(row["cells"][1].split()[-1]) == position ^ lookup["key"]
            checked += 1
    assert checked >= 300
