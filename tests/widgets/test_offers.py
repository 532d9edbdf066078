"""A verdict offers the model answer and the last passing answer where it may, and never contains either."""

import json
import shutil
import subprocess
import zipfile
from types import SimpleNamespace

import nbformat
import pytest
from hatchling.builders.wheel import WheelBuilder

from dslab import DslabError, restore
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.outline import outline_of
from dslab.authoring.source import read_source
from dslab.authoring.worked import explanations
from dslab.check.exercises.feedback import CheckFailed
from dslab.commands.main import main
from dslab.common import notebook_host
from dslab.common.contents import COURSE_DATA, OUTLINE, read_outline
from dslab.common.model_answers import find_model_answers
from dslab.common.places import ROOT
from dslab.publishing.lab.site import given_out
from dslab.release.comparison import compare
from dslab.release.files import CourseError
from dslab.release.selection.safety_net import why_refused
from dslab.widgets.progress import offers, show
from dslab.widgets.progress.answers import Run
from dslab.widgets.progress.kept_answers import FILE, KeptAnswer, bring_back, keep, read_kept
from tests.release import test_solutions
from tests.release.test_solutions import ADD, SOURCES, START, WITHDRAW, lines, secrets_and_solutions
from tests.release.test_update import put, tree

pytestmark = pytest.mark.landing
ECHO, GENERALS = "start-echo", "follow-the-majority"
PASSING = "def echo_back(command):\n    canary = command\n    return canary"
WRONG = "def echo_back(command):\n    return 0"
MODEL_LINE = 'return "attack" if 2 * values.count("attack") > len(values) else "retreat"'
LOCAL_FILES = (FILE, ".dslab-review")
root, give = test_solutions.root, test_solutions.give  # fixtures


@pytest.fixture
def clone(root):
    """The folder of notebooks in a full clone."""
    folder = root / "notebooks"
    put(folder / OUTLINE, outline_of(folder))
    return folder


@pytest.fixture
def release(clone, give, tmp_path):
    """A function that releases the clone with these flags, and returns the release's folder of notebooks."""

    def run(*flags):
        assert give(*flags) == 0
        return tmp_path / "out/notebooks"

    return run


@pytest.fixture
def verdict(monkeypatch):
    """A function that lets a person's check pass or fail in a folder, and returns its output."""

    def run(folder, exercise, code, *, passes, check="check", extension=True):
        request = {"metadata": {"cellId": f"{exercise}-{check}"}, "content": {}}
        outputs = []
        monkeypatch.setattr(notebook_host, "_shell", lambda: SimpleNamespace(starting_dir=folder, kernel=None))
        monkeypatch.chdir(folder)
        monkeypatch.setattr(offers, "has_extension", lambda: extension)
        monkeypatch.setattr(show, "last_run", lambda *_: Run(code, ""))
        monkeypatch.setattr(show, "display", lambda data, metadata, raw: outputs.append((data, metadata)))
        running = show._Check(exercise, request)
        running.show("", running.passed("") if passes else running.failed(CheckFailed(f"{exercise}: wrong.")))
        ((data, metadata),) = outputs
        return SimpleNamespace(html=data["text/html"], about=metadata["dslab"], saved=json.dumps(outputs))

    return run


def test_a_clone_offers_it_after_all_checks_or_the_last_hint_and_no_card_contains_it(clone, verdict):
    here = clone / "workshops"
    failed = verdict(here, GENERALS, "decide = min", passes=False)
    assert failed.about["model_answer_in"] == "../source/workshops/generals.py"
    before, _ = failed.html.split('class="dc-compare"')
    assert "yields its keys" in before and before.count("<details") - before.count("</details>") == 2
    assert "dc-compare" not in verdict(here, GENERALS, "decide = max", passes=True).html
    passed = verdict(here, GENERALS, "decide = max", passes=True, check="lies")
    assert "dc-compare" in passed.html
    assert MODEL_LINE in compare(GENERALS).code and "values.count" not in failed.saved + passed.saved
    without = verdict(here, GENERALS, "decide = min", passes=False, extension=False)
    assert "model answer" not in without.html


