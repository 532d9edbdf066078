"""`exam quiz` from the hand-ins to the marks, through the real sandbox."""

import csv
import json
import os
from pathlib import Path

import pytest

from dslab.commands.main import main
from dslab.exams.quiz import command, sandboxed
from dslab.sandbox import confinement
from dslab.sandbox.toolchains import installed
from tests.exams.quiz.classes import (
    QUORUM,
    RAFT,
    SEED,
    STORE,
    exams,
    hand_in,
    needs_sandbox,
    notebook,
    parts,
    quiz,
    spares,
    write,
)
from tests.exams.quiz.sheets import drawn

pytestmark = [pytest.mark.slow, needs_sandbox]
HEAD, SERVER = STORE[: STORE.index("class Store")], STORE[STORE.index("class Store") :]


def store_that(line):
    return f"from dslab import Node\nclass Store(Node):\n    def on_client_request(self, sender, m):\n        {line}\n"


def line_on(login, said):
    (line,) = (line for line in said.splitlines() if line.startswith(f"{login}: "))
    return line


def made_up(_, function, source, *__):
    """Stands in for a worker. A hand-in is just the number of questions that it yields."""
    if function is command.draw_spare:
        questions, files = drawn(source, message="Spare()")
        return questions | {"files": files}
    return drawn(source.build, int(source.files["answer.py"]))[0]


@pytest.fixture
def cheap_spares(monkeypatch):
    call = command.Processes.call
    monkeypatch.setattr(
        command.Processes, "call", lambda *given: (made_up if given[1] is command.draw_spare else call)(*given)
    )


@pytest.fixture
def runs(monkeypatch, cheap_spares):
    """The students whose hand-ins are looked at, in order."""
    logins, draw = [], command._draw_own
    monkeypatch.setattr(command, "_draw_own", lambda job, *rest: logins.append(job.student.login) or draw(job, *rest))
    return logins


@pytest.mark.landing
def test_a_store_gets_a_quiz_that_grade_marks(tmp_path, capsys):
    hand_in(tmp_path / "in", {"anna": STORE})
    assert quiz(tmp_path, ["anna", "ben"], "--course", "Systems 2") == 0
    assert f"2 of 2 questions on {QUORUM} are on the spare server. No hand-in was" in line_on(
        "ben", capsys.readouterr().err
    )
    exam = exams(tmp_path)["anna"]
    assert (parts(exam), exam["minutes"]) == ([3, 3], 20)
    assert "Systems 2" in (tmp_path / "quiz/print.html").read_text("utf-8")

    with (tmp_path / "quiz/answers.csv").open(encoding="utf-8-sig", newline="") as file:
        rows = list(csv.DictReader(file))
    for row, exam in zip(rows, exams(tmp_path).values(), strict=True):
        keys = [part["key"][0] for question in exam["questions"] for part in question["solution"]["parts"]]
        row.update(zip([name for name, cell in row.items() if not cell], ["99", *keys[1:]], strict=False))
    write(tmp_path, {"typed.csv": "\n".join(map(",".join, [rows[0], *(row.values() for row in rows)]))})
    assert (
        main(["grade", *map(str, [tmp_path / "typed.csv", "--assignment", tmp_path / "quiz", "--out", tmp_path / "R"])])
        == 0
    )
    results = json.loads((tmp_path / "R/results.json").read_bytes())["hand_ins"]
    assert [(result["points"], result["max_points"]) for result in results] == [(10, 12)] * 2
    assert "provisional" not in capsys.readouterr().out


def test_odd_hand_ins_get_a_line_each_and_change_nobody_elses_quiz(tmp_path, cheap_spares, capsys):
    odd = {
        "empty": ("", "empty"),
        "raising": (store_that("1 / 0"), "ZeroDivisionError"),
        "typo": ("class Store(:", "SyntaxError"),
        "endless": (store_that("while True: pass"), "infinite loop"),
        "exiting": ("import os\nos._exit(0)", "process"),
        "long": (STORE + "".join(f"x{number} = 1\n" for number in range(5000)), "lines"),
        "program": ("%%program Store.py\nwhile True: pass", "spare server"),
    }
    hand_in(tmp_path / "in", {login: answer for login, (answer, _) in odd.items()} | {"zoe": STORE})
    assert quiz(tmp_path, [*odd, "zoe"], "--seed", SEED, "--workers", 1) == 0
    said = capsys.readouterr().err
    for login, (_, words) in odd.items():
        assert words in line_on(login, said) and spares(exams(tmp_path)[login]) == [1, 2]
    assert "--not-sat-yet" in said and "zoe" not in said and "Traceback" not in said
    hand_in(tmp_path / "alone/in", {"zoe": STORE})
    assert quiz(tmp_path / "alone", ["zoe"], "--seed", SEED) == 0
    assert exams(tmp_path)["zoe"] == exams(tmp_path / "alone")["zoe"]


