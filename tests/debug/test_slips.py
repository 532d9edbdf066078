"""A failed check names a Python slip, but only one that takes effect. A passed one warns of the grader's verdict."""

import linecache
import sys
import zlib

import pytest

import dslab
from dslab import CheckFailed, Situation, echo, judge_calls, verify
from dslab.sim.feedback import WARNING
from dslab.widgets.checks import hints

HEADING = "# ---- exercise: task (write your answer in this cell) ----\n"


@pytest.fixture(autouse=True)
def _faults_in_hints_are_raised(monkeypatch):
    monkeypatch.setattr(hints, "IGNORED", ())


def run_cell(text, names=None):
    names = {"__name__": "__main__", "dslab": dslab} if names is None else names
    file = f"<cell-{zlib.crc32(text.encode())}>"
    linecache.cache[file] = (len(text), None, text.splitlines(keepends=True), file)
    exec(compile(text, file, "exec"), names)
    return names


def pointer_for(code, *calls):
    """Checks that `f` maps each argument to the result beside it, and returns the pointer of the failure."""
    situations = [Situation("A call.", (given,), wanted) for given, wanted in calls]
    with pytest.raises(CheckFailed) as caught:
        judge_calls("task", run_cell(HEADING + code)["f"], situations)
    return caught.value.pointer


ODD = "def f(xs):\n for x in xs:{}\n  if x % 2:\n   xs.remove(x)\n return xs{}"
SLIPS = [
    ("def f(x):\n y = 0\n y == x  # <-\n return y", [(1, 1)], "Did you mean `=`"),
    ("def f(x):\n y == x  # <-\n return y", [(1, 1)], "Did you mean `=`"),
    ("def f(xs):\n xs.sort  # <-\n return xs", [([2, 1], [1, 2])], "not called"),
    ("def f(xs):\n sorted(xs)  # <-\n return xs", [([2, 1], [1, 2])], "discarded"),
    ("def f(s):\n s.strip()  # <-\n return s", [(" a", "a")], "discarded"),
    ("def f(x):\n if x:\n  x  # <-", [(1, 1)], "discarded"),
    ("def f(x):\n x + 1  # <-\n return x", [(1, 2)], "discarded"),
    ("def f(xs):\n n = 0\n for x in xs:\n  n += x\n  return n  # <-", [([1, 2], 3)], "inside the loop"),
    ("def f(xs):\n n = 0\n for x in xs:\n  n += x\n  return n  # <-", [([], 0)], "inside the loop"),
    (ODD.format("  # <-", ""), [([1, 3, 4], [4])], "Line 5 changes `xs`"),
    ("def f(d):\n for k, v in d.items():  # <-\n  if v:\n   del d[k]\n return d", [({1: 1}, {})], "changes `d`"),
    ("def f(xs):\n if not xs: xs.sort\n if xs: xs.sort  # <-\n return xs", [([2, 1], [1, 2])], "not called"),
    ("def f(xs):\n for x in xs: x.sort  # <-\n return xs", [([[2, 1]], [[1, 2]])], "not called"),
    ("def f(x, xs=[]):  # <-\n xs.append(x)\n return xs", [(1, [1]), (2, [2])], "share the default value of `xs`"),
]


@pytest.mark.parametrize("use", ["len(d.keys)", "d.get[1]", "d.copy + 1", "[1][d.pop]", "1 < d.pop", "[1] + d.pop"])
def test_a_method_whose_result_was_meant_is_asked_for_its_brackets(use):
    answer = run_cell(f"{HEADING}def f(d):\n return {use}")["f"]
    with pytest.raises(CheckFailed, match=r"Is a `\(\)` missing"):
        judge_calls("task", answer, [Situation("A call.", ({1: 1},), 1)])


def test_a_parameter_called_method_is_not_taken_for_one():
    answer = run_cell(f"{HEADING}def f(d, method):\n return 1")["f"]
    with pytest.raises(CheckFailed, match="method") as caught:
        judge_calls("task", lambda d: answer(d), [Situation("A call.", ({},), 1)])
    assert "without being called" not in str(caught.value)


@pytest.mark.parametrize(("code", "calls", "words"), SLIPS)
def test_a_slip_is_named_with_its_line(code, calls, words):
    pointer = pointer_for(code, *calls)
    (quoted,) = pointer.lines
    assert words in pointer.reason and pointer.is_finding
    assert "# <-" in quoted.code and (HEADING + code).split("\n")[quoted.number - 1].strip() == quoted.code


