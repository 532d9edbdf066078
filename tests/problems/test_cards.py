"""What a student sees below a question, and what the record keeps of it."""

import json
import re
from types import SimpleNamespace

import pytest

from dslab import problems
from dslab.authoring.course import read_course
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.outline import outline_of
from dslab.authoring.questions import with_questions
from dslab.authoring.source import read_source
from dslab.common.contents import OUTLINE, PROBLEMS, read_outline
from dslab.problems import cards, keys
from dslab.widgets import false_line
from dslab.widgets.progress.record import FILE
from dslab.widgets.progress.show import Progress

KEYS = {
    "sum": 'from dslab.problems import *\nProblem(a=Value("a", 2, "Why a?"), b=Value("b", 3, "Why b?"))',
    "line": """from dslab.problems import *
FalseLine("M1", "A run.", Line("step 1", "`x` is set.", "unjustified", "By luck."),
          Line("step 2", "$s_i$ is reached.", "first", "It is skipped."),
          Line("step 3", "All agree.", "later", "No."))""",
    "stale": """from dslab import at
from dslab.problems import *
from dslab.protocols import quorum
def store(protocol):
    return lambda: protocol.cluster(3, clients=3, latency=10, disk=0).expecting(quorum.properties.reads_never_go_back)
given = [at(10, "request", command="x=new", to="n1"), at(60, "request", client="c2", command="x", to="n1"),
         at(130, "request", client="c3", command="x", to="n2"),
         *(at(0, "delay_next", "n1", to, 5000, type="Write", rank=rank) for to in ("n2", "n3") for rank in (1, 2, 3))]
Problem(run=Run(store(quorum), store(quorum.abd), [at(120, "crash", node="n1")], "Who has the value?", given=given,
                commands=["x"], lab={"until": 600, "start": 120}))""",
}
PART = {"title": "1.1 Logs", "cell": "logs", "number": "1.1", "exercises": []}


def write_course(folder, part=PART | {"questions": list(KEYS)}):
    (folder / "data").mkdir(exist_ok=True)
    (folder / PROBLEMS).write_text(json.dumps(KEYS))
    (folder / OUTLINE).write_text(json.dumps([{"name": "01-a", "title": "A", "place": "01-a.ipynb", "parts": [part]}]))


@pytest.fixture
def shown(tmp_path, monkeypatch):
    """The cards that a person gets in a small course."""
    write_course(tmp_path)
    monkeypatch.chdir(tmp_path)
    outputs = []
    monkeypatch.setattr(cards, "request_of_person", lambda: {"content": {}})
    monkeypatch.setattr(cards, "display", lambda data, **_: outputs.append(data))
    return outputs


@pytest.mark.parametrize(
    ("answers", "words"),
    [
        ({}, "not answered yet"),
        ({"a": 2}, "Still to answer: `b`. Right so far: `a`."),
        ({"a": 2, "b": 4}, "Why b?"),
        ({"a": "<img src=x>"}, "`a` could not be checked."),
    ],
)
def test_an_unfinished_answer_gets_advice_and_no_tick(shown, tmp_path, answers, words):
    problems.check("sum", **answers)
    assert words in shown[0]["text/plain"]
    assert "<img" not in shown[0]["text/html"]
    assert not (tmp_path / FILE).exists()


def test_a_right_answer_is_counted_once_and_is_no_exercise(shown, tmp_path):
    before = Progress("01-a").card
    for _ in range(2):
        problems.check("sum", a=2, b=3)
    after = Progress("01-a").card
    assert after.html == before.html.replace("0 of 3 questions solved", "1 of 3 questions solved") != before.html
    assert json.loads((tmp_path / "data/dslab-ticks.json").read_text()) == {"question sum": []}


def test_a_program_that_runs_the_notebook_ticks_nothing(shown, tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(cards, "request_of_person", lambda: None)
    problems.check("sum", a=2, b=3)
    assert capsys.readouterr().out.startswith("Right.")
    assert not (tmp_path / FILE).exists()


def test_an_outline_without_questions_is_still_read(shown, tmp_path):
    write_course(tmp_path, PART)
    assert read_outline(tmp_path)[0].parts[0].questions == []
    assert "solved" not in Progress("01-a").card.html


def test_a_solved_run_names_the_violation_and_outlasts_its_clicks(shown):
    problems.lab("stale").crash("n1", at=120)
    problems.check("stale", run=problems.clicks("stale"))
    assert shown[-1]["text/plain"].startswith('Right. Your run violates "')
    problems.lab("stale")
    problems.check("stale", run=problems.clicks("stale"))
    assert shown[-1]["text/plain"].startswith("You solved this problem earlier.")
    assert "forgets your clicks" in shown[-1]["text/plain"]


def test_the_script_of_a_lab_runs(shown):
    lab, names = problems.lab("stale"), {}
    lab.crash("n1", at=120)
    exec(lab.code(), names)
    assert [action["do"] for action in names["lab"].schedule()].count("crash") == 1
    assert 'Lab(problems.system("stale")' in lab.code()


def test_a_key_is_found_after_a_cell_has_changed_directory(shown, tmp_path, monkeypatch):
    monkeypatch.setattr(keys, "notebook_shell", lambda: SimpleNamespace(starting_dir=str(tmp_path)))
    monkeypatch.chdir(tmp_path.parent)
    problems.check("sum", a=2)
    assert "Right so far" in shown[0]["text/plain"]


def test_only_the_first_false_line_is_recorded_and_a_saved_question_has_no_verdict(shown):
    question = problems.first_false_line("line")
    saved = question._repr_mimebundle_()[0]["text/markdown"]
    question.picked = 0
    assert "0 of 3" in Progress("01-a").card.html
    question.picked = 1
    assert "1 of 3" in Progress("01-a").card.html
    assert saved == question._repr_mimebundle_()[0]["text/markdown"]
    assert "- **step 2:** $s_i$ is reached." in saved
    assert "skipped" not in saved


def test_a_solved_first_false_line_opens_solved_for_a_person_only(shown, monkeypatch):
    monkeypatch.setattr(false_line, "request_of_person", lambda: {"content": {}})
    question = problems.first_false_line("line")
    assert question.picked == -1
    question.picked = 1
    assert problems.first_false_line("line").picked == 1
    monkeypatch.setattr(false_line, "request_of_person", lambda: None)
    assert problems.first_false_line("line").picked == -1


@pytest.mark.slow
def test_each_heading_counts_the_questions_that_the_panel_and_the_card_count():
    course = read_course(NOTEBOOKS)
    outline = json.loads(outline_of(NOTEBOOKS))
    counted = {part["cell"]: part.get("questions", []) for notebook in outline for part in notebook["parts"]}
    assert any("placement-problem-measure" in questions for questions in counted.values())
    for path in course.sources:
        for part in filter(None, with_questions(read_source(path, course)).parts):
            inside = re.findall(r"\((\d+) questions? inside\)", "\n".join(cell.text for cell in part))
            assert sum(map(int, inside)) == len(counted.get(part[0].name, [])), part[0].name
