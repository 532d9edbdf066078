"""Part 2.2 refuses wrong properties and proposers, passes unusual right ones, and tells the truth about both."""

from functools import cache

import pytest

from dslab import CheckFailed, at, check_trace, simulate
from dslab.debug import record
from dslab.debug.symptoms import safety_symptoms, stall_symptoms
from dslab.lessons.own_code import paxos as own_paxos
from dslab.lessons.own_code.paxos_cases import CASES
from dslab.protocols.paxos import steps_cases
from dslab.sim import NodeError
from dslab.view import read
from dslab.view.tallies import tallies_of
from tests.sections import section
from tests.truth.attested import false_claims, play
from tests.truth.ballot_claims import CLAIMS
from tests.truth.replica_words import words

BALLOTS, PROPOSALS, DECISIONS = "Ballots are used once", "Proposals follow promises", "Decisions are confirmed"
ANSWERED = "Requests are answered"
PHASE_1 = 'if self.phase == "prepare" and m.ballot == self.ballot:'
PHASE_2 = 'if self.phase == "accept" and m.ballot == self.ballot:'
PICK = "value_to_propose(list(self.reports.values()), self.wish)"
IDLE = 'self.phase = "idle"'
TIMER = 'self.set_timer("propose", between=(100, 200))'
DECIDE = "self.decide(self.value)"
OTHER_TIMER = {
    TIMER: 'self.set_timer("again", after=130)',
    DECIDE: f'{DECIDE}; self.cancel_timer("again")',
    "    def on_promise": "    def on_again_timeout(self): self.on_propose_timeout()\n    def on_promise",
}

