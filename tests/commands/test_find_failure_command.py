"""`find-failure` searches the course's systems and a user's file, and `run --case` replays what it saves."""

import json
import sys
from pathlib import Path

import pytest

from dslab.commands.main import main

SILENT = """
from dslab import Node, System, every_request_is_answered
print("loading")

class Server(Node):
    def on_client_request(self, sender, m):
        assert m.command != "boom"

def make():
    return System(Server, 2, clients=1, after_faults=[every_request_is_answered])

silent = make()
"""


@pytest.fixture(autouse=True)
def _in_a_users_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(sys, "path", list(sys.path))
    Path("queue.py").write_text(SILENT, "utf-8-sig", newline="\r\n")
    Path("faulty.py").write_text("\n1 / 0", "utf-8")
    Path("mine.json").write_text("[]", "utf-8")


@pytest.mark.parametrize(
    ("system", "flags", "says"),
    [
        ("chain --variant head-answers", "--until 1000", "violated"),
        ("queue.py:silent", "--request ask{n}@n2", "has not received a reply to `ask"),
        ("queue.py:make", "--request boom", "AssertionError"),
    ],
)
def test_a_saved_case_fails_again(system, flags, says, capsys):
    assert main(f"find-failure {system} {flags} --json --case case.json".split()) == 1
    assert json.loads(capsys.readouterr().out) == json.loads(Path("case.json").read_text("utf-8"))
    assert main(f"run {system} --case case.json".split()) == 1
    assert says in "".join(capsys.readouterr())
    assert main(f"run {system} --case case.json --json case.json".split()) != 0
    assert "case" in json.loads(Path("case.json").read_text("utf-8"))


def test_a_right_protocol_passes_and_saves_nothing():
    assert main(["find-failure", "ring", "--runs", "5", "--case", "case.json"]) == 0
    assert not Path("case.json").exists()


@pytest.mark.parametrize(
    ("command", "advice"),
    [
        ("find-failure queue.py", "choose from queue.py:silent"),
        ("find-failure faulty.py", "faulty.py, line 2: ZeroDivisionError"),
        ("find-failure nowhere.py", "must be a Python file"),
        ("find-failure queue.py:silent --nodes 4", "does not accept --nodes"),
        ("find-failure queue.py:silent --set size=4", "FILE.py:NAME"),
        ("explore queue.py", "choose from queue.py:silent"),
        ("find-failure raft --kinds crashes", "reboot"),
        ("find-failure raft --request x@n9", "n9"),
        ("find-failure raft --variant hasty", "choose from"),
        ("find-failure raft --case mine.json", "mine.json"),
        ("run raft --case mine.json", "does not contain a case"),
    ],
)
def test_a_wrong_argument_is_explained_and_loses_nothing(command, advice, capsys):
    assert main(command.split()) == 2
    assert advice in capsys.readouterr().err and Path("mine.json").read_text("utf-8") == "[]"


@pytest.mark.parametrize("command", ["run", "explore", "find-failure"])
def test_a_file_that_needs_the_courses_packages_goes_on_in_its_python(command, tmp_path, monkeypatch):
    file, entered = tmp_path / "needs.py", []
    file.write_text("import only_in_the_course")
    monkeypatch.setattr("dslab.commands.system_arguments.inside", lambda _: False)
    monkeypatch.setattr("dslab.commands.setup.environment.Environment.is_installed", lambda _: True)
    monkeypatch.setattr("dslab.commands.main.provide", lambda *arguments: entered.append(arguments) or 0)
    assert main([command, str(file)]) == 0
    assert entered == [([command, str(file)], ["only_in_the_course"])]