def test_code_in_several_cells_and_files_yields_a_full_sheet(tmp_path):
    program = (Path(__file__).parents[2] / "builds/quorum/right_log.py").read_text("utf-8").partition("\n")[2]
    files = {
        "anna/q.ipynb": notebook(SERVER, above=[HEAD]),
        "ben/q.ipynb": notebook(HEAD, below=[SERVER]),
        "cem/q.ipynb": notebook("from mine.server import Store"),
        "cem/mine/server.py": f"from mine.wire import *\n{SERVER}",
        "cem/mine/wire.py": HEAD,
        "dora/q.ipynb": notebook('Store = folder("node")'),
        "dora/node/main.py": "import server\n",
        "dora/node/server.py": program.replace('__name__ == "__main__"', "True"),
    }
    write(tmp_path / "in", files)
    assert quiz(tmp_path, ["anna", "ben", "cem", "dora"], "--seed", SEED) == 0
    for exam, file in zip(
        exams(tmp_path).values(), ["answer.py", "cell-1.py", "mine/server.py", "server.py"], strict=True
    ):
        assert parts(exam) == [3, 3]
        assert file in {part["change"]["file"] for question in exam["questions"] for part in question["parts"]}


def test_repeating_adds_late_work_and_extra_time_and_runs_nothing_twice(tmp_path, runs, capsys):
    hand_in(tmp_path / "in", {"anna": STORE, "cem": store_that("1 / 0")})
    assert quiz(tmp_path, ["anna", "ben", "cem"]) == 0
    first = exams(tmp_path)
    runs.clear()
    hand_in(tmp_path / "in", {"anna": f"changed = True\n{STORE}", "ben": STORE, "dora": ""})
    assert quiz(tmp_path, ["anna", "ben", "cem", "dora"], "--not-sat-yet") == 0
    assert "ben: the quiz has new questions" in capsys.readouterr().err
    assert quiz(tmp_path, ["ben"], "--minutes", 25) == 0
    assert capsys.readouterr().err == ""
    now = exams(tmp_path)
    assert sorted(runs) == ["ben", "dora"]
    assert (now["anna"], now["cem"]) == (first["anna"], first["cem"])
    assert not spares(now["ben"]) and now["ben"]["questions"] != now["anna"]["questions"]
    assert [exam["minutes"] for exam in now.values()] == [20, 25, 20, 20]


def test_a_late_build_joins_the_one_that_was_drawn_before(tmp_path, runs):
    hand_in(tmp_path / "in", {"anna": STORE})
    assert quiz(tmp_path, ["anna"], "--builds", RAFT, QUORUM) == 0
    first = exams(tmp_path)["anna"]
    (tmp_path / "in").rename(tmp_path / "gone")
    hand_in(
        tmp_path / "in", {"anna": (Path(__file__).parents[2] / "builds/raft/right_figure_two.py").read_text()}, RAFT
    )
    assert quiz(tmp_path, ["anna"], "--not-sat-yet") == 0
    now = exams(tmp_path)["anna"]
    assert (spares(first), spares(now), parts(now), runs) == ([1, 2, 3], [], [3] * 5, ["anna"] * 2)
    assert now["questions"][3:] == first["questions"][3:]


def test_a_failure_of_the_generator_is_named_and_tried_again(tmp_path, runs, monkeypatch, capsys):
    def fail(*given):
        if given[1] is command.draw_spare:
            return made_up(*given)
        raise command.CallError("KeyError: 'log'")

    monkeypatch.setattr(command.Processes, "call", fail)
    hand_in(tmp_path / "in", {"anna": STORE})
    assert quiz(tmp_path, ["anna"]) == 0
    assert "KeyError" in line_on("anna", capsys.readouterr().err)
    assert quiz(tmp_path, ["anna"], "--not-sat-yet") == 0
    assert runs == ["anna"] * 2 and spares(exams(tmp_path)["anna"]) == [1, 2]


