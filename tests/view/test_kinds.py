"""A headline's kind survives rewording, and reaches the browser as a rank."""

import json
import re
from pathlib import Path

import dslab
from dslab import raft, simulate
from dslab.view import narrate, pack, read
from dslab.view.pack import pack_words
from dslab.view.sentences.teller import turning
from dslab.view.words import Kind, Rank, say


def test_a_turning_point_keeps_the_kind_of_its_headline():
    turn = turning(say("n1 receives an ack", "It had waited.", Kind.ARRIVAL), "trusts")
    assert (turn.kind, turn.series, turn.rank) == (Kind.ARRIVAL, "trusts", Rank.ROUTINE)
    assert turn.told.kind == turn.retold(turn.with_reason("It trusts n2.")).kind == Kind.ARRIVAL


def test_another_headline_has_its_own_kind_or_that_of_its_series():
    turn = turning(say("n1 receives an ack", "", Kind.ARRIVAL), "trusts").retold(say("n1 trusts n2", ""))
    assert (turn.kind, turn.rank) == ("trusts", Rank.ORDINARY)


def test_the_browser_gets_the_ranks_with_the_sentences():
    reading = read(simulate(raft.cluster(3), seed=7, schedule=[dslab.at(400, "request", command="x=1")], until=900))
    says = narrate(reading)
    (result,) = (event for event, said in says.items() if said.kind == Kind.RESULT)
    for packed in pack(reading, says), pack_words(reading, says):
        assert json.loads(packed)["ranks"][str(result)] == Rank.BARE


def test_the_browser_numbers_the_ranks_alike():
    source = (Path(dslab.__file__).parent / "widgets/static/shared/trace.js").read_text("utf-8")
    table = re.search(r"const RANK = \{(.*)\}", source)[1]
    assert re.findall(r"(\w+): (\d)", table) == [(rank.name.lower(), str(rank.value)) for rank in Rank]
