"""The author's page says what works: its example is what `--new-part` writes, and its commands are run on that."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from dslab.authoring import cli
from dslab.authoring.lint import rules
from dslab.check.exercises.feedback import CheckFailed
from tests.manuals.pages import blocks

ROOT = Path(__file__).resolve().parents[2]
PAGE = (ROOT / "dslab" / "docs" / "writing-exercises.md").read_text("utf-8")
MODULE, SOURCE = re.findall(r"`(notebooks/\S+\.py)`", PAGE)[:2]
COMMANDS = [line.split() for line in re.findall(r"^    python -m dslab (.*)$", PAGE, re.MULTILINE)]
START, *BUILDS = COMMANDS
INSTRUCTOR = ["build", "--instructor", "INSTRUCTOR", "11-rings"]
GRADE = ["grade", "hand-ins", "--assignment", "INSTRUCTOR/11-rings.ipynb", "--out", "REPORTS"]
FEEDBACK = """votes: `votes_needed(4)` returns 2.

  Expected:    3
  The case:    Four servers vote.

>  3 | return (servers + 1) // 2
       servers = 4, returns 2
A small change in the marked line would be enough for all the cases that we tried.

Question: Can two candidates both get two votes?"""
HANDLERS = {
    "other-words": "if m.number >= self.number: self.pass_on((Elect if m.number > self.number else Elected)(m.number))",
    "only-four": "self.pass_on(Elected(4))",
    "stalls": "pass",
    "untouched": "raise NotImplementedError",
}


def python(*arguments):
    environment = os.environ | {"PYTHONPATH": str(ROOT)}
    done = subprocess.run([sys.executable, "-m", *arguments], env=environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


def write(name, text):
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(text, "utf-8")


def test_the_new_part_is_the_example(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert cli.main([*START, "--notebooks", "notebooks"]) == 0
    assert {path.as_posix() for path in Path().rglob("*.py")} == {MODULE, SOURCE}
    shown, written = blocks(PAGE, "python")[0], Path(SOURCE).read_text("utf-8")
    assert {cell.strip() for cell in shown.split("# %%")} <= {cell.strip() for cell in written.split("# %%")}


@pytest.mark.parametrize("name", ["ring", "class"])
def test_a_new_part_replaces_no_module_and_can_import_its_own(tmp_path, name):
    write(tmp_path / "questions/ring.py", "mine")
    assert cli.main(["--notebooks", str(tmp_path), "--new-part", f"11-rings/{name}"]) == 0
    assert (tmp_path / "questions/ring.py").read_text("utf-8") == "mine"
    assert (tmp_path / f"questions/own_{name}.py").is_file()


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")
def test_the_example_is_built_proved_and_graded(tmp_path, monkeypatch, capfd):
    """One build is enough. One worker finds the module, in a folder without __init__.py, for every hand-in."""
    monkeypatch.chdir(tmp_path)
    write("notebooks/source/course.toml", *blocks(PAGE, "toml"))
    for command in (START, *BUILDS, INSTRUCTOR):
        assert cli.main([*command, "--notebooks", "notebooks"]) == 0, command
    printed, warned = capfd.readouterr()
    assert blocks(PAGE, "text")[0] in printed and not warned
    python("pytest", "--nbval", "-q", "-p", "no:cacheprovider", "notebooks/11-rings.ipynb")
    notebook = json.loads(Path("notebooks/11-rings.ipynb").read_text("utf-8"))
    (answer,) = [cell for cell in notebook["cells"] if cell["id"] == "ring-election-exercise"]
    for name, line in HANDLERS.items():
        answer["source"] = f"class Server(Member):\n    def on_elect(self, sender, m):\n        {line}"
        write(f"hand-ins/{name}.ipynb", json.dumps(notebook))
    python("dslab", *GRADE, "--workers", "1")
    graded = json.loads(Path("REPORTS/results.json").read_text("utf-8"))["hand_ins"]
    points = {hand_in["name"]: hand_in["points"] for hand_in in graded}
    assert points == {"other-words": 3, "only-four": 2, "stalls": 0, "untouched": 0}


def test_the_example_of_judge_calls_gives_its_feedback():
    with pytest.raises(CheckFailed) as failed:
        exec(blocks(PAGE, "python")[1], {"votes_needed": votes_needed})
    opening = failed.value.plain_text().partition("The full report:")[0]
    shown = re.sub(r"(?m)^> *\d+ (\|.*?)    \(in test_readme.py\)$", r">  3 \1", opening)  # a student's is in a cell
    assert shown.strip() == FEEDBACK


def votes_needed(servers):
    return (servers + 1) // 2


def test_every_tag_and_key_is_explained():
    """That page is their only reference."""
    page = (ROOT / "dslab" / "docs" / "source-format.md").read_text("utf-8")
    known = {*rules.FLOW_TAGS, *rules.BUILD_TAGS, *rules.KEYS} - {"tags"}
    assert {word for word in known if f"`{word}`" not in page} == set()