HARMLESS = [
    ("def f(x):\n if x < 0:\n  x == 0\n return x - 1", 1),
    ("def f(x):\n while x < 0: x == 0\n return x - 1", 1),
    ("def f(xs):\n for i, x in enumerate(xs): x.sort\n return xs", []),
    ("def f(x):\n x == 1\n return x - 1", 1),
    ("def f(xs):\n n = 0\n if xs.pop(): n == 2\n if not xs:\n  n == 1\n return n", [5, 0]),
    ("def f(x):\n x\n return x - 1", 1),
    ("def f(xs):\n sorted(xs)\n return xs[1:]", [1, 2]),
    ("def f(xs):\n for x in xs:\n  return x - 1", [1]),
    ("def f(xs):\n for x in xs:\n  if x < 2:\n   continue\n  return x - 1", [1, 2]),
    (ODD.format("", "[1:]"), [1, 2, 4]),
    ("def f(xs):\n for x in xs:\n  if x:\n   xs.remove(x)\n   break\n return xs[1:]", [1, 2]),
    ("def f(x, xs=[]):\n return [*xs, x]", 1),
    ("def f(x, cache={}):\n cache[x] = x - 1\n return cache[x]", 1),
    ("def g(x):\n x == 0\ndef f(x):\n return g(x) if x < 0 else x - 1", 1),
]


@pytest.mark.parametrize(("code", "given"), HARMLESS)
def test_a_harmless_slip_leaves_the_pointer_to_other_evidence(code, given):
    pointer = pointer_for(code, (given, "another result"))
    assert pointer is None if "cache" in code else pointer.reason.endswith("ran in the call.")


def test_a_slip_is_found_in_a_run_and_tracing_is_restored():
    answer = run_cell(HEADING + "def f(command):\n reply = ''\n reply == command\n return reply")["f"]
    before = sys.gettrace()
    with pytest.raises(CheckFailed) as caught:
        verify("task", answer, echo.echoing, like=echo.cluster, cases=echo.CALLS)
    assert caught.value.pointer.lines[0].code == "reply == command" and "`=`" in caught.value.pointer.reason
    assert sys.gettrace() is before


def pointer_for_account(**bodies):
    heads = {"on_prepare": ", sender, m", "on_decision": ", sender, m", "on_wait_timeout": "", "on_start": ""}
    methods = "".join(f" def {name}(self{heads[name]}):\n  {body}\n" for name, body in bodies.items())
    answer = run_cell(f"{HEADING}class Account(dslab.transfer.Patient):\n{methods}")["Account"]
    with pytest.raises(CheckFailed) as caught:
        dslab.judge_runs("task", answer, dslab.transfer.steps)
    return str(caught.value), caught.value.pointer


def test_a_slip_that_its_header_skips_is_not_blamed_in_a_run():
    _, pointer = pointer_for_account(on_wait_timeout="self.ask", on_start="if self.state == 'prepared': self.ask")
    assert [line.code for line in pointer.lines] == ["self.ask"]


def test_the_values_are_those_of_the_node_that_the_check_names():
    said, pointer = pointer_for_account(on_prepare="pass", on_decision="pass", on_wait_timeout="pass", on_start="pass")
    assert "n2 does not vote" in said and "n2 receives" in pointer.reason and "n3" not in pointer.reason


def test_a_slip_in_given_code_is_not_presented_as_the_students():
    names = run_cell(HEADING + "def f(x):\n return given(x)", run_cell("def given(x):\n x + 1\n return x"))
    with pytest.raises(CheckFailed) as caught:
        judge_calls("task", names["f"], [Situation("A call.", (1,), 2)])
    assert [line.code for line in caught.value.pointer.lines] == ["return given(x)"]


@pytest.mark.parametrize(
    ("code", "words"),
    [
        ("def g(x, y):\n return x is y\ndef f(x):\n return g(x, x)", ""),
        ("def f(x, seen=[]):\n seen.append(x)\n return True", "keeps state"),
        ("IDS = iter(range(9))\ndef f(x):\n return next(IDS) < 9", "keeps state"),
        ("class C:\n n = 0\ndef f(x):\n C.n += 1\n return True", "keeps state"),
        ("def f(x, unused=[]):\n return x is not None and type(x) is str and next(iter(x)) == 'a'", ""),
    ],
)
def test_a_right_answer_is_warned_if_it_relies_on_a_single_process(capsys, code, words):
    run_cell("dslab.judge_calls('task', f, [dslab.Situation('A call.', ('a',), True)])", run_cell(HEADING + code))
    said = " ".join(capsys.readouterr().out.split())
    assert said.startswith("task: right.") and words in said and (WARNING in said) == bool(words)
