"""Lanes, on seeded runs with every kind of fault. The oracles are the trace itself and the font of saved pictures."""

import importlib.util
import json
from functools import cache
from itertools import combinations
from pathlib import Path
from random import Random
from xml.etree import ElementTree

import pytest
from PIL import ImageFont

from dslab import (
    ClientReply,
    Exponential,
    LogNormal,
    Network,
    Node,
    System,
    Trace,
    at,
    check_trace,
    echo,
    highest_id,
    lost_requests,
    message,
    paxos,
    pbft,
    quorum,
    raft,
    random_schedule,
    simulate,
    transfer,
    violation,
)
from dslab.sim.errors import NodeError
from dslab.sim.staging import Staging
from dslab.sim.verbs import VERB_TABLE
from dslab.view import read, storyboard
from dslab.view.captions import wording
from dslab.view.lanes import lay_out, layout, pack_disagreement, pack_lanes, space, still
from dslab.view.still.storyboard import sheet
from dslab.widgets.png import png_of

AWKWARD = ["<b>&amp;</b>", "W" * 500, "two\nlines\x00", "", "Жщ Ærø ✓", "`a` {term:1}", "a few more words " * 9, "ok"]
KINDS = [
    "request",
    "crash",
    "restart",
    "partition",
    "heal",
    "loss",
    "duplicate",
    "timeout",
    "pause",
    "cut",
    "slow",
    "skew",
]
UNTIL = 600
SEEDS = range(18)


@message
class Rumour:
    text: str
    hops: int


class Gossip(Node):
    """Declares nothing, and sends awkward texts, also to itself."""

    def on_start(self):
        self.heard, self.last = [], None
        self.set_timer("talk", after=self.random.randint(10, 400))

    def on_talk_timeout(self):
        self.on_rumour(self.id, Rumour(self.random.choice(AWKWARD), 0))

    def on_rumour(self, sender, m):
        self.heard.append(m.hops)
        self.last = m.text
        if m.hops < 3:
            self.send(self.random.choice([self.id, *self.peers]), Rumour(m.text, m.hops + 1))

    def on_client_request(self, sender, m):
        self.broadcast(Rumour(m.command, 3))
        self.send(sender, ClientReply(m.number, True, self.last))