WRONG = {
    "old-promises": (PROPOSALS, {PHASE_1: 'if self.phase == "prepare":'}),
    "old-promises-other-timer": (PROPOSALS, {PHASE_1: 'if self.phase == "prepare":', **OTHER_TIMER}),
    "copied-promises": (PROPOSALS, {"self.reports[sender]": "self.reports[len(self.reports)]"}),
    "keeps-promises": (PROPOSALS, {"self.reports = {}": "pass", IDLE: f"{IDLE}; self.reports = {{}}"}),
    "half-promise": (PROPOSALS, {"len(self.reports) >= self.quorum": "2 * len(self.reports) >= len(self.acceptors)"}),
    "two-promises": (PROPOSALS, {"len(self.reports) >= self.quorum": "len(self.reports) >= 2"}),
    "own-value": (PROPOSALS, {PICK: "self.wish"}),
    "last-report": (PROPOSALS, {PICK: "self.wish if m.accepted_ballot is None else m.accepted_value"}),
    "first-report": (PROPOSALS, {PICK: "next((v for b, v in self.reports.values() if b), self.wish)"}),
    "zero-is-nothing": (PROPOSALS, {PICK: f"{PICK} or self.wish"}),
    "promised-ballot": (PROPOSALS, {"(m.accepted_ballot, m.accepted_value)": "(m.ballot, m.accepted_value or 'x')"}),
    "keeps-its-value": (PROPOSALS, {PICK: f"vars(self).get('value', {PICK})"}),
    "picks-again": (BALLOTS, {PHASE_1: 'if self.phase != "idle" and m.ballot == self.ballot:'}),
    "counter-in-memory": (BALLOTS, {'durable = {"attempts": 0}': "attempts = 0"}),
    "resets-counter": (BALLOTS, {IDLE: f"{IDLE}; self.attempts = 0"}),
    "counts-down": (BALLOTS, {"[self.attempts, self.id]": "[self.attempts + 5 * (self.attempts == 1), self.id]"}),
    "never-stops": ("A decision ends the attempts", {**OTHER_TIMER, DECIDE: DECIDE}),
    "gives-up": (ANSWERED, {TIMER: f"if self.attempts < 20: {TIMER}"}),
    "no-name": (BALLOTS, {"[self.attempts, self.id]": "self.attempts"}),
    "name-first": (BALLOTS, {"[self.attempts, self.id]": "[self.id, self.attempts]"}),
    "decides-its-wish": (DECISIONS, {DECIDE: "self.decide(self.wish)"}),
    "first-vote": (DECISIONS, {"len(self.voters) >= self.quorum": "self.voters"}),
    "half-vote": (DECISIONS, {"len(self.voters) >= self.quorum": "2 * len(self.voters) >= len(self.acceptors)"}),
    "old-votes": (DECISIONS, {PHASE_2: 'if self.phase == "accept":'}),
    "copied-votes": (DECISIONS, {"self.voters.add(sender)": "self.voters.add(len(self.voters))"}),
    "keeps-votes": (DECISIONS, {"self.voters = set()": "pass", IDLE: f"{IDLE}; self.voters = set()"}),
    "same-ballot": (ANSWERED, {"self.attempts += 1": 'self.attempts += self.phase == "idle"'}),
    "all-promises": (ANSWERED, {"len(self.reports) >= self.quorum": "len(self.reports) == len(self.acceptors)"}),
    "all-votes": (ANSWERED, {"len(self.voters) >= self.quorum": "len(self.voters) > self.quorum"}),
    "no-timer": (ANSWERED, {TIMER: "pass"}),
    "one-retry": (ANSWERED, {TIMER: f"if self.attempts == 1: {TIMER}"}),
    "no-timer-in-phase-2": (ANSWERED, {'self.phase = "accept"': 'self.phase = "accept"; self.cancel_timer("propose")'}),
    "asks-two": (ANSWERED, {"acceptors:\n            self.send": "acceptors[:self.quorum]:\n            self.send"}),
    "never-decides": (ANSWERED, {DECIDE: "pass"}),
}
RIGHT = {
    "model": {},
    "other-timer": OTHER_TIMER,
    "backs-off": {TIMER: 'self.set_timer("propose", between=(100, 100 + 50 * self.attempts))'},
    "doubles-its-wait": {"(100, 200)": "(100, min(1000, 100 * 2**self.attempts))"},
    "waits-longest": {"between=(100, 200)": "after=1000"},
    "counts-in-tens": {"self.attempts += 1": "self.attempts += 10"},
    "only-those-that-promised": {
        "acceptors:\n                    self.send": "reports:\n                    self.send"
    },
    "repeats-accept": {
        PHASE_1: 'if self.phase != "idle" and m.ballot == self.ballot:',
        PICK: f"self.value if self.picked == self.ballot else {PICK}; self.picked = self.ballot",
        IDLE: f"{IDLE}; self.picked = None",
    },
    "adopts-as-wish": {f"self.value = {PICK}": f"self.wish = self.value = {PICK}"},
    "remembers-old-reports": {
        IDLE: f"{IDLE}; self.heard = []",
        PICK: "value_to_propose(self.heard, self.wish)",
        "self.reports[sender] =": "self.heard.append((m.accepted_ballot, m.accepted_value)); self.reports[sender] =",
    },
    "takes-our-names": {
        IDLE: f"{IDLE}; self.quorum = len(self.acceptors) // 2 + 1; self.chosen = self.promises = 'mine'",
    },
    "all-on-disk": {'{"attempts": 0}': '{"attempts": 0, "wish": None, "ballot": None, "value": None, "reports": {}}'},
    "timer-from-the-start": {
        IDLE: f"{IDLE}; {TIMER}",
        "self.attempts += 1": f"if self.wish is None: return {TIMER}\n        self.attempts += 1",
    },
    "tuples": {"Prepare(self.ballot)": "Prepare(tuple(self.ballot))"},
}
WRONG_PROPERTIES = {
    "across-ballots": {"((ballot, value), set())": "((0, value), set())"},
    "counter-only": {"((ballot, value), set())": "((ballot[0], value), set())"},
    "copies": {"set()).add(acceptor)": "[]).append(acceptor)"},
    "half": {"> acceptors": ">= acceptors"},
    "two-ballots": {"{value for": "{ballot for"},
    "two-is-a-majority": {"2 * len(names) > acceptors": "len(names) >= 2"},
    "latest-votes": {"in votes:": "in {vote[0]: vote for vote in votes}.values():"},
    "all": {"2 * len(names) > acceptors": "len(names) == acceptors"},
    "majority-of-voters": {"> acceptors": "> len({vote[0] for vote in votes})"},
    "exactly-two": {"len(chosen) > 1": "len(chosen) == 2"},
    "none-chosen": {"len(chosen) > 1": "len(chosen) != 1"},
}


