"""A plain `assert` is a check, and what cannot be graded is named before students get it."""

import json
import subprocess
import sys

import nbformat
import pytest
from jupyter_client.manager import start_new_kernel

from dslab.authoring import cli
from dslab.authoring.notebooks import instructor_notebook, student_notebook
from dslab.authoring.source import read_source
from dslab.check.exercises.feedback import CheckFailed
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.reading.support_files import NOTHING
from dslab.grading.scoring.always_true import always_true
from dslab.grading.trial import try_assignment
from dslab.release import assignment as release
from dslab.release.files import CourseError
from dslab.release.release import refuse_ungradable
from dslab.sandbox import confinement
from dslab.widgets.progress.record import Record

SOURCE = """\
# %% [markdown] name="hello-statement" tags=["exercise"]
# # Greetings

# %% name="hello-setup"
from dslab import Node, System, message

@message
class Hello:
    pass

def dslab_all_heard(world):
    return all(server.heard == 2 for server in world.servers)

def dslab_cluster(server):
    return System(server, 3, eventually=[dslab_all_heard])

# %% name="hello-exercise" tags=["exercise"] learned="You can greet."
class Greeter(Node):
    def on_start(self):
        self.heard = 0
        self.broadcast(Hello())

    def on_hello(self, sender, m):
        ### BEGIN SOLUTION
        self.heard += 1
        ### END SOLUTION

# %% name="hello-mutant-deaf" tags=["mutant"] property="hello-check"
class Greeter(Node):
    def on_start(self):
        self.heard = 0

# %% name="hello-mutant-proud" tags=["mutant"] property="hello-check"
class Greeter(Node):
    def on_start(self):
        self.heard = 3

# %% name="hello-check" tags=["check"] points=1 title="All hear"
import dslab
assert SEARCH
"""
FOUND = 'dslab.find_failure(dslab_cluster(Greeter), runs=2, kinds=["slow"])'


def written(folder, search=FOUND, text=SOURCE):
    path = folder / "source" / "01_hello.py"
    path.parent.mkdir(exist_ok=True)
    path.write_text(text.replace("SEARCH", search), "utf-8")
    return read_source(path)


def nbgraders(*tests):
    keys = {"schema_version": 3, "locked": False, "task": False}
    answer = "def one():\n    ### BEGIN SOLUTION\n    return 1\n    ### END SOLUTION"
    cells = [(answer, {"grade_id": "one", "solution": True, "grade": False})]
    cells += [(test, {"grade_id": "test", "solution": False, "grade": True, "points": 1}) for test in tests]
    made = [nbformat.v4.new_code_cell(text, metadata={"nbgrader": keys | own}) for text, own in cells]
    return json.loads(nbformat.writes(nbformat.v4.new_notebook(cells=made)))


@pytest.mark.slow
def test_a_person_gets_cards_a_lab_and_a_tick(tmp_path):
    source = written(tmp_path)
    assert cli.main(["--notebooks", str(tmp_path)]) == 0
    assert cli.main(["--notebooks", str(tmp_path), "--check"]) == 0
    setup, stub, check = (cell.source for cell in student_notebook(source).cells if cell.cell_type == "code")
    manager, client = start_new_kernel(cwd=str(tmp_path))

    def run(*cells):
        shown = []
        for cell in cells:
            reply = client.execute_interactive(cell, allow_stdin=True, output_hook=shown.append, timeout=120)
        return reply["content"]["status"], str([message["content"].get("data") for message in shown])

    def answer(line):
        return stub.replace('raise NotImplementedError("write your answer here")', line)

    try:
        for unanswered in (stub, answer("raise NotImplementedError  # later")):
            status, shown = run(setup, unanswered, check)
            assert status == "ok" and "not answered yet" in shown and not Record(tmp_path).passed
        status, shown = run(answer("pass"), check)
        assert status == "error" and "widget-view" in shown and not Record(tmp_path).passed
        assert run(answer("self.heard += 1"), check)[0] == "ok"
        assert list(Record(tmp_path).passed) == ["hello-check"]
    finally:
        client.stop_channels()
        manager.shutdown_kernel(now=True)


