"""What the grader refuses to begin with, and what a build can see, leave and use."""

import os
import signal
import subprocess
import sys
import tempfile
from contextlib import closing
from pathlib import Path

import pytest

from dslab.common.places import ROOT
from dslab.grading import cli
from dslab.programs.recipes import PYTHON
from dslab.sandbox import compiler, confinement, program_process, toolchains
from dslab.sandbox.program_build import why_not_walled

LAYERS = [layer.name for layer in confinement.probe() if layer.works]
WHY = why_not_walled(LAYERS)
pytestmark = [pytest.mark.landing, pytest.mark.slow, pytest.mark.skipif(bool(WHY), reason=str(WHY))]


def build(code, folder):
    return compiler.run_walled([PYTHON, "-S", "-c", f"import os\n{code}"], folder, LAYERS)


def refusal(course, capsys):
    course.write("anna.ipynb", course.right)
    arguments = [course.folder / "class", "--assignment", course.assignment_path, "--out", course.folder / "out"]
    assert cli.main([*map(str, arguments), "--allow-reduced"]) == 2
    return capsys.readouterr().err


def test_reduced_isolation_must_still_hide_files(course, monkeypatch, capsys):
    layers = tuple(layer._replace(works=layer.name not in ("mount", "landlock")) for layer in confinement.probe())
    monkeypatch.setattr(confinement, "probe", lambda: layers)
    assert "neither a private file tree nor Landlock" in refusal(course, capsys)


@pytest.mark.parametrize("name", ["class", "out", "assignment"])
def test_nothing_secret_may_lie_in_a_readable_tree(course, monkeypatch, capsys, name):
    tree = course.assignment_path if name == "assignment" else course.folder / name
    monkeypatch.setattr(toolchains, "installed", lambda: toolchains.Toolchains({}, (tree,), ""))
    assert f"{tree}, which every hand-in can read" in refusal(course, capsys)


@pytest.mark.skipif(bool(WHY) or os.geteuid() != 0, reason="needs root")
@pytest.mark.parametrize(("mode", "more", "user"), [
    (0o755, [], 65534), (0o755, ["user"], 65534), (0o755, ["mount"], 65534), (0o700, [], 0)])
def test_root_becomes_nobody_if_that_user_can_read_the_course(mode, more, user):
    code = f"""
import os, pathlib, sys, tempfile
from dslab.sandbox import confinement, privileges
def run():
    pathlib.Path(tempfile.gettempdir(), "file").touch()
    os.write(1, b"wrote ")
with tempfile.TemporaryDirectory(prefix="dslab-", dir="/tmp") as folder:
    pid = confinement.start(run, keep=[1], scratch=pathlib.Path(tempfile.mkdtemp(dir=folder)),
                        readable=[pathlib.Path(sys.argv[1])], limits=privileges.Limits(0, 9, 9999, 99),
                        layers={["no_new_privs", *more]})
    print(os.waitid(os.P_PID, pid, os.WEXITED).si_uid)"""
    with tempfile.TemporaryDirectory(dir="/tmp") as readable:
        Path(readable).chmod(mode)
        assert subprocess.check_output([sys.executable, "-c", code, readable], cwd=ROOT, text=True) == f"wrote {user}\n"


@pytest.mark.parametrize(("code", "words"), [
    ("for _ in range(1500): os.mkdir('d'); os.chdir('d')", "a path more than 20 folders deep"),
    ("for n in range(5100): open(str(n), 'w')", "more than 5,000 files")])
def test_the_walk_after_a_build_stops_at_its_bounds(tmp_path, code, words):
    status, said = build(code, tmp_path)
    assert status == 1 and words in said


def test_the_warden_has_a_deadline(tmp_path, monkeypatch):
    monkeypatch.setattr(program_process, "_SPARE_SECONDS", 2 - program_process.BUILD.seconds)
    job = program_process.Job(lambda: None, finish=lambda _: signal.pause())
    room = program_process.Room(program_process.BUILD, (), {}, ())
    with closing(program_process.Enclosure(job, room, tmp_path)) as started:
        started.wait()
        assert "took too long" in started.exceeded()


def test_an_installed_course_looks_empty(tmp_path, monkeypatch):
    (package := tmp_path / "site-packages/dslab").joinpath("protocols").mkdir(parents=True)
    (tmp_path / "source").mkdir()
    monkeypatch.syspath_prepend(package.parent)
    tools = toolchains.installed.__wrapped__()
    monkeypatch.setattr(compiler, "installed", lambda: tools)
    assert tools.holds(str(package.parent)) and not tools.holds(str(package / "protocols"))
    assert build(f"print(os.listdir({str(package)!r}))", tmp_path / "source") == (0, "[]\n")


def test_a_program_sees_only_itself_has_a_bounded_stack_and_is_ended_first(tmp_path):
    code = """import resource
print([name for name in os.listdir("/proc") if name.isdigit()], os.path.exists("/proc/1/cmdline"),
      0 < resource.getrlimit(resource.RLIMIT_STACK)[1] <= 2**28, int(open("/proc/self/oom_score_adj").read()))"""
    assert build(code, tmp_path) == (0, "['2'] False True 1000\n")


def test_children_count_although_nobody_waits_for_them(tmp_path, monkeypatch):
    monkeypatch.setattr(compiler, "BUILD", program_process.BUILD._replace(cpu_seconds=1))
    code = """import contextlib, signal, time
signal.signal(signal.SIGCHLD, signal.SIG_IGN)
for _ in range(20):
    if not os.fork():
        while time.process_time() < 0.3: pass
        os._exit(0)
    with contextlib.suppress(ChildProcessError): os.wait()"""
    assert "more than 1 s of processor time" in build(code, tmp_path)[1]


@pytest.mark.parametrize(("free", "workers"), [(0, 1), (7 * 10**9, 3), (10**12, 8)])
def test_the_default_number_of_workers_fits_the_memory(monkeypatch, free, workers):
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: range(64))
    monkeypatch.setattr(cli, "free_bytes", lambda: free)
    assert cli.default_workers() == workers
