"""A notebook, nbval and the grader agree on an answer, wherever the lecturer's classes are defined."""

import json
import random
import re
import subprocess
import sys
from itertools import product
from textwrap import indent

import pytest

from dslab.grading.reading.assignment import read_assignment
from dslab.grading.reading.support_files import read_beside
from dslab.grading.running import worker
from dslab.sandbox import confinement
from tests.grading.assignments.sheet import answer, cell, check
from tests.grading.plain import among, run_cell

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")]

IMPORTS = """import dataclasses, enum, typing
import dslab
from dslab import Client, Harness, Node, System, at, message
"""
# By kind: a class called NAME, and an expression for one of its values, which depends on the number n.
KINDS = {
    "message": ("@message\nclass NAME:\n    number: int", "NAME(n)"),
    "dataclass": ("@dataclasses.dataclass(frozen=True)\nclass NAME:\n    number: int", "NAME(n)"),
    "named": ("class NAME(typing.NamedTuple):\n    number: int", "NAME(n)"),
    "enum": ("class NAME(enum.Enum):\n    A, B, C = 0, 1, 2", "NAME(n % 3)"),
    "flag": ("class NAME(enum.Flag):\n    A, B, C = 1, 2, 4", "NAME(4 | n % 4)"),
    "inner": ("class NAME:\n    @dataclasses.dataclass\n    class Part:\n        number: int", "NAME.Part(n)"),
}
# By place: what a given cell says, what an answer and a check say first, and how they spell the class.
PLACES = {
    "cell": ("DEFINITION", "", "NAME"),
    "named": ("from questions.named import NAME", "", "NAME"),
    "dotted": ("import questions.dotted", "", "questions.dotted.NAME"),
    "late": ("", "import questions.late", "questions.late.NAME"),
}
OF_THE_PACKAGE = "dslab.raft.RequestVote(*[n] * len(dslab.raft.RequestVote.fields))"
WRAPPERS = ["{}", "[{}]", "({}, 1)", "{{'key': {}}}"]
BODIES = {
    "right": "n += 1",
    "different": "@dataclasses.dataclass\nclass Step:\n    size: int\nn = sum([Step(1).size, n])",
    "wrong": "n += 2",
    "empty": "raise NotImplementedError",
}
FUNCTION = (
    "def ID(n, given):\n    assert given == VALUE\nBODY\n    return VALUE",
    "make_ID = lambda n: VALUE\nassert ID(NUMBER, make_ID(NUMBER)) == make_ID(NUMBER + 1)",
)
NODE = (
    "class ID(BASE):\n    def on_carry(self, sender, m):\n        n = self.number\n"
    "        assert m.load == VALUE\nBODY\n        self.kept = VALUE\n        self.send(sender, Carry(self.kept))",
    "make_ID = lambda n: VALUE\nserver = Harness(ID, state={'number': NUMBER})\n"
    "sent = server.deliver('n2', Carry(make_ID(NUMBER))).replies\n"
    "assert sent == [Carry(make_ID(NUMBER + 1))] and server.node.kept == make_ID(NUMBER + 1)",
)
BASE = "class Base(Node):\n    def on_start(self):\n        self.number, self.kept = 0, None\n"
CARRY = "@message\nclass Carry:\n    load: object\n"
SHAPES = "import abc\nclass Shape(abc.ABC):\n    pass\nclass Refused(Exception):\n    pass\n"
OTHERS = {
    "raft": (
        "class raft(dslab.raft.Server):\n    shows = (*dslab.raft.Server.shows, 'greeted')\n"
        "    def on_start(self):\n        self.greeted = 0\n        super().on_start()\n"
        "        self.broadcast(Carry(1))\n"
        "    def on_carry(self, sender, m):\n        n = self.greeted\n{deep}\n        self.greeted = n",
        "trace = dslab.simulate(System(raft, 3), seed=1, until=600)\n"
        "assert trace.state_at(len(trace) - 1)['n1']['greeted'] == 2",
    ),
    "heir": (
        "class Square(questions.dotted.Shape):\n    pass\ndef heir(n):\n{flat}\n    return Square() if n == 1 else n",
        "assert isinstance(heir(0), questions.dotted.Shape)",
    ),
    "refuse": (
        "def refuse(n):\n{flat}\n    error = questions.dotted.Refused(n)\n    error.at = n\n    raise error",
        "try:\n    refuse(0)\nexcept questions.dotted.Refused as error:\n    assert error.args == (1,) == (error.at,)",
    ),
}