@cache
def cell(name):
    return next(found.text for found in section("02-consensus").cells if found.name == name)


def answers(exercise="paxos-proposer", edits=None):
    """Return the names that the part's model answers define, after some edits to one of them."""
    text = cell(f"{exercise}-exercise")
    for old, new in (edits or {}).items():
        assert text.count(old) == 1, old
        text = text.replace(old, new)
    names = {"__name__": "__main__"}
    for earlier in ("setup", "value-exercise", "property-exercise", "acceptor-exercise"):
        exec(cell(f"paxos-{earlier}"), names)
    exec(text, names)
    return names


def run_of(design, name):
    case = next(case for case in CASES if case.name == name)
    proposer = answers(edits=WRONG[design][1])["MyProposer"]
    return play(own_paxos.system(proposer, case.nodes), *case.schedule, until=800)


@pytest.mark.slow
@pytest.mark.parametrize("design", WRONG)
def test_a_wrong_proposer_is_refused_and_its_run_is_told_truly(design):
    title, edits = WRONG[design]
    with pytest.raises(CheckFailed) as caught:
        exec(cell("paxos-proposer-check"), answers(edits=edits))
    failed = caught.value
    assert failed.verdict.title == title
    if title != ANSWERED:
        trace = simulate(failed.system, seed=failed.case.seed, schedule=failed.case.schedule, until=failed.case.until)
        sent = {m.type for m in trace.messages if m.sent_event == failed.verdict.event}
        assert sent & {"Prepare", "Accept", "ClientReply"}
    if design not in ("no-name", "name-first", "zero-is-nothing"):  # the claims know only proper ballots and texts
        run = play(failed.system, *failed.case.schedule, seed=failed.case.seed, until=min(failed.case.until, 600))
        assert false_claims(run, CLAIMS) == []


@pytest.mark.slow
@pytest.mark.parametrize("design", RIGHT)
def test_a_right_proposer_passes(design, capsys):
    check = cell("paxos-proposer-check").replace("range(2, 22, 2)", "range(2, 6, 2)")  # the build tries all seeds
    exec(check, answers(edits=RIGHT[design]))
    assert capsys.readouterr().out.startswith("paxos-proposer: right.")


def test_a_proposer_must_survive_a_reply_from_before_its_restart():
    with pytest.raises(CheckFailed) as caught:
        exec(cell("paxos-proposer-check"), answers(edits={PHASE_2: "if m.ballot == self.ballot:"}))
    assert caught.value.case.name == "late-restart"


def test_the_model_property_passes(capsys):
    exec(cell("paxos-property-check"), answers())
    assert capsys.readouterr().out.startswith("paxos-property: right.")


@pytest.mark.parametrize("design", WRONG_PROPERTIES)
def test_a_wrong_property_is_refused(design):
    with pytest.raises(CheckFailed):
        exec(cell("paxos-property-check"), answers("paxos-property", WRONG_PROPERTIES[design]))


@pytest.mark.parametrize("design", ["model", "takes-our-names", "tuples"])
def test_a_right_proposer_is_said_to_adopt_what_a2_reported(design):
    system = own_paxos.system(answers(edits=RIGHT[design])["MyProposer"])
    run = play(system, *steps_cases.SECOND_ASKS.schedule, until=500)
    assert "It wanted w, but a2 reported v with the highest ballot." in words(run)
    assert false_claims(run, CLAIMS) == []


def test_a_promise_for_an_old_ballot_is_neither_told_nor_drawn_as_a_second_promise():
    run = run_of("old-promises", "old-promise")
    proposal = next(m for m in run.trace.messages if m.type == "Accept").sent_event
    tallies = tallies_of(read(run.trace), {"p1": 2})
    counted = [tally.counted for event in tallies if event <= proposal for tally in tallies[event]]
    assert set(counted) == {(), ("a3",)}
    assert "It has only one promise, but proposes its own value." in words(run)


def test_a_broken_rule_is_traced_to_the_statement_that_sends():
    run = run_of("counter-in-memory", "restart")
    [verdict] = [verdict for verdict in check_trace(run.trace) if verdict.title == BALLOTS]
    [symptom] = safety_symptoms(record(run.system, seed=1, schedule=run.trace.schedule, until=100), verdict.event)
    assert {send.message for step in symptom.steps for send in step.sends} == {"Prepare(ballot=[1, 'p1'])"}


