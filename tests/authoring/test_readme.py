"""The author's page says what works: its files are taken out of it, and its commands are run on them."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from dslab.authoring import cli, rules

ROOT = Path(__file__).resolve().parents[2]
PAGE = (ROOT / "dslab" / "docs" / "writing-exercises.md").read_text("utf-8")
FILES = re.findall(r"`(notebooks/[^`]+\.py)`[^`]*```python\n(.+?)```", PAGE, re.DOTALL)
COMMANDS = [line.split() for line in re.findall(r"^    python -m dslab (.*)$", PAGE, re.MULTILINE)]
ANSWERS = {
    "half": "return (servers + 1) // 2",
    "numpy": "import numpy; print(servers); return numpy.int64(servers) // 2 + 1",
    "raises": "return len(servers)",
}


def python(*arguments):
    environment = os.environ | {"PYTHONPATH": str(ROOT)}
    done = subprocess.run([sys.executable, "-m", *arguments], env=environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


def write(name, text):
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(text, "utf-8")


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")
def test_the_example_is_built_proved_and_graded(tmp_path, monkeypatch):
    """It is a workshop, and one worker finds its questions, in a folder without __init__.py, for every hand-in."""
    monkeypatch.chdir(tmp_path)
    for name, text in FILES:
        write(name, text)
    *builds, grade = COMMANDS
    for command in builds:
        assert cli.main([*command, "--notebooks", "notebooks"]) == 0, command
    python("pytest", "--nbval", "-q", "-p", "no:cacheprovider", "notebooks/workshops")
    notebook = json.loads(Path("notebooks/workshops/voting.ipynb").read_text("utf-8"))
    (answer,) = [cell for cell in notebook["cells"] if cell["id"] == "votes-exercise"]
    for name, line in ANSWERS.items():
        answer["source"] = f"def votes_needed(servers):\n    {line}"
        write(f"hand-ins/{name}.ipynb", json.dumps(notebook))
    python("dslab", *grade, "--workers", "1")
    graded = {one["name"]: one for one in json.loads(Path("REPORTS/results.json").read_text("utf-8"))["hand_ins"]}
    assert {name: one["points"] for name, one in graded.items()} == {"half": 0, "numpy": 3, "raises": 0}
    assert f"```text\n{graded['half']['checks'][0]['message']}\n```" in PAGE
    assert "line 2 of your answer, `return len(servers)`" in graded["raises"]["checks"][0]["message"]


def test_every_tag_and_key_is_explained():
    """That page is their only reference."""
    page = (ROOT / "dslab" / "docs" / "source-format.md").read_text("utf-8")
    known = {*rules.FLOW_TAGS, *rules.BUILD_TAGS, *rules.KEYS} - {"tags"}
    assert {word for word in known if f"`{word}`" not in page} == set()
