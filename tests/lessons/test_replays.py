"""Real runs in a lab: their pace, their reasons and their questions. No server runs here."""

import json
import subprocess
from pathlib import Path

import pytest

from dslab import DslabError, Prediction, show_recording
from dslab.lessons.clusters.chart import KAFKA, ZOOKEEPER, LiveChart
from dslab.lessons.clusters.lab import ClusterLab
from dslab.lessons.kafka.recording import Recorder
from dslab.lessons.zookeeper.observations import Observation
from dslab.lessons.zookeeper.recording import trace_of
from tests.benchmarks.reading_time import model_state
from tests.fixtures.kafka_questions import LONELY_LEADER
from tests.lessons.replays import FILES, broken, headlines, last_state, recording, said, sent_to_page, situations

BROKERS = ["b1", "b2", "b3"]


def play(runs):
    command = ["node", Path(__file__).with_name("play_replays.js")]
    return json.loads(subprocess.check_output(command, input=json.dumps(runs), text=True, timeout=120))


def growing_states(name, verbs=()):
    """What a page gets from the moment at which all clients are known."""
    whole = recording(name)
    lab, states = LiveChart(KAFKA if "b1" in whole.servers else ZOOKEEPER), []
    lab.verbs = verbs
    for events in [*range(8, len(whole), 6), None]:
        lab.push(recording(name, events), live=events is not None)
        states.append(model_state(lab))
    return [state for state in states if state["spec"]["shown_as"] == states[-1]["spec"]["shown_as"]]


@pytest.mark.slow
@pytest.mark.needs("node")
@pytest.mark.parametrize(("grows", "verbs"), [(False, ()), (True, ()), (True, ("crash",))])
def test_no_turning_point_passes_unread(grows, verbs):
    """A reader needs a second for three words, and at least a second and a half."""
    runs = [growing_states(name, verbs) if grows else [model_state(show_recording(recording(name)))] for name in FILES]
    for name, states, times in zip(FILES, runs, play(runs), strict=True):
        for turn in states[-1]["branches"][0]["story"]["turns"]:
            place = "heading" if turn["major"] or turn["reason"] else "sight"
            words = f"{turn['headline']} {turn['reason']}".split()
            assert times[place].get(str(turn["event"]), 0) >= max(1500, 1000 * len(words) / 3), (name, turn)


@pytest.mark.slow
@pytest.mark.needs("node")
@pytest.mark.parametrize(("name", "view"), [("lonely_leader", KAFKA), ("five_clients", ZOOKEEPER)])
def test_the_headlines_after_a_prediction_are_read_too(name, view):
    lab = LiveChart(view, Prediction(**LONELY_LEADER))
    lab.push(recording(name), live=False)
    lab.answer("lost")
    (times,) = play([[model_state(lab) | {"prediction": lab.prediction, "feedback": lab.feedback}]])
    later = [turn for turn in lab.branches[0]["story"]["turns"] if turn["event"] > lab.cursor["event"]]
    assert later and all(times["sight"][str(turn["event"])] >= 1500 for turn in later)
    assert all(verdict.time_us in (None, lab.feedback["at_us"]) for verdict in lab.verdicts())


@pytest.mark.parametrize("name", FILES)
def test_each_fault_is_a_major_turning_point_and_no_message_is_invented(name):
    trace = recording(name)
    lab = show_recording(trace)
    shown, faults = lab._run(None).trace, ("crash", "pause", "resume", "restart", "partition", "heal")
    majors = [shown.events[turn["event"]] for turn in lab.branches[0]["story"]["turns"] if turn["major"]]
    told, happened = ([event[2:4] for event in events if event.kind in faults] for events in (majors, trace.events))
    assert told == happened and not shown.messages and lab.trace is trace


def test_the_picture_in_a_notebook_is_the_same_whatever_has_run():
    lab = LiveChart(KAFKA)
    before = lab._repr_mimebundle_(exclude=["image/png"])
    lab.push(recording("lonely_leader"), live=False)
    assert lab._repr_mimebundle_(exclude=["image/png"]) == before and "b1 crashes" in lab.export_svg()


def test_an_early_answer_gets_its_outcome_only_when_the_run_shows_it():
    lab = LiveChart(KAFKA, Prediction(**LONELY_LEADER))
    lab.push(recording("lonely_leader", 8))
    lab.answer("lost")
    lab.push(recording("lonely_leader", 22))
    assert lab.state()["b3"]["status"] == "paused" and "b1 crashes" in sent_to_page(lab)
    lab.seek(lab.branches[0]["until_us"] / 1000)
    lab.push(recording("lonely_leader"), live=False)
    assert not lab.feedback["shown"]
    lab.seek(lab.branches[0]["until_us"] / 1000)
    assert lab.feedback["shown"] and lab.feedback["right"]


def test_a_recording_cannot_be_changed():
    lab = show_recording(FILES["paused_owner"])
    for change in lab.fork, lab.code, lambda: lab.crash("z1"):
        with pytest.raises(DslabError, match="only shows what was observed"):
            change()


