"""Each of the four proofs fails when it should.

Here cells run in this process: that nbval's outcomes are read rightly is tests/grading/test_grade.py's matter,
and tests/authoring/test_build.py proves a source with everything real.
"""

from __future__ import annotations

import os
import sys
from pathlib import Path
from types import ModuleType

import nbformat
import pytest

from dslab.authoring import cli
from dslab.authoring.cells import BuildError
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.proofs import leaks, prove, unkind_checks
from dslab.authoring.source import parse_source
from dslab.grading.reading.support_files import Beside
from dslab.grading.running.outcome import Outcome, Ran

PATH = Path("01_small_sum.py")
KIND = "sum-add is not answered yet"


def handout(source):
    """The student's notebook as if it had been run."""
    student = student_notebook(source)
    for cell in student.cells:
        if cell.id == "sum-add-check":
            cell.outputs = [{"output_type": "stream", "name": "stdout", "text": KIND + "\n"}]
    return student


def run_here(assignment, runs, *_):
    """The outcomes of every run, without pytest, kernels and processes."""
    return [Ran(outcomes_here(assignment, run), {}, {}, "") for run in runs]


def outcomes_here(assignment, run):
    outcomes, names = {}, {}
    for cell in assignment.cells:
        if cell.role == "check" and cell.exercise not in run.exercises:
            continue
        text = run.answers.get(cell.exercise, cell.text) if cell.role == "answer" else cell.text
        try:
            exec(compile(text, cell.id, "exec"), names)
            outcomes[cell.id] = Outcome("passed")
        except Exception as error:
            outcomes[cell.id] = Outcome("error", type(error).__name__, str(error))
    return outcomes


@pytest.fixture(autouse=True)
def _here(monkeypatch):
    monkeypatch.setattr("dslab.authoring.proofs._run_all", run_here)
    monkeypatch.setitem(os.environ, "DSLAB_GRADING", "1")


def problems(text):
    source = parse_source(PATH, text)
    return prove(source, handout(source))


def test_a_sound_source_is_proved(text):
    """Reference, stub, mutants and secrecy: nothing to say."""
    assert problems(text) == []


SEEDED = [
    pytest.param(
        "numbers = a + b", "numbers = a + b + 1", 'the cell "sum-add-check" fails with the reference', id="reference"
    ),
    pytest.param(
        "== 3003", "== 4", 'the cell "sum-add-hidden" fails with the reference', id="hidden check"
    ),
    pytest.param(
        '### STUB raise NotImplementedError("write your answer here")',
        "### STUB return a + b",
        "passes with the untouched stub",
        id="stub that answers",
    ),
    pytest.param("return a - b", "return b + a", 'minus" passes every check', id="mutant that is right"),
    pytest.param(
        '"commutativity"',
        '"log matching"',
        'must fail at "log matching", but fails at "sum-add-check"',
        id="mutant at another property",
    ),
    pytest.param(
        'property="sum-add-hidden"',
        'property="sum-add-check"',
        'capped" must fail at "sum-add-check"',
        id="mutant at another check",
    ),
    pytest.param("return a - b", "return subtract", "NameError", id="mutant that does not run"),
]


@pytest.mark.parametrize(("old", "new", "words"), SEEDED)
def test_a_seeded_fault_is_found(text, old, new, words):
    """One thing wrong in the source; the proof names it."""
    assert old in text
    found = problems(text.replace(old, new, 1))
    assert any(words in one for one in found), found


LEAKS = [
    pytest.param(
        "the_sum_of_both_numbers = a + b", 'of "sum-add-exercise" is in the handout', id="solution line"
    ),
    pytest.param(
        "return a-b # takes away what it should add", '"sum-add-mutant-minus" is in', id="mutant line"
    ),
    pytest.param("add(1001, 2002) == 3003, 'x'", None, id="another text"),
    pytest.param(
        'assert add(1001, 2002) == 3003, "Magnitude of unseen numbers"', "hidden", id="hidden check"
    ),
    pytest.param('explanation_for_instructors = "adding is enough"', "sum-solution", id="solution cell"),
    pytest.param("see sum-add-mutant-capped", 'name of the cell "sum-add-mutant-capped"', id="mutant's name"),
]


@pytest.mark.parametrize(("shown", "words"), LEAKS)
def test_a_leak_is_found_wherever_it_stands(text, shown, words):
    """In an output or in a text, with other white space."""
    source = parse_source(PATH, text)
    for place in ("output", "text"):
        student = handout(source)
        if place == "output":
            output = {"output_type": "display_data", "metadata": {}, "data": {"text/html": shown}}
            next(cell for cell in student.cells if cell.id == "sum-play").outputs = [output]
        else:
            student.cells[0].source += "\n" + shown
        found = leaks(source, student)
        assert any(words in one for one in found) if words else found == []


def test_shared_lines_of_a_hidden_check_are_no_leak(text):
    """An import that stands in the open is no secret because a hidden cell has it too."""
    line = "from collections import OrderedDict"
    more = text.replace("import os\n", f"import os\n{line}\n")
    more = more.replace("assert add(1001", f"{line}\nassert add(1001")
    source = parse_source(PATH, more)
    assert leaks(source, handout(source)) == []


def test_a_line_of_the_solution_is_no_leak_only_if_its_own_stub_has_it(text):
    line = "the_sum_of_both_numbers = a + b"
    given = parse_source(PATH, text.replace("    ### BEGIN", f"    {line}\n    ### BEGIN"))
    told = parse_source(PATH, text.replace("**Goal**: add.", line))
    assert leaks(given, handout(given)) == [] and leaks(told, handout(told))


