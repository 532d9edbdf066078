"""A lecturer's own service: a fault in its file is one sentence with the place, and is never a team's."""

from pathlib import Path

import pytest

from dslab import new_project, watch_project
from dslab.project.cli import main
from dslab.project.examiner import Examiner
from dslab.project.service_file import ServiceFileError, services
from dslab.project.team import read_team

COMMAND = 'def command(now, random):\n    return f"add k{random.randint(1, 3)}"\n'
APPLY = "def apply(value, client, command):\n    return (value or 0) + 1, value\n"


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize(("text", "said"), [
    (None, ": it can't be read (No such"), (COMMAND, ": it needs the functions"),
    (COMMAND + "def apply(:", ", line 3: loading it raised SyntaxError"),
    ("import sys\nsys.exit()", ", line 2: loading it raised SystemExit"),
    (COMMAND + "def apply(value): ...", ", line 3: `apply` must take three"),
    (APPLY + "def command(time): ...", ", line 3: `command` has an unknown parameter, time"),
    (APPLY + "def command(): return 'add'", ", line 3: `command` returns 'add'"),
    (COMMAND + "def apply(*_): return set(range(999)), 1", ", line 3: apply(None,"),
    (COMMAND + "def apply(*_):\n    raise ValueError('two\\nlines')", ", line 4: apply(None,"),
    (APPLY + "import random\ndef command(): return f'a {random.random()}'", ", line 4: `command` must depend only")])
def test_a_fault_of_the_file_is_one_sentence_with_its_place(text, said, capsys):
    if text:
        Path("own.py").write_text(text)
    assert main(["team", "--new", "own", "--service", "own.py"]) == 2
    (line,) = capsys.readouterr().err.splitlines()
    assert line.startswith(f"own.py{said}") and len(line) < 300 and not Path("team").exists()


@pytest.mark.slow
def test_a_fault_that_only_a_long_run_meets_is_not_the_teams():
    Path("own.py").write_text(APPLY + 'def command(now):\n    return f"add k{1 // (now < 4500)}"\n')
    new_project("team", "own", service_file="own.py")
    said = "^own.py, line 4: `command` raised ZeroDivisionError"
    with pytest.raises(ServiceFileError, match=said), Examiner("1", sandbox=False) as examiner:
        examiner.measure(read_team(Path("team"), briefs=services(["own.py"])))
    with pytest.raises(ServiceFileError, match=said):
        watch_project("team", "hidden 1", 1, service_file="own.py", is_mine=True)