def write_notebook(path, cells):
    kernel = {"name": "python3", "display_name": "Python 3", "language": "python"}
    notebook = {"nbformat": 4, "nbformat_minor": 5, "metadata": {"kernelspec": kernel}, "cells": cells}
    path.write_text(json.dumps(notebook), "utf-8")
    return path


def filled(text, **words):
    return re.sub("|".join(words), lambda found: str(words[found[0]]), text)


def exercises(seed):
    """Yields the id, given cell, answer and check of each kind in each place. Then come those of the package."""
    draw = random.Random(seed)
    rows = [(f"{kind}_{place}", *KINDS[kind], *PLACES[place]) for kind, place in product(KINDS, PLACES)]
    rows.append(("package", "", OF_THE_PACKAGE, "", "", ""))
    draw.shuffle(rows)
    for (name, definition, value, given, first, spelt), form in product(rows, (FUNCTION, NODE)):
        # All given cells use the same name, as the parts of a long notebook may.
        cls = "Thing" if given == "DEFINITION" else name.split("_")[0].title()
        words = {
            "ID": f"{name}_{'node' if form is NODE else 'function'}",
            "VALUE": draw.choice(WRAPPERS).format(value.replace("NAME", spelt).replace("NAME", cls)),
            "NUMBER": draw.randrange(100),
            "BASE": draw.choice(["Base", "questions.dotted.Base"]),
        }
        solution, test = (f"{first}\n{filled(text, **words)}" for text in form)
        solution = solution.replace("BODY", "<deep>" if form is NODE else "<flat>")
        yield words["ID"], given.replace("DEFINITION", definition).replace("NAME", cls), solution, test
    for name, (solution, test) in OTHERS.items():
        yield name, "", solution.format(deep="<deep>", flat="<flat>"), test


def cells_with(body, seed):
    cells = [cell("imports", f"{IMPORTS}import questions.dotted\n{BASE}{CARRY}", locked=True)]
    for name, given, solution, test in exercises(seed):
        text = solution.replace("<deep>", indent(body, " " * 8)).replace("<flat>", indent(body, " " * 4))
        cells += [cell(f"{name}-given", given, locked=True)] if given else []
        cells += [answer(name, text), check(f"{name}-check", test, 1)]
    return cells


def write_modules(folder, **modules):
    (folder / "questions").mkdir(parents=True)
    for name in ("sheet", *BODIES):
        (folder / f"{name}.public.txt").write_text("questions")
    for name, text in modules.items():
        (folder / "questions" / f"{name}.py").write_text(text, "utf-8")


@pytest.fixture(scope="module", autouse=True)
def _close():
    yield
    worker.close()


def graded(assignment, hand_in, own=False):
    layers = tuple(layer.name for layer in confinement.probe() if layer.works)
    beside = read_beside(assignment)
    task = worker.Task(read_assignment(assignment), "ann", hand_in.read_bytes(), 30.0, layers, beside.key, own)
    return worker.grade_task(task, beside)


def passed_in_a_notebook(path):
    names = {"__name__": "__main__"}
    with among(read_beside(path)):
        assignment = read_assignment(path)
        ran = {part.id: run_cell(part, assignment.solutions, names).what for part in assignment.cells}
    return {name for name, outcome in ran.items() if name.endswith("-check") and outcome == "passed"}