def test_a_call_without_arguments_is_no_leak(text):
    """The name of a helper that an exercise gives is in the open, and so may be its call."""
    call = "self.reset_election_timer()"
    source = parse_source(PATH, text.replace("    the_sum_of", f"    {call}\n    the_sum_of", 1))
    student = handout(source)
    student.cells[0].source += f"\n{call}"
    assert leaks(source, student) == []


def test_a_plain_call_that_the_given_code_also_makes_is_a_leak_only_as_the_whole_solution(text):
    call = "self.broadcast(Vector(self.distance))"
    rest = "the_sum_of_both_numbers = a + b\n    return the_sum_of_both_numbers"

    def found(line, changed):
        source = parse_source(PATH, changed)
        student = handout(source)
        student.cells[0].source += f"\n{line}"
        return leaks(source, student)

    assert not found(call, text.replace(rest, f"{call}\n    {rest}"))
    assert not found(call, text.replace("    return min(", f"    {call}\n    return min("))
    assert found(call, text.replace(rest, f"# tell all\n    {call}"))
    assert found(call, text.replace("assert add(1001", f"{call}\nassert add(1001"))
    computed = "self.broadcast(Vector(self.distance + 1))"
    assert found(computed, text.replace(rest, f"{computed}\n    {rest}"))


GIVEN = """class Adder:
    def add(self, a, b):
        both_of_the_numbers = [a, b]
        return {}(both_of_the_numbers)
"""
REPAIR = """class Repaired({}):
    def add(self, a, b):
        ### BEGIN SOLUTION
        both_of_the_numbers = [a, b]
        return sum(both_of_the_numbers)
        ### END SOLUTION
add = Repaired().add
"""


def repair_problems(text, setup, base, **modules):
    """Prove the source with an answer that derives from `base`."""
    answer = text[text.index("def add(") : text.index('\n# %% name="sum-add-mutant-minus"')]
    changed = text.replace(answer, REPAIR.format(base)).replace("import os\n", f"{setup}\n")
    source = parse_source(PATH, changed)
    files = tuple((f"{name}.py", code.encode()) for name, code in modules.items())
    return prove(source, handout(source), beside=Beside(files, len(files)))


@pytest.mark.parametrize(("setup", "base"), [
    ("from adders import Adder", "Adder"),
    ("from adders import Adder as Given", "Given"),
    ("from adders import Other", "Other"),
    ("import adders as dslab_given", "dslab_given.Adder"),
    (None, "Adder"),
])
@pytest.mark.parametrize("combine", ["max", "sum"])
def test_a_repair_may_share_lines_with_a_base_class_that_fails(text, monkeypatch, setup, base, combine):
    code = GIVEN.format(combine) + "Other = Adder\n"
    module = ModuleType("adders")
    exec(code, vars(module))
    monkeypatch.setitem(sys.modules, "adders", module)
    found = repair_problems(text, setup, base, adders=code) if setup else repair_problems(text, code, base)
    if combine == "max":
        assert found == []
    else:
        (problem,) = found
        assert f'the base class {base} passes every check of "sum-add"' in problem


def test_a_class_of_the_same_name_in_another_module_is_no_base_class(text):
    found = repair_problems(text, GIVEN.format("max"), "Adder", others=GIVEN.format("sum"))
    assert len(found) == 2
    for problem in found:
        assert 'is in the file "others.py"' in problem
        assert "remove that copy" in problem and "derive your answer's class" in problem


def test_a_check_that_says_nothing_kind_is_found(text):
    """On the untouched stub a check prints that it is not answered yet."""
    source = parse_source(PATH, text)
    student = handout(source)
    assert unkind_checks(source, student) == []
    next(cell for cell in student.cells if cell.id == "sum-add-check").outputs = []
    assert any("sum-add-check" in one for one in unkind_checks(source, student))


THIRD_MUTANT = '''
# %% name="sum-add-mutant-right" tags=["mutant"] property="commutativity"
def add(a, b):
    return b + a
'''


@pytest.mark.parametrize(("key", "flags", "status", "words"), [
    (' service="etcd"', [], 0, "2 mutants verified; --all-mutants tests 1 more"),
    (' service="etcd"', ["--all-mutants"], 1, '"sum-add-mutant-right" passes every check'),
    ("", [], 1, '"sum-add-mutant-right" passes every check'),
])
def test_with_a_real_service_two_mutants_stand_for_all(course, text, monkeypatch, capsys, key, flags, status, words):
    """The third one is not wrong, which shows only if it is judged."""
    (course / "source" / PATH).write_text(text.replace("points=5", "points=5" + key) + THIRD_MUTANT, "utf-8")
    monkeypatch.setattr(cli, "_executed", lambda source, *_: nbformat.from_dict(handout(source)))
    assert cli.main(["--notebooks", str(course)]) == 0
    assert cli.main(["--notebooks", str(course), "--check", *flags]) == status
    assert words in "".join(capsys.readouterr())


@pytest.mark.parametrize(("place", "key"), [("points=3", ' service="etcd"'), ("points=5", " service=false")])
def test_a_service_is_a_name_on_the_answer_cell(text, place, key):
    """Anywhere else it would have no effect."""
    with pytest.raises(BuildError, match="set it on the answer cell"):
        parse_source(PATH, text.replace(place, place + key))
