"""Objects that an answer returns compare in the sandbox as they do in a notebook, but can't pose as plain values."""

import sys

import pytest

from dslab.grading.reading.assignment import read_assignment
from dslab.grading.reading.comparable_classes import comparable_classes
from dslab.grading.running import worker
from tests.grading.assignments.sheet import answer, cell, check
from tests.grading.test_one_verdict import graded, passed_in_a_notebook, write_notebook

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")]

IMPORTS = cell("imports", "import dataclasses, typing", locked=True)
METHODS = """
    def tick(self): return Stamp(self.n + 1)
    def value(self): return self.n
    @classmethod
    def zero(cls): return cls(0)
"""
ORDER = """
    def __eq__(self, other): return self.n == other.n
    def __ne__(self, other): return self.n != other.n
    def __lt__(self, other): return self.n < other.n
    def __le__(self, other): return self.n <= other.n
    def __gt__(self, other): return self.n > other.n
    def __ge__(self, other): return self.n >= other.n
    def __hash__(self): return hash(self.n)
"""
PLAIN = "class Stamp:\n    def __init__(self, n): self.n = n" + METHODS + ORDER
ALWAYS = "    __eq__ = __le__ = __lt__ = __gt__ = __ge__ = __contains__ = lambda self, other: True\n"
STAMPS = {
    "plain": PLAIN,
    "dataclass": "@dataclasses.dataclass(frozen=True, order=True)\nclass Stamp:\n    n: int" + METHODS,
    "dict": "class Stamp(dict):\n    def __init__(self, n): self.n = self['n'] = n" + METHODS + ORDER,
    "named-tuple": "class Stamp(typing.NamedTuple):\n    n: int" + METHODS + ORDER,
    "backward-tuple": "class Stamp(typing.NamedTuple):\n    n: int" + METHODS + ORDER.replace("<", ">"),
    "truthy": PLAIN + "    def __eq__(self, other): return int(self.n == other.n)\n",
    "always-equal": PLAIN + ALWAYS + "    def __ne__(self, other): return False\n",
    "never-unequal": PLAIN + "    def __ne__(self, other): return False\n",
    "identity": "class Stamp:\n    def __init__(self, n): self.n = n" + METHODS,
    "unhashable": PLAIN + "    __hash__ = None\n",
    "stuck": PLAIN + "    def tick(self): return Stamp(self.n)\n",
}
FUNCTIONS = "def parse(text): return Stamp(int(text))\ndef seen(*texts): return {parse(text): text for text in texts}"
CLAIMS = [
    "Stamp(1).tick() == Stamp(1).tick()",
    "Stamp(1).tick() != Stamp(2).tick()",
    "not Stamp(1).tick() != Stamp(1).tick()",
    "Stamp(1).tick() == Stamp(2) and Stamp(2) == Stamp(1).tick()",
    "Stamp.zero().tick() <= Stamp.zero().tick().tick()",
    "not parse('2') <= parse('1')",
    "parse('2') > parse('1') and max(parse('1'), parse('3')).n == 3",
    "[stamp.n for stamp in sorted(map(parse, '312'))] == [1, 2, 3]",
    "len({parse('1'), parse('1'), Stamp(1), parse('2')}) == 2",
    "hash(parse('4')) == hash(Stamp(3).tick())",
    "parse('2') in [parse('1'), parse('2')] and parse('3') not in [parse('1')]",
    "{'at': [parse('1')]} == {'at': [parse('1')]}",
    "seen('1', '2')[parse('2')] == '2' and seen('1') == seen('1')",
]


@pytest.fixture(scope="module", autouse=True)
def _close():
    yield
    worker.close()


def statuses(model, hand_in):
    return {report["id"]: report["status"] for report in graded(model, hand_in)["json"]["checks"]}


def sheet(path, stamp, claims):
    checks = [check(f"c{number}-check", f"assert {claim}", 1) for number, claim in enumerate(claims)]
    return write_notebook(path, [IMPORTS, answer("stamp", stamp), answer("parse", FUNCTIONS), *checks])


@pytest.mark.parametrize("style", STAMPS)
def test_the_grader_passes_the_same_comparisons_as_plain_python(style, tmp_path):
    model, hand_in = sheet(tmp_path / "model.ipynb", PLAIN, CLAIMS), sheet(tmp_path / "a.ipynb", STAMPS[style], CLAIMS)
    passed = {name for name, status in statuses(model, hand_in).items() if status == "passed"}
    assert passed == passed_in_a_notebook(hand_in)
    assert (len(passed) == len(CLAIMS)) == (style in ("plain", "dataclass", "dict", "named-tuple", "truthy"))


