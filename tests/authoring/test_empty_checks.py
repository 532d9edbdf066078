"""A check that tests nothing stops its author, and a silent answer gets one verdict in notebook, nbval and grader."""

import json
import os
import subprocess
import sys

import nbformat
import pytest
from jupyter_client.manager import start_new_kernel

from dslab.authoring import cli
from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.source import read_source
from dslab.check.liveness.expected_replies import OPTIONAL, REQUIRED
from dslab.grading import cli as grade
from dslab.release import assignment as release
from dslab.week import cli as week

pytestmark = pytest.mark.slow

SOURCE = """\
# %% [markdown] name="shop-statement" tags=["exercise"]
# # A shop

# %% name="shop-setup"
from dslab import Case, ClientReply, Node, System, at

def dslab_no_debt(world):
    return all(server.sold >= 0 for server in world.servers) or "a server is in debt"

def dslab_shop(server, nodes=1, clients=1):
    return System(server, nodes, clients=clients, always=[dslab_no_debt])

class Given(Node):
    shows = ("sold",)

    def on_start(self):
        self.sold = 0

    def on_client_request(self, sender, m):
        pass

def dslab_silent(nodes, clients):
    return dslab_shop(Given, nodes, clients)

def dslab_case(*faults, progress=True):
    return Case("buy", "", [at(10, "request", command="x=1"), *faults], until=800, nodes=1, progress=progress)

# %% name="shop-exercise" tags=["exercise"] learned="You can sell."
class Shop(Given):
    def on_client_request(self, sender, m):
        ### BEGIN SOLUTION
        MODEL
        ### END SOLUTION

# %% name="shop-mutant-owes" tags=["mutant"] property="in debt"
class Shop(Given):
    def on_client_request(self, sender, m):
        self.sold -= 1

# %% name="shop-mutant-owes-more" tags=["mutant"] property="in debt"
class Shop(Given):
    def on_client_request(self, sender, m):
        self.sold -= 2

# %% name="shop-check" tags=["check"] points=2 title="It sells"
import dslab

CHECK
"""
REPLIES, DEAF = "self.send(sender, ClientReply(m.number, True))", "self.sold += 1"
SEARCH = 'dslab.find_failure(dslab_shop({}), runs=3, until=800, kinds=["request", "slow"], progress=False)'
CASES = "dslab.find_failure(dslab_shop(Shop), runs=0, cases=[dslab_case({})], progress=False)"
CHECKS = {
    "judge_search": f'dslab.judge_search("shop", Shop, lambda answer: {SEARCH.format("answer")})',
    "assert": f"assert {SEARCH.format('Shop')}",
    "cases": f"assert {CASES.format('')}",
    "verify": 'dslab.verify("shop", Shop, dslab_shop, cases=[dslab_case(progress=False)])',
}
NUMBERED = "assert " + CASES.format('dslab.at(12, "drop", 0)')
WARNING = "passed without replying"


def built(folder, check, model=REPLIES):
    path = folder / "source" / "01_shop.py"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(SOURCE.replace("CHECK", check).replace("MODEL", model), "utf-8")
    assert cli.main(["--notebooks", str(folder)]) == 0
    return path


def answered(folder, line, name):
    notebook = nbformat.read(folder / "01-shop.ipynb", as_version=4)
    for cell in notebook.cells:
        cell.source = cell.source.replace('raise NotImplementedError("write your answer here")', line)
    (folder / "class").mkdir(exist_ok=True)
    nbformat.write(notebook, path := folder / "class" / f"{name}.ipynb")
    return path


def in_notebook(path):
    """Returns whether the last cell passes for a person, and what it shows."""
    manager, client = start_new_kernel(cwd=str(path.parent), env=os.environ | {"JPY_SESSION_NAME": f"far/{path.name}"})
    try:
        for cell in (cell for cell in nbformat.read(path, as_version=4).cells if cell.cell_type == "code"):
            shown = []
            reply = client.execute_interactive(cell.source, allow_stdin=True, output_hook=shown.append, timeout=120)
    finally:
        client.stop_channels()
        manager.shutdown_kernel(now=True)
    outputs = [message["content"] for message in shown if message["msg_type"] != "execute_input"]
    return reply["content"]["status"] == "ok", str(outputs)


def under_nbval(path):
    command = [sys.executable, "-m", "pytest", "--nbval-lax", "--nbval-current-env", "-p", "dslab.grading.by_nbval"]
    return subprocess.run([*command, path.name], cwd=path.parent, capture_output=True, check=False).returncode == 0


def in_grader(folder):
    assert cli.main(["--notebooks", str(folder), "--instructor", str(folder / "key")]) == 0
    arguments = [folder / "class", "--assignment", folder / "key" / "01-shop.ipynb", "--out", folder / "reports"]
    assert grade.main(list(map(str, arguments))) == 0
    results = json.loads((folder / "reports" / "results.json").read_text("utf-8"))
    return {entry["name"]: entry for entry in results["hand_ins"]}


@pytest.mark.usefixtures("isolation")
@pytest.mark.parametrize("judge", CHECKS)
def test_a_deaf_answer_fails_everywhere_once_the_build_has_seen_the_model_reply(tmp_path, judge):
    source = built(tmp_path, CHECKS[judge])
    assert source.read_text("utf-8").count(REQUIRED) == 1
    assert cli.main(["--notebooks", str(tmp_path), "--check"]) == 0
    deaf, right = answered(tmp_path, DEAF, "deaf"), answered(tmp_path, REPLIES, "right")
    passed, shown = in_notebook(deaf)
    assert not passed and "was never answered" in shown
    assert not under_nbval(deaf)
    assert in_notebook(right)[0]
    assert {name: entry["points"] for name, entry in in_grader(tmp_path).items()} == {"deaf": 0, "right": 2}


