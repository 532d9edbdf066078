"""A plugin with which nbval by itself grades: `pytest --nbval-lax -p dslab.grading.by_nbval NOTEBOOK.ipynb`.

An unanswered exercise then fails its checks, and only answers and checks decide. It runs the cells that the grader
would, in the grader's order, but with no sandbox and no hidden checks, so this is for a notebook that you trust.
"""

from __future__ import annotations

import ast
import builtins
import re
from collections import defaultdict
from collections.abc import Generator, Iterator
from contextlib import suppress
from typing import Any

import nbformat
import pytest

from dslab.check.exercises.modules import as_python, starred, syntax_tree, written_file
from dslab.check.grading_mode import GRADING
from dslab.common.terminal import command_line
from dslab.grading.own_assignment import duplicates_in, own_assignment
from dslab.grading.reading.cell_code import names_in
from dslab.grading.reading.hand_in_file import HandIn, HandInError, hand_in_of
from dslab.grading.running.merge import asked_names, merge
from dslab.marks.assignment import Assignment, Cell
from dslab.services.java.installed import PRODUCTS, NotInstalledError, provide


def pytest_configure(config: pytest.Config) -> None:
    """Kernels inherit the variable."""
    patch = pytest.MonkeyPatch()
    patch.setenv(GRADING, "1")
    config.add_cleanup(patch.undo)


def _tags(cell: Any) -> set[str]:
    tags = cell.metadata.get("tags")
    return {*map(str, tags)} if isinstance(tags, list) else set()


def _is_check(cell: Any) -> bool:
    return bool(cell.cell_type == "code" and ("check" in _tags(cell) or cell.metadata.get("nbgrader", {}).get("grade")))


def _is_elective(cell: Any) -> bool:
    return bool(cell.metadata.get("dslab", {}).get("elective"))


def _missing(cells: list[Any]) -> str:
    """Why the checks that a notebook has would prove nothing; empty if each exercise has one."""
    if not (checks := [str(cell.get("id")) for cell in cells if _is_check(cell)]):
        return "this notebook has no checks, so nbval cannot grade it"
    exercises = [cell.id.removesuffix("-exercise") for cell in cells
                 if cell.get("id", "").endswith("-exercise") and not _is_elective(cell)]
    unchecked = [name for name in exercises if not any(check.startswith(f"{name}-") for check in checks)]
    return f"the checks for {', '.join(unchecked)} are missing from this notebook" if unchecked else ""


class _Unchecked(pytest.Item):
    """Fails in the place of checks that are missing."""

    def runtest(self) -> None:
        pytest.fail(f"{self.name}; `{command_line('grade')}` supplies its own copy of the checks", pytrace=False)


def _is_cell(item: pytest.Item) -> bool:
    return type(item).__name__ == "IPyNbCell"


def _helpers(wanted: set[str], defined: set[str], own: list[str]) -> Iterator[str]:
    """Yields the student's own cells that supply missing names, as `Student._bring` does in the sandbox.

    Each cell is taken out of `own`, and its names are added to `defined`.
    """
    for name in sorted(wanted):
        if name in defined:
            continue
        giving = [text for text in own if name in names_in(text)[0]]
        for text in giving[-1:] or [text for text in own if starred(text)]:
            if text in own:
                own[:] = [other for other in own if other != text]
                yield from _helpers(names_in(text)[1], defined, own)
                defined |= names_in(text)[0]
                yield text


def _as_graded(assignment: Assignment, notebook: HandIn) -> Iterator[tuple[Cell | None, str]]:
    """Yields the code that the grader runs, in order, each with its cell of the assignment if it has one."""
    merged = merge(assignment, notebook)
    own, defined = list(merged.own), set(vars(builtins))
    # The grader reads the files that cells write before it runs anything.
    yield from ((None, text) for text in own if written_file(text))
    for cell in assignment.cells:
        if cell.by_hand:
            continue
        if cell.role != "answer":
            defined |= names_in(cell.text)[0]
            yield cell, cell.text
            continue
        text = merged.answers.get(cell.exercise, cell.text)
        names, needed = names_in(as_python(text))
        yield from ((None, helper) for helper in _helpers(needed, defined, own))
        defined |= names
        yield cell, text
        if not starred(as_python(text)):  # which may define any name
            asked = asked_names(assignment, cell.exercise)
            yield from ((None, helper) for helper in _helpers(asked, defined, own))


def _with_last_value_judged(check: str) -> str:
    """Returns a check that raises if its last value is a failure, as it does in the grader, or is no verdict."""
    statements = syntax_tree(check).body
    lines = check.split("\n")
    if not statements or not isinstance(statements[-1], ast.Expr):
        return check
    row = statements[-1].lineno - 1
    column = statements[-1].col_offset
    if lines[row].lstrip().startswith(("%", "!")):
        return check
    line = lines[row].encode()  # the column counts bytes
    lines[row] = (line[:column] + b"_last_value = " + line[column:]).decode()
    lines.append("from dslab.grading.scoring.partial_credit import judge_without_model as _judge_without_model")
    lines.append("_judge_without_model(_last_value)")
    return "\n".join(lines)


