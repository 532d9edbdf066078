"""What the tracer and the fallback make of small programs in Python."""

import os
import sys
import tempfile

import pytest

from dslab import System, explore
from dslab.programs import limits, program, why_not_virtual
from dslab.sandbox import confinement
from dslab.sandbox.program_build import Wall, why_not_walled
from dslab.sim import NodeError, simulate

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="needs Linux or macOS")]
traced = pytest.mark.skipif(why_not_virtual() is not None, reason=str(why_not_virtual()))
HEAD = """import os, sys, time
def show(**state): print("dslab:", __import__("json").dumps(state), file=sys.stderr)
input()
"""
INIT = """print('{"src": "n1", "dest": "c0", "body": {"type": "init_ok"}}', flush=True)\n"""
OUTAGE = [{"at": 100, "do": "crash", "node": "n1"}, {"at": 110, "do": "restart", "node": "n1"}]
everywhere = pytest.mark.parametrize("place", ["notebook", "grader"])


@pytest.fixture(params=["notebook", "grader"])
def place(request):
    return request.param


@pytest.fixture
def run(tmp_path, monkeypatch, place):
    """Runs a program as the only node, and gives its last state. No run may leave a folder."""
    wall = None
    if place == "grader":
        if why := why_not_walled(layers := [layer.name for layer in confinement.probe() if layer.works]):
            pytest.skip(why)
        tmp_path.chmod(0o755)
        wall = Wall(tmp_path, layers)
    (scratch := tmp_path / "scratch").mkdir()
    monkeypatch.setattr(tempfile, "tempdir", str(scratch))
    monkeypatch.delenv("PYTHONUNBUFFERED", raising=False)

    def run(code, schedule=(), until=11_000, seed=1, init=INIT, **switches):
        (file := tmp_path / "node.py").write_text(HEAD + init + code + "\ninput()\n")
        server = program([sys.executable, "-S", file])
        server.start = server.start._replace(wall=wall, **switches)
        system = System(server, nodes=1)
        trace = simulate(system, seed=seed, schedule=schedule, until=until)
        return trace.state_at(len(trace) - 1)["n1"]
    yield run
    assert not list(scratch.iterdir())


@traced
def test_a_seed_fixes_hashes_dice_and_clocks(run):
    code = "show(x=[hash('a'), os.urandom(4).hex(), open('/dev/urandom', 'rb').read(4)[0], os.getpid(), time.time()])"
    assert run(code) == run(code) != run(code, seed=2)


@traced
@pytest.mark.parametrize("wait", [
    "time.sleep(2)", "import threading; t = threading.Timer(2, int); t.start(); t.join()",
    "import asyncio; asyncio.run(asyncio.sleep(2))", "import select; select.select([0], [], [], 2)",
    "import signal; signal.signal(14, lambda *_: 0); signal.alarm(2); signal.pause()",
    "import subprocess; subprocess.run(['sleep', '2'])", "while time.monotonic() < start + 2: sum(range(9))"])
def test_each_way_to_wait_takes_virtual_time(run, wait):
    code = f"start = time.monotonic()\n{wait}\nshow(took=time.monotonic() - start)"
    assert 2 <= run(code)["took"] < 2.05
    assert "took" not in run(code, until=1_900)


@traced
def test_a_wall_clock_goes_back_and_a_steady_one_does_not(run):
    code = "a = b = time.time(); time.sleep(2); show(wall=time.time() - a, steady=time.monotonic() - b)"
    state = run(code, [{"at": 1000, "do": "skew", "node": "n1", "offset": -500, "rate": 1}])
    assert (round(state["wall"], 1), round(state["steady"], 1)) == (1.5, 2)


