"""`release --solutions`: what the model answers hold, how they reach students, and how they are withdrawn.

`python -m tests.release.test_solutions [NAME ...]` runs the model answers of all notebooks, or of these, in a kernel.
"""

import json
import re
import shutil
import sys
import time

import nbclient
import nbformat
import pytest

from dslab.authoring.course import sources_in
from dslab.authoring.folders import NOTEBOOKS, all_sources_in, notebook_name, notebook_place
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.outline import course_data_of, outline_of
from dslab.authoring.source import read_source
from dslab.authoring.worked import explanations, worked_file
from dslab.commands.lab import first_notebook
from dslab.commands.main import main
from dslab.grading.reading.hand_in_file import HandInError, read_notebook
from dslab.release import release
from dslab.release.cells import exercise_of, new_cell, parse, to_bytes
from dslab.release.solutions import GIVES_AWAY
from dslab.widgets.progress import show
from dslab.widgets.progress.answers import Run
from tests.release.test_update import git, put, tree, update
from tests.sections import shipped_sources

pytestmark = pytest.mark.landing
SOURCES = {notebook_name(path): path for path in all_sources_in()}
START, MODEL = "notebooks/00-start-here.ipynb", "notebooks/00-start-here-solutions.ipynb"
ADD, WITHDRAW = ("--solutions", "00-start-here"), ("--withdraw", "00-start-here")


def lines(*texts):
    return {line.strip() for text in texts for line in text.split("\n") if len(line.strip()) >= 12}


def secrets_and_solutions(path):
    """Read from the file's text, without the build's own parser."""
    secret, solved = set(), set()
    files = sorted(path.rglob("*.py")) if path.is_dir() else [path]
    for cell in "\n".join(file.read_text("utf-8") for file in files).split("\n# %% "):
        header, _, body = cell.partition("\n")
        if "[markdown]" in header or body.startswith("# %%program"):
            body += re.sub(r"(?m)^# ?", "", f"\n{body}")
        if re.search(r'tags=\[[^]]*"(hidden|mutant|solution)"', header):
            secret |= lines(body)
        elif "BEGIN SOLUTION" in body:
            solved |= lines(body)
    return secret, solved


def test_model_answers_hold_their_own_solutions_and_nothing_else_that_is_secret():
    found = {name: secrets_and_solutions(path) for name, path in SOURCES.items()}
    everything = set().union(*(secret | solved for secret, solved in found.values()))
    for name, (secret, solved) in found.items():
        if not solved:
            continue
        source = read_source(SOURCES[name], whole=True)
        data = worked_file(source)
        nbformat.validate(nbformat.reads(data.decode(), 4))
        cells, public = parse(data)["cells"], student_notebook(source).cells
        given, known = lines(*(cell["source"] for cell in cells)), lines(*(cell["source"] for cell in public))
        assert secret - known - solved and not (given - known - solved) & everything, name
        assert {line for line in solved if not re.match("#|//", line)} <= given, name
        assert not re.search(r"BEGIN SOLUTION|### STUB", data.decode()) and not any(map(exercise_of, cells))
        ids = [cell["id"] for cell in cells]
        assert {f"model-{cell.name}" for cell in source.tagged("check")} <= set(ids) and len(set(ids)) == len(ids)


def test_each_model_answer_is_explained_with_names_that_its_notebook_has():
    for source in shipped_sources():
        why = explanations(source)
        assert list(why) == source.exercises
        shown = "\n".join(cell.text for cell in source.cells if not {"mutant", "hidden"} & set(cell.tags))
        for exercise, text in why.items():
            names = re.findall(r"[A-Za-z_]\w+", " ".join(re.findall(r"`(.+?)`", text)))
            assert {one for one in names if one not in shown} <= {"None", "databank"}, exercise
            assert len(text.split()) >= 30, exercise
    assert {one for name, (_, later) in GIVES_AWAY.items() for one in (name, *later)} <= set(SOURCES)


def run_all(data, folder):
    """The outputs of the checks after *Run All*; any exception stops it."""
    notebook = nbformat.reads(data.decode(), 4)
    nbclient.NotebookClient(notebook, timeout=600, resources={"metadata": {"path": str(folder)}}).execute()
    return ["".join(output.get("text", "") for output in cell.outputs)
            for cell in notebook.cells if cell.source.startswith("# Check: ")]


def build_unrun(folder):
    """Write the notebooks and the contents as `build` does, but without outputs."""
    for path in sources_in(folder):
        put(folder / notebook_place(path), nbformat.writes(student_notebook(read_source(path))))
    if data := course_data_of(folder):
        put(folder / "data/course.json", data)
        put(folder / "data/outline.json", outline_of(folder))


