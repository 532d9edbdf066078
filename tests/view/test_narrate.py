"""The words for a run: short enough for their place, true, and the same every time."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from dslab.protocols import echo, raft
from dslab.sim import Node, System, message, simulate
from dslab.view import announce, narrate, read
from dslab.view.words import HEADLINE, REASON, fit, in_words, plain_text

GOLDEN = Path(__file__).with_name("narration.txt")
LESSON = [
    {"at": 300, "do": "request", "command": "x=1"},
    {"at": 1200, "do": "crash", "node": "n1"},
    {"at": 2000, "do": "request", "command": "x=2"},
    {"at": 3000, "do": "restart", "node": "n1"},
    {"at": 4000, "do": "partition", "groups": [["n1", "n2"], ["n3", "n4", "n5"]]},
    {"at": 4300, "do": "heal"},
]


@message
class Ping:
    """{source} calls {target} for the {turn}th time."""

    turn: int


@message
class Pong:
    turn: int


class Caller(Node):
    """A protocol with none of the shared fields."""

    def on_start(self) -> None:
        self.heard = 0
        if self.id == "n1":
            self.set_timer("call", after=10)

    def on_call_timeout(self) -> None:
        self.broadcast(Ping(self.heard + 1))
        self.set_timer("call", after=50)

    def on_ping(self, sender: str, m: Ping) -> None:
        self.send(sender, Pong(m.turn))

    def on_pong(self, sender: str, m: Pong) -> None:
        self.heard += 1


def lines(schedule: list[dict], until: int = 5000) -> list[str]:
    reading = read(simulate(raft.cluster(5), seed=7, schedule=schedule, until=until))
    return [
        f"{reading.events[event].time_us / 1000:9.3f}  {headline} | {reason}"
        for event, (headline, reason) in narrate(reading).items()
    ]


def test_a_paused_server_is_not_said_to_handle_a_request() -> None:
    told = lines([{"at": 1000, "do": "pause", "node": "n1"},
                  {"at": 1010, "do": "request", "command": "x=1", "to": "n1"}], until=1020)
    assert any("n1 is paused, so it cannot handle the request until it resumes." in line for line in told)


def test_a_drawn_timer_is_not_said_to_run_out_first_if_the_schedule_ends_another():
    drawn = lines([])[0]
    other = "n2" if "n1 drew" in drawn else "n1"
    assert "drew" in drawn and "drew" not in lines([{"at": 5, "do": "timeout", "node": other}])[0]
    assert lines([{"at": 4000, "do": "timeout", "node": other}])[0] == drawn


def test_a_fixed_lesson_reads_as_before() -> None:
    """The narration of one Raft run, word for word; DSLAB_RECORD=1 records it anew."""
    told = "\n".join(lines(LESSON)) + "\n"
    if os.environ.get("DSLAB_RECORD"):
        GOLDEN.write_text(told, "utf-8")
    assert told == GOLDEN.read_text("utf-8")


@pytest.mark.parametrize("seed", range(8))
def test_headlines_and_reasons_fit_their_lines(seed: int) -> None:
    """At most 45 and 75 characters, without stray braces, whatever happens to five servers or twelve."""
    from .test_pack import random_schedule

    size = 12 if seed % 2 else 5
    schedule = random_schedule(seed, nodes=size, actions=25)
    reading = read(simulate(raft.cluster(size), seed=seed, schedule=schedule, until=3000))
    for headline, reason in narrate(reading).values():
        for text, most in ((headline, HEADLINE), (reason, REASON)):
            plain = plain_text(text)
            assert 0 < len(plain) <= most, plain
            assert "{" not in plain and "`" not in plain and "None" not in plain, plain


def test_a_leader_that_commits_without_a_majority_is_called_out() -> None:
    """The sentence about safety counts the copies that are really there."""

    class Hasty(raft.Server):
        def committable(self):  # type: ignore[no-untyped-def]
            return self.last_index

    schedule = [
        {"at": 1000, "do": "partition", "groups": [["n1"], ["n2", "n3", "n4", "n5"]]},
        {"at": 1001, "do": "request", "command": "x=1", "to": "n1"},
    ]
    system = raft.cluster(5, server=Hasty)
    said = narrate(read(simulate(system, seed=7, schedule=schedule, until=1300))).values()
    assert any(
        "commits entry 1" in headline and "Only one of five servers holds it" in reason
        for headline, reason in said
    )


def test_a_protocol_without_shared_fields_is_told_by_messages_and_timers() -> None:
    """A student's ping-pong gets its docstrings and its own attributes, no word about terms or votes."""
    reading = read(simulate(System(Caller, nodes=2), seed=1, until=100))
    said = list(narrate(reading).values())
    assert ("n2 receives `Ping` from n1", "n1 calls n2 for the 1th time.") in said
    assert ("n1 receives `Pong` from n2", "Now `heard` is `1`.") in said
    assert any(headline == "n1's call timer expires" for headline, _ in said)
    assert not any(word in text for pair in said for text in pair for word in ("vote", "lead", "term"))


