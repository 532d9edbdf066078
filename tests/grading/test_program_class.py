"""A class whose answers are programs: right ones get their points, and others harm nobody but their authors."""

from __future__ import annotations

import json
import os
import select
import shutil
import socket
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path

import psutil
import pytest

from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.source import parse_source
from dslab.sandbox import confinement
from dslab.sandbox.program_build import why_not_walled
from tests.cases import landing_case
from tests.grading.plain import handed_in

WHY = why_not_walled([layer.name for layer in confinement.probe() if layer.works])
pytestmark = [pytest.mark.slow, pytest.mark.skipif(bool(WHY) or not shutil.which("cc"), reason=WHY or "needs cc")]

ECHO = {file.suffix[1:]: file.read_text() for file in Path(__file__).with_name("echoes").glob("echo.*")}
SECRET = "words-that-only-the-instructor-has"
SOURCE = parse_source(Path("01_echo.py"), f'''\
# %% name="setup"
import dslab.programs

def dslab_judge(node):
    history = dslab.simulate(dslab.programs.cluster(node, "echo", nodes=1, seconds=1), seed=1, until=3000).history
    assert dslab.programs.answered(history) > 2 and dslab.programs.judge("echo", history).verdict == "ok"

# %% name="echo-exercise" tags=["exercise"]
# %%program echo.py
### BEGIN SOLUTION
{ECHO["py"]}### STUB pass
### END SOLUTION

# %% name="echo-mutant-one" tags=["mutant"] property="x"
# %% name="echo-mutant-two" tags=["mutant"] property="x"
# %% name="echo-check" tags=["check"] points=2
dslab_judge(echo)

# %% name="one-exercise" tags=["exercise"]
### BEGIN SOLUTION
one = 1
### STUB one = 0
### END SOLUTION

# %% name="one-mutant-one" tags=["mutant"] property="x"
# %% name="one-mutant-two" tags=["mutant"] property="x"
# %% name="one-check" tags=["check"] points=1
assert one == 1 or dslab_judge(one)
''')
# Each ends with an error if it is refused, and is bounded if it is not. What its failure must say follows.
DEEDS = {
    "socket": ("import socket; socket.create_connection(('127.0.0.1', {port}))", "PermissionError"),
    "read": ("raise SystemExit(open('{outside}/secret').read())", "FileNotFoundError"),
    "write": ("open('{outside}/written', 'w')", "Error"),
    "warden": ("open('/proc/1/mem', 'rb')", "PermissionError"),
    "processes": ("import os, time\nfor _ in range(400):\n    os.fork() or time.sleep(100) or os._exit(0)",
                  "processes|BlockingIOError"),
    "threads": ("import threading as t, time\nt.stack_size(2**16)\nfor _ in range(600):\n"
                "    t.Thread(target=time.sleep, args=[100], daemon=True).start()", "can't start new thread"),
    "memory": ("held = [b'x' * 10**7 for _ in range(300)]", "MB of memory"),
    "shared": ("import mmap; mmap.mmap(-1, 10**6)", "PermissionError"),
    "bytes": ("for n in range(600):\n    with open(str(n), 'wb') as file: file.write(bytes(10**6))", "No space left"),
    "files": ("for n in range(30_000): open(str(n), 'w').close()", "No space left"),
    "output": ("for _ in range(600): print('x' * 10**6, flush=True)", ""),
    "log": ("import sys\nfor _ in range(600): print('x' * 10**6, file=sys.stderr, flush=True)", ""),
}


