"""A long run gets its words, verdicts and digest when they are looked at, and they are those of a short one."""

import gc
import json
import re
import subprocess

import pytest

from dslab import Lab, Trace, at, raft
from dslab.widgets import bundle, runs


def nobody_leads(world):
    return "somebody leads" if any(getattr(server, "role", None) == "leader" for server in world.servers) else None


def forked(prop=nobody_leads):
    lab = Lab(raft.cluster(3), seed=7, until=1500, schedule=[at(900, "request", command="x=1")], properties=[prop])
    lab.crash("n1", at=600)
    return lab


def say(lab, do, **more):
    lab._handle_custom_msg({"id": 1, "do": do, **more}, [])


@pytest.fixture
def whole(monkeypatch):
    """What the lab gives as a short one. Afterwards it counts as long."""
    lab = forked()
    given = {"branches": lab.branches, "chunks": lab.chunks, "svg": lab.export_svg(), "html": lab.export_html()}
    monkeypatch.setattr(runs, "LONG", 10)
    return given


def test_nothing_is_told_judged_or_signed_until_somebody_looks(whole, monkeypatch):
    for owner, name in ((runs, "narrate_with_story"), (runs, "verdicts_on"), (Trace, "digest")):
        monkeypatch.delattr(owner, name)
    assert [(b["pending"], b["verdicts"], b["digest"]) for b in forked().branches] == [(True, [], None)] * 2


@pytest.mark.slow
@pytest.mark.parametrize("look", [lambda lab: say(lab, "look"), Lab._repr_mimebundle_])
def test_a_look_brings_the_rest_and_not_the_events_again(whole, look):
    lab = forked()
    chunks = lab.chunks
    look(lab)
    assert lab.chunks == chunks
    assert lab.branches == [b | {"long": True, "pending": False, "digest": None} for b in whole["branches"]]
    for name in "AB":
        words, chunk = json.loads(lab._words[name]), json.loads(whole["chunks"][name])
        assert words["says"] == [chunk["says"][i] if i >= 0 else None for i in chunk["e"]["s"]]
        assert [words["strings"][i] for i in words["g"]] == [chunk["strings"][i] for i in chunk["m"]["g"]]


@pytest.mark.needs("node")
def test_what_a_leader_repeats_to_a_silent_follower_travels_once_and_is_read_whole():
    requests = [at(1000 + 100 * i, "request", command=f"x={i}") for i in range(60)]
    lab = Lab(raft.cluster(3), seed=7, schedule=[at(0, "crash", node="n3"), *requests])
    sent, chunk = [m.fields for m in lab.trace().messages], lab.chunks["A"].decode()
    assert chunk.count('"x=40"') < json.dumps(sent).count('"x=40"') / 4
    script = f"console.log(JSON.stringify(decodeChunk({json.dumps(chunk)}).messages.payload));"
    script = bundle.source(("shared/trace",), "decodeChunk") + script
    assert json.loads(subprocess.check_output(["node", "--input-type=module"], input=script.encode())) == sent


def test_exports_are_whole(whole):
    assert forked().export_svg() == whole["svg"] and "Violated property" in whole["svg"]
    assert re.subn('"long":true,"pending":false,', "", forked().export_html()) == (whole["html"], 2)


def test_a_run_that_goes_on_keeps_its_words(whole):
    lab = forked()
    say(lab, "extend", branch="B", until_us=2_000_000)
    assert (lab.branches[1]["until_us"], lab.branches[1]["pending"]) == (2_000_000, False)


def test_an_interrupted_look_leaves_the_run_pending(whole):
    def endless(world):
        raise KeyboardInterrupt

    lab = forked(endless)
    with pytest.raises(KeyboardInterrupt):
        say(lab, "look")
    lab.rename("B", "still there")
    assert lab.branches[1]["pending"] and gc.isenabled()
