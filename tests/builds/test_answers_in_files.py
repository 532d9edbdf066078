"""An answer that lives in files gets the same verdict from a real kernel and from the real grader."""

import json
import os
import subprocess
import sys
import zipfile
from functools import cache
from pathlib import Path

import nbformat
import pytest
from jupyter_client.manager import KernelManager

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.notebooks import instructor_notebook, student_notebook
from dslab.authoring.source import read_source
from dslab.grading import cli
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.discovery import find_hand_ins
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.reading.module_files import ClassFiles
from dslab.services.confined import MachineError

pytestmark = pytest.mark.slow

RAFT, TYPO, STORE = ((Path(__file__).parents[1] / "inputs" / "builds" / f"{name}.py").read_text()
                     for name in ("right", "typo_attribute", "q_right"))
HEAD, SERVER = RAFT[:RAFT.index("class MyRaft")], RAFT[RAFT.index("class MyRaft"):]
PACKAGE = {"mine/__init__.py": "from .server import MyRaft\n", "mine/server.py": f"from parts.wire import *\n{SERVER}",
           "parts/wire.py": HEAD}
RAISES = ("from dslab import Node\nclass MyRaft(Node):\n    def on_start(self): 1 / 0\n"
          "    shows = ('role', 'term', 'voted_for', 'log', 'commit_index')\n")
BORROWS = "from dslab.protocols import kv_store\nclass MyRaft(kv_store.Server): pass\n"
IMPORT, PATCH = "from raft import MyRaft", "MyRaft.on_start = lambda self: None"
FIRST = {"raft": "whole-raft-check", "quorum": "whole-quorum-check-calm"}


@cache
def handout(build, make=student_notebook, whole=False):
    book = make(read_source(NOTEBOOKS / "source" / "workshops" / f"whole_{build}.py"))
    book.cells = [cell for cell in book.cells
                  if whole or cell.id == FIRST[build] or cell.metadata.get("dslab", {}).get("role") != "check"]
    return nbformat.writes(book)


def notebook(answer, *above, build="raft"):
    book = json.loads(handout(build))
    at = [cell["id"] for cell in book["cells"]].index(f"whole-{build}-exercise")
    book["cells"][at]["source"] = answer
    book["cells"][at:at] = [nbformat.v4.new_code_cell(code, id=f"own-{number}") for number, code in enumerate(above)]
    return json.dumps(book)


def write(folder, files):
    """Gives all files one time of change, as if every edit came in the same second."""
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
        os.utime(folder / name, (1e9, 1e9))


class Kernel:
    """Runs cells as JupyterLab does, or as an editor that tells no ids."""

    def __init__(self, client, tells_ids):
        self.client, self.tells_ids = client, tells_ids

    def run(self, code, cell=""):
        content = {"code": code, "silent": False, "store_history": True, "allow_stdin": True, "stop_on_error": False}
        request = self.client.session.msg("execute_request", content,
                                          metadata={"cellId": cell} if self.tells_ids else {})
        self.client.shell_channel.send(request)
        said = []
        while True:
            reply = self.client.get_iopub_msg(timeout=120)
            content = reply["content"] if reply["parent_header"].get("msg_id") == request["msg_id"] else {}
            said += [content.get("text", ""), content.get("data", {}).get("text/plain", ""),
                     *content.get("traceback", ())]
            if content.get("execution_state") == "idle":
                return " ".join(" ".join(said).split())

    def begin(self, build):
        cells = nbformat.reads(handout(build), 4).cells
        self.build, self.first = build, next(cell for cell in cells if cell.id == FIRST[build])
        for cell in cells:
            if cell.metadata.get("dslab", {}).get("role") in ("setup", "answer"):
                assert self.run(cell.source, cell.id) == ""

    def check(self, answer=None):
        if answer:
            self.run(answer, f"whole-{self.build}-exercise")
        return self.run(self.first.source, self.first.id)


@pytest.fixture
def kernel(tmp_path, request):
    manager = KernelManager(kernel_name="python3")
    manager.start_kernel(cwd=str(tmp_path), env=os.environ | {"IPYTHONDIR": str(tmp_path / ".ipython")})
    client = manager.client()
    try:
        client.start_channels()
        client.wait_for_ready(timeout=120)
        yield Kernel(client, getattr(request, "param", True))
    finally:
        client.stop_channels()
        manager.shutdown_kernel(now=True)


