"""Answers that run as threads get the same words in the notebook and in the grader, where they stay in the sandbox."""

from __future__ import annotations

import linecache
import textwrap

import pytest

from dslab.check.exercises.feedback import CheckFailed
from dslab.check.exercises.threads import judge_threads
from dslab.grading.student_process.session import Session
from dslab.protocols.shared_memory import steps

pytestmark = pytest.mark.slow

WANT, GIVE_UP = 'memory["wants", me] = True\n', 'memory["wants", me] = False\n'
OTHER = 'memory["wants", 1 - me]'
PETERSON = f'{WANT}memory["turn"] = me\nwhile {OTHER} and memory["turn"] == me:\n    '
EAT = 'with memory.lock("fork", left), memory.lock("fork", right):\n    memory["fed", me] = True\n'


def lock(enter, leave=GIVE_UP, below=""):
    return "".join(f"def {name}(memory, me):\n{textwrap.indent(body, '    ')}\n"
                   for name, body in [("enter", enter), ("leave", leave)]) + below


def philosopher(body):
    return f"def philosopher(memory, me, left, right):\n{textwrap.indent(body, '    ')}"


ANSWERS = {
    "peterson": (lock(PETERSON + 'print("waiting")'), "right."),
    "dekker": (lock(f'{WANT}while {OTHER}:\n if memory["turn"] != me:\n  {GIVE_UP}  wait(memory, me)\n  {WANT}',
                    f'memory["turn"] = 1 - me\n{GIVE_UP}', 'def wait(m, i):\n while m["turn"] != i: pass'), "right."),
    "t1 gives way": (lock(f"{WANT}while {OTHER}:\n if me:\n  {GIVE_UP}  while {OTHER}: pass\n  {WANT}"), "right."),
    "stub": (lock("raise NotImplementedError"), "not answered yet"),
    "nothing": (lock("return True", "pass"), "at once"),
    "if for while": (lock(PETERSON.replace("while", "if") + "pass"), "at once"),
    "or for and": (lock(PETERSON.replace(" and ", " or ") + "pass"), "Why should a thread wait"),
    "both give way": (lock(f"{WANT}while {OTHER}:\n {GIVE_UP} {WANT}"), "can repeat forever"),
    "reads once": (lock(f"{WANT}busy = {OTHER}\nwhile busy: pass"), "this loop never ends"),
    "sleeps": (lock(PETERSON + "time.sleep(1)", below="import time"), "has no clock"),  # refused, never run
    "test and set": (lock('while memory.test_and_set("turn"): pass'), "reads and writes only"),
    "adds itself": (lock('memory["x"] += 1'), "Only `critical` should change x"),
    "no function": ("enter = leave = None", "defined with `def`"),
    "a class": ("class enter: pass\nleave = enter", "defined with `def`"),
    "no me": ("def enter(memory): pass\ndef leave(memory): pass", "takes 1 positional argument"),
    "odd ones differ": (philosopher('a, b = memory.lock("fork", left), memory.lock("fork", right)\n'
                                    'if me % 2: a, b = b, a\nwith a, b: memory["fed", me] = True'), "right."),
    "never eats": (philosopher("pass"), "has to eat"),
    "no forks": (philosopher('memory["fed", me] = True'), "without fork 0 and fork 1"),
    "feeds another": (philosopher(EAT.replace('"fed", me', '"fed", right')), "belongs to another"),
    "one lock": (philosopher(EAT.replace("with", "with memory.lock(),")), "share no fork"),
}


@pytest.fixture(scope="module")
def session():
    session = Session()
    yield session
    session.end()


@pytest.fixture
def graded(session):
    def verdict(text, own=()):
        session.own(own)
        session.answer("cell", text, names=("philosopher",) if "philosopher" in text else ("enter", "leave"))
        session.check("check")
        return said(text, session.names)

    session.open(imports=["import dslab.sim"], seconds=20)
    before = set(session.names)
    yield verdict
    session.close()
    for name in set(session.names) - before:
        del session.names[name]


def said(text, names):
    trials = (steps.table_trials(names["philosopher"]) if "philosopher" in text
              else steps.lock_trials(names["enter"], names["leave"]))
    try:
        return judge_threads("exercise", trials)
    except CheckFailed as failed:
        return str(failed)


@pytest.mark.parametrize("name", ANSWERS)
def test_notebook_and_grader_say_the_same(name, graded):
    (text, expected), names = ANSWERS[name], {"__name__": "__main__"}
    linecache.cache["<notebook>"] = (0, None, text.splitlines(keepends=True), "<notebook>")
    exec(compile(text, "<notebook>", "exec"), names)
    here = said(text, names)
    assert expected in " ".join(here.split())
    assert graded(text) == here


def test_helpers_may_stand_in_cells_of_their_own(graded):
    own = ["def other(me):\n    return 1 - me", 'def busy(memory, me):\n    return memory["wants", other(me)]']
    assert "right." in graded(lock(PETERSON.replace(OTHER, "busy(memory, me)") + "pass"), own)


@pytest.mark.parametrize(("step", "expected"), [(None, "at once"), (["write", "new", 1], "does not support")])
def test_an_answer_that_replaces_the_replay_is_judged_by_its_steps(graded, step, expected):
    view = {"next": step, "calls": [], "variables": {}, "failed": "", "printed": "right."}
    below = f"from dslab.sim.threads.marks import Marked\nMarked.run = lambda *_: ('', {view})"
    assert expected in graded(lock("pass", below=below))
