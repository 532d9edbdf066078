"""Stories about order, time and services end on their lesson, and the oracle tells that from a near miss."""

import pytest

from dslab import Lab, Node, System, at, message
from dslab.protocols import (
    broadcast,
    causal_delivery,
    chandy_lamport,
    chat,
    failover,
    flooding,
    gfs,
    highest_id,
    leases,
    lost_requests,
    mapreduce,
    mutual_exclusion,
    ntp,
    rpc,
    swim,
    total_order,
    vector_clocks,
)
from dslab.protocols.balancing import theory as queues
from dslab.protocols.broadcast.variants import Waiting
from dslab.protocols.leases.theory import PROOF as FENCING
from dslab.protocols.lost_requests.theory import Deduplicating
from dslab.protocols.mutual_exclusion.variants import IgnoresNames
from dslab.view.narrate import narrate_with_story
from tests.browser.course_labs import course_labs

from .situations import false_situations
from .stories import story_lines
from .sweep import without_markup
from .truth import Truth


def lose(source, target):
    return at(0, "drop_next", source=source, target=target)


def ask(command, ms=1, **options):
    return at(ms, "request", command=command, **options)


def crash(node, ms=5):
    return at(ms, "crash", node=node)


# A system, a schedule, the run's length, its last situation, and a replacement that makes that false.
STORIES = [
    (
        chat.cluster(script=(("Ada", "Hello", 20, None), ("Cem", "Lunch?", 40, "Hello"))),
        [
            at(0, "link", source="Ada", target="Ben", latency=300),
            at(161, "partition", groups=[["Ben"], ["Ada", "Cem"]]),
        ],
        500,
        "Ben sees “Lunch?” without the earlier message “Hello”, which was lost in transit.",
        ("was lost", "is still"),
    ),
    (
        chat.cluster(),
        [lose("Ada", "Cem")],
        500,
        "Cem sees “Yes!” without its question “Lunch?”, which was lost in transit.",
        ("was lost", "is still"),
    ),
    (
        chat.cluster(),
        [],
        500,
        "Ada and Cem see “Lunch?” and “Hello” in different orders, but no answer is above its question.",
        ("Cem", "Ben"),
    ),
    (chat.cluster(), [crash("Cem", 118)], 500, "Ada and Ben can still chat.", ("Ben", "Cem")),
    (
        chat.cluster(chat.ByServer),
        [],
        500,
        "The messages are sorted by position.",
        ("The messages are sorted by position", "Nobody can chat"),
    ),
    (
        chat.cluster(chat.ByServer),
        [crash("Server", 118)],
        500,
        "Nobody can chat.",
        ("Nobody can", "Ada and Ben can still"),
    ),
    (broadcast.cluster(), broadcast.cases.CRASH, 40, "Only n2 and n3 have the message.", ("n3", "n4")),
    (
        causal_delivery.cluster(),
        [lose("Ada", "Cem")],
        500,
        "Cem holds back “Yes!” while waiting for “Lunch?”, which Ben had seen.",
        ("Lunch?", "Where?"),
    ),
    (
        vector_clocks.cluster(),
        [lose("Ben", "Cem")],
        500,
        "“Yes!” and “Hello” are concurrent: each timestamp is higher in some entry.",
        ("Yes!", "Lunch?"),
    ),
    (
        total_order.cluster(),
        [crash("n3")],
        100,
        "“+50” is waiting for a timestamp of at least 1 from n3, but n3 is down.",
        ("from n3", "from n2"),
    ),
    (
        mutual_exclusion.cluster(starts=(10, 10, None), orders=("AB", "BA")),
        [],
        100,
        "n1 and n2 are deadlocked, waiting for each other's deferred replies.",
        ("n2", "n3"),
    ),
    (
        chandy_lamport.cluster(),
        [],
        400,
        "The snapshot shows 280 in balances and 20 in transit, which is the correct total.",
        ("the correct total", "20 too much"),
    ),
    (
        ntp.estimating(),
        [at(0, "link", source="server", target="client", latency=250)],
        900,
        "The query took 50 ms and the reply 250 ms, which makes NTP's estimate 100 ms too low.",
        ("low", "high"),
    ),
    (
        lost_requests.cluster(),
        [lose("n1", "c1"), ask("add 5")],
        600,
        "Request 1 from c1 has arrived twice and changed the counter twice.",
        ("twice.", "once."),
    ),
    (
        rpc.cluster(),
        [ask("print A"), crash("n1", 200)],
        1_200,
        "Page A has been printed once, and the call has ended with DEADLINE_EXCEEDED.",
        ("been printed once", "not been printed"),
    ),
    (
        broadcast.cluster(),
        [lose("n1", "n4")],
        100,
        "Only some servers have the message: a copy sent to n4 was lost.",
        ("n4", "n5"),
    ),
    (
        flooding.cluster({"n0": ["n1"], "n1": ["n0", "n2"], "n2": ["n1"]}),
        [crash("n1")],
        100,
        "n2 is unreachable from n0, and therefore not in the tree.",
        ("n2", "n0"),
    ),
    (
        swim.cluster(watches={"n1": "n2"}),
        [at(5, "pause", node="n2")],
        500,
        "n1 wrongly suspects n2, which is paused.",
        ("wrongly", "correctly"),
    ),
    (
        failover.cluster(),
        [ask("a", to="n1"), crash("n1", 60)],
        500,
        "n2 is the primary while n1 is down, but lacks n1's order a.",
        ("order a", "order b"),
    ),
    (
        leases.cluster(),
        [ask("a"), at(900, "pause", node="c1"), ask("b", 1_000, client="c2"), at(13_000, "resume", node="c1")],
        15_000,
        "The storage accepted c1's token 33 after it had seen token 34.",
        ("accepted", "rejected"),
    ),
    (
        queues._system(None),
        [],
        400,
        "s3 received requests faster than it finished them: its queue reached 4.",
        ("s3", "s1"),
    ),
    (
        queues._system(None, policy=queues.least_loaded),
        [],
        100,
        "b1 has skipped s3 for a server with a shorter queue.",
        ("b1", "s1"),
    ),
    (
        ntp.estimating(queries=3),
        ntp.cases.SLOW_QUERIES,
        900,
        "The queries were slower overall, so even the average estimate is too high.",
        ("high", "low"),
    ),
    (gfs.one_chunk(), gfs.ONE_LOSS, 1_100, "s3 has a gap where it missed a record.", ("s3", "s2")),
    (mapreduce.word_count(), [crash("w1", 500)], 7_000, "The job is finished, with m1 reassigned.", ("m1", "m2")),
]


