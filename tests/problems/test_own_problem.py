"""The manual's checked problem, from a lecturer's source to a student's release, and what it may never cost."""

import json
import subprocess
import sys
from pathlib import Path

import nbformat
import pytest

from dslab.authoring import cli
from dslab.authoring.cells import BuildError
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.questions import problem_flaws, problems_of
from dslab.authoring.source import parse_source
from dslab.release.cells import parse
from tests.manuals.pages import PAGES, blocks
from tests.manuals.test_adapting import ROOT, read, run, write, write_small_course
from tests.problems.test_cards import KEYS
from tests.release.test_update import cells, edit, put, update

[EXAMPLE] = blocks(PAGES["dslab/docs/writing-exercises.md"].partition("## Checked problems")[2], "text")
PROBLEM = "ring-election-messages"
OPENING = '# %% [markdown] name="ring-why" tags=["why"]\n# ## Ring\n\n'
NOTES = '# %% [markdown] name="ring-notes" tags=["notes"]\n# ### Notes: rings\n\n'
THEOREM = '# %% [markdown] name="ring-theorem" tags=["notes"]\n# #### The theorem\n\n'


def source_of(text):
    return parse_source(Path("11_rings.py"), OPENING + text)


def answer(path, code):
    notebook = json.loads(path.read_bytes())
    [cell] = [cell for cell in notebook["cells"] if cell["id"] == f"{PROBLEM}-answer"]
    cell["source"] = "".join(cell["source"]).replace("...", code)
    return notebook, cell["source"]


def test_the_example_is_short_and_its_answer_stands_above_the_folded_solution():
    texts = {cell.id: cell.source for cell in student_notebook(source_of(NOTES + EXAMPLE)).cells}
    assert len(EXAMPLE.splitlines()) <= 15
    assert list(texts)[2:] == [PROBLEM, f"{PROBLEM}-answer", f"{PROBLEM}-solution"]
    assert texts["ring-notes"].endswith("(1 question inside)") and texts[f"{PROBLEM}-solution"].startswith("<details>")
    assert "pass this number on" not in str(texts)


@pytest.mark.parametrize(
    ("old", "new", "error"),
    [
        ('tags=["problem"]', 'tags=["problem", "solution"]', "reserved for exams"),
        ('tags=["problem"]', 'tags=["problem", "off"]', "belongs to no text cell"),
        ('tags=["problem"]', 'tags=["explain"]', "does not fit its cell"),
        ("messages-key", "mesages-key", "belongs to no text cell"),
        ("Problem(sent", "Problme(sent", "line 16: the key .* cannot be read: name 'Problme'"),
        ("Problem(sent", "key = Problem(sent", "its last statement must be"),
        ("won?", 'won?"', "line 17: the key .* cannot be read"),
    ],
)
def test_a_mistake_in_a_key_is_named(old, new, error):
    with pytest.raises(BuildError, match=error):
        student_notebook(source_of(EXAMPLE.replace(old, new)))


@pytest.mark.parametrize("starter", ["size = 5", "from numpy import size"])
def test_starter_code_may_not_overwrite_what_the_grader_needs(starter):
    text = '# %% name="ring-setup"\nsize = 4\n\n' + EXAMPLE.replace(
        "Problem(sent", f'Problem(starter="{starter}", sent'
    )
    assert "would overwrite `size`" in "".join(problem_flaws(source_of(text)))


def test_a_function_of_a_key_that_raises_is_named():
    text = EXAMPLE.replace("Problem(sent", 'Problem(starter="size = sise", sent')
    assert "its key raises NameError: name 'sise'" in "".join(problem_flaws(source_of(text)))


def test_a_hint_stays_above_the_answer_and_imports_stay_together():
    text = EXAMPLE.replace("# <details>", "# <details><summary>Hint</summary>Draw it.</details>\n#\n# <details>")
    text = text.replace("Problem(sent", 'Problem(starter="import math\\nsize = 4", sent')
    question, answer_cell, _ = student_notebook(source_of(text)).cells[1:]
    assert "Draw it." in question.source
    assert answer_cell.source.startswith("import math\nfrom dslab import problems\n\nsize = 4\n\nproblems.check(")