@pytest.mark.slow
def test_a_release_offers_only_what_was_released_although_the_package_is_a_clones(release, verdict):
    assert find_model_answers(NOTEBOOKS, ECHO)

    def offers_none(folder, exercise):
        for extension in (True, False):
            for passes in (True, False):
                output = verdict(folder, exercise, WRONG, passes=passes, extension=extension)
                assert "model answer" not in output.html and "model_answer_in" not in output.about
        with pytest.raises(CourseError, match="does not contain a model answer"):
            compare(exercise)

    offers_none(release("--notebooks-only"), ECHO)
    folder = release("--notebooks-only", *ADD)
    assert verdict(folder, ECHO, PASSING, passes=True).about["model_answer_in"] == "00-start-here-solutions.ipynb"
    assert 'href="00-start-here-solutions.ipynb"' in verdict(folder, ECHO, WRONG, passes=False, extension=False).html
    assert "return command" in compare(ECHO).code and "Why it is right" in compare(ECHO).explanation
    offers_none(folder / "workshops", GENERALS)
    offers_none(release("--notebooks-only", *WITHDRAW), ECHO)
    shutil.rmtree(folder / "data")  # the outline now comes from the package
    offers_none(folder, ECHO)


def test_an_exam_has_no_model_answer_on_offer(clone):
    course = json.loads((NOTEBOOKS / COURSE_DATA).read_bytes())
    course["schedule"] = {"work": [{"kind": "midterm", "notebooks": ["00-start-here"]}]}
    (clone / COURSE_DATA).write_text(json.dumps(course))
    assert find_model_answers(clone, GENERALS) and not find_model_answers(clone, ECHO)


def test_every_exercise_of_the_course_finds_its_source():
    for notebook in read_outline(NOTEBOOKS):
        for exercise in notebook.exercises[:1]:
            assert find_model_answers(NOTEBOOKS, exercise.id) == [SOURCES[notebook.name]]


@pytest.mark.slow
@pytest.mark.parametrize(("name", "exercise"), [("03-storage", "ring-owner"), ("whole-raft", "whole-raft")])
def test_a_comparison_has_the_explanation_and_nothing_that_a_release_keeps_secret(monkeypatch, name, exercise):
    monkeypatch.chdir(NOTEBOOKS)
    shown, source = compare(exercise), read_source(SOURCES[name])
    secret, solved = secrets_and_solutions(SOURCES[name])
    assert lines(shown.code) & solved and not lines(shown.code, shown.explanation) & (secret - solved)
    assert explanations(source)[exercise] in shown.explanation
    assert "Common mistakes" in shown.explanation or name == "whole-raft"  # its mutants have no descriptions
    for other in ("whole-raft-assumptions", "whole-raft-assumptions-page", f"{exercise}-hidden"):
        with pytest.raises(CourseError):
            compare(other)


def test_a_failed_verdict_offers_the_passing_answer_without_containing_it(clone, verdict, capsys):
    assert "kept" not in verdict(clone, ECHO, WRONG, passes=False).about
    with pytest.raises(DslabError, match="no passing answer"):
        restore(ECHO, passed=True)
    assert not verdict(clone, ECHO, PASSING, passes=True).about["kept"]["lost"]
    failed = verdict(clone, ECHO, WRONG, passes=False, extension=False)
    assert failed.about["kept"]["lost"] and "passed=True" in failed.html and "canary" not in failed.saved
    assert bring_back(ECHO).data["code"] == PASSING
    restore(ECHO, passed=True)
    assert PASSING in capsys.readouterr().out
    verdict(clone, ECHO, f"# ---- model answer: {ECHO} ----\n{WRONG}", passes=True)
    assert read_kept(clone, ECHO).code == PASSING


def test_an_answer_that_passes_fewer_checks_does_not_replace_the_kept_one(clone, verdict):
    for code, check, kept in [("a", "check", "a"), ("b", "check", "b"), ("b", "lies", "b"), ("c", "check", "b")]:
        verdict(clone, GENERALS, code, passes=True, check=check)
        assert read_kept(clone, GENERALS).code == kept
    verdict(clone, GENERALS, "c", passes=True, check="lies")
    assert read_kept(clone, GENERALS) == KeptAnswer(GENERALS, "c", {}, {}, 2)