def test_a_worse_hand_in_keeps_no_later_build_out(tmp_path, monkeypatch):
    monkeypatch.setattr(command.Processes, "call", made_up)
    for build, questions in [(RAFT, "2"), (RAFT, "1"), (QUORUM, "2")]:
        hand_in(tmp_path / "in", {"anna": questions}, build)
        assert quiz(tmp_path, ["anna"], "--builds", RAFT, QUORUM, "--not-sat-yet") == 0
    assert spares(exams(tmp_path)["anna"]) == [3]


def test_missing_questions_of_a_stored_quiz_are_filled_only_on_request(tmp_path, monkeypatch):
    monkeypatch.setattr(command.Processes, "call", made_up)
    hand_in(tmp_path / "in", {"anna": "1"})
    with monkeypatch.context() as patch:
        patch.setattr(command.Job, "needs_spare", False)  # as in earlier releases
        assert quiz(tmp_path, ["anna", "ben"]) == 0
    first = exams(tmp_path)
    assert list(map(parts, first.values())) == [[3, 0], [0, 0]]
    assert quiz(tmp_path, ["anna", "ben"]) == 0 and exams(tmp_path) == first
    assert quiz(tmp_path, ["anna", "ben"], "--not-sat-yet") == 0
    assert list(map(spares, exams(tmp_path).values())) == [[2], [1, 2]]


@pytest.fixture
def late_rafts(tmp_path, monkeypatch):
    """Anna and Ben have sheets on the spare Raft, and their own Rafts have arrived since."""
    monkeypatch.setattr(command.Processes, "call", made_up)
    hand_in(tmp_path / "in", {"anna": "2", "ben": "2"})
    assert quiz(tmp_path, ["anna", "ben"], "--builds", RAFT, QUORUM) == 0
    hand_in(tmp_path / "in", {"anna": "3", "ben": "3", "cem": "3"}, RAFT)


def test_a_rerun_after_the_sitting_changes_no_sheet_key_or_mark(tmp_path, late_rafts, capsys):
    def points():
        assert main(["grade", str(table), "--assignment", str(tmp_path / "quiz"), "--out", str(tmp_path / "R")]) == 0
        return [hand_in["points"] for hand_in in json.loads((tmp_path / "R/results.json").read_bytes())["hand_ins"]]

    table = tmp_path / "quiz/answers.csv"
    questions = exams(tmp_path)["anna"]["questions"]
    keys = [part["key"][0] for question in questions for part in question["solution"]["parts"]]
    table.write_text(table.read_text("utf-8-sig").replace("," * 15, "," + ",".join(keys)))
    files = {path: path.read_bytes() for path in [table, *tmp_path.glob("quiz/**/anna.*")]}
    first = points()
    capsys.readouterr()
    assert quiz(tmp_path, ["anna", "ben", "cem"]) == 0
    said = capsys.readouterr().err
    assert f"newer or unused hand-in of {RAFT}" in line_on("anna", said) and "--not-sat-yet" in said
    assert files == {path: path.read_bytes() for path in files}
    assert points() == [*first, 0] and first[0] == 30
    assert spares(exams(tmp_path)["cem"]) == [4, 5]


def test_only_the_named_students_sheets_are_replaced(tmp_path, late_rafts, capsys):
    first = exams(tmp_path)
    assert quiz(tmp_path, ["anna", "ben"], "--not-sat-yet", "bne") == 2
    assert '"bne" is not in' in capsys.readouterr().err
    assert quiz(tmp_path, ["anna", "ben"], "--not-sat-yet", "ben") == 0
    assert exams(tmp_path)["anna"] == first["anna"] and spares(first["ben"]) and not spares(exams(tmp_path)["ben"])


def test_what_a_stopped_run_drew_replaces_no_sheet_later(tmp_path, late_rafts, monkeypatch, capsys):
    def interrupt(*_, **__):
        raise KeyboardInterrupt

    first = exams(tmp_path)
    with monkeypatch.context() as patch:
        patch.setattr(command, "write_quizzes", interrupt)
        assert quiz(tmp_path, ["anna", "ben"], "--not-sat-yet") == 130
    capsys.readouterr()
    assert quiz(tmp_path, ["anna", "ben"]) == 0
    assert exams(tmp_path) == first and "was kept" in line_on("anna", capsys.readouterr().err)


def test_a_stall_of_the_machine_is_no_endless_loop():
    session = sandboxed._Session()
    session.seconds, session._budget = sandboxed.HANDLER_SECONDS, 100
    session.used(5.0)
    assert not session.overdue()
    for _ in range(30):
        session.used(0.05)
    assert session.overdue()