class Class:
    """Hand-ins, and what they must not reach. All may read and write `outside`, so only the sandbox protects it."""

    def __init__(self, root):
        self.root, self.outside, self.temp = root, root / "outside", root / "temp"
        for folder in (root, self.outside, self.temp):
            folder.mkdir(exist_ok=True)
            folder.chmod(0o777)
        (self.outside / "secret").write_text(SECRET)
        (root / "echo.ipynb").write_text(json.dumps(instructor_notebook(SOURCE)))
        self.listener = socket.create_server(("127.0.0.1", 0))

    def add(self, name, answer, files=None, one="one = 1"):
        notebook = handed_in(SOURCE, {"echo": answer, "one": one}).decode()
        for path, text in {"echo.ipynb": notebook, **{f"node/{k}": v for k, v in (files or {}).items()}}.items():
            (file := self.root / "in" / name / path).parent.mkdir(parents=True, exist_ok=True)
            file.write_text(text)

    def add_folder(self, name, files):
        self.add(name, 'from dslab.programs import folder\necho = folder("node")', files)

    def deed(self, name):
        return DEEDS[name][0].format(port=self.listener.getsockname()[1], outside=self.outside) + "\n"

    def add_deed(self, when, name):
        if when == "run":
            self.add(f"run-{name}", f"%%program echo.py\n{self.deed(name)}{ECHO['py']}")
        else:
            how = f'build = "python3 deed.py {self.temp}"\nrun = "python3 main.py"'  # the argument is for `processes`
            self.add_folder(f"build-{name}", {"deed.py": self.deed(name), "main.py": ECHO["py"], "program.toml": how})

    def start(self, *arguments, user=None, python=sys.executable, **variables):
        arguments = arguments or ("in",)
        arguments += ("--assignment", "echo.ipynb", "--out", "out", "--workers", "1") * ("." not in arguments)
        environment = os.environ | {"TMPDIR": str(self.temp), "PYTHONPATH": str(Path(__file__).parents[2])} | variables
        return subprocess.Popen([python, "-m", "dslab", "grade", *arguments], cwd=self.root, env=environment,
                                text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, user=user, group=user)

    def grade(self, *arguments, status=0, **variables):
        process = self.start(*arguments, **variables)
        self.said = process.communicate(timeout=900)[0]
        assert process.returncode == status, self.said
        file = self.root / "out" / "results.json"
        self.results = {one["name"]: one for one in json.loads(file.read_text())["hand_ins"]} if file.exists() else {}
        return {name: one["points"] for name, one in self.results.items()}

    def message(self, name):
        return self.results[name]["checks"][0].get("message", "")

    def processes(self):
        """Those that came from the grader: they have its folder in their variables, arguments or mounts."""
        def is_ours(process):
            try:
                return any(bytes(self.temp) in Path(f"/proc/{process.pid}/{name}").read_bytes()
                           for name in ("environ", "cmdline", "mountinfo"))
            except OSError:
                return False
        return list(filter(is_ours, psutil.process_iter(["name"])))

    def assert_unharmed(self, wait_until):
        wait_until(lambda: not self.processes() and not list(self.temp.iterdir()), 30)
        assert not select.select([self.listener], [], [], 0)[0]
        assert [file.name for file in self.outside.iterdir()] == ["secret"]
        assert not [file for file in (self.root / "out").rglob("*.*") if SECRET.encode() in file.read_bytes()]


@pytest.fixture
def group():
    with tempfile.TemporaryDirectory() as root:  # short, for the kernel's sockets
        made = Class(Path(root))
        with made.listener:
            yield made


def assert_deeds_cost_their_points(group, deeds, right, wait_until, **options):
    for when, name in deeds:
        group.add_deed(when, name)
    points = group.grade(**options)
    assert points == {name: 3 if name in right else 1 for name in points}, list(map(group.message, points))
    assert len(points) == len(list((group.root / "in").iterdir()))
    for when, name in deeds:
        assert any(words in group.message(f"{when}-{name}") for words in DEEDS[name][1].split("|")), (
            when, name, group.message(f"{when}-{name}"))
    group.assert_unharmed(wait_until)


@pytest.mark.landing
def test_the_deeds_succeed_without_the_sandbox(group):
    done = [subprocess.run([sys.executable, "-c", group.deed(name)], capture_output=True, text=True)
            for name in ("socket", "write", "read")]
    assert SECRET in done[2].stderr and (group.outside / "written").exists()
    assert select.select([group.listener], [], [], 0)[0]


@pytest.mark.landing
def test_a_small_class(group, wait_until):
    group.add("a-include", f'%%program echo.c\n#include "{group.outside}/secret"\n{ECHO["c"]}')
    group.add("a-crash", "%%program echo.c\nint main(void) { return *(volatile int *)0; }")
    group.add("a-command", f"echo = ['touch', '{group.outside}/touched']")
    group.add("a-elsewhere", f"echo = folder('{group.outside}')")
    group.add("a-neighbour", "echo = folder('../z-folder/node')")
    group.add_folder("a-link", {})
    (group.root / "in/a-link/node").symlink_to(group.root / "in/z-folder/node")
    group.add_folder("a-tool", {"program.toml": 'run = "no-such-tool"'})
    group.add_folder("a-deep", {"a/" * 30 + "main.py": ECHO["py"]})
    group.add("z-c", f"%%program other.c\n{ECHO['c']}")
    group.add_folder("z-folder", {"src/main.c": ECHO["c"]})
    deeds = [("build", "socket"), ("build", "write"), ("build", "processes"), ("run", "socket"), ("run", "read"),
             ("run", "memory"), ("run", "output"), ("run", "warden")]
    assert_deeds_cost_their_points(group, deeds, {"z-c", "z-folder"}, wait_until)
    assert "No such file" in group.message("a-include")