@pytest.mark.parametrize(
    "damage",
    [{"code": 1}, {"files": {"../outside.py": ""}}, {"files": {"03-storage.ipynb": ""}}, {"helpers": []}, {"new": 1}],
)
def test_a_damaged_line_costs_only_its_own_answer(tmp_path, damage):
    answer = KeptAnswer(ECHO, PASSING, {}, {}, 1)
    keep(tmp_path, answer, 1)
    with (tmp_path / FILE).open("a") as file:
        file.write(f'\n{json.dumps(vars(answer) | damage)}\n[]\n{"[" * 100_000}\n{{"exercise": "cut')
    assert read_kept(tmp_path, ECHO) == answer


def test_files_come_back_and_no_experiment_is_lost(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    keep(tmp_path, KeptAnswer(ECHO, "import a", {}, {"a.py": "x = 'é'\n", "raft/log.py": "y = 1\n"}, 1), 1)
    for number, restored in ((1, {"raft/log.py": ""}), (2, {})):
        (tmp_path / "a.py").write_text(f"x = {number}")
        assert bring_back(ECHO).data["backups"] == {"a.py": f"a-experiment-{number}.py"} | restored
    assert (tmp_path / "a-experiment-1.py").read_text() == "x = 1"
    assert (tmp_path / "a.py").read_text("utf-8") == "x = 'é'\n" and not bring_back(ECHO).data["backups"]


@pytest.mark.slow
def test_no_release_site_or_wheel_contains_a_kept_answer_a_review_or_a_model_answer(clone, release, verdict):
    verdict(clone, ECHO, PASSING, passes=True)
    assert why_refused("other", (clone / FILE).read_bytes(), is_marked=True)  # even under another name
    put(clone / ".dslab-review", "canary")
    packaging = ("pyproject.toml", "README.md", "LICENSE", "dslab/py.typed", "dslab/commands/nbval_notice.py")
    released, site = tree(release().parent), given_out(clone)
    for name in (*packaging, "dslab/release/selection/build_hook.py"):
        put(clone.parent / name, (ROOT / name).read_text("utf-8"))
    put(clone / "source/public.txt", "notebooks/")
    with zipfile.ZipFile(next(WheelBuilder(str(clone.parent)).build(versions=["standard"]))) as archive:
        wheel = {name: archive.read(name) for name in archive.namelist()}
    for files in (released, site, wheel):
        assert any(name.endswith("generals.ipynb") for name in files)
        for name, data in files.items():
            assert b"canary" not in data and b"2 * values.count" not in data, name


@pytest.mark.needs("git")
def test_git_ignores_the_local_files():
    paths = [f"notebooks/{name}" for name in LOCAL_FILES]
    ignored = subprocess.run(["git", "check-ignore", *paths], cwd=ROOT, capture_output=True, text=True, check=True)
    assert ignored.stdout.split() == paths


@pytest.mark.slow
def test_the_graders_feedback_contains_neither_answer_and_keeps_none(clone, verdict, tmp_path):
    verdict(clone, ECHO, PASSING, passes=True)
    kept = (clone / FILE).read_bytes()
    hand_in, assignment, reports = clone.parent / START, tmp_path / "assignment.ipynb", tmp_path / "reports"
    notebook = nbformat.read(hand_in, 4)
    next(cell for cell in notebook.cells if cell.id == f"{ECHO}-exercise").source = WRONG
    nbformat.write(notebook, hand_in)
    nbformat.write(instructor_notebook(read_source(SOURCES["00-start-here"])), assignment)
    flags = ["--assignment", str(assignment), "--out", str(reports), "--workers", "1", "--allow-reduced"]
    assert main(["grade", str(hand_in), *flags]) == 0
    feedback = b"".join(file.read_bytes() for file in (reports / "students").glob("*.html"))
    assert b"replied with 0" in feedback
    for secret in (b"canary", b"What an echo answers", b"dc-compare", b"passed=True"):
        assert secret not in feedback
    assert (clone / FILE).read_bytes() == kept
