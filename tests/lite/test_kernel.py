"""The browser's Python gives CPython's results, stops what does not end, and says what it can't do."""

import contextlib
import io

import pytest

from tests.browser import predictions
from tests.browser.assertions import expect
from tests.browser.conftest import IN_FRONT
from tests.browser.test_code import CELL, follow_a_value_and_its_message
from tests.browser.test_lane_edits import BANK, drag_commit_below_the_timeout
from tests.lite.every_notebook import reason_of
from tests.lite.visit import RUN, opened, run, served, text_of, wait_for_python

pytestmark = [pytest.mark.needs("chromium"), pytest.mark.timeout(900),
              pytest.mark.notebook("02-consensus", "05-security", "06-lab-zookeeper", "07-lab-kafka")]
SCRATCH = "election-play"       # a cell whose code the tests replace
ACTIVE = f".jp-NotebookPanel{IN_FRONT} .jp-Cell.jp-mod-active"
SAME = {
    "runs": """
import dslab
for system in (dslab.raft.cluster(5), dslab.pbft.cluster(), dslab.chord.cluster(8)):
    schedule = dslab.random_schedule(system, 3, until=3_000)
    print(dslab.simulate(system, seed=7, schedule=schedule, until=3_000).digest())
""",
    "a search in numpy": """
import sys, dslab
found = dslab.explore(dslab.paxos.cluster(proposers=2, acceptors=3, ballots=1), timeouts=None)
print(found.passed, found.states, "numpy" in sys.modules)
""",
    "numbers of more than 32 bits": """
from random import Random
from dslab.experiments.chord_churn import ChangingRing
from dslab.sim.dice import LoadedDice
dice = LoadedDice([5], Random(1))
print(ChangingRing(4, Random(1)).alive, dice.randrange(2**40), dice.randint(0, 2**62))
""",
    "networkx": """
import dslab, networkx
print(networkx.dag_longest_path_length(dslab.happened_before(dslab.simulate(dslab.raft.cluster(3), seed=1, until=500))))
""",
}


@pytest.fixture(scope="module")
def tab(playwright, publish, tmp_path_factory):
    folder = tmp_path_factory.mktemp("lite")
    with served(publish(folder / "course")) as server, opened(playwright, folder / "profile") as page:
        page.goto(f"{server.url}lab/lab/index.html?path=02-consensus.ipynb")
        wait_for_python(page)
        yield page


def show(page, path):
    page.evaluate("async (path) => { await window.jupyterapp.commands.execute('docmanager:open', { path }); }", path)
    page.wait_for_function("(path) => window.jupyterapp.shell.currentWidget?.context.path === path", arg=path)
    wait_for_python(page)


@pytest.fixture
def page(tab):
    """The tests share one kernel, since it takes ten seconds to start."""
    show(tab, "02-consensus.ipynb")
    return tab


@pytest.mark.parametrize("code", SAME.values(), ids=SAME)
def test_it_prints_what_cpython_prints(page, code):
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        exec(code, {})
    assert text_of(run(page, SCRATCH, code)) == printed.getvalue().strip()


def test_a_playground_links_to_the_site(page):
    link = text_of(run(page, SCRATCH, "from dslab import Playground\nprint(Playground('ring').link())"))
    assert link.startswith(f"{page.url.partition('/lab/')[0]}/playground.html#dslab1.")


def test_the_tab_code_leads_from_a_value_to_its_line(page):
    run(page, SCRATCH, CELL)
    follow_a_value_and_its_message(page.locator(f"{ACTIVE} .dslab-lab"))


def test_an_arrow_is_dragged(page):
    run(page, SCRATCH, f"import dslab\n{BANK}")
    drag_commit_below_the_timeout(page, page.locator(f"{ACTIVE} .dslab-lab"))


def test_a_switch_of_a_proof_opens_another_run(page):
    run(page, SCRATCH, 'import dslab\ndslab.show_without(dslab.paxos.theory.PROOF, "R5")')
    proof = page.locator(f"{ACTIVE} .dslab-proof")
    proof.locator("[data-label=R4]").click()
    lab = proof.locator(".dslab-lab[aria-label^='Without R4']")
    expect(lab).not_to_have_attribute("data-time-us", "0")
    lab.press("End")
    expect(proof.locator(".is-false [data-cites=R4]").first).to_be_visible()


def test_an_answer_that_never_returns_gets_a_verdict(page):
    code = "import dslab\ndef f():\n    while True: pass\ndslab.judge_calls('f', f, [('It is called.', (), 1)])"
    assert "a loop that never ends" in text_of(run(page, SCRATCH, code))