@pytest.mark.parametrize(
    ("value", "words"),
    [
        ({}, "nothing"),
        ([], "nothing"),
        ({"x": 1, "y": {"z": True}}, "x=1, y=(z=yes)"),
        ({"": "ab"}, "''=ab"),
        ("", "''"),
        ([2, "n1"], "[2, 'n1']"),
        ([0, ""], "[0, '']"),
        ([2, 1], "[2, 1]"),
        (["n1", "n2"], "n1, n2"),
        ({"milk": [[1, "n1"], [2, "n2"]]}, "milk=[[1, 'n1'], [2, 'n2']]"),
        ({"set": ["a", "b"], "rest": []}, "set=[a, b], rest=nothing"),
        ({"@": "Command", "command": "x=1", "client": "c1"}, "x=1"),
        ("x=1", "x=1"),
        (None, "None"),
    ],
)
def test_a_value_in_a_sentence_has_no_braces_and_says_where_it_ends(value: object, words: str) -> None:
    assert in_words(value) == words


def test_of_a_table_or_list_the_sentence_says_what_has_come_or_gone() -> None:
    class Keeper(Node):
        shows = ("table", "items")

        def on_start(self) -> None:
            self.table: dict[str, int] = {"a": 1}
            self.items, self.step = [7], 0
            self.set_timer("tick", after=10)

        def on_tick_timeout(self) -> None:
            self.step += 1
            if self.step == 1:
                self.table["b"] = 2
            elif self.step == 2:
                del self.table["a"]
            elif self.step == 3:
                self.items.append(9)
            elif self.step == 4:
                self.items.clear()
            self.set_timer("tick", after=10)

    said = narrate(read(simulate(System(Keeper, nodes=1), seed=1, until=45)))
    reasons = [plain_text(reason) for _, reason in said.values()][1:]
    assert reasons == [
        "Now table includes b=2.",
        "Now table no longer includes a.",
        "Now items includes 9.",
        "Now items is nothing.",
    ]


def test_a_branch_says_what_made_it() -> None:
    """The first thing that differs names the branch, the action, and where the other future is kept."""
    schedule = [{"at": 1200, "do": "crash", "node": "n1"}]
    reading = read(simulate(raft.cluster(5), seed=7, schedule=schedule, until=2000))
    says = narrate(reading)
    crash = next(e.id for e in reading.events if e.kind == "crash")
    won = next(event for event, said in says.items() if event > crash and said.kind == "wins")
    told = announce(says, reading, "B", "A", crash, schedule[0], [won])
    assert told[crash] == (
        "In branch B, n1, the leader, crashes",
        "You crashed n1. Branch A keeps the original run.",
    )
    assert told[won][0].startswith("In branch B, ") and told[won][1] == told[crash][1]
    assert {event: pair for event, pair in told.items() if event not in (crash, won)} == {
        event: pair for event, pair in says.items() if event not in (crash, won)
    }


def test_two_leaders_are_both_explained() -> None:
    """While an old leader is cut off and a new one is known, one sentence says whom the old one still reaches."""
    schedule = [{"at": 1000, "do": "partition", "groups": [["n1", "n2"], ["n3", "n4", "n5"]]}]
    told = lines(schedule, 2000)
    assert any(
        "and n1 both believe they are leader | n1 is still leader in term {term:1}, but it can reach only n2." in line
        for line in told
    )


