"""Edits of a run's past, sent as the page sends them. tests/faults/test_edits.py makes random ones in all labs."""

import json

import pytest

from dslab import Lab, Network, Node, System, at, find_failure, message
from dslab.protocols import chat, two_phase_commit
from tests.faults.edits import send


@message
class Note:
    text: str


class Writer(Node):
    """n1 writes to n2 every 100 ms, three times. n2 gives up if nothing comes for 500 ms."""

    def on_start(self):
        self.notes, self.gave_up = [], False
        if self.id == "n1":
            for number, text in enumerate("abc", 1):
                self.set_timer(("write", text), after=100 * number)
        else:
            self.set_timer("wait", after=500)

    def on_wait_timeout(self):
        self.gave_up = True

    def on_write_timeout(self, text):
        self.send("n2", Note(text))

    def on_note(self, sender, m):
        self.notes.append(m.text)


def lab_of(*schedule, until=1000, node=Writer, **options):
    system = System(node, 2, network=Network(latency=10))
    return Lab(system, schedule=schedule, until=until, picture="Lanes", **options)


def arrivals(lab):
    return {m.fields["text"]: m.end_us / 1000 for m in lab.trace().messages if m.fate == "delivered"}


def edit(lab, **change):
    reply = send(lab, "edit", **change)
    assert reply["ok"], reply
    return reply


@pytest.mark.parametrize("ms", [100.001, 104, 110, 250.5, 2000])
def test_a_dragged_message_arrives_where_it_is_put_down(ms):
    lab = lab_of()
    edit(lab, arrive=0, us=round(ms * 1000))
    assert arrivals(lab) == {"a": ms, "b": 210, "c": 310}


@pytest.mark.parametrize(
    ("schedule", "ms", "notice"),
    [
        ([], 250, ""),
        ([], 110, "still arrives at 110 ms. To change the order, move it past another event at n2."),
        ([], 150, "now arrives at 150 ms, but it has not moved past any other event at n2."),
        ([], 50, "now arrives immediately. It cannot arrive before it is sent."),
        ([at(120, "crash", "n2")], 150, "is lost: n2 is not running."),
        (
            [at(120, "pause", "n2"), at(180, "resume", "n2")],
            150,
            "has to wait: n2 is paused, busy or cut off at that time.",
        ),
        ([at(120, "pause", "n2")], 150, "has to wait: n2 is paused, busy or cut off at that time."),
    ],
)
def test_a_move_without_the_intended_effect_says_why(schedule, ms, notice):
    assert edit(lab_of(*schedule), arrive=0, us=ms * 1000)["text"].removeprefix("That Note ") == notice


def test_edits_share_one_branch_and_the_last_one_taken_back_deletes_it():
    lab = lab_of()
    edit(lab, arrive=0, us=250_000)
    edit(lab, arrive=0, us=350_000)
    assert [(branch["id"], branch["label"]) for branch in lab.branches] == [("A", "main"), ("B", "what if")]
    assert lab.schedule() == [at(100, "delay", message=0, by=240)]
    edit(lab, on_time=0)
    assert [branch["id"] for branch in lab.branches] == ["A"]


@pytest.mark.parametrize(("do", "arguments"), [("pin", {}), ("bookmark", {"event": 3})])
def test_a_branch_that_its_reader_has_marked_gets_a_child(do, arguments):
    lab = lab_of()
    edit(lab, arrive=0, us=250_000)
    send(lab, do, **arguments)
    assert edit(lab, arrive=1, us=450_000)["branch"] == "C"
    assert lab.schedule("B") == [at(100, "delay", message=0, by=140)]


def test_a_later_action_follows_its_message_or_is_reported():
    lab = lab_of(at(305, "drop", message=2))
    edit(lab, add=[["duplicate", {"message": 0}]], us=100_000)
    assert lab.schedule()[-1] == at(305, "drop", message=3) and "c" not in arrivals(lab)
    reply = edit(lab, add=[["crash", {"node": "n1"}]], us=250_000)
    assert reply["text"] == "n1 no longer sends that Note to n2, so the drop action was removed."
    assert [action["do"] for action in lab.schedule()] == ["duplicate", "crash"]


class Repeater(Writer):
    """Its three notes are equal, as retries are."""

    def on_write_timeout(self, text):
        self.send("n2", Note("again"))


def fates(lab):
    return [(m.sent_us / 1000, m.end_us / 1000, m.fate) for m in lab.trace().messages]


def test_an_action_on_an_equal_message_does_not_move_to_a_new_copy():
    lab = lab_of(at(205, "drop", message=1), node=Repeater)
    edit(lab, add=[["duplicate", {"message": 0}]], us=100_000)
    assert [sent for sent, _, fate in fates(lab) if fate == "dropped"] == [200]


