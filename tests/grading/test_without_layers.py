"""Where nothing isolates, nobody else's code runs unasked, and one's own check watches the memory."""

import sys

import pytest

from dslab.common.places import ROOT
from dslab.grading import self_grade
from dslab.sandbox.confinement import LAYERS
from dslab.sandbox.remedies import MANUAL

from .laptops import MINE, make_home, run_on
from .test_hand_in_button import RIGHT, start_here

pytestmark = [
    pytest.mark.landing,
    pytest.mark.slow,
    pytest.mark.skipif(sys.platform != "linux", reason="it imitates laptops on Linux"),
]
RISK = "read and change all your files"


@pytest.fixture
def home(tmp_path):
    return make_home(tmp_path)


def touches(file):
    return f"open({str(file)!r}, 'w').close()\n"


@pytest.mark.parametrize("system", ["Windows", "macOS"])
def test_a_class_is_not_run_unasked_and_never_on_windows(home, course, system):
    path = course.write("anna.ipynb", {"add": touches(home / "ran")})
    command = ["grade", path.parent, "--assignment", course.assignment_path, "--out=out", "--workers=1"]
    status, output = run_on(system, home, *command)
    assert status == 2 and not (home / "ran").exists()
    assert RISK in output and ".devcontainer" in output and "namespace" not in output and output.count("\n") == 1
    status, output = run_on(system, home, *command, "--allow-reduced")
    assert RISK in output and (status, (home / "ran").exists()) == ((0, True) if system == "macOS" else (2, False))


@pytest.mark.parametrize("system", ["Linux", "Windows", "macOS"])
def test_a_hand_in_does_not_pass_for_ones_own_notebook(home, system):
    paths = [home / "anna.ipynb", home / "notebooks/class/ben.ipynb", make_home(home / "cleo") / MINE]
    for path in paths:
        path.parent.mkdir(exist_ok=True)
        path.write_text(start_here(touches(home / "ran") + RIGHT))
    for arguments in (paths, paths[:1], ["."]):
        status, output = run_on(system, home, "grade", *arguments)
        assert status == 1 and RISK in output and not (home / "ran").exists()
    if system != "Linux":  # where the answer, unlike the checks, is confined even so
        status, output = run_on(system, home, "grade", "notebooks/class", "--allow-reduced")
        assert status == 0 and "1 of 1 passed" in output and (home / "ran").exists()


def test_a_mac_judges_no_teams_and_names_a_container_that_exists(home):
    status, output = run_on("macOS", home, "project", ".", "--teams", "--seed=1", "--out=out", "--allow-reduced")
    assert status == 2 and RISK in output and f'.devcontainer (see "In a container" in {MANUAL})' in output
    assert (ROOT / ".devcontainer/Dockerfile").is_file() and "## In a container" in (ROOT / MANUAL).read_text("utf-8")
    assert "08-design-project: no" in run_on("macOS", home, module="dslab.grading.machine_check")[1]


@pytest.mark.parametrize(
    ("add", "sub", "statuses"),
    [
        ("held = b'x' * 950_000_000\ndef add(a, b): return held and a + b", "", ["memory", "passed"]),
        ("import time\ndef add(a, b):\n    held = b'x' * 950_000_000\n    time.sleep(600)", "", ["memory", "passed"]),
        ("held = b'x' * 420_000_000\ndef add(a, b): return a + b", "more = b'x' * 420_000_000", ["passed", "passed"]),
    ],
    ids=["in its cell", "in a call", "each within the limit"],
)
@pytest.mark.parametrize("system", ["Linux", "macOS", "Windows"])
def test_a_large_answer_gets_the_same_verdict_everywhere(home, course, system, add, sub, statuses):
    answers = {"add": add, "sub": f"{course.right['sub']}\n{sub}"}
    course.write("mine.ipynb", answers).rename(home / MINE)
    _, output = run_on(system, home, "grade", MINE, "--timeout=60")
    assert [row.split(": ")[1].split(";")[0] for row in output.splitlines()[1:3]] == statuses, output
    assert ("needs more memory than is available" in output) == ("memory" in statuses)
    assert ("may award fewer points" in output) == (system != "Linux")


@pytest.mark.parametrize(
    ("missing", "ending"),
    [
        (["landlock", "net"], "visible point."),
        (["rlimits"], "limits on memory."),
        (["mount", "landlock", "net", "seccomp"], "limits on files and the network."),
        (LAYERS, "limits on memory, files and the network."),
    ],
)
def test_the_warning_follows_from_the_layers(monkeypatch, missing, ending):
    monkeypatch.setattr(self_grade, "working_layers", lambda: set(LAYERS) - set(missing))
    notebook = self_grade.OwnNotebook(ROOT / "notebooks/00-start-here.ipynb")
    checks = [{"id": check.id, "points": 1, "max_points": 1} for check in notebook.assignment.checks]
    assert notebook.summary(checks).endswith(ending)
