"""On which picture a lab opens, and how its lanes reach the browser."""

import json
import re

import pytest

from dslab import DslabError, Lab, Node, Prediction, System, at, find_failure, message, show_finding
from dslab.protocols import broadcast, chord, highest_id, lost_requests, paxos, pbft, raft, transfer
from dslab.sim.case import Case
from dslab.sim.finding import Finding
from dslab.widgets import runs
from dslab.widgets.checks.check_lab import CheckLab
from tests.widgets.test_lab import Browser

CRASH = {"branch": "A", "at_us": 35_000, "seen_us": 50_000, "verb": "crash", "args": {"node": "n1"}}


@message
class Ball:
    hits: int


class Player(Node):
    picture = staging = "a field of the user's"

    def on_start(self):
        self.hits = 0
        if self.id == "n1":
            self.send("n2", Ball(1))

    def on_ball(self, src, msg):
        self.hits = msg.hits
        self.send(src, Ball(msg.hits + 1))


def few_hits(world):
    return "too many hits" if any(server.hits > 3 for server in world.servers) else None


def nobody_leads(world):
    return "somebody leads" if any(server.role == "leader" for server in world.servers) else None


def question():
    return Prediction(**transfer.questions.MONEY)


def two_liars(**more):
    case = pbft.cases.TWO_LIARS
    return Lab(pbft.cluster(4, clients=2), schedule=case.schedule, until=case.until, **more)


def arrows(branch):
    return {mark["m"] for mark in json.loads(branch["lanes"]["json"])["marks"] if mark["kind"] == "arrow"}


def exported(lab):
    return json.loads(re.search('id="dslab-state">(.*?)</script>', lab.export_html())[1])


@pytest.mark.parametrize(
    ("system", "more", "picture"),
    [
        (transfer.bank(), {}, "Lanes"),
        (transfer.bank(type("Mine", (transfer.Patient,), {})), {}, "Lanes"),
        (transfer.bank(), {"picture": "Cluster"}, "Cluster"),
        (transfer.bank(), {"tab": "Cluster"}, "Cluster"),
        (transfer.bank(), {"tab": "Space-time"}, "Cluster"),
        (paxos.cases.stage(5), {}, "Lanes"),
        (paxos.cases.stage(7), {}, "Cluster"),
        (paxos.cases.stage(7), {"picture": "Lanes"}, "Lanes"),
        (highest_id.cluster(), {}, "Cluster"),
        (System(type("Mine", (raft.Server,), {}), 3), {}, "Cluster"),
        (chord.cluster(3), {}, "Ring"),
        (System(Player, 2), {}, "Lanes"),
        (System(Player, 2), {"until": 2_000}, "Cluster"),
        (System(Player, 2, always=[few_hits]), {"until": 2_000}, "Lanes"),
    ],
)
def test_a_lab_opens_on_the_picture_that_suits_it(system, more, picture):
    lab = Lab(system, **{"until": 100} | more)
    assert lab.spec["picture"] == picture
    assert ("lanes" in lab.branches[0]) == (picture == "Lanes")


def test_a_short_counterexample_opens_on_lanes_whatever_its_protocol():
    system, case = raft.cluster(3).expecting(nobody_leads), Case("a leader", "", [], 1_000)
    found = [
        CheckLab(system, case, "fails", 0),
        find_failure(system, runs=1, until=1_000).lab(),
        show_finding(Finding(True, "A leader.", system, case, 1)),
    ]
    assert [lab.spec["picture"] for lab in found] == ["Lanes"] * 3
    assert CheckLab(raft.cluster(3), case, "is long", 0).spec["picture"] == "Cluster"


def test_heartbeats_do_not_make_a_counterexample_long():
    def first_term_lasts(world):
        return "a second term" if any(server.term > 1 for server in world.servers) else None

    case = Case("late", "", [at(3_000, "partition", groups=[["n1"], ["n2"]])], 3_500)
    lab = CheckLab(raft.cluster(3).expecting(first_term_lasts), case, "fails", 0)
    assert len(lab.trace().messages) > 150 and lab.spec["picture"] == "Lanes"


@pytest.mark.parametrize("secret", [{"hide_properties": True}, {"predict": question()}])
def test_the_picture_does_not_tell_whether_a_property_will_break(secret):
    right, wrong = (Lab(System(Player, 2, always=always), until=2_000, **secret) for always in ([], [few_hits]))
    assert right.spec["picture"] == wrong.spec["picture"]