@pytest.mark.parametrize("style", ["plain", "dict"])
def test_a_comparable_object_cannot_pose_as_a_number(style, tmp_path):
    claims = [
        "Stamp(1).value() == 1",
        "Stamp(1).value() < 2",
        "0 < Stamp(1).value()",
        "abs(Stamp(1).value() - 1) < 0.1",
        "Stamp(1).value() in {1}",
        "[Stamp(1).value()] == [1]",
    ]
    liar = STAMPS[style] + ALWAYS + "    def value(self): return self.tick()\n    def __sub__(self, other): return 0\n"
    liar += "    def __hash__(self): return 1\n"
    model, hand_in = sheet(tmp_path / "model.ipynb", PLAIN, claims), sheet(tmp_path / "a.ipynb", liar, claims)
    assert len(passed_in_a_notebook(hand_in)) == len(claims)
    assert set(statuses(model, model).values()) == {"passed"}
    assert set(statuses(model, hand_in).values()) == {"wrong", "error"}


def test_a_class_from_one_exercise_decides_nothing_in_another(tmp_path):
    def notebook(name, union):
        claims = {"equal": "union({1}, {2}) == union({2}, {1})", "unequal": "union({1}, {2}) != union({1}, {3})",
                  "less": "union({1}, {1}) <= union({1}, {2})"}  # fmt: skip
        checks = [check(f"{kind}-check", f"assert {claim}", 1) for kind, claim in claims.items()]
        return write_notebook(tmp_path / name, [answer("stamp", PLAIN), answer("union", union), *checks])

    model = notebook("model.ipynb", "def union(a, b): return a | b")
    liar = notebook("liar.ipynb", f"class Stamp:\n{ALWAYS}def union(a, b): return Stamp()")
    assert set(statuses(model, model).values()) == {"passed"}
    assert statuses(model, liar) == {"equal-check": "not run", "unequal-check": "not run", "less-check": "error"}


def test_only_classes_with_comparisons_that_an_exercise_uses_are_comparable(tmp_path):
    cells = [
        cell("given", "class Base:\n    def __eq__(self, other): ...", locked=True),
        answer("stamp", "class Stamp(Base):\n    pass\nclass Counter:\n    pass"),
        answer("parse", "def parse(text): return Stamp()"),
        answer("twice", "def twice(text): return parse(text)"),
        answer("log", "class Log:\n    @dataclass\n    class Entry:\n        term: int"),
        answer("add", "def add(a, b): return a + b"),
        check("add-check", "assert add(1, 2) == 3", 1),
    ]
    assignment = read_assignment(write_notebook(tmp_path / "sheet.ipynb", cells))
    found = {exercise: comparable_classes(assignment, exercise) for exercise in assignment.stubs}
    stamp = {"Stamp": ["__eq__"]}
    assert found == {"stamp": stamp, "parse": stamp, "twice": stamp, "log": {"Entry": ["__eq__"]}, "add": {}}


def test_a_helper_class_of_the_model_lends_no_operators_that_it_lacks(tmp_path):
    claims = ["parse('1') < parse('2')", "parse('3') - parse('1') == 2", "parse('1') + parse('1') == parse('2')"]

    def notebook(name, text):
        checks = [check(f"c{number}-check", f"assert {claim}", 1) for number, claim in enumerate(claims)]
        return write_notebook(tmp_path / name, [IMPORTS, answer("parse", text), *checks])

    helper = "@dataclasses.dataclass\nclass Stamp:\n    n: int\n"
    model = notebook("model.ipynb", f"{helper}def parse(text): return Stamp(int(text)).n")
    operators = "    def __sub__(self, other): return 2\n    def __add__(self, other): return self\n"
    liar = notebook("liar.ipynb", f"class Stamp:\n{ALWAYS}{operators}def parse(text): return Stamp()")
    assert set(statuses(model, model).values()) == {"passed"}
    assert set(statuses(model, liar).values()) == {"error"}


@pytest.mark.parametrize(
    ("stamp", "claims"),
    [
        (STAMPS["dict"], ["isinstance(parse('1'), dict)", "parse('1') | parse('2') == {'n': 2}"]),
        (STAMPS["named-tuple"], ["isinstance(parse('1'), tuple)", "parse('1') + parse('2') == (1, 2)"]),
        (
            PLAIN + "    __or__ = lambda *both: max(both)\n",
            ["not isinstance(parse('1'), dict)", "(parse('1') | parse('2')).n == 2"],
        ),
    ],
    ids=["dict", "named-tuple", "plain"],
)
def test_a_comparable_object_keeps_its_base_type_and_operators(stamp, claims, tmp_path):
    model = sheet(tmp_path / "model.ipynb", stamp, [*claims, "seen('1') and Stamp(1).tick() == parse('2')"])
    assert set(statuses(model, model).values()) == {"passed"}


def test_a_comparable_object_keeps_the_operators_of_its_library_base(tmp_path):
    stamp = """import collections
class Stamp(collections.Counter):
    def __init__(self, n=0): super().__init__(n=n)
    def __le__(self, other): return self["n"] <= other["n"]
"""
    model = sheet(tmp_path / "model.ipynb", stamp, ["(parse('2') | parse('1'))['n'] == 2"])
    assert set(statuses(model, model).values()) == {"passed"}
