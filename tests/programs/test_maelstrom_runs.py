"""`python -m dslab maelstrom test` with real programs: verdicts, seeds, shortening and the page."""

import json
import re
import shlex
import sys
from pathlib import Path

import pytest

from dslab.programs import why_not_virtual
from dslab.programs.cli import main
from dslab.programs.command.flags import COMMAND
from tests.programs.cases import NODES, SECONDS, WRONG

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="virtual time needs Linux")]
LONER = [sys.executable, "-S", "-B", str(NODES / "loner.py")]


@pytest.fixture
def dslab(tmp_path, monkeypatch, capsys):
    """Runs the command in an empty folder. Gives its object, with the status and the standard error."""
    if why := why_not_virtual():
        pytest.skip(why)
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("PYTHONUNBUFFERED", raising=False)

    def run(words, program=LONER):
        start = ["test", "--bin", shlex.join(program), "--node-count", "1", "--time-limit", "2", "--rate", "20"]
        status = main([*start, "--json", *shlex.split(words)])
        printed = capsys.readouterr()
        return json.loads(printed.out) | {"status": status, "stderr": printed.err}

    return run


def branch_of(page):
    text = Path(page).read_text("utf-8")
    state = json.loads(re.search(r'id="dslab-state">(.*?)</script>', text)[1])
    assert "data-chunk" in text
    return state["branches"][0], state["cursor"]


def test_a_right_program_is_ok_and_repeats(dslab):
    found = dslab("-w lin-kv --concurrency 2n --seeds 2 --twice")
    assert (found["status"], found["verdict"], found["seeds_tried"], found["notes"]) == (0, "ok", 2, [])
    assert found["requests"] == found["answered"] == sum(one["requests"] for one in found["operations"].values()) > 20
    assert found["messages"]["all_per_operation"] == 2 and not list(Path().iterdir())
    assert dslab("-w lin-kv --concurrency 2n")["digest"] == found["digest"] != dslab("-w lin-kv --seed 2")["digest"]


@pytest.mark.parametrize("case", WRONG, ids=lambda case: case.name)
def test_a_wrong_program_gets_status_1_and_a_page_that_opens_on_the_violation(dslab, case):
    how = {"rate": 30, "latency": 10, "latency_dist": "uniform", "node_count": 3, "time_limit": SECONDS} | case.how
    words = " ".join(f"--{name.replace('_', '-').replace('consistency', 'consistency-models')} {value}"
                     for name, value in how.items())
    found = dslab(f"-w {case.workload} {words} --seeds 10" + " --nemesis partition" * bool(case.schedule), case.command)
    assert (found["status"], found["verdict"]) == (1, "violation")
    branch, cursor = branch_of(found["page"])
    [verdict] = branch["verdicts"]
    assert branch["digest"] == (found["shortened"] or found)["digest"]
    assert verdict["status"] == "violated" and verdict["text"] and verdict["time_us"] == cursor["time_us"]


def test_a_failing_run_is_shortened_to_the_fault_that_matters_and_its_command_repeats_it(dslab, capsys):
    found = dslab("-w unique-ids --time-limit 20 --fault pause:n0:1000-2000 --fault kill:n0:4000-8000 "
                  "--fault pause:n0:9000-9500 --no-page")
    short = found["shortened"]
    assert [fault.split(":")[0] for fault in short["faults"]] == ["kill"] and short["time_limit"] < 8
    assert main([*shlex.split(short["command"].removeprefix(COMMAND)), "--no-shorten"]) == 1
    report = capsys.readouterr().out
    assert short["digest"] in report and f"violation: {short['why']}" in report and "power failure" in report


def test_latency_is_between_servers_and_shows_in_the_stable_latency(dslab):
    found = dslab("-w broadcast --node-count 2 --latency 200 --rate 100 --time-limit 1",
                  [sys.executable, "-S", "-B", str(NODES / "gossip.py")])
    assert found["verdict"] == "ok" and found["latency_ms"]["max"] <= 1
    assert found["stable_latency_ms"]["median"] > 150 and found["messages"]["servers"] > 0


@pytest.mark.parametrize(("words", "status", "said"), [
    ("-w echo refuses", 2, "no request was answered"), ("-w lin-kv refuses-write", 2, "of type write"),
    ("-w echo --rate 0", 2, "no request"), ("-w lin-kv refuses-cas", 0, ""),
    ("-w echo refuses-some", 1, "echo workload requires all"), ("-w unique-ids refuses-some", 0, ""),
    ("-w echo --availability 0.7 refuses-some", 0, ""), ("-w echo --availability 0.9 refuses-some", 1, "requires 90%"),
    ("-w echo --availability total refuses-some", 1, "requires all"), ("-w echo prints", 2, "hello")])
def test_too_few_answers_are_not_ok(dslab, words, status, said):
    found = dslab(words)
    assert found["status"] == status and said in found["why"] and bool(found["page"]) == (status == 1)
    assert " in on_" not in found["why"]


@pytest.mark.parametrize(("words", "cause"), [
    ("-w echo buffers", "flush"), ("-w lin-kv --availability total buffers", "flush"), ("-w echo refuses", None),
    ("-w echo exits", "no more")])
def test_a_run_without_answers_names_only_the_cause_that_fits(dslab, words, cause):
    why = dslab(f"--no-page --no-shorten {words}")["why"]
    assert [word for word in ("flush", "no more") if word in why] == [cause] * bool(cause)


def test_an_element_that_is_read_twice_is_a_violation_with_a_note_on_maelstrom(dslab):
    found = dslab("-w broadcast --no-page --no-shorten doubles")
    assert found["status"] == 1 and "Maelstrom allows" in found["notes"][0]


def test_two_runs_that_differ_get_a_warning(dslab, tmp_path):
    found = dslab(f"-w echo --twice counts-starts {tmp_path / 'starts'}")
    assert "Warning: Two runs with seed 1 differ" in found["stderr"] and "differ" in found["notes"][0]


def test_logs_are_shown_on_request_and_cannot_steer_the_terminal(dslab):
    found = dslab("-w echo --log-stderr --log-net-recv none '\x1b[2J'")
    assert found["stderr"].count("n0  got echo") == found["stderr"].count("n0  receives from c1") == found["requests"]
    assert "\x1b" not in found["stderr"] and not dslab("-w echo")["stderr"]


def test_a_run_in_real_time_says_that_it_cannot_be_repeated(dslab, monkeypatch):
    monkeypatch.setenv("DSLAB_NO_TRACING", "1")
    found = dslab("-w lin-kv --time-limit 0.3 --page run.html")
    assert found["time"] == "real" and "cannot be reproduced" in found["notes"][0]
    assert "cannot be reproduced" in Path("run.html").read_text("utf-8")


def test_a_page_replaces_only_an_earlier_page(dslab):
    for _ in range(2):
        assert dslab("-w echo --page run.html none '</code><script>'")["page"] == str(Path("run.html").absolute())
    assert "</code><script>" not in Path("run.html").read_text("utf-8")
    Path("maelstrom-echo.html").write_text("mine")
    assert dslab("-w echo --page maelstrom-echo.html")["status"] == 2
    found = dslab("-w echo --availability total --no-shorten refuses")
    assert (found["status"], found["page"]) == (1, None) and "No page was written" in found["notes"][0]
    assert Path("maelstrom-echo.html").read_text() == "mine"
