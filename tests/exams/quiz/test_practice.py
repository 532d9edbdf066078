"""Students practise on their saved notebook, and get the verdict that the lecturer's command would give."""

import json
import sys

import pytest

from dslab.commands.main import main
from dslab.exams.quiz import practice, sandboxed, unconfined
from dslab.exams.quiz.hand_ins import original_build, own_code, read_builds
from dslab.exams.quiz.practice import try_quiz
from dslab.grading.running.worker_pool import Processes
from dslab.grading.self_grade import working_layers
from tests.exams.quiz.classes import QUORUM, STORE, needs_sandbox, notebook, write
from tests.exams.quiz.test_hand_ins import GO, LAYOUTS

IMPORTS = "from dslab import ClientReply, Node, message\n"


def practise(folder, answer, **cells):
    write(folder, {"mine.ipynb": notebook(answer, **cells)})
    return try_quiz(QUORUM, folder / "mine.ipynb", "1", str)


def with_changed_setup():
    book = json.loads(notebook("class Store(Node):\n    size = helper()\n"))
    next(cell for cell in book["cells"] if cell["id"] == "whole-quorum-setup")["source"] += ["\ndef helper(): return 1"]
    return json.dumps(book), {}, None


@pytest.mark.parametrize("layout", [*LAYOUTS.values(), with_changed_setup()], ids=[*LAYOUTS, "changed set-up"])
def test_practice_finds_the_lecturers_code_without_a_blank_notebook(tmp_path, layout):
    write(tmp_path, {"mine.ipynb": layout[0]} | layout[1])
    ours = own_code(original_build(QUORUM, tmp_path), tmp_path / "mine.ipynb")
    assert repr(ours) == repr(own_code(read_builds()[QUORUM], tmp_path / "mine.ipynb"))


@pytest.mark.slow
@needs_sandbox
def test_the_same_seed_gives_the_questions_of_the_sandbox(tmp_path):
    write(tmp_path, {"mine.ipynb": notebook("%time print('loading')\nfrom store import Store"), "store.py": STORE})
    code, loads = own_code(read_builds()[QUORUM], tmp_path / "mine.ipynb"), []
    processes = Processes(sandboxed.close)
    try:
        real = processes.call(sandboxed.draw_in_sandbox, code, "1", working_layers())
    finally:
        processes.stop()
    assert unconfined.draw_in_child(code, "1", loads.append) == json.loads(json.dumps(real))
    assert real["problem"] == "" and len(loads) > 10 and "store" not in sys.modules


def test_an_unanswered_build_gets_a_kind_word(tmp_path):
    verdict, exam = practise(tmp_path, None)
    assert exam is None and "nothing to practise on yet" in verdict and "save the notebook" in verdict
    assert "There is no file" in try_quiz(QUORUM, tmp_path / "lost.ipynb", "1", str).verdict


@pytest.mark.slow
@pytest.mark.parametrize(
    ("answer", "reason"),
    [
        ("x = 1\n1 / 0", "ZeroDivisionError on line 2"),
        ("x = 1", "does not define the class Store"),
        ("import os\nos._exit(1)", "terminated its process"),
        ("while True:\n    pass", "infinite loop"),
        ("class Store(Node):\n    def on_start(self):\n        while True:\n            pass", "never ends"),
        ("class Store(Node):\n    def on_start(self):\n        raise SystemExit", "exit"),
        ("class Store(Node):\n    def on_client_request(self, sender, m):\n        pass", "no questions"),
    ],
    ids=["raises", "no class", "dies", "endless cell", "endless handler", "exits", "silent"],
)
def test_code_without_a_sheet_gets_the_reason_and_advice(tmp_path, answer, reason):
    verdict, exam = practise(tmp_path, answer, above=[IMPORTS])
    assert exam is None and "does not yield a full sheet" in verdict
    assert reason.lower() in verdict.lower() and "about the course's own server instead" in verdict


def test_a_child_that_cannot_start_is_not_blamed_on_the_code(tmp_path, monkeypatch):
    monkeypatch.setattr(unconfined, "__name__", "dslab.absent")
    assert "could not start on this computer" in practise(tmp_path, STORE).verdict


@pytest.mark.slow
def test_changes_that_loop_forever_do_not_cost_the_sheet(tmp_path):
    """The fifth version of the code that is loaded never returns from a handler."""
    loads = tmp_path / "loads"
    endless = f"""
with open({str(loads)!r}, "ab") as file:
    if file.write(b"x") and file.tell() == 5:
        Store.on_start = lambda self: any(False for _ in iter(int, 1))
"""
    assert "Your code yields a full sheet" in practise(tmp_path, STORE + endless).verdict
    assert loads.stat().st_size > 5


def test_a_machine_without_virtual_time_is_not_blamed_on_the_code(tmp_path, monkeypatch):
    monkeypatch.setattr("dslab.programs.why_not_virtual", lambda: "this is Darwin on arm64")
    verdict, _ = practise(tmp_path, f"%%program Store.go\n{GO}")
    assert verdict == "Practising on a program requires virtual time, as its checks do: this is Darwin on arm64."


@pytest.mark.parametrize("named", ["", "a/b/mine.ipynb", "a\\b\\mine.ipynb", "gone.ipynb"])
def test_a_renamed_notebook_is_found(tmp_path, monkeypatch, named):
    write(tmp_path, {"mine.ipynb": ""})
    monkeypatch.setattr(practice, "notebook_path", lambda: named)
    assert practice._saved_notebook(QUORUM, tmp_path).stem == ("mine" if "mine" in named else QUORUM)


def test_a_program_that_runs_the_notebook_draws_nothing(capsys):
    assert practice.practise_quiz(QUORUM) is None
    assert "exam practice whole-quorum" in capsys.readouterr().out


@pytest.mark.slow
def test_the_command_writes_a_page_from_the_saved_notebook(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    command = ["exam", "practice", QUORUM, "--seed", "1", "--out", "page.html"]
    write(tmp_path, {f"{QUORUM}.ipynb": notebook()})
    assert main(command) == 2 and "nothing to practise on yet" in capsys.readouterr().err
    write(tmp_path, {f"{QUORUM}.ipynb": notebook(STORE)})
    assert main(command) == 0 and "yields a full sheet" in capsys.readouterr().out
    page = (tmp_path / "page.html").read_text("utf-8")
    assert page.count(">Original code<") == page.count(">Changed code<") == 6