def test_an_action_on_a_copy_goes_with_it_although_an_equal_message_follows():
    lab = lab_of(at(100, "duplicate", message=0), at(100, "drop", message=1), node=Repeater)
    assert "the drop action was removed" in edit(lab, remove=[0])["text"]
    assert lab.schedule() == []


@pytest.mark.parametrize("ms", [102, 250])
def test_a_message_that_was_duplicated_on_its_way_is_dragged_without_its_copy(ms):
    lab = lab_of(at(105, "duplicate", message=0), at(106, "delay", message=1, by=50))
    edit(lab, arrive=0, us=ms * 1000)
    assert [end for _, end, _ in fates(lab)] == [ms, 160, 210, 310]


def test_an_action_that_hit_nothing_does_not_hit_a_new_message():
    lab = lab_of(at(305, "drop", message=3))
    assert "did not match any message" in edit(lab, add=[["duplicate", {"message": 0}]], us=100_000)["text"]
    assert "c" in arrivals(lab)


@pytest.mark.parametrize("plan_ms", [0, 100])
@pytest.mark.parametrize(("freed", "expected"), [(0, {"a": 110, "c": 310}), (1, {"b": 210, "c": 310})])
def test_one_of_two_planned_losses_is_taken_back(plan_ms, freed, expected):
    lab = lab_of(*[at(plan_ms, "drop_next", source="n1", target="n2")] * 2)
    edit(lab, on_time=freed)
    assert arrivals(lab) == expected


@pytest.mark.parametrize(("freed", "expected"), [(1, {"a": 110, "b": 210}), (2, {"a": 110, "c": 310})])
def test_a_loss_that_was_planned_by_rank_is_taken_back(freed, expected):
    lab = lab_of(*[at(0, "drop_next", source="n1", target="n2", type="Note", rank=2)] * 2)
    edit(lab, on_time=freed)
    assert arrivals(lab) == expected


def test_a_planned_delay_stays_on_its_message_and_can_be_taken_back():
    lab = lab_of(at(101, "delay_next", source="n1", target="n2", latency=400))
    edit(lab, arrive=0, us=150_000)
    assert arrivals(lab) == {"a": 150, "b": 600, "c": 310}
    edit(lab, on_time=1)
    assert arrivals(lab) == {"a": 150, "b": 210, "c": 310}


def test_a_message_that_is_dragged_into_a_partition_says_so():
    lab = lab_of(at(150, "partition", groups=[["n1"], ["n2"]]))
    assert edit(lab, arrive=0, us=140_000)["text"].startswith("That Note now arrives at 140 ms")
    assert "n1 is cut off from n2" in edit(lab, arrive=0, us=160_000)["text"]
    assert "lost or delivered as soon as it is sent" in send(lab, "lift", message=1)["error"]


def test_a_lifted_message_shows_a_timeout_beyond_the_end_and_changes_nothing():
    lab = lab_of(until=320)
    reply = send(lab, "lift", message=2)
    assert reply["due_us"] == 310_000
    assert json.loads(reply["lanes"]["json"])["rows"][-1]["us"] == 500_000
    assert len(lab.branches) == 1 and lab.schedule() == []


def test_locked_verbs_can_be_neither_added_nor_taken_away():
    lab = lab_of(at(105, "drop", message=0), verbs=["crash"])
    for change in ({"on_time": 0}, {"remove": [0]}, {"arrive": 1, "us": 400_000}):
        assert "not part of this exercise" in send(lab, "edit", **change)["error"]
    assert "not part of this exercise" in send(lab, "lift", message=1)["error"]
    assert len(lab.branches) == 1


def test_an_edit_that_comes_again_after_a_broken_connection_is_done_once():
    lab = lab_of()
    change = {"add": [["duplicate", {"message": 0}]], "us": 100_000}
    assert edit(lab, **change) == edit(lab, **change, again=True)
    assert len(lab.schedule()) == 1


def test_the_script_of_a_drag_has_its_digest():
    lab = Lab(two_phase_commit.cluster())
    edit(lab, arrive=len(lab.trace().messages) - 1, us=400_500)
    names = {}
    exec(lab.code(), names)
    assert names["lab"].trace().digest() == lab.trace().digest() != lab.trace("A").digest()


def test_the_run_of_a_failed_check_can_be_edited():
    def in_order(world):
        assert all(node.notes == sorted(node.notes) for node in world.servers)

    found = find_failure(System(Writer, 2, network=Network(latency=10), always=[in_order]))
    lab = found.lab()
    assert [verdict.status for verdict in lab.verdicts()] == ["violated"]
    edit(lab, remove=list(range(len(lab.schedule()))))
    assert [verdict.status for verdict in lab.verdicts()] == ["held"]
    edit(lab, arrive=0, us=250_000)
    assert [verdict.status for verdict in lab.verdicts()] == ["violated"]


def test_a_restart_is_not_offered_where_the_protocol_assumes_none():
    assert Lab(two_phase_commit.cluster()).spec["reboots"]
    assert not Lab(chat.cluster()).spec["reboots"]