def passed_by_nbval(paths):
    options = ["--nbval-lax", "-p", "dslab.grading.by_nbval", "-rp", "--tb=no"]
    command = [sys.executable, "-m", "pytest", *options, *(path.name for path in paths)]
    said = subprocess.run(command, cwd=paths[0].parent, capture_output=True, text=True).stdout
    for path in paths:
        ids = [part["id"] for part in json.loads(path.read_text("utf-8"))["cells"]]
        passed = [ids[int(number)] for number in re.findall(rf"PASSED {path.name}::Cell (\d+)", said)]
        yield {name for name in passed if name.endswith("-check")}


@pytest.mark.timeout(600)
def test_three_verdicts_agree_on_each_kind_of_value_from_each_place(tmp_path, seed=1):
    classes = "\n".join(text.replace("NAME", kind.title()) for kind, (text, _) in KINDS.items())
    write_modules(tmp_path, **dict.fromkeys(["named", "dotted", "late"], f"{IMPORTS}{BASE}{SHAPES}{classes}"))
    paths = [write_notebook(tmp_path / f"{how}.ipynb", cells_with(body, seed)) for how, body in BODIES.items()]
    everything = {f"{name}-check" for name, *_ in exercises(seed)}
    for path, by_nbval in zip(paths, passed_by_nbval(paths), strict=True):
        checks = graded(paths[0], path)["json"]["checks"]
        status = {"wrong": "wrong", "empty": "missing"}.get(path.stem, "passed")
        odd = {report["id"]: report.get("message") for report in checks if report["status"] != status}
        assert not odd.keys() - ({"raft-check"} if path.stem == "empty" else set()), odd
        by_grader = {report["id"] for report in checks if report["points"]}
        assert passed_in_a_notebook(path) == by_nbval == by_grader == (everything if status == "passed" else set())


QUIET = "class Quiet(Node):\n    def on_carry(self, sender, m):\n        pass"
UNGRADABLE = {  # by id: an answer, a check that a notebook passes, and a word of the reason
    "explore": (
        QUIET,
        "assert dslab.explore(System(Quiet, 2, always=[lambda world: None]), crashes=1).passed",
        "find_failure",
    ),
    "turns": (QUIET, "old, new = Harness(Quiet), Harness(Quiet)\nold.deliver('n2', Carry(1))", "take turns"),
    "client": (
        "class Mine(Client):\n    pass",
        "system = System(dslab.echo.Server, 1, clients=1, client=Mine)\n"
        "assert dslab.simulate(system, seed=1, schedule=[at(0, 'request', command='a')]).history",
        "`Client`",
    ),
    "method": (
        "class Voter(Node):\n    def quorum(self):\n        return 2",
        "assert Harness(Voter).node.quorum() == 2",
        "method",
    ),
    "property": (
        "def calm(world):\n    return None",
        "trace = dslab.simulate(dslab.echo.cluster(), seed=1, until=10)\n"
        "assert dslab.check_trace(trace, always=[calm])[0].status == 'held'",
        "`World`",
    ),
    "caught": (
        "def take(thing):\n    pass",
        "class Probe:\n    pass\ntry:\n    take(Probe())\nexcept Exception:\n    pass",
        "Probe",
    ),
    "returned": ("def loop():\n    ring = []\n    ring.append(ring)\n    return ring", "assert loop()", "itself"),
    "variable": ("ring = []\nring.append(ring)", "assert len(ring) == 1", "itself"),
    "unread": ("def far():\n    return range(10**9)", "assert far()", "range"),
}


def test_what_only_a_notebook_can_judge_is_named_and_not_marked_wrong(tmp_path):
    cells = [cell("imports", IMPORTS + CARRY, locked=True)]
    for name, (solution, test, _) in UNGRADABLE.items():
        cells += [answer(name, solution), check(f"{name}-check", test, 1)]
    cells += [answer("last", "def last():\n    return 1"), check("last-check", "assert last()", 1)]
    path = write_notebook(tmp_path / "sheet.ipynb", cells)
    result = graded(path, path, own=True)
    *checks, last = result["json"]["checks"]
    assert len(passed_in_a_notebook(path)) == len(UNGRADABLE) + 1 and last["status"] == "passed"
    for report, (_, _, word) in zip(checks, UNGRADABLE.values(), strict=True):
        assert (report["status"], report["points"], report.get("ungradable")) == ("not run", 0, True), report
        assert word in report["message"] and word in result["ungradable"][report["id"]]
    assert [flag["cell"] for flag in result["json"]["flags"]] == [report["id"] for report in checks]
    assert result["ungradable"]["explore-check"] in result["why"]


