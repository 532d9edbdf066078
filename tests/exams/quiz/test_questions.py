"""The rules by which tables and parts are drawn, with the code loaded into this process."""

import json
import shutil
from functools import cache
from random import Random

import pytest

from dslab.exams.quiz import questions, situations
from dslab.exams.quiz.changes import Change
from dslab.exams.quiz.parts import Survey
from dslab.exams.quiz.tables import FAILS, RANDOM_NAME, Input, Output, Table, is_possible, key_of, replay, text_of
from dslab.programs import why_not_virtual
from dslab.programs.bodies import as_message
from tests.builds import raft_answers
from tests.exams.quiz.decoys import is_decoy, with_decoys
from tests.exams.quiz.hard_rules import sheets_that_change
from tests.exams.quiz.right_answers import RAFT, RIGHT, STORE, drawn, load

PLAIN = RIGHT["store/plain.py"][1]["answer.py"]
RAFT_HEAD = """class MyRaft(Node):
    shows = ("role", "term", "voted_for", "log", "commit_index")
    def on_client_request(self, sender, m):
        pass
    def on_start(self):
        self.role, self.term, self.voted_for, self.log, self.commit_index = "follower", 0, None, [], 0
"""


def sends(*messages):
    return Output(tuple(messages), {})


def parts_of(sheet):
    return [part for question in sheet["questions"] for part in question["parts"]]


@cache
def sheet_of(name):
    return drawn(*RIGHT[name])


def test_reply_may_not_precede_its_request():
    request, reply = Input("gets", "c1", "write"), Input("gets", "n1", "Ack", answers="Ask")
    assert is_possible([request, reply], [sends(("n1", "Ask")), sends()])
    assert not is_possible([reply, request], [sends(), sends(("n1", "Ask"))])
    assert not is_possible([request, reply], [sends(("n2", "Ask")), sends()])


def test_client_waits_for_a_reply_before_its_next_request_but_may_retry():
    first, second = Input("gets", "c1", "first"), Input("gets", "c1", "second")
    assert not is_possible([first, second], [sends(), sends()])
    assert is_possible([first, second], [sends(("c1", "ok")), sends()])
    assert is_possible([first, first], [sends(), sends()])


def test_every_wait_must_end():
    assert not is_possible([Input("waits")], [sends()])


@pytest.mark.parametrize(
    ("second_row", "key"),
    [
        (sends(("n1", "Ask(1, '5f3a9c01d2', 1700000000123)")), 0),
        (sends(("n1", "Ask(2, '5f3a9c01d2', 1700000000123)")), 2),
        (sends(("n1", "Ask(1, '77e0b1c4aa', 1700000000123)")), None),
        (sends(("n1", "Ask(1, '5f3a9c01d2', 1700000000456)")), None),
        (FAILS, None),
    ],
)
def test_no_key_rests_on_an_exception_chance_or_the_clock(second_row, key):
    original = [sends(), sends(("n1", "Ask(1, '5f3a9c01d2', 1700000000123)"))]
    assert key_of(original, [sends(), second_row]) == key


@pytest.mark.parametrize(
    ("low", "high"),
    [("'0fffffff1'", "'a0000001'"), ("999999999999999", "1000000000000000"), ("0.123456789012", "0.9123456789")],
)
def test_random_values_are_numbered_in_rising_order(low, high):
    quote = "'" if "'" in low else ""
    table, changed = questions._with_short_names([[f"{high} {low} phase1reply"], ["0b0b0b0b0"]], "phase1reply")
    assert table == [f"{quote}R2{quote} {quote}R1{quote} phase1reply"]
    assert changed == ["R3"]


def test_letters_outside_ascii_are_printed_as_they_are():
    table = ["Bestätigung(term=1)", text_of(as_message({"type": "bestätigung"}))]
    assert questions._with_short_names([table], "") == [["Bestätigung(term=1)", '{"type": "bestätigung"}']]


@pytest.mark.parametrize(("messages", "rows"), [([1, "a", "b", "c"], [2]), ([1, "a", 2.0, b""], [2, 4])])
def test_line_that_runs_in_several_rows_is_preferred(monkeypatch, messages, rows):
    """Line 1 shows only in row 1. Line 2 shows in a row that resembles others, or in two rows."""
    table = Table(STORE, 5, "n1", 1, 0.5, tuple(Input("gets", "n2", message) for message in messages))
    survey = Survey({}, None, [situations.Played("", table, [sends()] * 4, [])], [], Random(1))
    monkeypatch.setattr(survey, "_is_confirmed", lambda *_: True)
    for line, keys in enumerate([[1], rows], 1):
        survey.lines["a.py", line] = {
            Change("a.py", line, "", str(key)): [[sends()] * (key - 1) + [sends(("n2", "x"))] * (5 - key)]
            for key in keys
        }
    lines = [survey.draw(0, "plain", [[]]).change.line for _ in range(100)]
    assert 0 < lines.count(1) < 25


def failing_in(monkeypatch, titles):
    """Lets these situations raise an error. The table of any other is just its title."""

    def draw_table(build, title, *_):
        if title in titles:
            raise IndexError("the log is too short")
        return title

    monkeypatch.setattr(questions, "draw_table", draw_table)