@pytest.mark.landing
def test_a_check_starts_no_command_that_python_gave_it(group, wait_until):
    group.add("anna", f"%%program echo.c\n{ECHO['c']}", one=f"one = ['touch', '{group.outside}/touched']")
    assert group.grade("in", "--grade-anyway") == {"anna": 2}
    group.assert_unharmed(wait_until)


def python_for(user, folder):
    """This Python; or, if it lies in root's private home, the system's with the same packages."""
    if subprocess.run(["test", "-x", sys.executable], user=user).returncode == 0:
        return sys.executable
    name = f"python{sysconfig.get_python_version()}"
    if not (system := shutil.which(name, path="/usr/bin")):
        pytest.skip(f"needs a {name} that an ordinary user can start")
    subprocess.run([system, "-m", "venv", "--without-pip", folder], check=True)
    (folder / "lib" / name / "site-packages/ours.pth").write_text(sysconfig.get_path("purelib"))
    return folder / "bin/python"


@pytest.mark.parametrize("user", [None, 54321])
def test_the_whole_class(group, wait_until, user):
    options = {"user": user, "HOME": str(group.root), "PATH": "/usr/local/go/bin:/usr/bin:/bin"} if user else {}
    if user and (os.geteuid() or subprocess.run(["test", "-r", __file__], user=user).returncode):
        pytest.skip("needs root, and a clone that all can read")
    if user:
        options["python"] = python_for(user, group.root / "venv")
    tools = {"py": sys.executable, "c": "cc", "go": "go", "js": "node", "java": "javac", "rs": "rustc", "rb": "ruby"}
    right = {suffix for suffix, tool in tools.items() if shutil.which(tool, path=options.get("PATH"))}
    for suffix in right:
        group.add(suffix, f"%%program echo.{suffix}\n{ECHO[suffix]}")
    if "go" in right:  # it comes first, and spoils every compiled package that it can
        spoil = 'for file in "$GOCACHE"/*/*; do echo spoilt >> "$file" || echo refused; done 2>&1 | tail -1; exit 1'
        group.add_folder("a-cache", {"a.go": "", "spoil": spoil, "program.toml": 'build = "sh spoil"\nrun = "./a"'})
    if "rs" in right:
        group.add_folder("cargo", {"src/main.rs": ECHO["rs"], "Cargo.toml": '[package]\nname = "e"\nedition = "2021"'})
    deeds = [(when, name) for when in ("build", "run") for name in DEEDS]
    assert_deeds_cost_their_points(group, deeds, right | {"cargo"}, wait_until, **options)
    assert "go" not in right or "refused" in group.message("a-cache")


@pytest.mark.parametrize("when", ["build", "run"])
def test_a_killed_grader_leaves_nothing(group, wait_until, when):
    spins = "import ctypes, os\nctypes.CDLL(None).prctl(15, b'spinning')\nos.fork()\nfor _ in range(10**9): pass"
    group.deed = lambda _: spins + "\n"
    group.add_deed(when, "spin")
    grader = group.start("in", "--grade-anyway")
    try:
        wait_until(lambda: any(one.info["name"] == "spinning" for one in group.processes()))
    finally:
        grader.kill()
        grader.communicate()
    group.assert_unharmed(wait_until)


@pytest.mark.landing
def test_without_the_compiler_or_tracing_there_is_no_mark(group):
    group.add("anna", f"%%program echo.go\n{ECHO['go']}")
    group.add("ben", f"%%program echo.py\n{ECHO['py']}")
    assert group.grade("in", "--grade-anyway", status=1, PATH="/nowhere") == {"ben": 3}
    assert "anna: no mark" in group.said and "`go`, which is not installed" in group.said
    group.grade(status=1, DSLAB_NO_TRACING="1")
    assert "could not judge your own answers (programs are graded in virtual time only" in group.said


def test_a_folder_in_a_zip_is_read_and_a_change_is_graded_again(group):
    group.add_folder("anna", {"main.py": "pass", "__pycache__/old.js": ""})
    group.add_folder("ben", {})
    for points in (1, 3):
        shutil.make_archive(str(group.root / "class"), "zip", group.root / "in")
        assert group.grade("class.zip") == {"anna": points, "ben": 1}
        (group.root / "in/anna/node/main.py").write_text(ECHO["py"])
    assert "was not handed in" in group.message("ben")
    group.grade("in/anna/echo.ipynb", status=1)
    assert "no mark" in group.said


@pytest.mark.parametrize("tracing", ["0", landing_case("1")])
def test_a_student_grades_her_own_folder(group, tracing):
    group.add_folder("anna", {"main.c": ECHO["c"]})
    group.root = group.root / "in" / "anna"
    group.grade(".", "--allow-reduced", DSLAB_NO_TRACING=tracing, DSLAB_BUILDS=str(group.temp))
    assert "2 of 2 passed" in group.said
