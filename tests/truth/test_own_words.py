"""A protocol speaks in its own words, in a lab and in the texts that a notebook saves."""

import json
import re

import pytest

from dslab import Lab, Node, System, at, message, pbft, raft, rpc, show_without
from dslab.sim.shown_as import WORDS
from dslab.view import read, storyboard
from dslab.view.words import plain_text
from tests.places import ROOT
from tests.truth import viewstamped
from tests.truth.attested import play

# `leader=None` is a field of `ClientReply`, which the bare facts repeat.
RAFTS_WORDS = re.compile(r"\b(elect\w*|leaders?(?!=)|terms?|candidates?|followers?|heartbeats?)\b", re.IGNORECASE)
FAULTS = [
    at(100, "pause", node="n1"),
    at(400, "resume", node="n1"),
    at(400, "request", command="x=1", to="n3"),
    at(500, "crash", node="n2"),
    at(520, "restart", node="n2"),
    at(800, "crash", node="n3"),
    at(820, "restart", node="n3", disk=False),
    at(900, "partition", groups=[["n1"], ["n2", "n3"]]),
    at(1300, "heal"),
]


def all_words(lab):
    """Return every sentence of a lab, its legend, and its saved picture's texts."""
    branch = lab._tree[lab.branch]
    run, story = lab._runs.of(branch), lab._runs.describe(branch, {})[0]["story"]
    board = lab._storyboard()
    texts = [text for said in run.says.values() for text in said]
    texts += [turn[part] for turn in story["turns"] for part in ("headline", "reason")]
    texts += [situation for _, situation in story["situations"]]
    texts += [text for entry in lab.spec["glossary"].values() for text in entry.values() if text != "heartbeat"]
    return [*map(plain_text, texts), board.text, *re.findall(r">([^<]+)<", board.svg)]


def viewstamped_lab(schedule):
    return Lab(viewstamped.group(viewstamped.Longest), schedule=schedule, until=1500)


@pytest.mark.parametrize("schedule", [viewstamped.LONG_BUT_OLD, FAULTS])
def test_viewstamped_replication_has_views_and_a_primary_but_no_election(schedule):
    words = all_words(viewstamped_lab(schedule))
    assert [text for text in words if RAFTS_WORDS.search(text)] == []
    assert {"n1 begins as “primary, view 0”.", "n2: primary, view 1", "n3: normal, view 1"} <= set(words)


def test_a_crash_and_the_ending_quote_the_primarys_caption():
    lab = viewstamped_lab([at(100, "crash", node="n1")])
    assert "n1 (primary, view 0) crashes" in all_words(lab)
    assert "At the end, n2 is “primary, view 1”" in lab._storyboard().text


class InViews(raft.Server):
    caption = ("{role=leader?}[crown] primary, view {term}", "view {term}")


def test_a_tally_counts_servers_and_gives_none_of_rafts_reasons():
    rivals = [at(10, "timeout", node=node, timer="election") for node in ("n1", "n2")]
    lab = Lab(raft.cluster(3, server=InViews), schedule=rivals, until=100)
    tallies = json.dumps(json.loads(lab._runs.whole(lab._shown_tree())[lab.branch])["tallies"])
    lanes = lab._run(lab.branch).lanes(None)["json"]
    for text in (tallies, lanes):
        assert "2 servers" in text
        assert "refused" in text
        assert not re.search(r"\d votes?|voted for", text)
    assert "term" not in tallies


def test_the_browser_learns_which_nodes_have_their_own_words():
    assert viewstamped_lab([]).spec["own_words"] == ["n1", "n2", "n3"]
    assert "own_words" not in Lab(raft.cluster(3), until=10).spec


def test_the_saved_text_of_pbft_has_a_primary_in_a_view():
    text = show_without(pbft.theory.PROOF, "R10")._storyboard().text
    assert "n2 is primary in view 1" in text
    assert not RAFTS_WORDS.search(text)


@pytest.mark.parametrize("stub", [rpc.protocol.ReadyStub, rpc.protocol.Stub])
def test_a_stub_and_a_printer_are_no_servers(stub):
    run = play(rpc.cluster(stub=stub), *rpc.cases.PRINT)
    text = storyboard(read(run.trace), system=run.system).text
    assert text.startswith("print service, 1 server, 1 client and 2 other nodes,")
    assert "servers" not in text


@message
class Install:
    log: list


class Pairs(Node):
    shown_as = ("election", "log")
    shows = ("role", "term", "log", "commit_index")

    def on_start(self):
        self.role, self.term, self.log, self.commit_index = "follower", 1, [], 0
        if self.id == "n1":
            self.role, self.log = "leader", [(1, "x=1")]
            self.broadcast(Install(self.log))

    def on_install(self, sender, m):
        self.log = list(m.log)


def test_the_first_saved_picture_of_a_leader_from_the_start_has_all_servers_started():
    text = Lab(System(Pairs, nodes=3), until=100)._storyboard().text
    assert text.partition("0.000 s: ")[2].startswith("Three servers start")


@pytest.mark.parametrize("schedule", [[], [at(50, "crash", node="n1")]])
def test_an_early_picture_is_not_said_to_come_just_before_a_fault(schedule):
    run = play(System(Pairs, nodes=3), *schedule)
    board = storyboard(read(run.trace), system=run.system, also=[0])
    assert "At 0.000 s: n1 is leader in term 1. So far, no entries are committed." in board.svg


class OnlyLog(Pairs):
    shows = ("log",)


def test_lanes_write_a_log_of_pairs_as_its_commands():
    lab = Lab(System(OnlyLog, nodes=3), until=100)
    lanes = lab._run(lab.branch).lanes(None)["json"]
    assert "Install x=1" in lanes
    assert "log: x=1" in lanes
    assert "[1, x=1]" not in lanes


def test_the_manual_lists_what_each_view_reads():
    manual = (ROOT / "dslab/docs/using-the-library.md").read_text("utf-8")
    table = manual.partition("| word | attributes |")[2].partition("\n\n")[0]
    rows = [re.findall(r"`(\w+)`", row) for row in table.splitlines()[2:]]
    assert rows == [[name, *word.attributes.split()] for name, word in WORDS.items() if word.view or name == "election"]