def _graded_items(collector: Any, items: list[Any]) -> list[Any]:
    """Returns an item for each piece of code that the grader runs, named after the cell that it comes from."""
    notebook = hand_in_of(collector.nb)
    assignment = own_assignment(notebook, collector.path)
    duplicates = duplicates_in(assignment, notebook)
    graded = []
    for cell, text in _as_graded(assignment, notebook):
        same_text = [item for item in items if item.cell.source == text]
        same_id = [item for item in items if cell and item.cell.get("id") == cell.cell_id]
        source = next(iter([item for item in same_text if item in same_id] or same_text or same_id), None)
        is_check = cell is not None and cell.role == "check"
        copy = nbformat.v4.new_code_cell(_with_last_value_judged(text) if is_check else text)
        if cell:
            copy.id = cell.id
            copy.metadata.tags = {"answer": ["exercise"], "check": ["check"]}.get(cell.role, [])
            copy.metadata.dslab = {"elective": cell.elective, "service": cell.service}
        name, number = (source.name, source.cell_num) if source else (copy.id, 0)  # an answer may be a text cell
        item = items[0].from_parent(collector, name=name, cell_num=number, cell=copy, options=defaultdict(bool))
        if cell and cell.role in ("answer", "check"):
            # Its name remains nbval's "Cell 15", by which scripts select and score it.
            item.user_properties += [("exercise", cell.exercise or cell.id), ("role", cell.role)]
        if cell and cell.exercise in duplicates:
            item.add_report_section("call", "note", duplicates[cell.exercise].note)
        graded.append(item)
    return graded


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: Any) -> Generator[None, pytest.CollectReport, pytest.CollectReport]:
    """Replaces a notebook's cells with those that the grader would run."""
    report = yield
    items: list[Any] = [item for item in report.result or () if isinstance(item, pytest.Item) and _is_cell(item)]
    # Without outputs and options, neither what was saved nor a mark such as NBVAL_SKIP changes the verdict.
    for item in items:
        item.cell.outputs, item.options["check"] = [], False
        if _is_check(item.cell):
            item.options["skip"] = item.options["check_exception"] = False
    with suppress(HandInError):  # the grader can't read this notebook, so its cells run as they stand
        report.result = _graded_items(collector, items) if items else report.result
    if items and (why := _missing(collector.nb.cells)):
        report.result.append(_Unchecked.from_parent(collector, name=why))
    return report


def pytest_collection_finish(session: Any) -> None:
    """Fetches the real systems that the checks need, which a kernel that grades does not do."""
    cells = [item.cell for item in session.items if _is_cell(item)]
    services = [cell.metadata.get("dslab", {}).get("service") for cell in cells]
    for system in PRODUCTS:
        if system in services and not session.config.option.collectonly:
            with suppress(NotInstalledError):  # its checks will say so
                provide(system)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: Any) -> Generator[None, None, None]:
    """An error in an elective, or in a cell that is neither answer nor check, costs nothing, unless it ends the run."""
    if not _is_cell(item):
        return (yield)
    try:
        return (yield)
    except Exception:
        if _is_elective(item.cell) and not item.parent.timed_out:
            said = [output["evalue"] for output in item.test_outputs or () if output["output_type"] == "error"]
            pytest.skip(" ".join([f"{item.cell.get('id')} fails, but it is elective.", *said]))
        if _is_check(item.cell) or "exercise" in _tags(item.cell) or item.parent.timed_out:
            raise
    pytest.skip("this cell raises an error, but it is neither an answer nor a check")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: Any, call: Any) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Begins a failure with its exercise's name, because pytest's summary quotes the first line."""
    report = yield
    if _is_cell(item) and report.failed and call.excinfo is None:  # `xfail_strict` fails what passes after a timeout
        report.outcome, report.longrepr = "passed", None
    exercise = dict(item.user_properties).get("exercise")
    if _is_cell(item) and exercise and report.failed:
        details = getattr(call.excinfo.value, "inner_traceback", None) or ""
        if item.parent.timed_out or not details:
            details = report.longreprtext
        details = re.sub(r"\x1b\[[\d;]*m", "", details).strip()  # the kernel colours it even for a file
        report.longrepr = f"exercise {exercise}\n\n{details}"
    return report


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_terminal_summary(terminalreporter: Any) -> Generator[None, None, None]:
    """Ends the report with a verdict for each exercise, since pytest's own count includes set-up cells."""
    yield
    notebooks: dict[str, dict[str, str]] = defaultdict(dict)
    verdicts = {
        "passed": "passes",
        "xpassed": "passes",  # after a timeout, nbval expects every later cell to fail
        "skipped": "fails, but is elective",
        "xfailed": "is undecided, because an earlier cell timed out",
        "failed": "fails",
    }
    for outcome in verdicts:  # the worst outcome of an exercise's cells is its verdict
        for report in terminalreporter.stats.get(outcome, ()):
            about = dict(getattr(report, "user_properties", ()))
            if "exercise" in about and (about.get("role") == "check" or not report.passed):
                notebooks[report.fspath][about["exercise"]] = outcome
    for path, outcomes in notebooks.items():
        terminalreporter.section(f"exercises in {path}")
        for exercise, outcome in outcomes.items():
            terminalreporter.line(f"{exercise}: {verdicts[outcome]}")