@pytest.mark.parametrize("kernel", [True, False], indirect=True)
def test_each_check_judges_the_files_as_they_are_now(kernel, tmp_path):
    kernel.begin("raft")
    write(tmp_path, {"raft.py": RAFT})
    assert "Hand in raft.py together with this notebook" in kernel.check(IMPORT)
    for text, said in [(TYPO, "is violated"), (RAISES, "line 3 of raft.py"),
                       (RAISES.replace("1 / 0", "[][0]"), "IndexE"),
                       ("\ndef (", "Line 2 of raft.py"), (BORROWS, "runs one of the course's own servers"),
                       ("#" * 200_001, "200 kB"), (RAFT + "open('times.json')", "reads times.json")]:
        write(tmp_path, {"raft.py": text})
        assert said in kernel.check()
    (tmp_path / "raft.py").unlink()
    assert "No module named 'raft'" in kernel.check()
    write(tmp_path, PACKAGE)
    assert "Hand in mine/__init__.py, mine/server.py and parts/wire.py" in kernel.check("from mine import *")
    write(tmp_path, {"mine/__init__.py": "from .server import MyRaft as Renamed"})
    assert "does not define `MyRaft`" in kernel.check()
    kernel.run("import mine.server as server", "own")
    kernel.run("class MyRaft(server.MyRaft): base = dslab.Node", "whole-raft-exercise")
    write(tmp_path, {"mine/server.py": RAISES})
    assert "line 3 of mine/server.py" in kernel.check()
    write(tmp_path, {"mine/server.py": f"\n{RAISES}"})
    assert "Error" not in kernel.run("import importlib\nimportlib.reload(server)", "reload")
    assert "line 4 of mine/server.py" in kernel.check()
    for later in (PATCH, "class MyRaft(MyRaft): pass"):
        kernel.run(later, "later")
        assert "does not count" in kernel.check()
    write(tmp_path, {"far/away.py": RAFT, "queue.py": RAFT})
    assert "Move it to" in kernel.check("import sys\nsys.path.append('far')\nfrom away import MyRaft")
    assert "Rename queue.py" in kernel.check("from queue import MyRaft")
    write(tmp_path, {"whole-raft.ipynb": notebook(RAISES, PATCH)})
    assert "does not count" in kernel.check(RAISES)


def test_a_cell_may_write_the_file(kernel, tmp_path):
    kernel.begin("quorum")
    cell = f"%%writefile store.py\n{STORE}"
    kernel.run(cell, "own-0")
    kernel.run("from store import Store", "own-1")
    assert "does not count" in kernel.check()
    assert "must be the first line" in kernel.check(f"# mine\n{cell}")
    assert "takes store.py from `%%writefile`" in kernel.check(cell)
    write(tmp_path, {"store.py": f"{STORE}\nx = 1", "whole-quorum.ipynb": notebook(cell, build="quorum")})
    assert "differs from its `%%writefile` cell" in kernel.check()
    write(tmp_path, {"whole-quorum.ipynb": notebook("from store import Store", build="quorum")})
    assert "Hand in store.py" in kernel.check("from store import Store")


def test_a_tick_of_any_exercise_holds_until_its_file_changes(kernel, tmp_path):
    check = ('import dslab\ndslab.verify("start-echo", echo_back, dslab.echo.echoing, like=dslab.echo.cluster, '
             "cases=dslab.echo.CALLS)")
    write(tmp_path, {"mine.py": "def echo_back(x): return 1"})
    kernel.run("from mine import echo_back", "start-echo-exercise")
    write(tmp_path, {"mine.py": "def echo_back(x): return x"})
    assert "start-echo: right" in kernel.run(check, "start-echo-check")
    assert "passed earlier" not in kernel.run("dslab.progress('00-start-here')")
    write(tmp_path, {"mine.py": "def echo_back(x): return 2"})
    assert "passed earlier" in kernel.run("dslab.progress('00-start-here')")
    assert kernel.run("echo_back(0)") == "2"


def graded(folder, build="raft", whole=False):
    write(folder, {f"whole-{build}.ipynb": handout(build, instructor_notebook, whole)})
    assert cli.main([str(folder / "class"), "--assignment", str(folder / f"whole-{build}.ipynb"), "--out",
                     str(folder / "out"), "--workers", "1", "--grade-anyway", "--allow-reduced"]) == 0
    return {file.stem: json.loads(file.read_text())["result"]["json"] for file in folder.glob("out/finished/*.json")}


