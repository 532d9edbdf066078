"""The exercises of part 2.1 refuse wrong designs for the right reason, and pass unusual right ones."""

from functools import cache

import pytest

from dslab import CheckFailed, at, check_trace, simulate, verify
from dslab.lessons.own_code import ring as own_ring
from dslab.protocols.ring import Elected, Election
from tests.places import ROOT
from tests.truth.attested import false_claims, play
from tests.truth.test_raft import claims

WIN = "            self.set_leader(self.id)\n"
ANNOUNCE = "self.send(self.successor, announcement)"
IS_HIGHER = "elif m.number > self.number:"
PASS_HIGHER = "self.send_number(m.number)"
IS_UNMARKED = "elif not self.marked:"
IS_OTHER = "if m.leader != self.id:"
FOLLOW = "self.set_leader(m.leader)"
RELAY = "self.send(self.successor, m)"
SET_UP = "self.marked = False"

# Each design has its edits of the model answer. A wrong one also has a phrase of its report.
WRONG = {
    "nobody starts": ({"if self.is_starter:": "if False:"}, "no leader is set at n1, n2, n3 and n4"),
    "all start": ({"if self.is_starter:": "if True:"}, "is not a starter"),
    "drops lower numbers": ({IS_UNMARKED: "elif False:"}, "no message is left"),
    "passes lower numbers": ({IS_HIGHER: "elif True:"}, "passes on Election(number=7)"),
    "lowest wins": ({IS_HIGHER: "elif m.number < self.number:"}, "although its own number is 25"),
    "compares text": ({IS_HIGHER: "elif str(m.number) > str(self.number):"}, "although its own number is"),
    "sends only once": ({IS_HIGHER: "elif m.number > self.number and not self.marked:"}, "no message is left"),
    "never marked": ({"self.marked = True": "pass"}, "already sent a number"),
    "starter is unmarked": ({"self.marked = True": "self.marked = number != self.number"}, "already sent a number"),
    "relay is unmarked": ({PASS_HIGHER: RELAY}, "already sent a number"),
    "beats its neighbour": ({"m.number == self.number": "m.number <= self.number"}, "before its 25 has come back"),
    "does not announce": ({ANNOUNCE: "pass"}, "no leader is set at n1, n3 and n4"),
    "winner sets no leader": ({WIN: ""}, "no leader is set at n2"),
    "broadcasts": ({ANNOUNCE: "self.broadcast(announcement)"}, "not to its successor"),
    "replies to the sender": ({RELAY: "self.send(sender, m)"}, "not to its successor"),
    "swaps the fields": ({"Elected(self.number, self.id)": "Elected(self.id, self.number)"}, "neither"),
    "announces the sender": ({"Elected(self.number, self.id)": "Elected(self.number, sender)"}, "neither"),
    "follows the sender": ({FOLLOW: "self.set_leader(sender)"}, "follows 'n3' without"),
    "follows a number": ({FOLLOW: "self.set_leader(m.number)"}, "follows 40 without"),
    "follows a list": ({FOLLOW: "self.set_leader([m.leader])"}, "follows ['n2'] without"),
    "keeps the announcement": ({RELAY: "pass"}, "no leader is set at n1 and n4"),
    "announces itself too": ({RELAY: "self.send(self.successor, Elected(self.number, self.id))"}, "announces itself"),
    "announcement circles": ({IS_OTHER: "if True:"}, "when its announcement comes back"),
    "number circles": ({IS_HIGHER: "if m.number >= self.number:"}, "round the ring again"),
    "elects forever": ({RELAY: f"{RELAY}\n        else:\n            self.send_number(self.number)"}, "comes back"),
    "doubles everything": ({RELAY: f"{RELAY}; {RELAY}", PASS_HIGHER: f"{PASS_HIGHER}; {PASS_HIGHER}"}, "more than 50"),
    "floods": ({PASS_HIGHER: f"{PASS_HIGHER}; self.send_number(self.number)"}, "already sent a number"),
    "late number unseats": ({IS_UNMARKED: "elif self.marked: self.set_leader(None)\n        else:"}, "set at n1."),
    "waits for a timer": ({SET_UP: f"{SET_UP}; self.set_timer('wait', 40)"}, "without timers"),
    "sends a list": ({"Election(number)": "Election([number])"}, "neither"),
}
RIGHT = {
    "model": {},
    "clears the mark as in the notes": {FOLLOW: f"{FOLLOW}; {SET_UP}", RELAY: f"{RELAY}\n        {SET_UP}"},
    "clears the mark on winning": {WIN: f"{WIN}            {SET_UP}\n"},
    "leads once announced": {WIN: "", IS_OTHER: f"{FOLLOW}\n        {IS_OTHER}"},
    "spares the last message": {RELAY: f"if m.leader != self.successor: {RELAY}"},
    "passes only new maxima": {
        SET_UP: f"{SET_UP}; self.seen = {{0}}",
        PASS_HIGHER: f"if m.number > max(self.seen): self.seen.add(m.number); {PASS_HIGHER}",
    },
    "joins before passing on": {PASS_HIGHER: f"self.marked or self.send_number(self.number); {PASS_HIGHER}"},
    "announces twice": {ANNOUNCE: f"{ANNOUNCE}; {ANNOUNCE}"},
    "has its own role and leader": {
        SET_UP: f"{SET_UP}; self.role = self.leader = self.sent = [1]; self.set_leader(None)"
    },
}


