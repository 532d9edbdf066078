"""The stories of stores tell their lessons, and the oracle refuses a situation with one fact changed."""

import pytest

from dslab import Lab, at, simulate
from dslab.protocols import chord, local_reads, pbft, quorum, spanner, transfer
from dslab.protocols.local_reads.variants import Session
from dslab.protocols.pbft.theory import TwoRounds
from dslab.view.captions import wording
from dslab.view.lanes import pack_lanes
from tests.fixtures.local_reads_variants import Traveller

from .labs import cells, open_labs
from .situations import false_situations
from .stories import story_lines
from .sweep import judge, without_markup
from .truth import Truth

LESSONS = [  # the lab, a part of a turning point, a situation, and a change that makes it false
    ("sessions-predict", "still in transit to n3", "x is 5 at n1 and n2, but 3 at n3.", ("3 at", "4 at")),
    ("sessions-play", "n3 held back its reply", "x is 5 at all running replicas.", ("5", "3")),
    ("histories-ordered", "until n1 had put it in order", "n3 has not applied the latest command.", ("n3", "n1")),
    ("transfer-play", "n3 commits the transfer", "The accounts hold 70 + 130 = 200 euros.", ("130 = 200", "100 = 170")),
    (
        "quorum-sizes",
        "n2 is in both the read and the write quorum",
        "A read quorum of 2 overlaps every write quorum of 2.",
        ("overlaps every", "can miss a"),
    ),
    ("quorum-play-abd", "That is allowed", "n1 is writing 1 back before it answers a read.", ("n1", "n3")),
    ("merging-predict-or-set", "the add wins", "Not every replica has n2's add milk.", ("n2", "n1")),
    ("stand-in-strict", "gives up", "n3 needs two replicas of b for a quorum, but can reach only one.", ("n3", "n1")),
    ("churn-predict", "n5's successor is now n6", "n5's successor is n2, so the ring skips n6.", ("n6", "n4")),
    (
        "kademlia-predict",
        "n4 owns key 8",
        "By XOR distance, n4 (position 10) is the nearest running server to key 8.",
        ("n4", "n3"),
    ),
    ("placement-own", "key1", "It hashes to 39, and the next point on the ring is n1's, at 40.", ("40", "210")),
    ("ring-copies-play", "n1 and n2 are down", "Its replicas n1 and n2 share a host.", ("n2", "n3")),
    ("merging-predict-operation", "twice", "Despite identical updates, the value is 3 at n1, but 6 at n2.", ("6", "3")),
    (
        "repair-predict-deleted",
        "back from",
        "The entry for tea is missing at n1, but 1 at n2 and n3.",
        ("missing", "2"),
    ),
    ("primary-predict", "n3 was not the backup", "The primary is n3, with no backup.", ("no backup", "backup n2")),
    ("write-back-own", "writes it back", "The write of x=1 is not complete: only n1 has it.", ("n1", "n2")),
    ("killed-predict", "A retry makes", "x is 2 at n1, but 1 at n2 and n3.", ("1 at", "3 at")),
    (
        "kademlia-own",
        "stops waiting for n16",
        "By XOR distance, n15 (position 230) is the nearest running server to key 200.",
        ("n15", "n16"),
    ),
    ("spanner-play", "Its clock reads 301", "A transaction has committed with timestamp 200.", ("200", "1")),
    (
        "spanner-predict",
        "no commit wait",
        "The last two commit timestamps are out of order: 210, then 70.",
        ("out of", "in"),
    ),
    ("spanner-predict", "c2 sees", "Timestamp 210 was confirmed too early, at true time 40.", ("40", "60")),
    (
        "siblings-own",
        "two siblings, which the client merges",
        "cart is milk at n1 and n2, but bread at n3.",
        ("bread", "tea"),
    ),
    (
        "siblings-predict",
        "replaced milk without having seen it",
        "cart is bread at all running replicas.",
        ("bread", "milk"),
    ),
]


@pytest.mark.parametrize(("name", "turn", "situation", "change"), LESSONS, ids=[lesson[0] for lesson in LESSONS])
def test_a_story_tells_its_lesson_and_a_changed_situation_is_caught(name, turn, situation, change, request):
    if name == "kademlia-own":  # no other lab meets a silent server, but this one runs a model answer
        request.getfixturevalue("as_course_code")
    [cell] = [cell for cell in cells() if cell.name.endswith(f"/{name}")]
    [(lab, _)] = open_labs(cell)
    branch = lab._tree[lab.branch]
    story = "\n".join(story_lines(lab, branch))
    assert turn in story
    assert situation in story
    assert not list(judge(cell.name, lab, branch))
    truth, planted = Truth(lab.trace()), situation.replace(*change)
    told = dict(lab._runs.describe(branch, {})[0]["story"]["situations"])
    verdicts = [
        list(false_situations(truth, planted))
        for event in truth.follow()
        if situation in told.get(event.id, "").replace("`", "")
    ]
    assert verdicts
    assert all(verdict == [f"untrue: {planted}"] for verdict in verdicts)
    lab.close()


@pytest.fixture
def as_course_code(monkeypatch):
    """Lets a teller that attests nothing explain nodes that are written outside the package."""
    monkeypatch.setattr("dslab.view.captions.users_nodes", lambda system: frozenset())


def story_of(lab: Lab) -> str:
    story = "\n".join(story_lines(lab, lab._tree[lab.branch]))
    lab.close()
    return story


@pytest.mark.parametrize("name", ["sessions-predict", "sessions-play"])
def test_the_labs_of_sessions_do_not_speak_of_quorums_before_the_lesson_does(name):
    [(lab, _)] = open_labs(next(cell for cell in cells() if cell.name.endswith(f"/{name}")))
    assert "quorum" not in story_of(lab)