@pytest.fixture
def root(tmp_path, monkeypatch):
    """A course of three notebooks."""
    root = tmp_path / "root"
    for path in (SOURCES[name] for name in ("00-start-here", "09-midterm", "generals")):
        copy = root / path.relative_to(NOTEBOOKS.parent)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(path, copy)
    build_unrun(root / "notebooks")
    monkeypatch.setattr(release, "ROOT", root)
    return root


@pytest.fixture
def give(root, tmp_path):
    return lambda *more: main(["release", "--course", str(tmp_path / "out"), *more])


@pytest.mark.slow
def test_the_released_notebook_runs_and_is_no_hand_in(give, tmp_path):
    assert give(*ADD) == 0
    (said,) = run_all((tmp_path / "out" / MODEL).read_bytes(), tmp_path / "out/notebooks")
    assert said.startswith("start-echo: right")
    with pytest.raises(HandInError, match="model answers"):
        read_notebook(tmp_path / "out" / MODEL)


def test_a_later_exercise_is_not_answered_unasked(give, root, tmp_path, capsys):
    assert give(*ADD) == 0
    source = root / "notebooks/source/00_start_here.py"
    source.write_text(source.read_text("utf-8").replace("start-echo", "start-later"), "utf-8")
    build_unrun(root / "notebooks")
    assert give() != 0 and "also cover start-later" in capsys.readouterr().err
    assert b"start-later" not in (tmp_path / "out" / MODEL).read_bytes()
    assert give(*ADD) == 0 and b"start-later" in (tmp_path / "out" / MODEL).read_bytes()


def test_only_the_named_ones_are_added_and_they_stay_until_they_are_withdrawn(give, root, tmp_path, capsys):
    out = tmp_path / "out"
    assert give() == 0
    plain = tree(out)
    assert give("--solutions", START) == 0 and tree(out) == plain | {MODEL: (out / MODEL).read_bytes()}
    (root / "notebooks/source/explanations").mkdir()
    (root / "notebooks/source/explanations/00-start-here.md").write_text("## start-echo\nA correction.")
    capsys.readouterr()
    assert give() == 0 and "Model answers in this release: 00-start-here." in capsys.readouterr().out
    assert b"A correction." in (out / MODEL).read_bytes()
    assert give("--solutions", "generals", *WITHDRAW) == 0
    assert tree(out).keys() - plain.keys() == {"notebooks/workshops/generals-solutions.ipynb"}
    assert give("--withdraw", "generals-solutions.ipynb") == 0 and give() == 0 and tree(out) == plain


@pytest.mark.slow
@pytest.mark.parametrize("way", ["folder", "zip", pytest.param("git", marks=pytest.mark.needs("git")), "without ids"])
def test_they_reach_a_student_and_leave_again_without_touching_her_notebook(give, tmp_path, way):
    out, own = tmp_path / "out", tmp_path / "own"

    def publish(*more):
        assert give(*more, *["--notebooks-only"] * (way == "folder")) == 0
        if way != "git":
            return shutil.make_archive(str(out), "zip", out) if way == "zip" else out
        for command in (["init", "-q"], ["add", "."], ["commit", "-qm", "release"]):
            git(out, *command)

    publish()
    git(tmp_path, "clone", "-q", "out", "own") if way == "git" else shutil.copytree(out, own)
    notebook = parse((own / START).read_bytes())
    at = [cell["id"] for cell in notebook["cells"]].index("start-echo-statement")
    notebook["cells"].insert(at + 1, new_cell("code", "mine = 1"))  # her answer is still the stub
    for cell in notebook["cells"] if way == "without ids" else ():
        cell["id"] = ""
    (own / START).write_bytes(to_bytes(notebook))
    before = tree(own)
    update(own, publish(*ADD))
    assert tree(own) == before | {MODEL: (out / MODEL).read_bytes()}
    update(own, publish(*WITHDRAW))
    assert tree(own) == before


@pytest.mark.parametrize(("arguments", "words"), [
    (["--solutions", "00"], "such as 00-start-here"),
    (["--withdraw", "genrals"], "such as generals"),
    (["--solutions", "09-midterm"], "09-midterm has no exercises"),
    ([*ADD, *WITHDRAW], "was passed to both"),
])
def test_a_wrong_name_gets_one_sentence_and_releases_nothing(give, tmp_path, capsys, arguments, words):
    assert give(*arguments) != 0 and words in capsys.readouterr().err and not (tmp_path / "out").exists()