@cache
def model(exercise):
    lesson = (ROOT / "notebooks/source/02_consensus/elections/lesson.py").read_text(encoding="utf-8")
    [cell] = [cell for cell in lesson.split("\n# %% ") if cell.startswith(f'name="{exercise}-exercise"')]
    return cell.partition("\n")[2]


def defined(exercise, name, edits):
    text = model(exercise)
    for old, new in edits.items():
        assert text.count(old) == 1, old
        text = text.replace(old, new)
    names = {"__name__": "__main__", "own_ring": own_ring, "Election": Election, "Elected": Elected}
    exec(text, names)
    return names[name]


def server(edits):
    return defined("ring-server", "RingServer", edits)


def check(answer):
    return verify(
        "ring-server", answer, own_ring.checked, cases=own_ring.CASES, seeds=range(1, 7), faults=("slow", "pause")
    )


def own_property(edits):
    return defined("ring-property", "one_leader", edits)


@pytest.mark.parametrize("design", WRONG)
def test_a_wrong_server_is_refused_for_its_mistake(design):
    edits, phrase = WRONG[design]
    with pytest.raises(CheckFailed) as failed:
        check(server(edits))
    assert phrase in " ".join(str(failed.value).split())


@pytest.mark.parametrize("design", RIGHT)
def test_a_right_server_passes(design, capsys):
    check(server(RIGHT[design]))
    assert "ring-server: right" in capsys.readouterr().out


def test_a_failure_is_the_step_that_sends_the_wrong_message():
    with pytest.raises(CheckFailed) as failed:
        check(server(WRONG["passes lower numbers"][0]))
    case = failed.value.case
    trace = simulate(failed.value.system, seed=case.seed, schedule=case.schedule, until=case.until)
    assert failed.value.verdict.event == trace.messages[1].sent_event


@pytest.mark.parametrize(
    "edits",
    [
        {"leaders.discard(server)": "pass"},
        {"leaders.discard(server)": "leaders.clear()"},
        {"else:": "elif role == 'follower':"},
        {"else:": "elif role != 'crashed':"},
        {"else:": "elif role != 'candidate':"},
        {"leaders.add(server)": "leaders.add(server + '!' * (server in leaders))"},
        {"len(leaders) > 1": "len(leaders) > 2"},
        {"len(leaders) > 1": "len(leaders) != 1"},
        {"len(leaders) > 1": "len(leaders) > 1 and (server, role) == changes[-1]"},
        {"leaders = set()": "leaders = set(changes[0][:0])"},
    ],
)
def test_a_wrong_property_is_refused(edits):
    with pytest.raises(CheckFailed):
        own_ring.PROPERTY.judge(own_property(edits))


def test_the_lab_checks_a_property_that_has_passed_and_its_script_does_too():
    hasty = server(WRONG["beats its neighbour"][0])
    one_leader = own_property({})
    system = own_ring.system(hasty, one_leader)
    names = {"RingServer": hasty, "one_leader": one_leader}
    exec(system.import_lines, names)
    for made in system, eval(system.code, names):
        verdicts = {verdict.title: verdict for verdict in check_trace(simulate(made, seed=1, until=50))}
        assert verdicts["Your property"].violation.text == "['n2', 'n4'] are leaders at the same time"


@pytest.mark.parametrize("design", RIGHT)
def test_no_fault_in_the_lab_makes_a_right_server_violate_a_property(design):
    system = own_ring.system(server(RIGHT[design]), own_property({}))
    for ms in 5, 25, 55, 105:
        restart = [at(ms, "crash", node="n2"), at(ms + 10, "restart", node="n2")]
        split = [at(ms, "partition", groups=[["n4"]]), at(ms + 20, "heal")]
        copies = [at(ms, "link", source="*", target="*", duplicate=0.2)]
        for schedule in restart, split, copies:
            assert check_trace(simulate(system, seed=1, schedule=schedule, until=300), system.always)


@pytest.mark.slow
def test_the_lab_says_nothing_false_of_any_design():
    designs = [*RIGHT.values(), *(edits for edits, _ in WRONG.values())]
    for edits in designs:
        system = own_ring.system(server(edits))
        for schedule in [], [at(15, "crash", node="n4")], [at(65, "partition", groups=[["n2"]])]:
            assert false_claims(play(system, *schedule, until=120), claims) == [], edits