def test_the_grader_takes_each_students_own_files(tmp_path):
    shadows = dict.fromkeys(["dataclasses.py", "dslab/__init__.py"], "raise SystemExit")
    students = {
        "a": (notebook("from mine import *"), PACKAGE | shadows, ""),
        "b": (notebook("from mine import *"), {}, "mine.py is neither in the hand-in"),
        "c": (notebook(f"%%writefile raft.py\nfrom wire import *\n{SERVER}", f"%%writefile wire.py\n{HEAD}"), {}, ""),
        "d": (notebook("MyRaft = r.MyRaft", "import raft as r"), {}, "raft.py is neither in the hand-in"),
        "e": (notebook(IMPORT), {"raft.py": BORROWS}, "calls a ready-made solution"),
        "f": (notebook("pass", "from raft import *"), {"raft.py": RAISES}, "line 3 of raft.py"),
        "g": (notebook(IMPORT), {"raft.py": "\ndef ("}, "SyntaxError"),
        "h": (notebook(RAISES, PATCH), {}, "does not count"),
        "j": (notebook(IMPORT), {"raft/__init__.py": "from . import log"}, "raft/log.py is neither"),
        "i": (notebook(IMPORT), {"raft.py": "#" * 200_001}, "200 kB"),
    }
    for name, (book, files, _) in students.items():
        write(tmp_path / "class" / name, {"whole-raft.ipynb": book} | files)
    results = graded(tmp_path)
    for name, (_, _, said) in students.items():
        check = results[name]["checks"][0]
        assert said in check.get("message", "") and check["points"] == (0 if said else 6), (name, check)
    assert "resembles that of c" in (tmp_path / "out/integrity.csv").read_text()
    assert "Line 2 of raft.py" in (tmp_path / "out/students/g.html").read_text()
    assert "file: mine/server.py" in (tmp_path / "out/students/a.html").read_text()
    write(tmp_path / "class/a", {"parts/wire.py": "1 / 0"})
    assert graded(tmp_path)["a"]["checks"][0]["file"] == "parts/wire.py"


@pytest.mark.parametrize(("build", "text", "points"), [("raft", RAFT, 46), ("quorum", STORE, 30)], ids=FIRST)
def test_a_right_file_gets_every_point(tmp_path, build, text, points):
    write(tmp_path / "class/a", {"x.ipynb": notebook("from mine import *", build=build), "mine.py": text})
    assert graded(tmp_path, build, whole=True)["a"]["points"] == points


def test_the_students_own_grade_agrees(tmp_path, capsys):
    write(tmp_path, {"a.ipynb": notebook("from store.node import *", build="quorum"), "store/node.py": STORE,
                     "b.ipynb": notebook(f"%%writefile raft.py\n{RAISES}"), "c.ipynb": notebook(IMPORT)})
    edited = notebook("MyRaft = mine.MyRaft").replace("kv_store import parse", "kv_store import parse; import mine")
    write(tmp_path, {"d.ipynb": edited, "mine.py": RAFT})
    assert cli.main([str(tmp_path), "--allow-reduced"]) == 0
    said = capsys.readouterr().out
    assert "works without faults: passed" in said
    for words in ("No faults: passed", "with the notebook: store/node.py", "line 3 of raft.py", "raft.py is neither"):
        assert words in said


@pytest.mark.parametrize(("answer", "status"), [(IMPORT, 0), (f"%%writefile new.py\n{RAFT}", 0),
                                                (f"%%writefile raft.py\n{TYPO}", 1)], ids=["file", "cell", "wrong"])
def test_nbval_agrees(tmp_path, answer, status):
    write(tmp_path, {"whole-raft.ipynb": notebook(answer), "raft.py": RAFT})
    ran = subprocess.run([sys.executable, "-m", "pytest", "--nbval-lax", "-p", "dslab.grading.by_nbval"],
                         cwd=tmp_path, capture_output=True, text=True, timeout=300, check=False)
    assert ran.returncode == status, ran.stdout


def collected(path):
    found = find_hand_ins([path])
    files = ClassFiles(assignment_of(hand_in_of(json.loads(handout("raft", instructor_notebook))), ""), found, ())
    return [files.modules(hand_in, hand_in.read()) for hand_in in found if "whole" in hand_in.place.name]


@pytest.mark.parametrize("shape", [
    "{who}/{file}", "{who}_{id}_assignsubmission_file/{file}", "{who}_{id}_assignsubmission_file_{file}",
    "{who}_LATE_{id}_7{upload}_{file}", "Build 1_{who}_attempt_2026-03-01-10-00-00_{file}",
    "{id}-55 - {who} - Dec 5, 2025 1000 AM - {file}", "{id}-55 - {who} - Dec 5, 2025 1000 AM/{file}"])