def told(system, schedule, until):
    """Returns a run and its situations, by event."""
    lab = Lab(system, schedule=schedule, until=until)
    branch = lab._tree[lab.branch]
    run = lab._runs.of(branch)
    description, _ = lab._runs.describe(branch, {})
    lab.close()
    return run, dict(description["story"]["situations"])


@pytest.mark.parametrize(
    ("system", "schedule", "until", "lesson", "lie"), STORIES, ids=[system.name for system, *_ in STORIES]
)
def test_story_is_true_throughout_and_ends_on_its_lesson(system, schedule, until, lesson, lie):
    run, situations = told(system, schedule, until)
    truth, line = Truth(run.trace), ""
    for event in truth.follow():
        line = without_markup([situations.get(event.id, line)])
        assert not list(false_situations(truth, line))
    assert lesson in line
    assert list(false_situations(truth, lesson.replace(*lie))) == [f"untrue: {lesson.replace(*lie)}"]


@pytest.mark.parametrize(
    ("system", "schedule", "cause"),
    [
        (mutual_exclusion.cluster(starts=(10, 10, None)), [], "the lower ID, n1, has priority"),
        (total_order.cluster(), [lose("n1", "n2")], "The wait ends, but n1's “+50” has not arrived"),
        (
            mutual_exclusion.cluster(starts=(10, 10, None), server=IgnoresNames),
            [],
            "It ignores the fact that n1 has priority",
        ),
        (chat.cluster(), [], "Messages appear in arrival order, so it goes below Cem's own “Hello”"),
        (
            lost_requests.cluster(server=Deduplicating),
            [lose("n1", "c1"), ask("add 5")],
            "replies without running `add 5`",
        ),
        (chat.cluster(), chat.cases.SLOW_LINK, "It was written first, but took 200 ms to arrive"),
        (
            ntp.timeouts.waiting(),
            [crash("server"), at(100, "skew", node="client", offset=-2000)],
            "The wall clock has lost 2000 ms",
        ),
        (
            lost_requests.cluster(),
            [lose("n1", "c1"), ask("add 5"), crash("n1", 200), at(210, "restart", node="n1")],
            "After its restart, it runs `add 5` as a new request",
        ),
        (
            rpc.cluster(),
            [ask("print A within 20")],
            "The deadline ended the caller's wait, but it did not cancel the request",
        ),
        (broadcast.cluster(server=Waiting), [], "After a timeout, n1 is sure everyone has it"),
    ],
)
def test_turning_point_names_the_deciding_cause(system, schedule, cause):
    run, _ = told(system, schedule, 500)
    assert any(cause in " ".join(turn.told) for turn in narrate_with_story(run.reading)[1].turns.values())