def test_the_grader_draws_no_run(monkeypatch):
    monkeypatch.setenv("DSLAB_GRADING", "1")
    assert ClusterLab(LiveChart(KAFKA))._chart is None


def three_brokers():
    record = Recorder("Kafka", BROKERS)
    fields = {"leader": "b1", "replicas": BROKERS, "in_sync": BROKERS, "needs": 1, "copies": [0, 0, 0]}
    record.add("look", "orders 0", **fields, lost=[], entries=[], saved=[])
    record.join("p1")
    return record


def test_two_paused_followers_stay_in_sync_for_lack_of_a_majority():
    record = three_brokers()
    record.add("pause", "b2")
    assert not situations(show_recording(record.trace()))
    record.add("pause", "b3")
    assert "controllers. They lack a majority" in situations(show_recording(record.trace()))[-1]


def test_a_broker_that_returns_follows_a_leader_only_if_there_is_one():
    assert dict(said(show_recording(recording("lonely_leader"))))["b1 is running again"] == "It can fetch from b2."
    reasons = dict(said(show_recording(recording("outdated_copy-unclean-false"))))
    assert "has no leader" in reasons["b1 is running again"]


def test_a_cut_off_leader_keeps_its_own_view_until_the_network_heals():
    record, old, new = three_brokers(), [[0, None, "1", ""]], [[1, None, "2", ""]]

    def view(broker, leader, epoch, log):
        leaders = [["orders 0", leader, BROKERS[epoch:], epoch]]
        record.update("view", broker, leaders=leaders, logs=[["orders 0", log]], controller="b2")

    record.add("partition", "", {"groups": [["b1", "p1"], ["b2", "b3"]]})
    view("b1", "b1", 0, old)
    view("b2", "b2", 1, new)
    record.update("look", "orders 0", leader="b2", in_sync=BROKERS[1:], entries=new, copies=[0, 1, 1])
    record.add("confirm", "p1", {"partition": "orders 0", "offset": 0, "value": "1"})
    lab = show_recording(record.trace())
    assert said(lab)[-1][1] == "Only b1 has it."
    assert situations(lab)[-1] == "b1 still believes that it is the leader of orders 0."
    assert [last_state(lab)[broker]["leads"] for broker in BROKERS] == [True, True, False]
    record.update("look", "orders 0", lost=[[0, None, "1"]])
    record.add("heal", "")
    view("b1", "b2", 1, new)
    lab = show_recording(record.trace())
    assert headlines(lab)[-1] == "b1 removes `1` from its log" and list(broken(lab).values()) == ["`1` is gone"]


def test_a_crash_during_a_cut_leaves_two_running_servers_without_a_majority():
    seen = [("status", "z1", {"role": "follower"}), ("partition", "", {"groups": [["z1"], ["z2", "z3"]]})]
    seen.append(("crash", "z3", {}))
    observations = [Observation(at, *observed) for at, observed in enumerate(seen)]
    lab = show_recording(trace_of("ZooKeeper", ["z1", "z2", "z3"], observations, 0, 9))
    assert [reason for _, reason in said(lab)[-2:]] == ["z2 and z3 form a majority.", ""]
    assert "still acts as a follower" in situations(lab)[0] and "lack a majority" in situations(lab)[1]


def test_a_holder_that_has_heard_suspended_no_longer_believes_in_its_lock():
    """This is why a cut-off leader gives a lock no second holder."""
    seen = [("join", "c1", {}), ("join", "c2", {}), ("work", "c1", {}), ("state", "c1", {"state": "SUSPENDED"})]
    observations = [Observation(at, *observed) for at, observed in enumerate([*seen, ("work", "c2", {})])]
    lab = show_recording(trace_of("ZooKeeper", ["z1", "z2", "z3"], observations, 0, 9))
    assert not broken(lab) and [last_state(lab)[client]["holding"] for client in ("c1", "c2")] == [False, True]


def test_a_restarted_broker_has_no_crown_until_it_says_so():
    record = three_brokers()
    record.update("view", "b1", leaders=[["orders 0", "b1", BROKERS, 0]], logs=[], controller="b1")
    record.add("crash", "b1")
    record.add("restart", "b1")
    b1 = last_state(show_recording(record.trace()))["b1"]
    assert not b1["leads"] and not b1["is_controller"]


def test_without_its_view_a_restarted_broker_shows_only_what_it_shares_with_the_leader():
    lab = show_recording(recording("outdated_copy-unclean-true"))
    logs = [
        last_state(lab, headline)["b1"]["logs"]["orders 0"] for headline in ("b1 is starting", "b1 is running again")
    ]
    assert list(map(len, logs)) == [6, 3]


def test_an_exported_run_claims_no_seed_and_no_schedule():
    picture = show_recording(recording("lonely_leader")).export_svg()
    assert "seed" not in picture and "0 actions" not in picture