def test_bug_in_one_situation_does_not_cost_the_others(monkeypatch):
    failing_in(monkeypatch, ["A conflict"])
    tables, _ = questions._draw_tables(RAFT, None, "1")
    assert tables == ["A vote after a restart", "An entry from an earlier term", "A leader commits"]


def test_error_that_costs_a_table_is_given_as_the_reason(monkeypatch):
    failing_in(monkeypatch, list(situations.SITUATIONS[RAFT])[1:])
    monkeypatch.setattr(questions, "TRIALS", {RAFT: []})
    monkeypatch.setattr(questions, "choose_parts", lambda *_: [[]])
    assert "fails in some runs: the log is too short." in drawn(RAFT, {"answer.py": RAFT_HEAD})["problem"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "name", [name for name in RIGHT if name.endswith((".rb", "/model", "/pipeline", "/phases.py"))]
)
def test_right_answer_yields_a_full_sheet_that_follows_the_rules(name):
    build, files = RIGHT[name]
    if name.endswith(".rb") and (why_not_virtual() or not shutil.which("ruby")):
        pytest.skip("needs Ruby and virtual time")
    sheet = sheet_of(name)
    assert sheet == json.loads(json.dumps(sheet))
    assert sheet["problem"] == ""
    assert len({(part["line"], part["new"]) for part in parts_of(sheet)}) == (9 if build == RAFT else 6)
    for question in sheet["questions"]:
        rows = question["rows"]
        texts = [text for row in rows for text in [row["message"], *{text for _, text in row["sent"]}]]
        assert len(rows) <= situations.MOST_ROWS
        assert sum(map(len, texts)) <= situations.MOST_CHARACTERS + len(texts)  # R10 is longer than R1
        assert not RANDOM_NAME.search(" ".join(texts))
        assert len({part["line"] for part in question["parts"]}) == 3
        for part in question["parts"]:
            assert files[part["file"]].split("\n")[part["line"] - 1].startswith(part["old"])
            differing = [at for at, (old, new) in enumerate(zip(rows, part["rows"]), 1) if old != new]
            assert differing == ([part["key"]] if part["key"] else [])


@pytest.mark.slow
@pytest.mark.parametrize("design", ["model", "ticks", "small_steps"])
def test_tables_exercise_the_log_check_the_own_term_rule_and_durability(design):
    counts = sheets_that_change(design, sheets=4)
    assert min(counts.values()) >= 2, counts


@pytest.mark.slow
def test_same_seed_gives_the_same_sheet_and_another_seed_does_not():
    assert drawn(*RIGHT["store/model"]) == sheet_of("store/model") != drawn(*RIGHT["store/model"], seed="2")


@pytest.mark.slow
def test_answer_in_several_files_is_asked_about_in_the_file_that_has_the_logic():
    files = {"logic.py": PLAIN.replace("class Store(", "class Base("), "answer.py": ""}
    files["answer.py"] = "from logic import Base\n\nclass Store(Base):\n    pass\n"
    sheet = drawn(STORE, files)
    assert sheet["problem"] == ""
    assert {part["file"] for part in parts_of(sheet)} == {"logic.py"}


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["useless messages", "lines that all look different"])
def test_decoys_are_not_asked_about(kind):
    files = {"answer.py": with_decoys(PLAIN, kind)}
    sheet = drawn(STORE, files)
    assert sheet["problem"] == ""
    assert not any(is_decoy(files, part) for part in parts_of(sheet))


@pytest.mark.slow
def test_wrong_raft_that_runs_yields_a_full_sheet():
    text = raft_answers.edited("model", (" and m.last >= self.last()", ""))
    assert drawn(RAFT, {"answer.py": text})["problem"] == ""


@pytest.mark.parametrize(
    ("build", "text", "reason"),
    [
        (RAFT, " \n", "is empty"),
        (RAFT, "class MyRaft(", "cannot be loaded"),
        (RAFT, "x = 1\n" * 5_000, "5,000 lines"),
        (RAFT, RAFT_HEAD + "        raise NotImplementedError", "not answered"),
        (RAFT, RAFT_HEAD + "        1 / 0", "ZeroDivisionError"),
        pytest.param(RAFT, RAFT_HEAD, "usual steps", marks=pytest.mark.slow),
        pytest.param(RAFT, RAFT_HEAD + "        while True: pass", "did not return", marks=pytest.mark.slow),
        (STORE, f"exec({PLAIN!r})", "too few of its lines"),
    ],
    ids=["empty", "syntax", "huge", "stub", "raises", "never leads", "endless", "exec"],
)
def test_odd_hand_in_gets_a_reason(build, text, reason):
    sheet = drawn(build, {"answer.py": text})
    assert sheet["questions"] == []
    assert reason in sheet["problem"]
    assert "\n" not in sheet["problem"]


@pytest.mark.slow
@pytest.mark.skipif(bool(why_not_virtual()), reason="questions on a program need virtual time")
def test_a_program_that_ends_by_itself_counts_as_an_exception():
    text = """%%program Store.py
import json, sys
for line in sys.stdin:
    m = json.loads(line)
    if m["body"]["type"] != "init":
        sys.exit(2)
    body = {"type": "init_ok", "in_reply_to": m["body"]["msg_id"]}
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
"""
    row = Input("gets", "n1", as_message({"type": "ping"}))
    with load(STORE, {"Store.py": text}) as answer:
        assert replay(answer, Table(STORE, 3, "n0", 1, 3, (row, row))) == [FAILS]
