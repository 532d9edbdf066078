"""Without `fork`, `grade` and *Hand in* check one's own notebook within limits, and leave nothing behind."""

import json
import signal
import sys

import pytest

from dslab.authoring.folders import NOTEBOOKS

from .laptops import MINE, make_home, run_on, start_on
from .test_hand_in_button import RIGHT, instructors, start_here

pytestmark = [
    pytest.mark.landing,
    pytest.mark.slow,
    pytest.mark.skipif(sys.platform != "linux", reason="it imitates Windows on Linux"),
]
IN_C = "sum(range(10**18))"  # holds the GIL, and ignores signals
HELPER = "subprocess.Popen([sys.executable, '-c', 'import time; time.sleep(600)']).pid"


@pytest.fixture
def home(tmp_path):
    return make_home(tmp_path)


def grade(home, notebook, *options):
    (home / MINE).write_text(notebook)
    status, output = run_on("Windows", home, "grade", MINE, *options)
    assert status == 0, output
    assert not list((home / "tmp").iterdir())
    return output


def writes_pids(file, pids):
    return f"import os, pathlib, subprocess, sys\npathlib.Path({str(file)!r}).write_text(str([{pids}]))\n"


@pytest.mark.parametrize(
    ("answer", "points", "words"),
    [
        (RIGHT, 1, "passed"),
        ("def echo_back(command): return 'é'", 0, "wrong"),
        ("import os\ndef echo_back(command): os._exit(0)", 0, "terminated its own process"),
        ("input()", 0, "no keyboard input"),
        (f"held = b'x' * 950_000_000\n{RIGHT}", 0, "more memory"),
    ],
    ids=["right", "wrong", "exits", "asks", "large"],
)
def test_the_command_and_the_button_agree(home, answer, points, words):
    output = grade(home, start_here(answer))
    run_on("Windows", home, MINE, MINE, "journal", module="dslab.grading.hand_in_button")
    told = json.loads((home / "journal").read_text().splitlines()[-1])
    assert f"You have {points} of 1 visible" in output and "on time, memory, files and the network" in output
    assert told["summary"] in output and told["rows"][0]["text"] in output and words in told["rows"][0]["text"]


@pytest.mark.parametrize(
    "answer", [RIGHT, "while True: pass", IN_C, "import time\ntime.sleep(600)", f"def echo_back(command): {IN_C}"]
)
def test_an_answer_is_ended_with_all_that_it_started(home, ended, answer):
    output = grade(home, start_here(writes_pids(home / "pids", f"os.getpid(), {HELPER}") + answer), "--timeout=1")
    assert ("1 of 1 passed" if answer == RIGHT else "did not finish") in output
    assert all(map(ended, json.loads((home / "pids").read_text())))


@pytest.mark.parametrize(("how", "seconds"), [("SIGINT", 600), ("SIGKILL", 1)])
def test_an_answer_that_hangs_in_c_does_not_outlive_the_command(home, wait_until, ended, how, seconds):
    (pids := home / "pids").touch()
    (home / MINE).write_text(start_here(writes_pids(pids, "os.getpid()") + IN_C))
    with start_on("Windows", home, "grade", MINE, f"--timeout={seconds}") as command:
        wait_until(pids.read_text)
        command.send_signal(getattr(signal, how))
    wait_until(lambda: ended(*json.loads(pids.read_text())))


def test_the_line_of_an_endless_loop_is_named(home):
    output = grade(home, start_here("def echo_back(command):\n    while True:\n        rounds = 1"))
    assert "at line 2 in echo_back(), `while True:`" in output


def test_the_exercises_after_an_endless_and_a_crashing_answer_keep_their_points(home, course):
    path = course.write("mine.ipynb", course.right | {"add": IN_C, "sub": "import os\nos._exit(1)"})
    rows = grade(home, path.read_text(), "--timeout=1").splitlines()[1:4]
    assert [row.split(": ")[1].split(";")[0] for row in rows] == ["timeout", "crashed", "passed"]


def test_a_set_up_that_ends_the_process_is_named_and_gives_no_mark(home, course):
    book = json.loads(course.write("mine.ipynb", course.right).read_text())
    setup = next(cell for cell in book["cells"] if cell["metadata"].get("dslab", {}).get("role") == "setup")
    setup["source"] = "import os\nos._exit(1)"
    (home / MINE).write_text(json.dumps(book))
    status, output = run_on("Windows", home, "grade", MINE)
    assert status == 1 and f"set-up cell {setup['id']} terminated" in output and "points" not in output


@pytest.mark.parametrize(
    ("name", "headline"),
    [
        ("06-lab-zookeeper", "Nothing could be checked here"),
        ("07-lab-kafka", "Only part of your work could be checked here"),
    ],
)
def test_what_was_not_run_does_not_read_like_a_mark(home, name, headline):
    book = json.loads((NOTEBOOKS / f"{name}.ipynb").read_bytes())
    solutions = {cell.id: cell.source for cell in instructors(name.replace("-", "_")).cells}
    for cell in book["cells"]:
        if cell["id"].endswith("-exercise"):
            cell["source"] = solutions[cell["id"]]
    output = grade(home, json.dumps(book))
    assert f"\n{headline}" in output and "run its check cells" in output
    assert "You have" not in output and "visible checks:" not in output