def test_files_are_found_under_a_platforms_names(tmp_path, shape):
    uploads = {"anna": {"raft.py": "a = 1", "Untitled.ipynb": notebook("")}, "ben": {"raft-1.py": "b = 1"}, "cleo": {}}
    files = {shape.format(who=who, id=100 + number, upload=upload, file=file): text
             for number, (who, own) in enumerate(uploads.items())
             for upload, (file, text) in enumerate([*own.items(), ("whole-raft.ipynb", notebook(IMPORT))])}
    write(tmp_path / "class", files)
    with zipfile.ZipFile(tmp_path / "class.zip", "w") as archive:
        for name, text in files.items():
            archive.writestr(name, text)
    for given in ("class", "class.zip"):
        assert [modules.files.get("raft.py") for modules in collected(tmp_path / given)] == ["a = 1", "b = 1", None]


def test_a_file_that_may_be_anybodys_is_not_read(tmp_path):
    write(tmp_path, dict.fromkeys(["a-whole.ipynb", "b-whole.ipynb", "c/whole.ipynb"], notebook(IMPORT)))
    write(tmp_path, {"raft.py": RAFT})
    (tmp_path / "c/raft.py").symlink_to(tmp_path / "raft.py")
    first, _, linked = collected(tmp_path)
    assert "other hand-ins" in first.problems["raft.py"] and "link" in linked.problems["raft.py"]
    with pytest.raises(MachineError, match="pass that folder"):
        collected(tmp_path / "a-whole.ipynb")


def test_a_single_notebook_gets_its_own_files_and_nobody_gets_a_neighbours(tmp_path):
    write(tmp_path / "group", {"whole-raft.ipynb": notebook("from ben.raft import MyRaft"), "ben/raft.py": RAFT,
                               "ben/whole-raft.ipynb": notebook(IMPORT), "ben/store.ipynb": handout("quorum")})
    assert collected(tmp_path / "group/ben/whole-raft.ipynb")[0].files == {"raft.py": RAFT}
    write(tmp_path, {"other/whole-raft.ipynb": notebook(IMPORT)})
    assert [path for modules in collected(tmp_path) for path in modules.files] == ["raft.py"]
    with pytest.raises(MachineError, match="may belong to"):
        collected(tmp_path / "group/whole-raft.ipynb")


def test_messages_may_share_a_name_or_stand_in_a_class(kernel, tmp_path):
    answer = """import raft, votes
class MyRaft(raft.MyRaft):
    @raft.message
    class Hello:
        vote: object
    def on_start(self):
        super().on_start()
        self.broadcast(self.Hello(votes.VoteReply("yes")))
    def on_hello(self, source, m):
        assert m.vote == votes.VoteReply("yes")
"""
    files = {"raft.py": RAFT, "votes.py": "from dslab import message\n@message\nclass VoteReply:\n    word: str\n"}
    write(tmp_path, files)
    kernel.begin("raft")
    assert "Hand in raft.py and votes.py" in kernel.check(answer)
    write(tmp_path / "class/a", {"whole-raft.ipynb": notebook(answer)} | files)
    write(tmp_path, {"raft.py": RAISES})    # the lecturer's own attempt, under the name that the task suggests
    check = graded(tmp_path)["a"]["checks"][0]
    assert check["points"] == 6, check["message"]


def test_what_only_this_kernel_has_is_refused(kernel, tmp_path):
    kernel.begin("raft")
    write(tmp_path, {"raft.py": f"import simpy\n{RAISES}"})
    assert "imports `simpy`" in kernel.check(IMPORT)
    write(tmp_path, {"raft.py": f"import tqdm, yaml\ntry: import simpy\nexcept ImportError: pass\n{RAISES}"})
    assert "ZeroDivisionError" in kernel.check()
    kernel.run("import raft as r\nr.TIMEOUT = 5", "later")
    assert "`r.TIMEOUT = 5` does not count" in kernel.check()
    assert "ZeroDivisionError" in kernel.check(IMPORT)
    write(tmp_path, {"raft.py": f"from __main__ import Node\n{RAISES}", "script.py": RAISES})
    assert "imports from `__main__`" in kernel.check()
    kernel.run("%run script.py", "later")
    assert "Write `from script import *`" in kernel.check("pass")


def test_a_lecturers_modules_are_left_alone(kernel, tmp_path):
    setup = "import sys, dslab\nsys.path.append('far')\nimport away, helpers\nhelpers.ready = True"
    book = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(setup, metadata={"dslab": {"role": "setup"}})])
    write(tmp_path, {"helpers.py": "ready = False", "far/away.py": "", "00-start-here.ipynb": json.dumps(book)})
    kernel.run(setup, "setup")
    for _ in range(2):
        kernel.run("import away, helpers\ndef echo_back(x): return helpers.ready and x", "start-echo-exercise")
        said = kernel.run('dslab.verify("start-echo", echo_back, dslab.echo.echoing, like=dslab.echo.cluster, '
                          "cases=dslab.echo.CALLS)", "start-echo-check")
        assert "start-echo: right" in said and "Hand in" not in said
