"""The tellers that attest nothing still say nothing false when an attribute is missing."""

import pytest

from dslab import at, balancing, ben_or, flooding, generals, local_reads, shop, swim
from dslab.protocols.balancing import theory
from dslab.view import read
from dslab.view.captions import node_wording
from dslab.view.narrate import narrate_with_story
from dslab.view.sentences.shops import Shops
from tests.truth.attested import changed_by_hiding, play
from tests.truth.course_of_run import ask_only


def refuse(client, action, seat, owners, waited):
    return "refuse"


def test_a_shop_keeps_its_sentences_if_only_its_replies_are_a_users():
    """The function gets copies and chooses a reply, so it cannot make the servers depart from the course's code."""
    run = play(shop.cluster(decide=refuse), *shop.cases.CUT, until=600)
    says, _ = narrate_with_story(read(run.trace), node_wording(run.system))
    assert ("n1 rejects the request from c1", "It did not ask any other server.") in says.values()


def queues(assumption):
    without = theory.PROOF.without[assumption]
    return theory.PROOF.system(without.case, **without.change)


def test_a_hidden_attribute_of_a_shop_only_drops_its_clause(monkeypatch):
    ask_only(monkeypatch, Shops)
    true = [
        "Three servers start",
        "This is the beginning of the run",
        "Messages between the groups are lost until the network heals",
    ]
    assert changed_by_hiding(play(shop.cluster(), *shop.cases.CUT, until=1200), true) == []


FORWARDS = [r"b1 forwards request \d+ to s2", "The balancing policy chose this server, but s2 is down"]
PINGS = ["A new period begins", r"n\d pings n\d"]
WAVES = [r"n\d receives Wave from n\d", r"n\d passes the wave on to n\d"]
READS = [r"Now values (includes|is) x=\d", r"c2 asks n3 to run x", r"n\d receives ClientRequest from c\d"]
ROUNDS = [
    r"n\d moves to round \d( with [01])?",
    r"A server proposed [01], so n\d adopts that value",
    r"n\d (hears that n\d )?(prefers|proposes) ([01]|nothing)",
    r"The message belongs to round \d",
]
CASES = {
    "queues": (queues("A1"), [], 400, []),
    "full queues": (queues("A3"), [], 600, []),
    "health checks": (balancing.website.cluster(), [at(250, "crash", node="s2")], 2000, FORWARDS),
    "pings": (swim.cluster(), [at(50, "crash", node="n2"), at(0, "cut", source="n1", target="n3")], 1500, PINGS),
    "trees": (flooding.cluster(), [at(5, "crash", node="n2")], 500, WAVES),
    "local reads": (local_reads.cluster(), local_reads.cases.OTHER_CLIENT.schedule, 400, READS),
    "rounds of Ben-Or": (ben_or.cluster(3), [], 300, ROUNDS),
    "rounds of generals": (generals.cluster(), [], 1000, ["Its timer has expired", "It has no record of any order"]),
}


@pytest.mark.parametrize("name", CASES)
def test_a_hidden_attribute_only_drops_its_clause(name):
    system, faults, until, true = CASES[name]
    assert changed_by_hiding(play(system, *faults, until=until), true) == []