def test_a_stale_read_is_called_old():
    lab = Lab(local_reads.cluster(3, latency=10), schedule=local_reads.cases.slow_follower(80), until=300)
    assert "c2 gets the old value 0" in story_of(lab)


def test_accounts_are_blocked_only_once_they_have_asked_a_coordinator_that_is_down():
    schedule = [at(35, "crash", node="n1"), at(200, "restart", node="n1")]
    story = story_of(Lab(transfer.bank(), schedule=schedule, until=300))
    assert [line.split()[0] for line in story.splitlines() if "Both accounts are blocked" in line] == ["130"]


def test_an_account_that_gives_up_is_told_with_the_money_that_is_left():
    lab = Lab(transfer.bank(transfer.variants.Impatient), schedule=[at(35, "cut", source="n1", target="n3")], until=200)
    assert "The accounts total 170 euros." in story_of(lab)


def test_a_commit_is_compared_with_the_previous_one_only_if_its_timestamp_is_higher():
    waiting, hasty = (
        story_of(Lab(spanner.database(server), schedule=spanner.questions.HASTY_PARTY, until=500))
        for server in (spanner.Server, spanner.variants.NoWait)
    )
    assert "Its timestamp 271 is higher than the previous write's, 210." in waiting
    assert "is higher than" not in hasty


def test_the_lanes_note_a_commit_wait_in_colour_and_a_read_with_its_values():
    database = spanner.questions.with_timestamps(spanner.database())
    trace = simulate(database, seed=1, schedule=spanner.questions.HASTY_PARTY, until=500)
    marks = pack_lanes(trace, wording(trace, database))["marks"]
    notes = [mark for mark in marks if mark["kind"] == "note" and mark["style"] == "state"]
    assert [" ".join(note["lines"]) for note in notes] == [
        "public at 0",
        "cat at 0",
        "waits for 210",
        "gets public, cat",
        "private at 210",
        "waits for 271",
        "party at 271",
    ]
    assert all(note["tint"] for note in notes)


def test_a_read_that_is_fresh_by_luck_is_not_credited_to_the_quorums():
    schedule = [at(5, "request", command="x=5", to="n1"), at(200, "request", command="x", to="n3")]
    lab = Lab(quorum.cluster(3, R=1, W=1, always=()), schedule=schedule, until=300)
    story = "\n".join(story_lines(lab, lab._tree[lab.branch]))
    lab.close()
    assert "The write quorum was n1, but the write also reached n3 in time." in story


def test_a_ring_that_adopts_a_dead_server_again_and_again_has_a_steady_situation():
    system = chord.cluster(5, server=chord.variants.Chord2001)
    lab = Lab(system, schedule=[at(200, "crash", node="n2")], until=4_000)
    situations = [line.partition(" = ")[2] for line in story_lines(lab, lab._tree[lab.branch]) if " = " in line]
    assert situations == [
        "The ring is broken: n1's successor is n2, but n2 is down.",
        "The ring is not yet repaired: n4 still has n2 as its predecessor, but n2 is down.",
    ]
    lab.close()


@pytest.mark.usefixtures("as_course_code")
def test_no_read_is_allowed_to_miss_a_write_that_a_waiting_read_has_returned():
    schedule = [
        at(0, "drop_next", source="n1", target="n2"),
        at(1, "request", command="x=1", client="c1", to="n1"),
        at(5, "request", command="x", client="c2", to="n1"),
        *(at(8, "link", source="n1", target=target, latency=2_000) for target in ("c1", "n3")),
        at(9, "request", command="x=2", client="c1", to="n1"),
        at(12, "request", command="x", client="c2", to="n2"),
        at(290, "request", command="x", client="c3", to="n3"),
    ]
    lab = Lab(local_reads.cluster(server=Session, client=Traveller, clients=3, latency=1), schedule=schedule, until=300)
    story = "\n".join(story_lines(lab, lab._tree[lab.branch]))
    lab.close()
    assert "n2 delays the read" in story
    assert "The result ignores a write that a client saw" in story, story


def test_a_group_that_has_lost_its_log_decides_again():
    schedule = [at(20, "request", command="photo=party"), at(40, "leave", node="us1"), at(45, "join", node="us1")]
    lab = Lab(spanner.database(), schedule=schedule, until=2_000)
    assert "last two commit timestamps are in order: 130, then 730" in lab.branches[0]["story"]["situations"][-1][1]


def test_a_number_that_a_new_view_uses_again_is_a_disagreement_at_once():
    schedule = [
        at(1, "turn_traitor", node="n1", behaviour="corrupt", fields={"prepared": []}),
        *(at(2, "cut", source=source, target=target) for source, target in [("n1", "n2"), ("n3", "n2"), ("n3", "n4")]),
        at(10, "request", command="x=1", to="n1"),
        at(10, "request", command="y=2", to="n2", client="c2"),
        at(41, "heal"),
    ]
    lab = Lab(pbft.cluster(4, server=TwoRounds, clients=2), schedule=schedule, until=500)
    assert "n3 has executed different requests" in lab.branches[0]["story"]["situations"][-1][1]


def test_a_late_write_is_no_read_repair():
    [(lab, _)] = open_labs(next(cell for cell in cells() if cell.name.endswith("/quorum-predict-half-written")))
    captions = [without_markup(said) for said in lab._run(None).says.values()]
    assert any(text.startswith("n2 stores x=1") for text in captions)
    assert not any("read repairs" in text for text in captions)
