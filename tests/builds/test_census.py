"""The census finds the holes that are planted in a check, and demands a reason for each."""

import sys
import tomllib

import pytest

from dslab.authoring.course import sources_in
from dslab.authoring.source import read_source
from dslab.check.grading_mode import GRADING, HIDDEN_CHECK
from dslab.marks.assignment import Cell
from tests.builds.census import REASONS, REFUSED, TOLERATED, UNPROVOKED, problems, survey
from tests.builds.defects import DEFECTS, idle_answers
from tests.builds.survivors import all_exercises

forks = pytest.mark.skipif(sys.platform != "linux", reason="the census forks")

STORE = """
from dslab import ClientReply, Node, System, at, simulate

class Store(Node):
    durable = {"value": None}

    def on_client_request(self, sender, m):
        if "=" in m.command:
            self.value = m.command[2:]
        self.send(sender, ClientReply(m.number, True, self.value))
"""
STUB = STORE.partition('        if "="')[0] + "        raise NotImplementedError"
RUN = """
schedule = [at(0, "request", command="x=1"), {}, at(400, "request", command="x", client="c2")]
history = simulate(System(Store, nodes=1, clients=2), seed=1, schedule=schedule, until=2_000).history
"""
REBOOT = 'at(200, "crash", node="n1"), at(300, "restart", node="n1")'
DEMAND = 'assert [operation["result"] for operation in history] == ["1", "1"]'
STUCK = {"stuck after a fault", "stuck after a crash", "stuck after its restart"}


@pytest.fixture
def passes(monkeypatch):
    """Returns a function that surveys one check of the store, and returns the tolerated and the unprovoked defects."""
    monkeypatch.setattr("gc.freeze", lambda: None)

    def find(check):
        cells = [Cell("store", "answer", STUB, "store"), Cell("check", "check", check, "store")]
        verdicts = survey(cells, STORE, {"__name__": "__main__"})
        return [{name for name in DEFECTS if verdicts["check", name] == how} for how in (TOLERATED, UNPROVOKED)]

    return find


@forks
@pytest.mark.slow
@pytest.mark.parametrize(
    ("check", "tolerated", "unprovoked"),
    [
        (RUN.format(REBOOT) + DEMAND, set(), {"one server"}),
        (RUN.format("*[]") + DEMAND, set(), {"one server", *STUCK}),
        (RUN.format(REBOOT), DEFECTS.keys() - {"one server"}, {"one server"}),
        (RUN.format(REBOOT) + 'assert history[0]["result"]', {"one client", *STUCK}, {"one server"}),
        (RUN.format(REBOOT) + 'assert history[1]["completed_us"]', {"constant", "read-only"}, {"one server"}),
        (
            RUN.format(REBOOT).replace("x=1", "x") + 'assert history[1]["completed_us"]',
            {"constant"},
            {"one server", "read-only"},
        ),
        ("pass", set(), set(DEFECTS)),
    ],
    ids=["sound", "no fault", "no demand", "only the write", "only the read", "no write", "no run"],
)
def test_each_hole_in_a_check_lets_its_defects_through(passes, check, tolerated, unprovoked):
    assert passes(check) == [tolerated, unprovoked]


@forks
def test_a_check_that_refuses_everything_stops_the_census(passes):
    with pytest.raises(SystemExit, match="refuses the model answer"):
        passes("assert False")


@forks
def test_an_answer_that_does_not_load_stops_the_census(passes, monkeypatch):
    monkeypatch.setattr("tests.builds.census.idle_answers", lambda stub, model: {"misspelt": "class Store(Nod): pass"})
    with pytest.raises(SystemExit, match=r"'misspelt'.*NameError"):
        passes("pass")


@forks
@pytest.mark.slow
def test_a_shipped_check_without_its_cases_is_reported(monkeypatch):
    from dslab.protocols.swim import steps

    monkeypatch.setenv(GRADING, "1")
    monkeypatch.setenv(HIDDEN_CHECK, "1")
    monkeypatch.setattr("gc.freeze", lambda: None)
    crashes = ("helper-crash", "first-unanswered")  # in which a server must go on helping after another has crashed
    monkeypatch.setattr(steps, "CASES", [case for case in steps.CASES if case.name not in crashes])
    [verdicts] = [survey(*exercise) for exercise in all_exercises(["ask-helpers"])]
    [problem] = problems("ask-helpers", verdicts, tomllib.loads(REASONS.read_text("utf-8"))["ask-helpers"])
    assert tomllib.loads(problem) == {
        "ask-helpers": [{"checks": ["ask-helpers-check"], "tolerated": ["stuck after a crash"], "reason": ""}]
    }


@pytest.mark.slow
def test_only_exercises_with_a_real_service_are_left_out():
    answers = [cell for path in sources_in() for cell in read_source(path).cells if cell.is_code("exercise")]
    found = [cells[0].exercise for cells, _, _ in all_exercises()]
    assert found == [cell.exercise for cell in answers if cell.keys.get("service") in (None, "sockets")]


def test_constants_ignore_the_input_and_one_has_the_right_type():
    results = {}
    for label, text in idle_answers(
        "def add(a, b):\n    raise NotImplementedError", "def add(a, b):\n    return a + b"
    ).items():
        exec(text, names := {})
        results[label] = names["add"](2, 3), names["add"](10, 20)
    assert results["returns 0"] == (0, 0) and results["returns its last argument"] == (3, 20)
    assert results["left blank"] == (None, None) and results["repeats its first result"] == (5, 5)


@pytest.mark.parametrize(
    ("verdict", "entry", "fails"),
    [
        (TOLERATED, {}, True),
        (UNPROVOKED, {}, True),
        (REFUSED, {}, False),
        (TOLERATED, {TOLERATED: ["deaf"]}, False),
        (UNPROVOKED, {UNPROVOKED: ["deaf"]}, False),
        (TOLERATED, {TOLERATED: ["deaf"], "reason": " "}, True),
        (TOLERATED, {TOLERATED: ["deaf"], "checks": ["another"]}, True),
        (TOLERATED, {UNPROVOKED: ["deaf"]}, True),
        (REFUSED, {TOLERATED: ["deaf"]}, True),
    ],
)
def test_passes_and_reasons_must_match(verdict, entry, fails):
    entries = [{"checks": ["check"], "reason": "It only sends.", **entry}]
    assert bool(problems("exercise", {("check", "deaf"): verdict}, entries)) == fails