def test_a_stalled_request_is_followed_into_its_retries():
    run = run_of("same-ballot", "half")
    recording = record(run.system, seed=1, schedule=run.trace.schedule, until=800)
    [symptom] = stall_symptoms(recording)
    assert run.trace.events[symptom.event].time_us > 100_000
    assert "gets as far as the Prepare message" in symptom.sentence


@pytest.mark.parametrize(
    ("written", "note"),
    [
        ("MyProposer MyAcceptor one_value_chosen", "your proposer and your acceptor.\nThis lab checks your property"),
        ("MyProposer", "your proposer and the course's acceptor.\nThis lab checks the course's"),
        ("MyAcceptor", "the course's proposer and your acceptor.\nThis lab checks the course's"),
    ],
)
def test_the_lab_says_whose_code_runs_and_its_script_makes_the_same_run(written, note, capsys):
    names = answers()
    given = [names[name] if name in written else None for name in ("MyProposer", "MyAcceptor", "one_value_chosen")]
    system = own_paxos.yours(*given)
    assert note in capsys.readouterr().out
    exec(f"{system.imports}\ncopy = {system.code}", names)
    schedule = steps_cases.RESTARTED_ACCEPTOR.schedule
    trace, again = (simulate(made, seed=1, schedule=schedule, until=500) for made in (system, names["copy"]))
    assert [request["result"] for request in trace.history] == ["v", "v"]
    assert list(trace.events) == list(again.events)


def test_the_students_property_notices_an_acceptor_that_forgets():
    names = answers()
    forgetful = type("Forgetful", (names["MyAcceptor"],), {"durable": {}})
    system = own_paxos.yours(names["MyProposer"], forgetful, names["one_value_chosen"])
    trace = simulate(system, seed=1, schedule=steps_cases.RESTARTED_ACCEPTOR.schedule, until=500)
    assert [verdict.title for verdict in check_trace(trace) if verdict.status == "violated"] == ["Your property"]


@pytest.mark.parametrize("junk", [None, 7, "1.p1", [], [[1], "p1"], {"a": 1}])
def test_junk_in_a_message_is_a_mistake_and_no_crash(junk):
    edits = {"Accept(self.ballot, self.value)": f"Accept({junk!r}, {junk!r})"}
    run = play(own_paxos.system(answers(edits=edits)["MyProposer"]), at(10, "request", "v"), until=100)
    assert PROPOSALS in [verdict.title for verdict in check_trace(run.trace) if verdict.status == "violated"]


def test_without_a_majority_the_lab_blames_the_missing_acceptors_and_not_the_duel():
    crashes = [at(16, "crash", "a1"), at(16, "crash", "a3")]
    system = own_paxos.yours(answers()["MyProposer"], None, None)
    told = words(play(system, *steps_cases.RESTARTED_ACCEPTOR.schedule, *crashes, until=700))
    assert "All 3 acceptors are down, so p1 cannot reach a majority of the acceptors." in told
    assert "outbidding" not in told


def test_a_proposer_that_inherits_the_courses_is_told_to_restore_its_base_class():
    with pytest.raises(NodeError, match="MyProposer has the wrong base class"):
        own_paxos.system(answers(edits={"own_paxos.Proposer": "paxos.Proposer"})["MyProposer"])


def test_a_proposer_shows_its_own_attributes():
    trace = play(own_paxos.system(answers()["MyProposer"]), at(10, "request", "v"), until=200).trace
    shown = {name.removeprefix("self.") for name in trace.state_at(len(trace) - 1)["p1"] if name.startswith("self.")}
    assert shown == {"attempts", "ballot", "phase", "reports", "value", "voters", "wish"}


def test_the_code_tab_lists_no_bookkeeping_of_the_base_class():
    system = own_paxos.system(answers()["MyProposer"])
    recording = record(system, seed=1, schedule=[at(10, "request", "v")], until=200)
    executions = [execution for execution in recording.executions.values() if execution.node == "p1"]
    listed = {path[0] for execution in executions for path in execution.after}
    assert listed == {".attempts", ".ballot", ".phase", ".reports", ".value", ".voters", ".wish"}
