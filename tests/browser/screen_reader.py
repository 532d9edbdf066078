"""Takes five lessons with the screen reader Orca and real keys in JupyterLab, and checks what Orca says.

    apt-get install orca xvfb xdotool at-spi2-core speech-dispatcher chromium
    python -m pytest tests/browser/screen_reader.py

The script selects each lesson's cell, and keys do the rest. A failure prints what was said since the last key; the
whole log is `speech.log` in pytest's temporary folder. It shows what Orca sends to its voice, but not whether a later
sentence cuts that short.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from .orca import Listener, desktop

START, CONSENSUS, STORAGE = "00-start-here.ipynb", "02-consensus.ipynb", "03-storage.ipynb"
GO_TO = """async ([path, cell]) => {
  await jupyterapp.restored;
  await jupyterapp.commands.execute("dslab:go-to", { path, cell });
  const { sessionContext } = [...jupyterapp.shell.widgets("main")].find((panel) => panel.context?.path === path);
  await sessionContext.ready;
  await sessionContext.session.kernel.info;
}"""
# Orca says these words when its cursor jumps to a control.
JUMPS = ("combo box", "page tab", "list with", "Browse mode", "Focus mode")


@pytest.fixture(scope="module")
def student(lab_url: str, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Listener]:
    with desktop(tmp_path_factory.mktemp("orca")) as listener:
        listener.open(f"{lab_url}/lab")
        listener.page.wait_for_function("() => window.jupyterapp")
        yield listener


def go_to(student: Listener, notebook: str, cell: str) -> None:
    student.page.evaluate(GO_TO, [notebook, cell])
    student.start_at(student.page.locator(".jp-NotebookPanel:visible .jp-Cell.jp-mod-active"))


def hear_in_order(student: Listener, *patterns: str) -> None:
    """Each is said exactly once, and Orca's cursor then stays where it is."""
    student.hear(patterns[-1])
    places = [student.hear_once(pattern).start() for pattern in patterns]
    assert places == sorted(places), student.speech()
    assert not any(jump in student.speech()[places[0] :] for jump in JUMPS), student.speech()


def run_and_play(student: Listener, notebook: str, cell: str, task: str) -> None:
    go_to(student, notebook, cell)
    student.press("ctrl+Return")
    hear_in_order(student, task)
    student.press_until("Tab", r"Play \(Space\)")
    student.press("Return")


def test_the_first_lab_guides_by_speech(student: Listener) -> None:
    go_to(student, START, "start-play")
    student.press("ctrl+Return")
    hear_in_order(student, "Three servers store the same data", "Click the leader")
    leader = student.press_until("Tab", r"(n\d), leader, term 1")[1]
    student.press("Return")
    student.hear_once("Crash it")
    student.press("Return")
    student.hear_once(f"{leader} is down. There is no leader")
    assert student.hear_once(r"(n\d) wins term 2")[1] != leader
    student.hear_once("Go back: ")
    student.press_until("Left", "Crash another server")
    follower = student.press_until("shift+Tab", r"(n\d), follower")[1]
    assert "waits for a leader" not in student.speech()
    student.press("Return")
    student.hear(f"Crash {follower}")
    student.press("Return")
    student.hear_once(f"Now {follower} is down, and {leader} is still leader")


def test_each_verdict_is_spoken_once(student: Listener) -> None:
    wrong = ("Not right yet", "but replied with")
    for value, verdict in [("1", wrong), ("2", wrong), ("command", ["answered every message"])]:
        go_to(student, START, "start-echo-exercise")
        student.press("Return")
        student.hear("entry")
        student.press("ctrl+a")
        student.xdotool("type", f"def echo_back(command): return {value}")
        student.press("Escape")
        student.catch_up()
        student.press_until("Tab", "Check my answer")
        student.press("Return")
        hear_in_order(student, *verdict)
        assert "Speed combo box" not in student.speech()


def test_an_election(student: Listener) -> None:
    run_and_play(student, CONSENSUS, "raft-elect", "Step 1 of 3. Press play and watch the election")
    student.hear_once("Step 1 done")
    hear_in_order(student, "n1 starts an election in term 1", "n1 wins term 1 with 2 of 3 votes")
    student.press_until("shift+Tab", "Messages so far")
    student.press_until("Left", "Arrived: vote, from n2 to n1")


def test_a_replicated_write(student: Listener) -> None:
    run_and_play(student, CONSENSUS, "commit-write", "Step 1 of 5. Press play and follow x=1")
    student.hear_once("Step 1 done")
    hear_in_order(student, "n1 appends x=1", "n2 appends and acknowledges x=1", "n1 commits and applies x=1")
    assert "Step 1 of 5" not in student.speech()
    student.press_until("shift+Tab", "Next instruction")
    student.press("Return")
    student.hear_once("Step 2 of 5. Press play again")


def test_a_lookup(student: Listener) -> None:
    run_and_play(student, STORAGE, "chord-play-lookup", "Press play and watch each server choose")
    hear_in_order(student, "n2 asks n7 for key 54", "n2 asks n9 for key 54", "n10 owns key 54")
    student.press("Return")
    student.press_until("shift+Tab", "n1, at 1")
    student.press("Right")
    student.hear_once("finger 5, start 40: n7")