def test_storage_that_replies_later_is_told():
    without = FENCING.without["R7"]
    run, _ = told(FENCING.system(without.case, **without.change), without.case.schedule, 5_000)
    assert ("The storage receives `c` with token 33", "It does not reply yet.") in (
        narrate_with_story(run.reading)[1].turns.values()
    )


@message
class Note:
    """{source} sends a note."""


def test_step_without_a_topic_says_what_it_does_not_send():
    class Mute(Node):
        def on_client_request(self, sender, m):
            self.broadcast(Note())

        def on_note(self, sender, m):
            pass

    lab = Lab(System(Mute, 2, clients=1), schedule=[ask("a", to="n1")], until=100)
    *_, request, note = (line for line in story_lines(lab, lab._tree[lab.branch]) if "receives" in line)
    lab.close()
    assert request.endswith("n1 receives c1's request / It sends Note to n2, but does not reply yet.")
    assert note.endswith("It sends nothing.")


@pytest.mark.parametrize(
    "word",
    [
        "chat",
        "hold_back",
        "total_order",
        "mutex",
        "snapshot",
        "time_server",
        "broadcast",
        "tree",
        "pings",
        "failover",
        "detector",
        "lease",
        "queue",
        "chunks",
        "job",
    ],
)
def test_attributes_of_odd_types_raise_nothing(word):
    names = (
        "window",
        "held",
        "queue",
        "heard",
        "delivered",
        "state",
        "awaited",
        "deferred",
        "recorded",
        "waiting",
        "news",
        "parent",
        "suspects",
        "suspect",
        "orders",
        "holder",
        "load",
        "chunk",
        "display",
    )

    class Odd(Node):
        shown_as, shows = (word,), names

        def on_start(self):
            self.values = [None, 3, "n1", [[1]], {"a": []}]
            self.on_note(self.id, Note())

        def on_note(self, sender, m):
            if self.values:
                vars(self).update(dict.fromkeys(names, self.values.pop()))
                self.broadcast(Note())

    run, _ = told(System(Odd, 2), [], 500)
    assert not run.stopped
    assert narrate_with_story(run.reading)[1].error is None


def told_in(lab):
    return "\n".join(story_lines(lab, lab._tree[lab.branch]))


def test_a_broadcast_ends_by_naming_the_servers_that_needed_a_relay():
    [(_, relayed), (_, direct)] = sorted(course_labs("rely-again", "rely-predict"))
    assert "n4 and n5 got it from n2, not from the sender n1." in told_in(relayed)
    assert "got it from" not in told_in(direct)


def test_a_server_that_has_the_senders_copy_is_not_said_to_lack_it():
    class WaitsForRelay(broadcast.Server):
        def on_news(self, sender, m):
            if sender == self.announcer:
                self.broadcast(m)
            elif self.news is None:
                self.news = m.text

    story = told_in(Lab(broadcast.cluster(server=WaitsForRelay), until=100))
    assert "n5 delivers" in story
    assert "not from the sender" not in story


@pytest.mark.parametrize(("crash_ms", "outcome"), [(80, "nothing printed"), (140, "page printed")])
def test_an_unknown_outcome_is_told_with_what_the_printer_did(crash_ms, outcome):
    schedule = [*rpc.cases.PRINT, *rpc.cases.restart(crash_ms, "n1")]
    lab = Lab(rpc.cluster(server=rpc.SavesFirst), schedule=schedule, until=1_000)
    assert f"The call ends with UNKNOWN: {outcome}" in told_in(lab)


def test_a_follower_chooses_the_highest_number_that_it_knows():
    lab = Lab(highest_id.cluster(3, latency=10, clients=0), until=100)
    assert "Of the numbers that n1 knows, 3 is the highest." in told_in(lab)