def test_ctrl_c_keeps_the_seed_and_what_is_finished(tmp_path, runs, monkeypatch, capsys):
    def interrupt(bar):
        raise KeyboardInterrupt

    hand_in(tmp_path / "in", {"anna": STORE, "ben": STORE})
    with monkeypatch.context() as patch:
        patch.setattr("tqdm.tqdm.update", interrupt)
        assert quiz(tmp_path, ["anna", "ben"], "--workers", 1) == 130
    assert "same command again" in capsys.readouterr().err
    seed = command.Folder(tmp_path / "quiz").seed
    runs.clear()
    assert quiz(tmp_path, ["anna", "ben"]) == 0
    assert runs == ["ben"] and command.Folder(tmp_path / "quiz").seed == seed
    assert [parts(exam) for exam in exams(tmp_path).values()] == [[3, 3]] * 2


SPY = """
import gc, os, sys
def texts():
    yield repr([sys.argv, dict(os.environ)])
    yield from (value for holder in gc.get_objects() for value in gc.get_referents(holder) if type(value) is str)
    processes = [f"/proc/{{pid}}/{{name}}" for pid in ("self", os.getppid(), {pid}) for name in ("cmdline", "environ")]
    for path in {paths!r} + processes:
        try:
            yield open(path, errors="replace").read()
        except OSError:
            pass
def sees(backwards):
    return any(backwards in text[::-1] for text in texts())
planted = "planted" + str(1)
raise RuntimeError(f"sees {{[sees(secret) for secret in {secrets!r}]}}")
"""


def test_a_hand_in_can_read_neither_the_seed_nor_a_key(tmp_path, cheap_spares, monkeypatch, capsys):
    """The spy has each secret spelt backwards, so that it does not find its own text. It must find the planted one."""
    hand_in(tmp_path / "in", {"anna": STORE})
    assert quiz(tmp_path, ["anna"], "--seed", SEED) == 0
    own_seed = command._own_seed(SEED, command.digest("spy", QUORUM))
    secrets = ["planted1", SEED, own_seed, exams(tmp_path)["anna"]["code"]]
    paths = [str(path) for path in (tmp_path / "quiz/keys").rglob("*") if path.is_file()]
    spy = SPY.format(paths=paths, pid=os.getpid(), secrets=[secret[::-1] for secret in secrets])
    hand_in(tmp_path / "in", {"spy": spy})
    monkeypatch.setenv("QUIZ_SEED", SEED)
    assert quiz(tmp_path, ["anna", "spy"], "--seed", SEED) == 0
    assert "sees [True, False, False, False]" in line_on("spy", capsys.readouterr().err)


def test_a_machine_that_cannot_isolate_runs_nothing(tmp_path, monkeypatch, runs, capsys):
    layers = [layer._replace(works=False) for layer in confinement.probe()]
    monkeypatch.setattr(confinement, "probe", lambda: layers)
    hand_in(tmp_path / "in", {"anna": STORE})
    assert quiz(tmp_path, ["anna"]) == 2
    assert "no private file tree" in capsys.readouterr().err
    assert not runs and not (tmp_path / "quiz/keys").exists()


def test_a_missing_compiler_is_not_the_students_fault(tmp_path, cheap_spares, monkeypatch, capsys):
    hand_in(tmp_path / "in", {"anna": "%%program Store.rs\nfn main() {}", "ben": ""})
    monkeypatch.setenv("PATH", str(tmp_path))
    if installed.__wrapped__().find("rustc"):
        pytest.skip("the grader finds Rust without PATH")
    assert quiz(tmp_path, ["anna", "ben"]) == 1
    assert "a problem on this machine" in line_on("anna", capsys.readouterr().err)
    assert list(exams(tmp_path)) == ["ben"]


def test_a_folder_with_another_seed_is_refused_before_any_code_runs(tmp_path, runs, capsys):
    hand_in(tmp_path / "in", {"anna": ""})
    assert quiz(tmp_path, ["anna"]) == 2
    assert "nobody in the class list has handed in" in capsys.readouterr().err
    assert quiz(tmp_path, ["anna"], "--builds", QUORUM) == 0
    hand_in(tmp_path / "in", {"anna": STORE})
    assert quiz(tmp_path, ["anna"], "--seed", SEED) == quiz(tmp_path, ["anna"], "--builds", RAFT) == 2
    assert runs == ["anna"]