@pytest.mark.usefixtures("isolation")
@pytest.mark.parametrize(
    "check",
    [*CHECKS.values(), 'dslab.verify("shop", Shop, dslab_shop, like=dslab_silent, cases=[dslab_case()])'],
    ids=[*CHECKS, "like"],
)
def test_an_exercise_that_never_replies_by_design_builds_and_passes_with_a_warning(tmp_path, check):
    source = built(tmp_path, check, model=DEAF)
    assert REQUIRED not in source.read_text("utf-8")
    assert cli.main(["--notebooks", str(tmp_path), "--check"]) == 0
    silent = answered(tmp_path, DEAF, "silent")
    passed, shown = in_notebook(silent)
    assert passed and WARNING in shown
    assert under_nbval(silent)
    entry = in_grader(tmp_path)["silent"]
    assert entry["points"] == 2 and WARNING in entry["checks"][0]["message"]


def test_a_check_in_its_authors_own_words_passes_a_silent_answer_in_the_notebook_too(tmp_path):
    check = f"""import builtins
import dslab.check.exercises.answers
dslab_found = {SEARCH.format("Shop")}
if "NotImplementedError" in dslab_found.text:
    builtins.print(dslab.check.exercises.answers.not_answered("shop", 5))
elif not dslab_found:
    raise builtins.ValueError(dslab_found.text)"""
    built(tmp_path, check, model=DEAF)
    assert in_notebook(answered(tmp_path, DEAF, "silent"))[0]


def test_a_lecturer_can_make_replies_optional(tmp_path):
    source = built(tmp_path, f"{OPTIONAL}\n{CHECKS['assert']}")
    assert REQUIRED not in source.read_text("utf-8")
    assert cli.main(["--notebooks", str(tmp_path), "--check"]) == 0
    assert in_notebook(answered(tmp_path, DEAF, "deaf"))[0]


@pytest.mark.usefixtures("isolation")
def test_a_hand_in_from_before_the_line_was_added_gets_no_flag(tmp_path):
    built(tmp_path, CHECKS["assert"])
    path = answered(tmp_path, REPLIES, "early")
    notebook = nbformat.read(path, as_version=4)
    lines = notebook.cells[-1].source.split("\n")
    notebook.cells[-1].source = "\n".join(line for line in lines if REQUIRED not in line)
    assert len(lines) - 1 == len(notebook.cells[-1].source.split("\n"))
    nbformat.write(notebook, path)
    entry = in_grader(tmp_path)["early"]
    assert (entry["points"], entry["flags"]) == (2, [])


def test_a_second_build_changes_nothing_and_windows_line_ends_stay(tmp_path):
    source = built(tmp_path, CHECKS["assert"])
    recorded = source.read_bytes().replace(b"\n", b"\r\n")
    source.write_bytes(recorded.replace(REQUIRED.encode() + b"\r\n", b""))
    for _ in range(2):
        assert cli.main(["--notebooks", str(tmp_path)]) == 0
        assert source.read_bytes() == recorded


VERIFY = 'dslab.verify("shop", Shop, dslab_shop, {})'


@pytest.mark.parametrize(
    ("check", "reason"),
    [
        (NUMBERED, "by its number"),
        ("assert " + CASES.format('dslab.at(0, "drop_next", "n1", "c1", type="Reply")'), "which is never sent"),
        (VERIFY.format('cases=[dslab_case(dslab.at(900, "request", command="x=2"))]'), "the case ends at 800 ms"),
        (VERIFY.format("cases=[]"), "has nothing to run"),
        (VERIFY.format("like=dslab_silent, cases=[dslab_case()]"), "`like` leaves a request unanswered, so answers"),
        (
            VERIFY.format(
                "like=lambda nodes, clients: dslab.echo.cluster(nodes, clients=clients), "
                'cases=[dslab_case(dslab.at(0, "crash", node="n1"))]'
            ),
            "`progress=False`",
        ),
    ],
    ids=["numbered", "missed", "late", "no-run", "deaf-like", "stuck-like"],
)
def test_the_proof_refuses_an_empty_test(tmp_path, capsys, check, reason):
    built(tmp_path, check)
    assert cli.main(["--notebooks", str(tmp_path), "--check"]) == 1
    [line] = [line for line in capsys.readouterr().err.splitlines() if reason in line]
    assert 'the check "shop-check" tests less than it seems to' in line


@pytest.mark.usefixtures("isolation")
def test_release_and_week_refuse_an_empty_test_unless_told_to_grade_anyway(tmp_path, capsys):
    course = tmp_path / "notebooks"
    source = built(course, NUMBERED)
    answered(course, REPLIES, "right")
    source.write_text(source.read_text("utf-8").replace(f"{REQUIRED}\n", ""), "utf-8")
    nbformat.write(instructor_notebook(read_source(source)), key := tmp_path / "01-shop.ipynb")
    hand_ins = (course / "class").rename(tmp_path / "class")
    arguments = ["01-shop", str(hand_ins), "--assignment", str(key), "--out", str(tmp_path / "week")]
    assert week.main([*arguments, "--grade-anyway"]) == 0
    assert "median 2 of 2" in capsys.readouterr().out
    for command, given, status in [(release, [str(key), f"--out={tmp_path / 'given'}"], 1), (week, arguments, 2)]:
        assert command.main(given) == status
        said = capsys.readouterr().err
        assert "by its number" in said and REQUIRED in said
    assert not (tmp_path / "given").exists()
