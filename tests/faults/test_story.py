"""The story of any protocol: what it tells, what it leaves out, and what it must not give away."""

import json
import sys
from dataclasses import replace
from random import Random

import pytest

from dslab import Lab, Network, Node, Prediction, System, at, echo, message, quorum, raft
from dslab.protocols.offers import names
from dslab.sim.shown_as import WORDS, attributes_of
from dslab.view.sentences.clients import Clients
from dslab.view.sentences.teller import turning
from dslab.view.story.edit import Reader
from dslab.view.story.verdicts import Decided, tell_violation
from dslab.view.words import say
from tests.faults.playground import open_run
from tests.faults.situations import false_situations
from tests.faults.stories import story_lines
from tests.faults.sweep import judge, without_markup
from tests.faults.truth import Truth

ECHO = System(echo.Server, 1, clients=1, network=Network(latency=10))


@message
class Token:
    pass


class Member(Node):
    """A token ring that declares nothing. Its clock ticks for ever."""

    def on_start(self):
        self.visits = 0
        self.on_tick_timeout()
        if self.id == "n1":
            self.send("n2", Token())

    def on_tick_timeout(self):
        self.set_timer("tick", after=100)

    def on_token(self, sender, m):
        self.visits += 1
        self.send(f"n{int(self.id[1]) % 4 + 1}", m)


def few_visits(world):
    if vars(world.nodes["n2"]).get("visits", 0) > 2:
        return "n2 has had the token three times"


def many_visits(world):
    return vars(world.nodes["n3"]).get("visits", 0) > 5


def ring(member=Member, **properties):
    return System(member, 4, network=Network(latency=10), **properties)


def story(lab):
    return next(branch["story"] for branch in lab.branches if branch["id"] == lab.branch)


def told(lab):
    return [without_markup(filter(None, (turn["headline"], turn["reason"]))) for turn in story(lab)["turns"]]


def outcome(lab):
    assert list(judge("your_own_protocol/test", lab, lab._tree[lab.branch])) == []
    return without_markup(story(lab)["situations"][-1][1:])


def click(lab, ms, verb, **args):
    lab._receive(lab, {"id": 1, "do": "act", "branch": lab.branch, "verb": verb, "args": args, "at_us": 1000 * ms}, [])


def storm(until):
    load = [at(ms, "request", command=f"x={ms}") for ms in range(50, until, 50)]
    faults = [at(ms, "resume" if ms % 200 else "pause", node="n2") for ms in range(200, until, 100)]
    return Lab(raft.cluster(3), seed=1, schedule=sorted(load + faults, key=lambda action: action["at"]), until=until)


@pytest.mark.parametrize("words", [(), ("messages",)])
def test_a_lost_token_is_told_although_timers_still_tick(words):
    lab = Lab(ring(type("Member", (Member,), {"shown_as": words})), schedule=[at(95, "crash", node="n3")], until=900)
    assert told(lab)[-2:] == ["n3 crashes", "n2's token to n3 is lost / n3 is down."]
    assert outcome(lab) == "n3 is down. Nothing has been sent since n2's token to n3 was lost."


@pytest.mark.parametrize(
    ("verb", "each", "turn", "situation"),
    [
        ("crash", [{"node": name} for name in ("n1", "n2", "n3")], "n1, n2 and n3 crash", "n1, n2 and n3 are down."),
        (
            "cut",
            [{"source": "n1", "target": "n3"}, {"source": "n3", "target": "n1"}],
            "Links between n1 and n3 are cut",
            "Links between n1 and n3 are cut.",
        ),
        (
            "cut",
            [{"source": "n1", "target": "n3"}, {"source": "n2", "target": "n4"}],
            "Two links are cut / They go from n1 to n3 and from n2 to n4.",
            "Two links are cut.",
        ),
        (
            "link",
            [{"source": "n1", "target": name, "loss": 0.5} for name in ("n3", "n4")],
            "Links from n1 to n3 and n4 now lose 50%",
            "Links from n1 to n3 and n4 lose messages.",
        ),
    ],
)
@pytest.mark.parametrize("ms", [0, 5])
def test_like_faults_of_an_instant_are_one_turn_and_set_up_is_minor(verb, each, turn, situation, ms):
    lab = Lab(ring(), schedule=[at(ms, verb, **args) for args in each], until=6)
    assert told(lab) == ["Four servers start", turn]
    assert story(lab)["turns"][-1]["major"] == (ms > 0 and verb != "link")
    assert outcome(lab) == situation