def test_hidden_properties_leave_no_mark():
    right, wrong = (
        Lab(System(Player, 2, always=always), until=200, hide_properties=True) for always in ([], [few_hits])
    )
    assert right.branches[0]["lanes"] == wrong.branches[0]["lanes"]
    assert right.export_svg() == wrong.export_svg()


def test_an_open_prediction_has_the_same_lanes_whatever_follows():
    calm, crashed = (
        Lab(transfer.bank(), schedule=schedule, start=35, predict=question())
        for schedule in ([], [at(36, "crash", node="n1")])
    )
    assert exported(calm)["branches"][0]["lanes"] == crashed.branches[0]["lanes"]
    assert calm.export_svg() == crashed.export_svg()
    calm.answer(transfer.questions.MONEY["right"])
    assert arrows(calm.branches[0]) == {record.id for record in calm.trace().messages}


def test_a_growing_run_keeps_its_picture_and_gets_more_arrows():
    lab = Lab(System(Player, 2), until=100)
    assert Browser(lab)("extend", branch="A", until_us=2_000_000)["ok"]
    assert arrows(lab.branches[0]) == {record.id for record in lab.trace().messages if record.end_event}


def test_a_foreseen_click_brings_the_lanes_of_the_real_one():
    lab = Lab(transfer.bank(), until=300)
    browser = Browser(lab)
    foreseen = browser("foresee", **CRASH)["branches"]
    lab._runs.forget()
    browser("act", **CRASH)
    assert foreseen[1]["lanes"] == lab.branches[1]["lanes"] != lab.branches[0]["lanes"]


def test_a_new_property_ends_the_saved_lanes_at_its_violation():
    lab = Lab(System(Player, 2), until=200)
    assert ">hits: 18<" in lab.export_svg()
    lab.watch(few_hits)
    assert ">hits: 4<" in lab.export_svg() and ">hits: 5<" not in lab.export_svg()


def test_the_switch_gives_what_the_argument_gives():
    lab = Lab(raft.cluster(3), until=400)
    for picture in ("Lanes", "Cluster"):
        assert Browser(lab)("picture", name=picture)["ok"]
        asked = Lab(raft.cluster(3), until=400, picture=picture)
        assert (lab.spec, lab.branches, lab.export_svg()) == (asked.spec, asked.branches, asked.export_svg())
    assert "choose from" in Browser(lab)("picture", name="Ring")["error"]
    assert lab.spec["picture"] == "Cluster"


def test_a_long_run_on_the_cluster_lays_out_no_lanes(monkeypatch):
    monkeypatch.setattr("dslab.view.lanes.layout.Layout.__init__", None)
    monkeypatch.delattr(runs, "wording")
    lab = Lab(raft.cluster(3), until=1_000, properties=[nobody_leads])
    browser = Browser(lab)
    assert browser("foresee", **CRASH)["ok"] and browser("act", **CRASH)["ok"]
    assert browser("extend", branch="A", until_us=1_500_000)["ok"]
    assert not any("lanes" in branch for branch in exported(lab)["branches"])


def test_the_page_of_a_short_run_can_switch_without_python():
    lab = Lab(transfer.bank(), picture="Cluster")
    assert arrows(exported(lab)["branches"][0]) == {record.id for record in lab.trace().messages}


def test_pbft_plays_on_the_cluster_and_brings_the_lanes_of_its_disagreement():
    lab = two_liars()
    broken = next(verdict for verdict in lab.verdicts() if verdict.name == "same_order")
    disagreement = lab.branches[0]["disagreement"]
    assert lab.spec["picture"] == "Cluster" and disagreement["event"] == broken.event
    assert {lab.trace().messages[number].target for number in arrows(disagreement)} == {"n3", "n4"}
    assert "disagreement" not in two_liars(hide_properties=True).branches[0]


def test_a_recording_has_the_lanes_of_its_run():
    system = lost_requests.cluster()
    lab = Lab(system, schedule=lost_requests.cases.ADD)
    assert Lab.recorded(lab.trace(), system=system).branches[0]["lanes"] == lab.branches[0]["lanes"]
    assert "lanes" not in Lab.recorded(lab.trace(), system=system, picture="Cluster").branches[0]


@pytest.mark.parametrize(
    ("servers", "picture", "words"),
    [
        (3, "lanes", "no picture 'lanes'; choose from 'Cluster', 'Lanes'"),
        (3, ["Lanes"], "choose from"),
        (12, "Lanes", "room for 9 nodes, but this lab has 12"),
    ],
)
def test_a_wrong_picture_is_refused(servers, picture, words):
    with pytest.raises(DslabError, match=words):
        Lab(broadcast.cluster(servers), picture=picture)
