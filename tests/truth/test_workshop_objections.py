"""The workshops' tellers attest only their objections, which are true of the wrong answers that provoke them."""

import pytest

from tests.faults.broken import broken_cells, runs_of
from tests.truth.attested import Claims, Played, check_tellers, got, received, sent
from tests.truth.replica_words import before, me, number

TELLERS = ["sentences/chains.py", "sentences/repairs.py", "sentences/slot_turns.py"]
MUTANTS = (
    "the-chain-mutant-(newest-only|confirms-early|straight-to-tail)|the-gap-mutant-moves-up|"
    "merkle-diff-mutant-(all-leaves-at-once|equal-is-different)|tell-others-mutant-always-knew"
)
CLAIMS = Claims()
claim = CLAIMS.of


def chain_of(t):
    return [member[0] for member in t.get(me(t), "chain")]


@claim(r"\w+ remains the (\w+) of the new chain|\w+, the (\w+) server, applies (.*)")
def _(t, remains, role, command):
    is_applied = not command or got(t).fields["request"][2] == command
    return t.get(me(t), "role") == (remains or role) and is_applied


@claim(r"The tail has not acknowledged (\S+), yet it is not sent to (\w+)")
def _(t, command, successor):
    is_open = command in [update[2] for update in t.get(me(t), "hist")[before(t, me(t), "acknowledged") :]]
    return is_open and all(m.fields["request"][2] != command for m in sent(t, "Update") if m.target == successor)


@claim(r"The update came from (\w+), and has skipped (\w+)")
def _(t, source, skipped):
    return got(t).source == source != skipped == chain_of(t)[chain_of(t).index(me(t)) - 1]


@claim(r"\w+ treats update (\d+) as acknowledged")
def _(t, count):
    return t.get(me(t), "acknowledged") == int(count)


@claim("But that update has not reached the tail")
def _(t):
    return len(t.get(chain_of(t)[-1], "hist")) < t.get(me(t), "acknowledged")


@claim(r"(\w+) tells \w+ that it (already knew|did not know) the rumour")
def _(t, source, what):
    return (got(t).source, got(t).fields["knew"]) == (source, what == "already knew")


@claim(r"But (\w+) had (not|already) heard it before this call")
def _(t, peer, how):
    earlier = [m for m in received(t, peer, "News") if m.end_event < got(t).sent_event]
    return bool(earlier or peer == "n1") == (how == "already")


@claim(r"\w+ receives (?:(\w+) hash(?:es)? at level \d+|Hashes) from (\w+)")
def _(t, count, source):
    return got(t).source == source and (not count or len(got(t).fields["hashes"]) == number(count))


@claim(r"It asks for (\w+) hash(?:es)? elsewhere in the tree")
def _(t, count):
    asked = sent(t, "Ask")[0].fields["nodes"]
    return len(asked) == number(count) and any(node[:-1] not in got(t).fields["hashes"] for node in asked)


@claim(r"It sends only the entries in the (\w+) lea(?:f|ves) marked as different")
def _(t, count):
    return len(sent(t, "Leaves")[0].fields["leaves"]) == number(count)


@claim(r"It proposes (\S+) for slot (\d+), although nothing was reported there")
def _(t, command, slot):
    proposals = {m.fields["slot"]: m.fields["value"]["command"] for m in sent(t, "Accept")}
    return proposals[int(slot)] == command and slot not in map(str, got(t).fields["accepted"])


# Multi-Paxos also has the sentences of an election.


def leaders(t):
    return [name for name in t.running() if t.get(name, "role") == "leader"]


@claim(r"(?:n1 is down, but )?(\w+) (?:is|becomes) leader(?: with ballot \S+| and can reach .*)?")
def _(t, name):
    return name in leaders(t)


@claim("(?:n1 is down, and t|T)here is no leader")
def _(t):
    return not leaders(t)


@claim(r"\w+ starts an election with ballot \S+|Its timer was forced to expire early")
def _(t):
    return t.event.kind == "timer" and sent(t, "Prepare")


@claim("Each of the other servers has to find this out too|Its latest message has reset the election timer of .*")
def _(t):
    return leaders(t)


@pytest.mark.slow
def test_every_attested_sentence_is_true():
    labs = (lab for cell in broken_cells(MUTANTS) for lab, _ in runs_of(cell, rounds=0))
    runs = [Played(lab._runs.system, lab.trace()) for lab in labs]
    check_tellers(TELLERS, runs, CLAIMS)