def test_a_step_of_a_stopped_sender_says_so(monkeypatch):
    def tell_turn(teller, event, said):
        is_reply = (event.kind, event.node) == ("deliver", "c1")
        return turning(say("n1 answers", "Untold."), "answer") if is_reply else None

    monkeypatch.setattr(Clients, "tell_turn", tell_turn)
    lab = Lab(ECHO, schedule=[at(10, "request", command="a"), at(25, "crash", node="n1")])
    assert "n1 answers / The message was sent before n1 crashed." in told(lab)


def test_of_a_load_the_first_and_the_isolated_requests_are_told_with_their_replies():
    times = [*range(50, 2_000, 50), 3_000]
    lab = Lab(ECHO, schedule=[at(ms, "request", command=f"m{ms}") for ms in times])
    of_client, chosen = [text for text in told(lab) if text.startswith("c1")], [*times[:5], 3_000]
    assert of_client[::2] == [f"c1 sends n1 the request m{ms}" for ms in chosen]
    assert of_client[1::2] == [f"c1 receives the result m{ms} after 20 ms" for ms in chosen]


@pytest.mark.parametrize(("command", "words"), [("x", "to read x"), ("x=a rather long value", "x=a rather long value")])
def test_a_request_and_its_retry_are_told_whole(command, words):
    schedule = [at(5, "crash", node="n1"), at(10, "request", command=command, to="n1")]
    request, retry, *_ = (text for text in told(Lab(raft.cluster(3), schedule=schedule, until=400)) if "c1" in text)
    assert request.endswith(words)
    assert retry == f"c1 tries n2 instead / Its request {words} got no result, and n1 is down."


@pytest.mark.parametrize("latency", [10, 80])
def test_an_overtaken_message_is_told(latency):
    class Sender(Member):
        def on_tick_timeout(self):
            self.set_timer("again", after=25)

        def on_again_timeout(self):
            self.send("n3", Token())

    links = [at(ms, "link", source="n2", target="n3", latency=takes) for ms, takes in ((5, latency), (15, 10))]
    lab = Lab(ring(Sender), schedule=links, until=100)
    assert any("A later Token from n2 overtook this message." in text for text in told(lab)) == (latency == 80)


def test_a_lab_that_opens_late_shows_an_open_request_and_a_slow_link():
    schedule = [at(1, "timeout", node="n1"), at(90, "link", source="c2", target="n1", latency=900)]
    schedule += [at(100, "request", client="c2", command="y=1", to="n1")]
    schedule += [at(ms, "request", client="c1", command=f"x={ms}", to="n1") for ms in (110, 180)]
    lab = Lab(raft.cluster(3, clients=2), seed=1, schedule=schedule, start=300, until=300)
    *earlier, situation = story_lines(lab, lab._tree["A"])
    assert len(earlier) == 4
    assert earlier[0].endswith("(before the opening) c2 asks n1 to run y=1")
    assert situation.endswith("The link from c2 to n1 is slow.")


def test_a_caption_that_raises_is_told_plainly_and_the_sweep_reports_it(monkeypatch):
    monkeypatch.setattr(Clients, "tell_event", lambda teller, event: {}["missing"])
    lab = Lab(ECHO, schedule=[at(10, "request", command="a")])
    assert told(lab)[-1] == "c1 receives the result a after 20 ms"
    assert "KeyError('missing')" in dict(judge("a/b", lab, lab._tree["A"]))["Python error"]


def test_a_storm_falls_quiet_but_the_readers_acts_are_told():
    lab = storm(4_000)
    assert told(lab) == told(storm(2_500))
    click(lab, 3_010, "skew", node="n3", offset=7)
    click(lab, 3_055, "request", command="mine=1")
    click(lab, 3_060, "resume", node="n3")
    for words in ("n3's clock is 7 ms ahead", "to run mine=1", "The attempt to resume n3 has no effect"):
        assert any(words in text for text in told(lab)), words