@traced
@everywhere
def test_only_synced_data_survives_a_crash(run, place):
    code = """
if os.path.exists("d"): show(files={name: open("d/" + name).read() for name in os.listdir("d")})
else:
    os.mkdir("d"); os.symlink("../../node.py", "d/link"); os.mkfifo("d/fifo")
    def write(name, flags=0): os.write(fd := os.open("d/" + name, os.O_CREAT | os.O_WRONLY | flags), b"1"); return fd
    write("all"); os.sync()
    os.fdatasync(fd := write("new")); os.write(fd, b"2"); os.rename("d/new", "d/renamed")
    write("lost"); os.close(write("through", os.O_SYNC))"""
    if place == "grader":                                                     # which refuses named pipes
        code = code.replace('; os.mkfifo("d/fifo")', "")
    assert run(code, OUTAGE)["files"] == {"all": "1", "renamed": "1", "through": "1"}


def files_after(run, code, schedule=OUTAGE, **options):
    """What a program finds after the crash, if it ran this code before."""
    return run(f"""
def write(name, flags=0): os.write(fd := os.open(name, os.O_CREAT | os.O_RDWR | flags), b"1"); return fd
if os.path.exists("ran"): show(files={{n: open(n).read() for n in os.listdir() if n != "ran"}}); input()
os.mkdir("ran")
{code}""", schedule, **options)["files"]


@traced
@pytest.mark.parametrize(("code", "files"), [
    ("write('a'); os.fsync(os.open('.', 0)); write('b')", {"a": ""}),
    ("import mmap; write('b'); m = mmap.mmap(write('a'), 1); m[0] = 50; m.flush()", {"a": "2"}),
    ("import mmap, ctypes as c; m = mmap.mmap(write('a'), 1, mmap.MAP_PRIVATE)\n"
     "c.CDLL(None).msync(c.byref(c.c_char.from_buffer(m)), 1, 4)", {}),
    ("write('a', os.O_SYNC); write('a', os.O_APPEND)", {"a": "1"}),
    ("fd = write('a', os.O_SYNC); os.fork() or os.write(fd, b'2')", {"a": "12"}),
    ("os.system('printf 2 | dd of=a oflag=dsync')", {"a": "2"}),
    ("import threading; threading.Timer(0.01, lambda: os.write(fd, b'2')).start(); fd = write('a', os.O_SYNC)",
     {"a": "12"}),
    ("import signal; signal.signal(14, lambda *_: 0)\n"
     "os.fsync(write('a')) if os.fork() else os.kill(os.getppid(), 14)", {"a": "1"}),
    ("os.fsync(write('../a')); time.sleep(0.01); os.rename('../a', 'a')", {"a": "1"})],
    ids=["folder", "msync", "private", "plain-beside", "child", "dd", "older-thread", "signal", "moved-in"])
def test_a_sync_saves_its_own_file_and_no_other(run, code, files):
    assert files_after(run, code) == files


@traced
def test_the_power_can_fail_between_a_message_and_a_rename(run):
    code = f"os.fsync(write('a')); time.sleep(0.0992 - time.monotonic() + start)\n{INIT}os.rename('a', 'b')"
    outage = [OUTAGE[0] | {"at": 99.8}, OUTAGE[1]]
    assert files_after(run, code, outage, init=INIT + "start = time.monotonic()\n") == {"a": "1"}


@traced
def test_a_torn_write_follows_the_seed(run):
    code = "for n in range(40): os.fsync(write(str(n))); open(str(n), 'w').write('1234')"
    torn = files_after(run, code, torn_writes=True)
    assert {"", "1", "1234"} < set(torn.values()) <= {"", "1", "12", "123", "1234"}
    assert torn == files_after(run, code, torn_writes=True) != files_after(run, code, torn_writes=True, seed=2)
    assert set(files_after(run, code).values()) == {"1"}