def test_the_stop_button_ends_a_cell_and_keeps_the_names(page):
    endless = "kept = 7\nprint(6 * kept)\nwhile True: pass"
    page.evaluate(f"(given) => {{ window.ended = ({RUN})(given); }}", [SCRATCH, endless])
    expect(page.locator(f"{ACTIVE} .jp-OutputArea-output")).to_have_text("42")
    page.evaluate("() => window.jupyterapp.commands.execute('notebook:interrupt-kernel')")
    assert "KeyboardInterrupt" in text_of(page.evaluate("() => window.ended"))
    assert text_of(run(page, SCRATCH, "kept")) == "7"


def test_real_processes_show_their_recorded_run_and_so_does_the_cell_that_uses_them(page):
    run(page, SCRATCH, "run = 'of an earlier part'")
    run(page, "commit-setup")
    killed = run(page, "commit-kill")
    assert "real" in reason_of(killed) and "The client reads x and gets 1" in text_of(killed)
    assert reason_of(run(page, "commit-recorded")) == reason_of(killed)
    frame = page.locator(f"{ACTIVE} .dslab-saved")
    frame.scroll_into_view_if_needed()
    expect(frame.frame_locator("iframe").locator(".dslab-node")).to_have_count(6)


@pytest.mark.parametrize(("code", "reason"), [
    ("import socket\nsocket.create_server(('127.0.0.1', 0))", "network connections"),
    ("import threading\ntry: threading.Thread().start()\nexcept BaseException: print('hidden')", "threads"),
    ("import kazoo.client\nfrom math import tau\ntau", "ZooKeeper"),
    ("import matplotlib.pyplot", "the package matplotlib"),
])
def test_a_students_own_cell_ends_in_one_sentence(page, code, reason):
    outputs = run(page, SCRATCH, code)
    assert reason in reason_of(outputs) and len(outputs) == 1 and "recorded" not in text_of(outputs)
    if "tau" in code:
        assert text_of(run(page, SCRATCH, "round(tau)")) == "6"


def test_a_mistake_is_still_an_error_also_with_a_name_that_a_stopped_cell_would_have_set(page):
    assert [one["output_type"] for one in run(page, SCRATCH, "no_such_name")] == ["error"]
    assert reason_of(run(page, SCRATCH, "import socket\nsent = socket.socket()"))
    run(page, SCRATCH, "import dslab\ndef slip(): return sent")
    assert "not right yet" in text_of(run(page, SCRATCH, "dslab.judge_calls('f', slip, [('It is called.', (), 1)])"))


def test_a_saved_lab_whose_earlier_cells_need_a_computer_runs_by_itself_without_an_error(page):
    show(page, "05-security.ipynb")
    assert reason_of(run(page, "recording-chart"))


def test_the_final_exam_can_be_practised_on_every_topic_that_it_does_not_leave_out(page):
    code = """
from dslab.exams import compose, practice
print({bool(compose.practice_exam(topic, 1)["questions"]) for plan in compose.PLANS.values()
       for _, topics in plan.sections.values() for topic in topics if topic not in practice.NOT_IN_A_BROWSER})
"""
    assert text_of(run(page, SCRATCH, code)) == "{True}"


def test_a_recorded_run_waits_for_its_prediction(page):
    show(page, "05-security.ipynb")
    assert reason_of(run(page, "tls-predict"))
    cell = page.locator(ACTIVE)
    expect(cell.locator(".dslab-saved")).to_be_hidden()
    cell.locator(".dc-guess summary").first.click()
    cell.locator(".dslab-saved").scroll_into_view_if_needed()
    recording = cell.frame_locator("iframe").locator(".dslab-lab")
    expect(recording).to_be_visible()
    began = recording.get_attribute("data-time-us")
    recording.locator("[data-control=play]").click()
    expect(recording).not_to_have_attribute("data-time-us", began)


@pytest.mark.parametrize(("notebook", "parts"), [
    ("06-lab-zookeeper", ["frees-predict", "line-predict", "ensemble-follower"]),
    ("07-lab-kafka", ["order-predict", "twice-predict", "broker-predict"]),
])
def test_the_models_run_without_their_real_systems(page, notebook, parts):
    show(page, f"{notebook}.ipynb")
    cells = page.evaluate("""() => [...window.jupyterapp.shell.currentWidget.content.model.cells]
      .filter(({ type }) => type === "code").map(({ id }) => id)""")
    for cell in parts:
        run(page, cells[cells.index(cell) - 1])
        assert not reason_of(run(page, cell))
        lab = page.locator(f"{ACTIVE} .dslab-lab")
        predictions.answer(lab, lab.locator(".ds-predict form input").first.get_attribute("value"))
        predictions.see_outcome(lab)
    last_part = parts[-1].partition("-")[0]
    assert not reason_of(run(page, f"{last_part}-cut"))
    run(page, f"{last_part}-real")
    expect(page.locator(ACTIVE)).to_contain_text("Real servers need Java")