def test_a_longer_run_has_no_longer_story_and_costs_no_more_calls_for_an_event():
    def measure(until):
        short, calls = storm(until), []
        run = short._runs._run(short._tree["A"])
        sys.setprofile(lambda *_: calls.append(None))
        try:
            found = run.story(Reader())
        finally:
            sys.setprofile(None)
        return len(calls) / len(run.trace), len(found["turns"])

    (cost, turns), (later_cost, later_turns) = measure(2_000), measure(6_000)
    assert later_cost < 1.2 * cost
    assert later_turns == turns


def test_a_situation_that_keeps_changing_is_left_empty():
    faults = [at(ms, "resume" if ms % 2 else "pause", node="n2") for ms in range(2, 900)]
    lab = Lab(ring(), schedule=faults, until=900)
    assert len(story(lab)["situations"]) < 220
    assert outcome(lab) == ""


def test_verdicts_are_told_without_the_words_of_the_red_sentence():
    faults = [at(300, "skew", node=f"n{k}", offset=k) for k in range(1, 5)] + [at(300, "crash", node="n4")]
    lab = Lab(ring(always=[few_visits], eventually=[many_visits]), schedule=faults, until=900)
    assert "n2 receives Token from n1 / Now visits is 3." in told(lab)
    assert "n3 receives Token from n2 / Goal reached: “Many visits”." in told(lab)
    assert all(turn.get("goal", False) == ("Goal" in turn["reason"]) for turn in lab.branches[0]["story"]["turns"])
    assert "Few visits" not in outcome(lab)


@pytest.mark.parametrize(
    ("said", "red", "left"),
    [
        (("n5 wins term 4 without `x=1`", "It has votes."), "n5 leads term 4 without x=1", "bare / It has votes."),
        (("n2 stops waiting, and aborts", ""), "n2 has aborted", "n2 stops waiting / "),
        (("n1 gets a retry", "It adds 5. The counter is `20`."), "the counter is 20", "n1 gets a retry / It adds 5."),
        (("Ada writes “tea, and milk”", ""), "milk is lost", "Ada writes “tea, and milk” / "),
        (("w1 writes", "The line goes into the file `out`."), "the file out has a line twice", "w1 writes / "),
        (("n1 merges `a` with `b` into `c`", ""), "the cart is c", "n1 merges `a` with `b` / "),
    ],
)
def test_a_failure_keeps_its_cause_and_leaves_its_result_to_the_red_sentence(said, red, left):
    turn = tell_violation(Decided("", "", 0, True, red), say(*said), say("bare", ""))
    assert " / ".join(turn) == left


def test_hidden_properties_change_nothing_that_is_sent():
    class Silent(Member):
        def on_tick_timeout(self):
            pass

    for schedule in ([], [at(135, "crash", node="n3")]):
        hidden, without = (
            Lab(ring(Silent, **properties), schedule=schedule, until=400, hide_properties=True)
            for properties in ({"always": [few_visits], "eventually": [many_visits]}, {})
        )
        assert hidden.branches == without.branches


def test_an_open_prediction_gets_no_future_no_reason_and_no_situation():
    question = Prediction("Does the token come back?", [("yes", "Yes", ""), ("no", "No", "")], right="no", reveal=400)
    lab = Lab(ring(), schedule=[at(25, "crash", node="n2")], start=30, until=500, predict=question)
    assert "lost" not in json.dumps(story(lab))
    assert story(lab)["situations"] == [] == [turn for turn in story(lab)["turns"] if turn["reason"]]
    lab.answer("no")
    assert outcome(lab).startswith("n2 is down. Nothing has been sent")


def test_a_client_that_was_told_of_a_failure_waits_no_longer():
    crashes = [at(5, "crash", node="n2"), at(5, "crash", node="n3")]
    lab = Lab(quorum.cluster(), schedule=[*crashes, at(10, "request", command="x=1", to="n1")], until=3_000)
    assert "c1 still has no result" in json.dumps(story(lab))
    assert "no result" not in outcome(lab) and "failed" in outcome(lab)