def test_the_lab_below_a_false_line_may_not_show_its_answer():
    text = '# %% [markdown] name="drop" tags=["notes"]\n# #### Drop\n# | without | line |\n# | M1 | A run | step 2 |\n'
    text += f'# %% name="drop-key" tags=["key"]\n{KEYS["line"]}\n# %% name="lab" tags=["notes"]\n'
    student_notebook(source_of(text + 'show_without(PROOF, "M11")'))
    with pytest.raises(BuildError, match="gives the answer away"):
        student_notebook(source_of(text + 'show_without(PROOF, "M1")'))


def test_two_notebooks_may_not_give_two_problems_one_name(tmp_path):
    for name, text in [("11_rings.py", EXAMPLE), ("workshops/rings.py", EXAMPLE.replace(" 4, ", " 5, "))]:
        write(tmp_path, name, OPENING + text)
    with pytest.raises(BuildError, match="namesake"):
        problems_of(tmp_path / "notebooks")


def test_update_keeps_an_answer_when_its_problem_moves(tmp_path):
    def publish(folder, text):
        put(folder / "notebooks/11-rings.ipynb", parse(nbformat.writes(student_notebook(source_of(text))))["cells"])
        return folder

    student = tmp_path / "student"
    (student / "notebooks").mkdir(parents=True)
    update(student, publish(tmp_path / "first", NOTES + THEOREM + EXAMPLE))
    path = student / "notebooks/11-rings.ipynb"
    edit(path, f"{PROBLEM}-answer", mine := answer(path, "4")[1])
    update(student, publish(tmp_path / "second", f"{NOTES}{EXAMPLE}\n{THEOREM}"))
    assert [cell["id"] for cell in cells(path)][-3:] == [f"{PROBLEM}-answer", f"{PROBLEM}-solution", "ring-theorem"]
    assert cells(path)[-3]["source"] == mine


@pytest.mark.slow
def test_a_student_solves_the_example_in_a_release(tmp_path):
    edition, lesson = tmp_path / "edition", "03_storage/quorum/lesson.py"
    write_small_course(edition)
    write(edition, lesson, f"{read(edition, lesson)}\n{EXAMPLE}")
    assert "1 checked question" in run(edition, "python -m dslab build", "python -m dslab build --check")
    run(edition, "python -m dslab release --course ../release")
    folder = tmp_path / "release" / "notebooks"
    assert list(json.loads((folder / "data/problems.json").read_bytes())) == [PROBLEM]
    for code, verdict in [("...", "not answered"), ("3", "that it has won?"), ("5", "pass this"), ('"4"', "Right.")]:
        program = answer(folder / "03-storage.ipynb", code)[1]
        assert verdict in subprocess.check_output([sys.executable, "-c", program], cwd=folder, text=True)


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")
def test_no_practice_answer_fails_nbval_or_changes_the_points(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PYTHONPATH", str(ROOT))
    build = ["--notebooks", "notebooks"]
    assert cli.main(["--new-part", "11-rings/ring-election", *build]) == 0
    write(tmp_path, "course.toml", '[[section]]\nname = "11-rings"\nparts = ["ring-election"]\n')
    lesson = "11_rings/ring-election/lesson.py"
    write(tmp_path, lesson, f"{read(tmp_path, lesson)}\n{EXAMPLE}")
    assert cli.main(build) == cli.main(["--instructor", "INSTRUCTOR", *build]) == 0
    solved = {cell["id"]: cell["source"] for cell in cells(Path("INSTRUCTOR/11-rings.ipynb"))}
    for number, code in enumerate(["...", "4", "3", "four", "4 messages", "(Server := None)"]):
        notebook, _ = answer(Path("notebooks/11-rings.ipynb"), code)
        put(Path(f"notebooks/tried-{number}.ipynb"), json.dumps(notebook))
        [exercise] = [cell for cell in notebook["cells"] if cell["id"] == "ring-election-exercise"]
        exercise["source"] = solved[exercise["id"]]
        put(Path(f"hand-ins/student-{number}.ipynb"), json.dumps(notebook))
    run(tmp_path, "python -m pytest --nbval -p no:cacheprovider notebooks/tried-2.ipynb notebooks/tried-4.ipynb")
    run(tmp_path, "python -m dslab grade hand-ins --assignment INSTRUCTOR/11-rings.ipynb --out REPORTS --workers 1")
    graded = json.loads(Path("REPORTS/results.json").read_bytes())["hand_ins"]
    assert [hand_in["points"] for hand_in in graded] == [3] * 6