@pytest.mark.slow
@pytest.mark.parametrize(("plugin", "status"), [([], 0), (["-p", "dslab.grading.by_nbval"], 1)])
def test_a_stub_that_raises_nothing_runs_and_earns_nothing_in_nbval(tmp_path, plugin, status):
    text = SOURCE.replace("### END", "### STUB pass\n        ### END")
    nbformat.write(student_notebook(written(tmp_path, text=text)), tmp_path / "hello.ipynb")
    command = [sys.executable, "-m", "pytest", "--nbval-lax", "--nbval-current-env", *plugin, "hello.ipynb"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == status and "not answered yet" in done.stdout


@pytest.mark.parametrize(
    ("rest", "is_wrapped"),
    [
        ('"one server has not answered yet"', True),
        ('"no"  # except for a NotImplementedError, or if it is not_answered', True),
        ('"no"\nprint(dslab.check.exercises.stubs.not_answered("hello", 5))', False),
        ('"no"\nprint("This is not answered yet.")', False),
        ('"no"\ntry:\n    pass\nexcept (KeyError, NotImplementedError):\n    pass', False),
    ],
)
def test_only_a_check_that_handles_the_stub_itself_stays_unwrapped(tmp_path, rest, is_wrapped):
    check = student_notebook(written(tmp_path, f"Greeter, {rest}")).cells[-1].source
    assert ("dslab.plain_check(" in check) == is_wrapped


@pytest.mark.parametrize("last", ["dslab.simulate(system).time == 5", "dslab.explore(system).passed"])
def test_a_last_value_is_asserted_even_if_it_begins_with_the_packages_name(tmp_path, last):
    check = student_notebook(written(tmp_path, f"Greeter\n{last}")).cells[-1].source
    assert check.splitlines()[-1].strip().startswith((f"assert {last}", f"assert _is_no_failure({last})"))


@pytest.mark.parametrize("last", ["all([1, 0])", "numpy.all([1, 0])", "1 - 3", "numpy.nan"])
def test_a_last_value_that_is_false_or_below_zero_fails_a_check(tmp_path, last):
    check = student_notebook(written(tmp_path, f"True\nimport numpy\n{last}")).cells[-1].source
    with pytest.raises(CheckFailed, match="does not hold"):
        exec(check, {})


@pytest.mark.parametrize(
    ("last", "outcome"),
    [
        ("numpy.all([1, 1])", "right"),
        ("[].sort()", "right"),
        ("numpy.zeros(2)", "not checked here"),
        ("str(False)", "not checked here"),
        ("False, False", "not checked here"),
    ],
)
def test_a_last_value_that_could_mean_anything_gives_no_verdict(tmp_path, capsys, last, outcome):
    check = student_notebook(written(tmp_path, f"True\nimport numpy\n{last}")).cells[-1].source
    exec(check, {})
    assert capsys.readouterr().out.startswith(f"hello: {outcome}")


TIMED = SOURCE.replace("# # Greetings", "# ### Exercise: greet (20 minutes)")
JUDGED = TIMED.replace("assert SEARCH", 'dslab.judge_search("hello", Greeter, lambda answer: SEARCH)')


def test_a_plain_check_takes_its_time_from_the_heading(tmp_path):
    assert ", minutes=20):" in student_notebook(written(tmp_path, text=TIMED)).cells[-1].source


@pytest.mark.slow
@pytest.mark.parametrize(("more", "warns"), [("", True), (", minutes=20", False)])
def test_the_build_warns_if_a_judge_announces_another_time_than_the_heading(tmp_path, capsys, more, warns):
    written(tmp_path, FOUND + more, JUDGED)
    assert cli.main(["--notebooks", str(tmp_path)]) == 0
    assert ("says 10 minutes, but the heading says 20: pass minutes=20" in capsys.readouterr().err) == warns


@pytest.mark.slow
def test_a_mistake_in_a_case_gets_no_question_for_students_and_no_advice_to_assert(tmp_path, capsys):
    case = 'dslab.Case("lost", "", [dslab.at(0, "crash", node="n9")], until=50)'
    written(tmp_path, f"dslab.find_failure(dslab_cluster(answer), runs=0, cases=[{case}])", JUDGED)
    assert cli.main(["--notebooks", str(tmp_path)]) == 1
    said = capsys.readouterr().err
    assert "n9" in said and "look for the mistake in the check" in said
    assert "?" not in said and "`assert`" not in said


def test_a_text_of_several_lines_stays_as_it_is(tmp_path):
    check = student_notebook(written(tmp_path, '"""a\nb""" == "a\\nb"')).cells[-1].source
    exec(check, {})


@pytest.mark.parametrize(
    ("test", "is_named"),
    [
        ("assert check_history(one()) and all(check_trace(run)) and explore(system)", False),
        ("assert one() and dslab.check_trace(run)[0].status, 'no'", True),
        ("def legal(h):\n    return check_history(h)\nassert all(legal(h).verdict for h in one())", True),
        ("from dslab import check_history as legal\nassert legal(one()).verdict", True),
        ("assert all(verdict.status for verdict in check_trace(run))", True),
        ("for verdict in check_trace(run):\n    assert verdict.status", True),
        ("first = check_trace(run)[0]\nassert first.status", True),
        ("assert check_history(one()).verdict", True),
        ("for v in check_trace(run):\n    assert v.status == 'held'\nfor v in one():\n    assert v", False),
        ("assert any(verdict for verdict in check_trace(run) if verdict.status == 'violated')", False),
        ("assert check_trace(run)[0].violation", False),
        ("assert check_history(one()).verdict == 'ok'", False),
        ("found = explore(system)\nassert found.passed", False),
        ("assert find_failure(system).verdict", False),
        ("def check_history(h):\n    return one()\nassert check_history(h).verdict", False),
    ],
)
def test_a_result_that_is_always_true_is_found(test, is_named):
    assert bool(always_true(assignment_of(hand_in_of(nbgraders(test)), ""), NOTHING)) == is_named


@pytest.mark.slow
def test_what_cannot_be_graded_is_built_with_a_warning_but_neither_proved_nor_released(tmp_path, capsys):
    source = written(tmp_path, "dslab.explore(dslab_cluster(Greeter)).passed")
    nbformat.write(instructor_notebook(source), tmp_path / "instructor.ipynb")
    for command, arguments, status in [
        (cli.main, ["--notebooks", tmp_path], 0),
        (cli.main, ["--notebooks", tmp_path, "--check"], 1),
        (release.main, [tmp_path / "instructor.ipynb", "--out", tmp_path / "out"], 1),
    ]:
        assert command(list(map(str, arguments))) == status
        said = capsys.readouterr().err
        assert '"hello-check" cannot be graded' in said and "find_failure" in said
    with pytest.raises(CourseError, match='"hello-check" cannot be graded'):
        refuse_ungradable(tmp_path)


@pytest.mark.slow
def test_nbgraders_model_answer_is_tried_where_the_machine_can(monkeypatch):
    assert try_assignment(nbgraders("assert one() == 1"), NOTHING) == ([], [])
    (fault,) = try_assignment(nbgraders("assert one() == 2"), NOTHING).faults
    assert "lose points" in fault
    monkeypatch.setattr(confinement, "why_too_reduced", lambda layers: "no sandbox")
    faults, (remark,) = try_assignment(nbgraders("assert one() == 2"), NOTHING)
    assert "not tested" in remark and not faults
