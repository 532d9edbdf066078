"""A failed check opens with its finding and the student's own lines, in plain text and on its card."""

import linecache
import re
import socket
import sys
from html import unescape

import pytest

from dslab import CheckFailed, echo, judge_calls, judge_server, verify
from dslab.check.exercises.importer import importer
from dslab.check.exercises.modules import NO_MODULES
from dslab.widgets import hints
from dslab.widgets.progress.verdicts import failure_card

HEADING = "# ---- exercise: votes (write your answer in this cell) ----\n"
FOUR = ("Four servers vote.", (4,), 3, {2: "Do two halves share a server?"})


@pytest.fixture
def run_cell(monkeypatch):
    """Runs a text as a notebook's cell and returns the notebook's names. A fault in a hint is raised."""
    monkeypatch.setattr(hints, "IGNORED", ())
    names = {"__name__": "__main__"}

    def run(text):
        file = f"<cell {len(linecache.cache)}>"
        monkeypatch.setitem(linecache.cache, file, (len(text), None, text.splitlines(keepends=True), file))
        exec(compile(text, file, "exec"), names)
        return names

    return run


def failure(answer, situation=FOUR):
    with pytest.raises(CheckFailed) as caught:
        judge_calls("votes", answer, [situation])
    return caught.value


def quoted(failed):
    return [(line.file, line.number, line.code, *line.values) for line in failed.pointer.lines]


def test_the_card_and_the_plain_text_have_one_order(run_cell):
    failed = failure(run_cell(HEADING + "def votes(n):\n    print('half')\n    return n // 2")["votes"])
    parts = ["returns 2.", "return n // 2", "n = 4", "guess", "Expected", "Four servers", "Your code printed"]
    parts += ["two halves", "full report"]
    for shown in ("\n".join(failed._render_traceback_()), unescape(failure_card(failed).partition("</style>")[2])):
        places = [shown.index(part) for part in parts]
        assert places == sorted(places)
        assert shown.count("two halves") == 1
    assert str(failed).startswith("votes: Four servers vote.\n  The call:      votes(4)")


def test_an_exception_is_no_guess_and_quotes_its_callers(run_cell):
    text = "def half(n):\n    return {3: 2}[n]\ndef votes(n):\n    return half(n)"
    failed = failure(run_cell(HEADING + text)["votes"])
    assert quoted(failed) == [("", 3, "return {3: 2}[n]", "n = 4"), ("", 5, "return half(n)", "n = 4")]
    assert "guess" not in failed.plain_text()


@pytest.mark.parametrize("story", ["Four servers vote.", ""])
@pytest.mark.parametrize("result", ["n // 2", "n // 0"])
def test_a_given_cell_is_not_quoted(run_cell, result, story):
    run_cell(f"def given(n):\n    return {result}")
    failed = failure(run_cell(HEADING + "def votes(n):\n    return given(n)")["votes"], (story, (4,), 3))
    assert [line[:3] for line in quoted(failed)] == [("", 3, "return given(n)")]


def test_an_earlier_answer_is_named(run_cell):
    run_cell(HEADING.replace("votes", "halves") + "def half(n):\n    return n // 0")
    failed = failure(run_cell(HEADING + "def votes(n):\n    return half(n)")["votes"])
    assert "   3 | return n // 0    (in your answer to halves)" in failed.plain_text()


def test_a_module_is_named(run_cell):
    importer.serve(NO_MODULES._replace(files={"voting.py": "def votes(n):\n    return n // 2\n"}))
    try:
        failed = failure(run_cell(HEADING + "from voting import votes")["votes"])
    finally:
        importer.serve(NO_MODULES)
    assert quoted(failed) == [("voting.py", 2, "return n // 2", "n = 4", "returns 2")]


def test_code_and_values_stay_text(run_cell):
    failed = failure(run_cell(HEADING + "def votes(n):\n    tag = '<img src=x>'\n    return tag")["votes"])
    card = failure_card(failed)
    assert "<img" not in card
    assert "tag = '<img src=x>', returns '<img src=x>'" in unescape(card)


def test_a_repeated_call_that_never_ends_is_cut_short(run_cell):
    text = "calls = []\ndef votes(n):\n    calls.append(n)\n    while len(calls) > 1:\n        pass\n    return 2"
    tracer = sys.gettrace()
    assert failure(run_cell(HEADING + text)["votes"]).observed == "`votes(4)` returns 2."
    assert sys.gettrace() is tracer


def test_a_call_with_a_socket_is_not_repeated(run_cell):
    near, far = socket.socketpair()
    with near, far:
        failure(run_cell(HEADING + "def votes(link):\n    link.send(b'x')")["votes"], ("", (near,), 3))
        assert far.recv(10) == b"x"


def test_values_are_not_from_after_the_violation(run_cell):
    answer = run_cell(HEADING + "def votes(command):\n    return 'hello'")["votes"]
    with pytest.raises(CheckFailed) as caught:
        verify("votes", answer, echo.echoing, like=echo.cluster, cases=echo.CALLS)
    ms = re.search(r"values are from ([\d.]+) ms", caught.value.pointer.reason)[1]
    assert float(ms) * 1000 <= caught.value.verdict.time_us


@pytest.mark.parametrize("variable", ["DSLAB_GRADING", "DSLAB_HIDDEN_CHECK"])
def test_a_grader_gets_only_the_report(run_cell, monkeypatch, variable):
    monkeypatch.setenv(variable, "1")
    failed = failure(run_cell(HEADING + "def votes(n):\n    return n // 2")["votes"])
    assert failed.pointer is None
    assert failed.plain_text() == str(failed)


@pytest.mark.slow
def test_a_real_server_opens_with_the_line_that_raised(run_cell):
    with pytest.raises(CheckFailed) as caught:
        judge_server("votes", run_cell(HEADING + "def serve(listener):\n    listener.accept()[2]")["serve"], "lines")
    assert caught.value.observed == "Your code raises IndexError: tuple index out of range."
    assert quoted(caught.value) == [("", 3, "listener.accept()[2]")]
