"""The simulated parts need no sockets, processes, numpy or matplotlib, which a Python in a browser may lack."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from dslab.authoring.folders import NOTEBOOKS, notebook_name, notebook_place
from dslab.widgets.charts.chart import NO_RUN
from tests.sections import section, shipped

pytestmark = pytest.mark.slow

MISSING = ["socket", "_socket", "socketserver", "ssl", "subprocess", "_posixsubprocess", "multiprocessing", "numpy",
           "matplotlib", "grpc"]

# IPython and the widgets' library belong to the notebook, so they are there before the modules go.
PROGRAM = """
import json, sys
import anywidget
sys.prefix = "/"  # as in a browser, this is not the .venv that gets extras
from IPython.core.interactiveshell import InteractiveShell
from traitlets.config import Config

shell = InteractiveShell.instance(config=Config({"HistoryManager": {"enabled": False}}))
shell.display_formatter.format(0)  # at first use it takes any entry of sys.modules for a loaded numpy
missing, cells = json.load(sys.stdin)
for name in [*missing, *sys.modules]:
    if name.partition(".")[0] in missing:
        sys.modules[name] = None
for cell in cells:
    shell.run_cell(cell, store_history=True).raise_error()
"""

# the source, the numbers of its parts, and whether they may use networkx
SIMULATED = {
    "nines": ("01-introduction", [0], False),
    "lost requests": ("01-introduction", [2], False),
    "chat": ("01-introduction", [4], True),
    "what can you rely on": ("01-introduction", [5], False),
    "rpc": ("01-introduction", [6], False),
    "what time is it": ("01-introduction", [7], False),
    "fault tolerance": ("04-fault-tolerance", [1, 2, 3, 5, 6], False),
    "threads": ("workshops/threads.py", [1, 2], False),
    "causal broadcast": ("01-introduction", [8], True),
    "total order and mutual exclusion": ("02-consensus", [6, 7], True),
    "snapshots": ("04-fault-tolerance", [7], True),
    "networks": ("workshops/networks.py", [1, 2], True),
    "protocols under attack": ("workshops/protocols_under_attack.py", [1], False),
    "balancing": ("workshops/balancing.py", [1, 2, 3], False),
}


def run(cells, folder, missing):
    given = json.dumps([missing, cells])
    return subprocess.run([sys.executable, "-c", PROGRAM], input=given, cwd=folder, capture_output=True, text=True)


@pytest.mark.parametrize(("file", "numbers", "networkx"), [
    pytest.param(*case, id=name, marks=pytest.mark.notebook(notebook_name(Path(case[0]))))
    for name, case in SIMULATED.items()])
def test_a_simulated_part_runs_with_its_solution(file, numbers, networkx):
    source = shipped(section(file))
    cells = [cell for number in numbers for cell in source.numbered[number] if cell.kind == "code"]
    texts = [cell.text for cell in cells if not {"mutant", "hidden", "skip-slow"} & set(cell.tags)]
    done = run(texts, (NOTEBOOKS / notebook_place(source.path)).parent, MISSING + ["networkx"] * (not networkx))
    assert done.returncode == 0 and "Traceback" not in done.stdout, done.stdout + done.stderr
    assert NO_RUN not in done.stdout
    for cell in cells:
        assert not cell.is_code("check") or f"{cell.exercise}: right" in done.stdout


@pytest.mark.notebook("01-introduction")
def test_the_modules_are_really_missing(tmp_path):
    assert "ModuleNotFoundError" in run(["import dslab.live.supervisor"], tmp_path, MISSING).stderr


@pytest.mark.notebook("01-introduction")
def test_the_introduction_loads_without_the_modules_that_windows_lacks():
    cells = shipped(section("01-introduction")).cells
    setup = [cell.text for cell in cells if cell.kind == "code" and not cell.tags]
    done = run([*setup, "from dslab import judge_server"], NOTEBOOKS, ["fcntl", "resource", "termios", "pwd", "grp"])
    assert done.returncode == 0, done.stderr


@pytest.mark.notebook("07-lab-kafka")
def test_the_models_of_kafka_open_without_its_client():
    cells = [cell for cell in shipped(section("07-lab-kafka")).cells if cell.kind == "code"]
    texts = [cell.text for cell in cells if not cell.tags or "scenes." in cell.text]
    done = run(texts, NOTEBOOKS, ["confluent_kafka", "cramjam", "fcntl", "resource", "termios", "pwd", "grp"])
    assert done.returncode == 0, done.stdout + done.stderr
    assert done.stdout.count("Only the model can run here.") == 3