@pytest.mark.slow
def test_an_omitted_notebook_leaves_with_its_model_answers_and_another_opens_first(give, root, tmp_path, capsys):
    assert give(*ADD, "--binder", "https://github.com/a/b") == 0
    put(root / "notebooks/source/catalogue.toml", "[00-start-here]\n[09-midterm]\n[generals]")
    put(root / "notebooks/source/course.toml", 'workshops = ["genrals"]\n[[section]]\nname = "09-midterm"')
    assert give() != 0 and "course.toml, line 1" in capsys.readouterr().err
    put(root / "notebooks/source/course.toml", 'workshops = []\n[[section]]\nname = "09-midterm"')
    assert give() != 0 and "build --changed" in capsys.readouterr().err
    build_unrun(root / "notebooks")
    assert give(*ADD) != 0 and "is not in this course" in capsys.readouterr().err
    assert give() == 0 and "lab/tree/notebooks/09-midterm.ipynb" in capsys.readouterr().out
    assert [name for name in tree(tmp_path / "out") if name.endswith(".ipynb")] == ["notebooks/09-midterm.ipynb"]
    assert first_notebook(root / "notebooks") == "09-midterm.ipynb" and give(*WITHDRAW) == 0


@pytest.mark.parametrize(("old", "new"), [('"points": ', '"points": 1'), ('"cells"', "<<<<<<<")])
def test_a_notebook_with_other_points_or_conflict_marks_is_not_released(give, root, capsys, old, new):
    put(root / START, (root / START).read_text("utf-8").replace(old, new, 1))
    assert give() != 0 and "build 00-start-here" in capsys.readouterr().err


def test_a_withdrawal_that_would_leave_the_file_is_refused(give, tmp_path, capsys):
    assert give(*ADD) == 0
    (tmp_path / "out" / MODEL).write_text(json.dumps(json.loads((tmp_path / "out" / MODEL).read_bytes())))
    assert give(*WITHDRAW) != 0 and "move it elsewhere yourself" in capsys.readouterr().err


def test_a_misspelt_exercise_in_the_explanations_is_named(give, root, tmp_path, capsys):
    (root / "notebooks/source/explanations").mkdir()
    (root / "notebooks/source/explanations/generals.md").write_text("\n## majority\nText.")
    assert give("--solutions", "generals") != 0 and not tree(tmp_path / "out")
    assert 'generals.md, line 2: "majority" is not an exercise' in capsys.readouterr().err


def test_answers_that_give_away_open_work_are_refused_until_it_is_confirmed_closed(give, tmp_path, monkeypatch, capsys):
    monkeypatch.setitem(GIVES_AWAY, "00-start-here", ("an echo", ("generals",)))
    assert give(*ADD) != 0 and not tree(tmp_path / "out")
    refusal = capsys.readouterr().err
    assert "show an echo, which gives away part of generals" in refusal and "`--closed generals`" in refusal
    assert give(*ADD, "--closed", "09-midterm") != 0 and not tree(tmp_path / "out")
    assert give(*ADD, "--closed", "generals") == 0 and give() == 0
    assert [name for name in tree(tmp_path / "out") if name.endswith("-solutions.ipynb")] == [MODEL]
    assert give(*WITHDRAW) == 0 and give(*ADD, "generals") == 0


def test_a_model_answer_earns_no_tick(tmp_path, monkeypatch):
    cells = parse(worked_file(read_source(SOURCES["00-start-here"])))["cells"]
    model = next(cell["source"] for cell in cells if cell["id"] == "model-start-echo-exercise")
    monkeypatch.setattr(show, "_folder", lambda: tmp_path)
    for code, ticks in [(model, False), (model.partition("\n")[2], True)]:
        monkeypatch.setattr(show, "last_run", lambda *_, code=code: Run(code, ""))
        show._Check("start-echo", {"content": {}}).passed("")
        assert (tmp_path / ".dslab-progress").exists() == ticks


if __name__ == "__main__":
    wrong = 0
    for name in sys.argv[1:] or SOURCES:
        if (source := read_source(SOURCES[name])).exercises:
            began = time.monotonic()
            said = run_all(worked_file(source), NOTEBOOKS / notebook_place(source.path).parent)
            others = [text for text in said if not re.search(r"(?m)^[^:\n]*: right\b", text)]
            wrong += len(others)
            print(f"{name}: {len(said) - len(others)} of {len(said)} right in {time.monotonic() - began:.0f} s",
                  *others, flush=True)
    sys.exit(bool(wrong))