@cache
def seeded_run(seed):
    """A run of 1 to 9 nodes with random faults, also of single messages."""
    dice = Random(seed)
    if seed < 9:
        system = System(Gossip, nodes=max(1, seed), clients=min(1, seed), network=Network(latency=(1, 60)))
    else:
        system = [transfer.bank(), quorum.cluster(3, clients=2), raft.cluster(3), paxos.cluster(3)][seed % 4]
    schedule = random_schedule(system, seed, 3 * UNTIL, KINDS) if seed else []
    schedule = [action | {"at": action["at"] // 3} for action in schedule]
    for verb in dice.sample(["drop", "hold", "duplicate", "deliver", "delay"], 3):
        if messages := simulate(system, seed=seed, schedule=schedule, until=UNTIL).messages:
            chosen, more = dice.choice(messages), {"by": 70} if verb == "delay" else {}
            schedule.append(at(chosen.sent_us // 1000 + 1, verb, message=chosen.id, **more))
    return simulate(system, seed=seed, schedule=schedule, until=UNTIL)


def packed(trace):
    return pack_lanes(trace, wording(trace, trace.source))


def with_present(trace):
    """Adds the y at which a still ends after each event."""
    return packed(trace) | {"now": lay_out(trace, wording(trace, trace.source)).now}


def marks_of(lanes, *kinds):
    return [mark for mark in lanes["marks"] if mark["kind"] in kinds]


def texts_of(lanes):
    return [" ".join(mark["lines"]) for mark in marks_of(lanes, "label", "note")]


@cache
def font(bold):
    folder = Path(importlib.util.find_spec("matplotlib").origin).parent / "mpl-data" / "fonts" / "ttf"
    return ImageFont.truetype(folder / ("DejaVuSans-Bold.ttf" if bold else "DejaVuSans.ttf"), 1100)


def drawn_width(text, bold=False):
    return font(bold).getlength(text) / 100


def known_at(lanes, event):
    """What the browser reveals of a layout at an event."""
    known = {
        name: [dict(item) for item in lanes[name] if item["e"] <= event]
        for name in ("marks", "spans", "flights", "recalls")
    }
    for item in known["spans"] + known["flights"]:
        item["changes"] = [change for change in item.get("changes", []) if change["e"] <= event]
        if item["end"] is None or item["end"] > event:
            item["end"] = item["y2"] = None
    return known, lanes["lanes"], lanes["now"][: event + 1], lanes["omitted"][: event + 1]


@pytest.mark.parametrize("seed", SEEDS)
def test_a_mark_depends_only_on_the_past(seed):
    trace = seeded_run(seed)
    whole = with_present(trace)
    for until in Random(seed).sample(range(UNTIL), 3):
        schedule = [action for action in trace.schedule if action["at"] <= until]
        part = simulate(trace.source, seed=seed, schedule=schedule, until=until)
        assert known_at(with_present(part), len(part) - 1) == known_at(whole, len(part) - 1)


@pytest.mark.parametrize("from_json", [False, True])
@pytest.mark.parametrize("seed", SEEDS)
def test_no_text_is_cut_or_lies_on_another(seed, from_json):
    lanes = with_present(Trace.from_json(seeded_run(seed).to_json()) if from_json else seeded_run(seed))
    assert json.loads(json.dumps(lanes)) == lanes
    boxes = marks_of(lanes, "label", "note")
    for box in boxes:
        assert lanes["gutter"] <= box["x"] - box["w"] / 2 and box["x"] + box["w"] / 2 <= lanes["width"]
        assert 0 <= box["y"] < box["y"] + box["h"] < lanes["now"][box["e"]]
        assert all(drawn_width(line, box["style"] in ("state", "fault")) < box["w"] for line in box["lines"])
    for a, b in combinations(boxes, 2):
        beside = abs(a["x"] - b["x"]) >= (a["w"] + b["w"]) / 2
        assert beside or a["y"] + a["h"] <= b["y"] or b["y"] + b["h"] <= a["y"], (a, b)
    for recall in lanes["recalls"]:
        assert len(recall["lines"]) <= 2
        assert all(drawn_width(line) < lanes["pitch" if recall["node"] else "width"] for line in recall["lines"])


@pytest.mark.parametrize("seed", SEEDS)
def test_each_arrow_agrees_with_the_trace(seed):
    trace = seeded_run(seed)
    lanes = with_present(trace)
    x = {lane["node"]: lane["x"] for lane in lanes["lanes"]}
    crossed = {mark["m"] for mark in marks_of(lanes, "cross")}
    ends = {node: [] for node in x}
    for arrow in marks_of(lanes, "arrow"):
        record = trace.messages[arrow["m"]]
        assert (arrow["e"], arrow["x1"]) == (record.end_event, x[record.source])
        assert arrow["y1"] < arrow["y2"] < lanes["now"][arrow["e"]]
        assert (record.fate == "dropped") == (arrow["style"] == "lost") == (record.id in crossed)
        assert abs(arrow["x2"] - x[record.target]) == (14 if record.id in crossed else 0)
        if record.copy_of is None:
            ends[record.source].append((record.sent_event, 1, arrow["y1"]))
        if record.fate == "delivered":
            ends[record.target].append((record.end_event, 0, arrow["y2"]))
    for points in ends.values():
        heights = [y for *_, y in sorted(points)]
        assert heights == sorted(heights), "a lane shows its events in their order"
    assert all(flight["end"] == trace.messages[flight["m"]].end_event for flight in lanes["flights"])
    drawn = {item["m"] for item in marks_of(lanes, "arrow") + lanes["flights"]}
    assert len(drawn) + lanes["omitted"][-1] == len(trace.messages)
    assert lanes["now"] == sorted(lanes["now"]) and len(lanes["now"]) == len(trace)


@pytest.mark.parametrize("seed", SEEDS)
def test_a_still_fits_its_window_and_keeps_text_as_text(seed):
    trace = seeded_run(seed)
    last = Random(seed).randrange(len(trace))
    picture = still(trace, wording(trace, trace.source), last, violation(AWKWARD[seed % 8], nodes=["n1"]), window=300)
    root = ElementTree.fromstring(sheet(picture.width, picture.height, picture.text, picture.body))
    assert picture.height <= 300
    assert {element.tag.split("}")[1] for element in root.iter()} <= {
        "svg",
        "title",
        "g",
        "rect",
        "circle",
        "path",
        "text",
    }


def asked(*schedule, until=280):
    """c1 sends "hi" to n1 at 10 ms, as message 0, which takes 10 ms."""
    system = System(echo.Server, nodes=3, clients=1, network=Network(latency=10))
    return simulate(system, seed=1, schedule=[at(10, "request", command="hi"), *schedule], until=until)


LINK = {"source": "c1", "target": "n1"}
CRASH, LIE = at(1, "crash", node="n1"), at(1, "turn_traitor", node="n1", behaviour="corrupt", fields={"result": "ho"})
FAULTS = [
    ("crashes", [CRASH]),
    ("restarts with an empty disk", [CRASH, at(2, "restart", node="n1", disk=False)]),
    ("crashes before sending to c1", [at(1, "crash_after", node="n1", messages=0)]),
    ("resumes", [at(1, "pause", node="n1"), at(50, "resume", node="n1")]),
    ("joins", [at(1, "leave", node="n2"), at(50, "join", node="n2")]),
    ("loses its disk", [at(1, "lose_disk", node="n1")]),
    ("clock -30 ms ×2", [at(1, "skew", node="n1", offset=-30, rate=2)]),
    ("early timer: retry", [at(12, "timeout", node="c1")]),
    ("lie: reply ho", [LIE]),
    ("no longer Byzantine", [LIE, at(2, "turn_loyal", node="n1")]),
    ("partition: n1 | n2 | n3", [at(1, "partition", groups=[["n1"], ["n2"]])]),
    ("delayed: hi", [at(12, "partition", groups=[["c1"]], in_flight="held"), at(50, "heal")]),
    ("mended c1 → n1", [at(1, "cut", **LINK), at(2, "mend", **LINK)]),
    ("slow: hi", [at(0, "link", **LINK, latency=90)]),
    ("lost: hi", [at(12, "drop", message=0)]),
    ("lost: hi", [at(1, "drop_next", **LINK)]),
    ("delayed: hi", [at(12, "hold", message=0), at(50, "release", message=0)]),
    ("delayed: hi", [at(12, "delay", message=0, by=50)]),
    ("delayed: hi", [at(1, "delay_next", **LINK, latency=50)]),
    ("duplicate: hi", [at(12, "duplicate", message=0)]),
    ("duplicate: hi", [at(1, "duplicate_next", **LINK)]),
    ("early: hi", [at(12, "deliver", message=0)]),
]
IN_SENTENCES = {  # the labels that the text equivalent words differently
    "clock -30 ms ×2": "clock is skewed (-30 ms ×2)",
    "early timer: retry": "retry timer expires early",
    "lie: reply ho": "“reply ho” (lie)",
    "partition: n1 | n2 | n3": "the network splits into n1 | n2 | n3",
    "mended c1 → n1": "the link c1 → n1 is restored",
    "lost: hi": "“hi” from c1 to n1 is lost",
    **{f"{fault}: hi": f"“hi” ({fault})" for fault in ("delayed", "slow", "duplicate", "early")},
}


@pytest.mark.parametrize(("words", "schedule"), FAULTS)
def test_a_fault_is_named(words, schedule):
    trace = asked(*schedule)
    assert words in texts_of(packed(trace))
    assert IN_SENTENCES.get(words, words) in still(trace, wording(trace)).text


def test_every_verb_that_is_a_fault_has_a_case():
    assert set(VERB_TABLE) - {action["do"] for _, schedule in FAULTS for action in schedule} == {"request", "load_dice"}


def test_no_message_is_early_where_only_the_schedule_delivers():
    system = System(echo.Server, nodes=1, clients=1, network=Network(latency=86_400_000))
    schedule = [at(10, "request", command="hi"), at(20, "deliver", message=0)]
    texts = texts_of(packed(simulate(system, seed=1, schedule=schedule, until=30)))
    assert "hi" in texts and "early: hi" not in texts


def test_an_action_without_effect_leaves_no_mark():
    idle = [at(0, "link", **LINK, latency=10), at(1, "restart", node="n1"), at(2, "drop", message=7)]
    assert texts_of(packed(asked(*idle))) == texts_of(packed(asked()))


@pytest.mark.parametrize("latency", [Exponential(5, minimum=2), LogNormal(10)])
def test_a_link_is_slow_also_beside_a_distribution(latency):
    system = System(echo.Server, nodes=1, clients=1, network=Network(latency=latency))
    schedule = [at(0, "link", **LINK, latency=90), at(10, "request", command="hi")]
    assert {"slow: hi", "reply hi"} <= set(texts_of(packed(simulate(system, seed=1, schedule=schedule, until=200))))


def test_a_cut_link_crosses_out_every_retry_and_labels_the_first():
    schedule = [at(1, "cut", **LINK), at(10, "request", command="hi")]
    trace = simulate(System(echo.Server, nodes=1, clients=1), seed=1, schedule=schedule, until=3000)
    lanes = packed(trace)
    assert len(marks_of(lanes, "cross")) == sum(m.fate == "dropped" for m in trace.messages) > 1
    assert texts_of(lanes).count("lost: hi") == 1


def test_a_long_list_keeps_its_newest_item():
    class Listener(Flood):
        caption = "heard {heard}"
        heard = ()

        def on_rumour(self, sender, m):
            self.heard = [*self.heard, f"line {m.hops}"]

    system = System(Listener, nodes=2, network=Network(fifo=True), options={"count": 15})
    assert texts_of(packed(simulate(system, seed=1, until=100)))[-1] == "heard line 0, …, line 13, line 14"


@pytest.mark.parametrize("picture", ["Lanes", "Cluster"])
def test_a_saved_picture_is_xml_whatever_a_command_holds(picture):
    trace = simulate(echo.cluster(), seed=1, schedule=[at(1, "request", command="a\x00b")], until=99)
    ElementTree.fromstring(storyboard(read(trace), picture=picture).svg)


def test_a_held_message_names_its_target():
    (flight,) = packed(asked(at(12, "hold", message=0)))["flights"]
    assert (flight["text"], flight["changes"][0]["text"], flight["end"]) == ("hi", "held: hi → n1", None)


def test_only_a_client_that_reaches_every_side_has_no_ground():
    spans = packed(asked(at(1, "partition", groups=[["n1"]])))["spans"]
    assert {span["node"]: span["side"] for span in spans if span["kind"] == "apart"} == {"n1": 1, "n2": 0, "n3": 0}


def test_each_smaller_side_of_a_partition_has_its_own_ground():
    spans = packed(asked(at(1, "partition", groups=[["n1"], ["n2", "c1"]]), at(5, "heal")))["spans"]
    assert [(span["node"], span["side"]) for span in spans if span["kind"] == "apart" and span["end"]] == [
        ("n1", 1),
        ("n3", 2),
    ]


def test_faults_that_scrolled_away_are_recalled():
    requests = [at(400 + 30 * number, "request", command="more") for number in range(12)]
    trace = asked(at(12, "drop", message=0), at(15, "crash", node="n3"), *requests, until=900)
    body = still(trace, wording(trace)).body
    assert ">Above: lost “hi” c1 → n1; n3 crashed<" in body and ">crashed<" in body
    assert "Above" not in still(trace, wording(trace), window=None).body


def test_a_restart_shows_what_an_undeclared_class_forgot():
    class Forgetful(Node):
        def on_start(self):
            self.count = 0

        def on_client_request(self, sender, m):
            self.count, self.asker = 1, sender

    schedule = [at(1, "request", command="hi"), at(50, "crash", node="n1"), at(60, "restart", node="n1")]
    trace = simulate(System(Forgetful, nodes=1, clients=1), seed=1, schedule=schedule, until=99)
    assert texts_of(packed(trace)) == ["count: 0", "hi", "count: 1, asker: c1", "crashes", "restarts", "count: 0"]


def test_heartbeats_are_only_counted():
    short, long = (packed(simulate(raft.cluster(3), seed=1, until=until)) for until in (1000, 3000))
    assert short["marks"] == long["marks"] and short["omitted"][-1] < long["omitted"][-1]


def test_entries_that_follow_a_heartbeat_are_drawn():
    schedule = [
        at(1, "crash", node="n3"),
        at(500, "request", command="x=1"),
        at(1000, "restart", node="n3"),
        at(1200, "crash", node="n3"),
        at(1210, "restart", node="n3", disk=False),
    ]
    trace = simulate(raft.cluster(3), seed=1, schedule=schedule, until=1500)
    carrying = {m.id for m in trace.messages if m.fields.get("entries")}
    assert carrying and carrying <= {flight["m"] for flight in packed(trace)["flights"]}


def test_a_coordinator_stands_between_its_two_participants():
    assert [lane["node"] for lane in packed(simulate(transfer.bank(), seed=1, until=1))["lanes"]] == ["n2", "n1", "n3"]


def test_long_names_stay_distinct():
    system = System({f"warehouse_{number}": Gossip for number in range(7)})
    assert len({lane["name"] for lane in packed(simulate(system, seed=1, until=1))["lanes"]}) == 7


def test_time_to_scale_shows_unequal_legs():
    class Timed(echo.Server):
        staging = Staging(to_scale=True)

    system = System(Timed, nodes=1, clients=1, network=Network(latency=20))
    schedule = [at(0, "link", **LINK, latency=80), at(10, "request", command="hi")]
    there, back = marks_of(packed(simulate(system, seed=1, schedule=schedule, until=200)), "arrow")
    assert there["y2"] - there["y1"] == 4 * (back["y2"] - back["y1"])


def test_a_disagreement_keeps_what_its_servers_receive_about_it():
    schedule = [at(10, "request", command="x=1"), at(11, "request", command="y=2")]
    trace = simulate(pbft.cluster(4), seed=1, schedule=schedule, until=250)
    declared, last = wording(trace, trace.source), len(trace) - 1
    lanes = pack_disagreement(trace, declared, last, violation("They differ", nodes=["n3", "n2"], index=2))
    assert [lane["node"] for lane in lanes["lanes"]] == ["n2", "n1", "n4", "n3"]
    wanted = {m.id for m in trace.messages if m.target in ("n2", "n3") and m.fields.get("sequence") == 2}
    tints = {arrow["m"]: arrow["tint"] for arrow in marks_of(packed(trace), "arrow") if arrow["m"] in wanted}
    assert {arrow["m"]: arrow["tint"] for arrow in marks_of(lanes, "arrow")} == tints != {}
    assert pack_disagreement(trace, declared, last, violation("They differ", nodes=["n3", "n2"])) is None


def test_a_disagreement_keeps_the_new_view_although_it_has_no_subject():
    case = pbft.cases.NEW_PRIMARY_LIES
    system = pbft.cluster(case.nodes, clients=case.clients, server=pbft.variants.TrustsNewPrimary)
    trace = simulate(system, seed=case.seed, schedule=case.schedule, until=case.until)
    broken = min((verdict for verdict in check_trace(trace) if verdict.status == "violated"), key=lambda v: v.event)
    lanes = pack_disagreement(trace, wording(trace, system), broken.event, broken.violation)
    assert " and " not in broken.violation.text, "it names its one server once"
    assert "NewView" in {trace.messages[arrow["m"]].type for arrow in marks_of(lanes, "arrow")}


class Flood(Node):
    count = 0

    def on_start(self):
        for number in range(self.count if self.id == "n1" else 0):
            self.send("n2", Rumour("news", number))

    def on_rumour(self, sender, m):
        pass


def flood(count, loss=0):
    return simulate(System(Flood, nodes=2, network=Network(loss=loss), options={"count": count}), seed=1, until=100)


@pytest.mark.parametrize("loss", [0, 1])
def test_the_search_for_room_is_linear(loss, monkeypatch):
    searches, overlap = [], space._overlap
    monkeypatch.setattr(space, "_overlap", lambda *arguments: searches.append(1) or overlap(*arguments))
    packed(flood(100, loss))
    for_a_hundred = len(searches)
    searches.clear()
    packed(flood(400, loss))
    assert len(searches) < 5 * for_a_hundred


@pytest.mark.parametrize("count", [40, 500])
def test_a_run_that_is_too_long_says_so_and_is_saved_in_key_frames(count, monkeypatch):
    monkeypatch.setattr(layout, "MOST_MARKS", 50)
    trace = flood(count)
    lanes = with_present(trace)
    assert lanes["stop"] == len(lanes["now"]) < len(trace) and len(lanes["flights"]) <= 50
    assert "too long, so the lanes end" in still(trace, wording(trace)).body
    assert storyboard(read(trace), picture="Lanes") == storyboard(read(trace))


def test_a_saved_picture_ends_at_the_violation_and_becomes_a_png():
    def never_answered(world):
        if any(operation["result"] for operation in world.history):
            return violation("c1 has an answer", nodes=["c1"])

    trace = asked(at(100, "request", command="later"))
    (verdict,) = check_trace(trace, [never_answered])
    svg = storyboard(read(trace), picture="Lanes", violations=[(verdict.event, verdict.violation)]).svg
    assert ">reply hi<" in svg and ">c1 has an answer<" in svg and ">later<" not in svg
    assert png_of(svg).startswith(b"\x89PNG")
    asking = storyboard(read(trace), asking=True, picture="Lanes", violations=[(verdict.event, verdict.violation)])
    assert "c1 has an answer" not in asking.svg


def test_a_retry_stands_below_the_loss_that_caused_it():
    lanes = packed(simulate(lost_requests.cluster(), seed=1, schedule=lost_requests.cases.NO_REPLY, until=500))
    (cross,) = marks_of(lanes, "cross")
    (timer,) = [note for note in marks_of(lanes, "note") if note["lines"] == ["timer: retry"]]
    assert cross["y"] < timer["y"]


def staged(**fields):
    """The lanes and the text form of a request whose first reply is lost."""
    system = lost_requests.cluster()
    system.staging = Staging(**fields)
    trace = simulate(system, seed=1, schedule=lost_requests.cases.NO_REPLY, until=500)
    return packed(trace), still(trace, wording(trace, system)).text


def test_hidden_notes_and_labels_stay_in_the_text_form():
    usual, usual_text = staged()
    lanes, text = staged(hidden_notes=("timer",), unlabelled=("Request", "Reply"))
    assert "timer: retry" in texts_of(usual) and "timer: retry" not in texts_of(lanes)
    assert [label["style"] for label in marks_of(lanes, "label")] == ["fault"]
    assert len(marks_of(lanes, "arrow")) == len(marks_of(usual, "arrow")) and text == usual_text


def test_only_an_accept_that_has_no_effect_is_marked_as_rejected():
    system, schedule = paxos.cases.stage(), paxos.cases.OWN_MIND.schedule
    slow = at(25, "delay_next", source="p1", target="a2", latency=85)
    for faults, expected in (([], []), ([slow], ["a2"])):
        lanes = packed(simulate(system, seed=1, schedule=[*schedule, *faults], until=200))
        assert [note["node"] for note in marks_of(lanes, "note") if note["lines"] == ["rejects"]] == expected


def test_an_omitted_message_is_counted_unless_a_fault_hits_it():
    lanes, _ = staged(omitted=("Request", "Reply"), hidden_notes=("",))
    assert [arrow["style"] for arrow in marks_of(lanes, "arrow")] == ["lost"] and lanes["omitted"][-1] == 3


def test_the_edges_of_the_window_recall_neither_a_reached_quorum_nor_a_slow_link():
    store = quorum.with_plain_lanes(quorum.cluster(3))
    schedule = [*quorum.cases.SLOW_WRITE, at(400, "link", source="n2", target="n3", latency=90, loss=0.5)]
    trace = simulate(store, seed=1, schedule=schedule, until=500)
    lanes = pack_lanes(trace, wording(trace, store))
    drawn, recalled = " ".join(texts_of(lanes)), [" ".join(recall["lines"]) for recall in lanes["recalls"]]
    assert "acks 2 of 2" in drawn and "slow: x=5" in drawn and "'n1'" not in drawn
    assert "holds x=5" in recalled and not any("acks" in line or "n1 →" in line for line in recalled)
    assert any("n2 → n3" in line for line in recalled)


def test_a_filter_that_lacks_its_comma_is_refused():
    with pytest.raises(NodeError, match="staging has omitted='Ack'; use a tuple"):
        staged(omitted="Ack")


def test_a_timer_that_repeats_is_drawn_once_and_told_each_time():
    trace = asked(at(1, "cut", **LINK), at(1, "crash", node="n2"), at(1, "crash", node="n3"), until=3000)
    assert texts_of(packed(trace)).count("timer: retry") == 1
    assert still(trace, wording(trace)).text.count("retry timer expires") > 1


def test_a_small_election_has_no_tallies_and_a_colour_for_each_sender():
    trace = simulate(highest_id.cluster(3), seed=1, until=200)
    lanes = packed(trace)
    assert "leader" in texts_of(lanes) and not any("heard" in text for text in texts_of(lanes))
    assert "heard" in still(trace, wording(trace, trace.source)).text
    colours = {(trace.messages[arrow["m"]].source, arrow["tint"]) for arrow in marks_of(lanes, "arrow")}
    assert colours == {("n1", 1), ("n2", 2), ("n3", 3)}


def test_an_arrow_of_raft_has_the_colour_of_its_term():
    schedule = [at(500, "timeout", node="n1"), at(500, "timeout", node="n2"), at(700, "request", command="x=1")]
    trace = simulate(raft.cluster(3), seed=1, schedule=schedule, until=1000)
    arrows = marks_of(packed(trace), "arrow")
    assert all(arrow["tint"] == trace.messages[arrow["m"]].fields.get("term", 0) for arrow in arrows)
    assert {arrow["tint"] for arrow in arrows} >= {0, 1, 2}


def test_undeclared_classes_are_shown_in_words():
    @message
    class LastWord:
        text: str

    class Speaker(Node):
        def on_start(self):
            self.last_word = "hello"
            self.broadcast(LastWord("bye"))

        def on_last_word(self, sender, m):
            self.last_word = None

    texts = texts_of(packed(simulate(System(Speaker, nodes=2), seed=1, until=100)))
    assert set(texts) == {"last word: hello", "last word bye", "last word: none"}


def test_results_and_the_states_that_a_lab_asks_about_stay_bold():
    store = quorum.with_plain_lanes(quorum.sessions.cluster(3, clients=2))
    trace = simulate(store, seed=1, schedule=quorum.cases.LAGGING_REPLICA, until=400)
    states = [mark for mark in packed(trace)["marks"] if mark.get("style") == "state"]
    assert {mark["lines"][0].split()[0] for mark in states if mark.get("stays_bold")} == {"gets", "delays"}
    assert {mark["lines"][0].split()[0] for mark in states if not mark.get("stays_bold")} == {"holds"}