@traced
@everywhere
def test_system_calls_answer_alike_in_the_notebook_and_the_grader(run):
    code = """
import ctypes; c = ctypes.CDLL(None, use_errno=True)
os.setsid(); os.setpgid(0, 0); os.sched_setaffinity(0, [0])
show(errors=[c.syscall(number, 0, 0, 0) and ctypes.get_errno() for number in (306, 437, 317, 41)])"""
    assert run(code, graded_calls=True)["errors"] == [0, 38, 38, 1]           # syncfs, openat2, seccomp, socket


@pytest.mark.landing
@traced
@everywhere
def test_an_unknown_number_and_a_named_pipe_are_refused(run):
    code = """
import ctypes; c = ctypes.CDLL(None, use_errno=True)
show(errors=[c.syscall(ctypes.c_long(2**32 + 110)) < 0 and ctypes.get_errno(),
             c.mkfifo(b"a", 0) and ctypes.get_errno()])"""
    assert run(code, graded_calls=True)["errors"] == [38, 1]


@traced
def test_a_call_is_answered_although_a_child_has_just_ended(run):
    code = """
import signal; signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCHLD]); pids = set()
for _ in range(5):
    os.kill(child := os.fork() or time.sleep(99), 9); sum(range(10**6)); pids.add(os.getpid()); os.waitpid(child, 0)
show(others=len(pids - {os.getpid()}))"""
    assert run(code)["others"] == 0


@traced
@everywhere
def test_the_cycle_counter_follows_the_seed(run):
    code = """
import ctypes as c, mmap
m = mmap.mmap(-1, 3, mmap.MAP_PRIVATE, 7); m.write(bytes.fromhex("0f31c3"))   # rdtsc, ret
show(cycles=c.CFUNCTYPE(c.c_uint)(c.addressof(c.c_char.from_buffer(m)))())"""
    assert run(code)["cycles"] == run(code)["cycles"]


@traced
def test_an_exit_is_a_crash_that_says_why(run):
    state = run("time.sleep(1); sys.exit('no more')")
    assert state["status"] == "crashed" and "status 1" in state["exited"] and "no more" in state["exited"]


@traced
def test_a_bad_address_gives_efault(run):
    code = "import ctypes; c = ctypes.CDLL(None, use_errno=True); show(x=[c.syscall(35, 8, 0), ctypes.get_errno()])"
    assert run(code)["x"] == [-1, 14]


@traced
@pytest.mark.parametrize(("code", "init", "sentence"), [
    ("print('hello', flush=True)", INIT, "log to standard error"),
    ("", INIT.replace(", flush=True", "") + "time.sleep(99)", "flush the output"),
    ("os.write(1, b'{')", INIT, "the line was still incomplete"),
    ("sys.exit(3)", "", "status 3 before it answered 'init'"),
    (INIT.replace("c0", "n7"), INIT, "'n7', but there is no such node"),
    ("print('[' * 99 + ']' * 99, flush=True)", INIT, "nested more than"),
    ("while True: pass", INIT, "loop that never ends"),
    ("for _ in range(99): os.write(2, b'x' * 99999)", INIT, "MiB at once"),
    ("for _ in range(30): os.fork() or time.sleep(99)", INIT, "processes")])
def test_a_mistake_gets_its_sentence(run, monkeypatch, code, init, sentence):
    if "while True" in code:
        monkeypatch.setattr(limits, "STEP_SECONDS", 0.3)
    with pytest.raises(NodeError, match=sentence):
        run(code, init=init)


@pytest.mark.parametrize("place", ["notebook"])
def test_without_tracing_a_program_runs_in_real_time(run, monkeypatch):
    monkeypatch.setenv("DSLAB_NO_TRACING", "1")
    assert program(sys.executable).real_time
    with pytest.raises(NodeError, match="DSLAB_NO_TRACING"):
        program(sys.executable, time="virtual")
    assert run("show(real=time.time() > 1_710_000_000)", until=3_000)["real"]


def test_the_explorer_refuses_a_program():
    with pytest.raises(NodeError, match="only the simulator"):
        explore(System(program(sys.executable), nodes=1))