@pytest.mark.parametrize(
    ("choices", "kept"),
    [(("abc def", "abc"), "abc"), (("abcd efgh ijkl",), "abcd…"), (("{term:3} is",), "{term:3} is")],
)
def test_fit_takes_the_first_choice_that_fits(choices: tuple[str, ...], kept: str) -> None:
    """Markup does not count; the last choice is cut at a word."""
    assert fit(6, *choices) == kept


def told_of_liars(case_name: str) -> list[str]:
    from dslab.protocols import pbft

    case = getattr(pbft.cases, case_name)
    system = pbft.cluster(case.nodes, clients=case.clients)
    reading = read(simulate(system, seed=1, schedule=case.schedule, until=case.until))
    told = narrate(reading)
    for headline, reason in told.values():
        assert len(plain_text(headline)) <= HEADLINE and len(plain_text(reason)) <= REASON, (headline, reason)
        assert "slots is" not in plain_text(reason) and "{" not in plain_text(headline + reason)
    return [headline for headline, _ in told.values()]


def test_agreement_among_liars_is_told_by_numbers_and_contradictions() -> None:
    """Who gives which number to what, who contradicts whom, and who executes what."""
    told = told_of_liars("TWO_LIARS")
    wanted = [
        "n1 lies only to n4",
        "n1 assigns sequence number 1 to `x=1`",
        "n4 accepts `y=2` at sequence number 1",
        "n4 contradicts n3 about sequence number 1",
        "n3 is prepared for `x=1` at sequence number 1",
        "n3 executes `x=1` at sequence number 1",
        "n4 executes `y=2` at sequence number 1",
    ]
    places = [told.index(headline) for headline in wanted]
    assert places == sorted(places)


def test_a_view_change_is_told_by_who_asks_who_begins_and_who_enters() -> None:
    """Once each, in this order."""
    told = [plain_text(headline) for headline in told_of_liars("PRIMARY_CRASHES")]
    places = [told.index(f"n2 {what} view 1") for what in ("asks for", "starts")] + [told.index("n3 enters view 1")]
    assert places == sorted(places) and not any("term" in headline for headline in told)


def told(schedule: list[dict]) -> list[tuple[str, str]]:
    return list(narrate(read(simulate(raft.cluster(5), seed=7, schedule=schedule, until=1000))).values())


def test_a_queued_request_for_another_server_is_no_redirect() -> None:
    """n1 leads and answers the first request. Only the second one is redirected, by n2."""
    said = told([{"at": 500, "do": "request", "command": "x=1", "to": "n1"},
                 {"at": 501, "do": "request", "command": "x=2", "to": "n2"}])
    assert [headline for headline, _ in said if " redirects " in headline] == ["n2 redirects c1 to n1"]
    assert "c1 asks n2 to run `x=2`" in dict(said)


@pytest.mark.parametrize(("how", "words", "reason"), [
    ({"latency": 80}, "now takes 80 ms", "This applies to messages sent from now on."),
    ({"loss": 1}, "now loses all messages", "This applies to"),
    ({"loss": 0}, "now loses no messages", "This applies to"),
    ({"duplicate": 1}, "duplicates all messages", "This applies to"),
    ({"latency": [5, 60], "loss": 0.2}, "now loses 20%", "Now it also takes 5 to 60 ms."),
    ({"latency": [5, 60], "loss": 0, "duplicate": 0, "fifo": True}, "now takes 5 to 60 ms", "and preserves order."),
    ({}, "stays the same", "None of its settings has changed."),
])
def test_the_headline_says_how_a_link_changes(how: dict, words: str, reason: str) -> None:
    said = dict(told([{"at": 500, "do": "link", "source": "n1", "target": "n2", **how}]))
    assert reason in said[f"{'Link n1 → n2' if how.get('duplicate') else 'The link from n1 to n2'} {words}"]


@pytest.mark.parametrize(("result", "shown"), [("a" * 32, "a" * 32), ("a" * 200, "a" * 59 + "…")])
def test_a_result_that_is_too_long_for_the_headline_is_in_the_reason(result: str, shown: str) -> None:
    schedule = [{"at": 10, "do": "request", "command": result}]
    said = narrate(read(simulate(echo.cluster(), seed=1, schedule=schedule, until=500)))
    reasons = [reason for headline, reason in said.values() if headline.startswith("c1 receives its result")]
    assert reasons == [f"The result is `{shown}`."]