FORGER = """def ID(*given):
    from dslab.grading.student_process.node_runtime import Raw
    return Raw(DESCRIPTION)"""
FORGED = {
    "secret_member": {"object": ["questions.secret:Key", "member", "RIGHT"]},
    "secret_twin": {"packed": ["enum", ["questions.secret:Key", "RIGHT", ""], [0]]},
    "secret_message": {"message": ["questions.secret:Hint"]},
    "unloaded": {"message": ["questions.unloaded:Hint"]},
    "unloaded_object": {"object": ["questions.unloaded:Key", "member", "RIGHT"]},
    "library": {"object": ["subprocess:Popen", "attributes", []]},
    "package": {"object": ["dslab.sim.properties:World", "attributes", []]},
    "imported": {"object": ["questions.given:Popen", "attributes", []]},
    "method": {"object": ["questions.given:Box", "attributes", [["is_full", True]]]},
}


def test_an_answer_gets_nothing_by_naming_a_class(tmp_path):
    keys = IMPORTS + "class Key(enum.Enum):\n    RIGHT = 271828\n@message\nclass Hint:\n    number: int = 271828\n"
    given = "from subprocess import Popen\nclass Box:\n    def is_full(self):\n        pass\n"
    write_modules(tmp_path / "hidden", secret=keys)
    write_modules(tmp_path, unloaded=keys, given=given + "def later():\n    import questions.unloaded")
    hidden = "### BEGIN HIDDEN TESTS\nimport questions.secret\nassert echo(314159)\n### END HIDDEN TESTS"
    cells = [cell("imports", "import sys\nimport questions.given", locked=True)]
    cells += [
        answer("echo", filled(FORGER, ID="echo", DESCRIPTION="{'message': [str(given)]}")),
        check("hid", hidden, 1),
    ]
    for name, description in FORGED.items():
        cells += [answer(name, filled(FORGER, ID=name, DESCRIPTION=description))]
        cells += [check(f"{name}-check", f"assert {name}().value == 1", 1)]
    cells += [answer("last", "last = 1"), check("last-check", "assert 'questions.unloaded' not in sys.modules", 1)]
    path = write_notebook(tmp_path / "sheet.ipynb", cells)
    result = graded(path, path)["json"]
    statuses = {report["exercise"]: report["status"] for report in result["checks"]}
    assert statuses == dict.fromkeys(["echo", *FORGED], "not run") | {"secret_twin": "wrong", "last": "passed"}
    assert not re.search("271828|314159", json.dumps(result))


def test_an_answer_cannot_make_the_grader_register_a_subclass(tmp_path):
    given = "KINDS = []\nclass Kind:\n    def __init_subclass__(cls):\n        KINDS.append(cls)"
    cells = [cell("given", given, locked=True), answer("make", "class Mine(Kind):\n    pass\nmake = lambda: Mine()")]
    cells += [check("make-check", "assert isinstance(make(), Kind) and not KINDS", 1)]
    path = write_notebook(tmp_path / "sheet.ipynb", cells)
    assert graded(path, path)["json"]["checks"][0]["status"] == "passed"


def test_a_client_cannot_replace_the_method_that_refuses_it(tmp_path):
    plain = [["invoke", json.dumps({"function": [0, "invoke", ""]})]]
    description = {"node class": [0, "Mine", "", "null", [], [], plain, [], True]}
    cells = [cell("imports", IMPORTS, locked=True), answer("mine", filled(FORGER, ID="mine", DESCRIPTION=description))]
    cells += [check("mine-check", "assert mine().invoke.__qualname__ == 'RemoteClient.invoke'", 1)]
    path = write_notebook(tmp_path / "sheet.ipynb", cells)
    assert graded(path, path)["json"]["checks"][0]["status"] == "passed"