def test_an_open_prediction_gets_no_headline_that_names_a_cause():
    question = Prediction("Is it committed?", [("yes", "Yes", ""), ("no", "No", "")], right="no", reveal=600)
    schedule = [
        *(at(400, "crash", node=node) for node in ("n3", "n4", "n5")),
        at(410, "request", command="x=1", to="n1"),
    ]
    lab = Lab(raft.cluster(5), seed=7, schedule=schedule, start=450, until=600, predict=question)
    assert "n1 appends" in json.dumps(story(lab)) and "majority" not in json.dumps(story(lab))
    lab.answer("no")
    assert any("majority" in turn["headline"] for turn in story(lab)["turns"])


@pytest.mark.parametrize("name", names())
def test_a_story_is_short_tells_each_violation_and_does_not_depend_on_the_future(name):
    _, lab, branch = open_run(name, turn=3, seed=1)  # the smallest size, and a broken variant if there is one
    whole, _ = lab._runs.describe(branch, {})
    turns, situations, events = whole["story"]["turns"], whole["story"]["situations"], lab._runs.of(branch).trace.events
    broken = {verdict["event"] for verdict in whole["verdicts"] if verdict["status"] == "violated"}
    assert broken <= {turn["event"] for turn in turns if turn["major"]}
    for turn in turns:
        assert 0 < len(without_markup([turn["headline"]])) <= 45
        assert len(without_markup([turn["reason"]])) <= 75
    assert all(len(without_markup([text])) <= 110 for _, text in situations)
    for turn in Random(name).choices(turns, k=3):
        until = events[turn["event"]].time_us // 1000 + 1
        cut = replace(branch, until=until, actions=tuple(action for action in branch.actions if action["at"] <= until))
        known = len(lab._runs.of(cut).trace)
        assert lab._runs.describe(cut, {})[0]["story"] == {
            "turns": [turn for turn in turns if turn["event"] < known],
            "situations": [situation for situation in situations if situation[0] < known],
        }


@pytest.mark.parametrize("word", sorted(set(WORDS) - {"threads", "program"}))
def test_a_half_written_class_of_any_topic_has_a_story(word):
    class Half(Member):
        shown_as = (word,)

        def on_token(self, sender, m):
            super().on_token(sender, m)
            if attributes := sorted(attributes_of((word,))):
                setattr(self, self.random.choice(attributes), self.random.choice([None, 0, "", [], {}, ["n1"]]))

    lab = Lab(ring(Half), schedule=[at(95, "cut", source="n1", target="n3"), at(295, "crash", node="n3")], until=400)
    assert any("n3" in text for text in told(lab))


def test_a_topic_that_raises_costs_only_its_sentence_and_the_sweep_reports_it(monkeypatch):
    monkeypatch.setattr(Clients, "tell_situation", lambda teller: teller.scene.nodes["n1"].state["missing"])
    lab = Lab(echo.cluster(), schedule=[at(5, "crash", node="n1")])
    assert story(lab)["situations"][-1][1].startswith("n1 is down.")
    assert ("Python error", "Clients.tell_situation: KeyError('missing')") in judge("a/b", lab, lab._tree["A"])


@pytest.mark.parametrize(
    "sentence",
    [
        "n1 is down.",
        "n3 is paused.",
        "n1 and n3 are down.",
        "Four servers are not running.",
        "The network is partitioned.",
        "The link from n1 to n2 is cut.",
        "Links between n1 and n2 are slow.",
        "Several links lose messages.",
        "n1 is faulty.",
        "n1's clock is wrong.",
        "c1 still has no result.",
        "Nothing has been sent yet.",
        "Nothing more is being sent.",
        "Nothing has been sent since n2's token to n3 was lost.",
    ],
)
def test_the_oracle_catches_a_false_situation(sentence):
    truth = Truth(Lab(ring(), schedule=[at(15, "crash", node="n3")], until=16).trace())
    list(truth.follow())
    assert list(false_situations(truth, f"n3 is down. {sentence}")) == [f"untrue: {sentence}"]
