"""A plugin with which nbval by itself grades: `pytest --nbval-lax -p dslab.grading.by_nbval NOTEBOOK.ipynb`.

An unanswered exercise then fails its checks, and only answers and checks decide. The notebook's own cells run, with no
sandbox and no hidden checks, so this is for a notebook that you trust.
"""

from __future__ import annotations

import re
from collections.abc import Generator
from contextlib import suppress
from typing import Any

import pytest

from dslab.check.grading_mode import GRADING
from dslab.services.java.installed import PRODUCTS, NotInstalledError, provide
from dslab.terminal import command_line

_LESSON = {"why", "play", "predict", "explain", "experiment", "reflect", "reading"}
_DEFINES = re.compile(r"^(def|class|import|from) ", re.MULTILINE)     # what an answer may use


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
        return "this notebook has no check, so nbval cannot grade it"
    exercises = [cell.id.removesuffix("-exercise") for cell in cells
                 if cell.get("id", "").endswith("-exercise") and not _is_elective(cell)]
    unchecked = [name for name in exercises if not any(check.startswith(f"{name}-") for check in checks)]
    return f"the checks of {', '.join(unchecked)} are missing from this notebook" if unchecked else ""


class _Unchecked(pytest.Item):
    """Fails in the place of checks that are missing."""

    def runtest(self) -> None:
        pytest.fail(f"{self.name}; `{command_line('grade')}` brings the checks itself", pytrace=False)


def _is_cell(item: pytest.Item) -> bool:
    return type(item).__name__ == "IPyNbCell"


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: Any) -> Generator[None, pytest.CollectReport, pytest.CollectReport]:
    """Leaves the lesson's cells out, and takes saved outputs and nbval's marks out of the verdict."""
    report = yield
    items: list[Any] = [item for item in report.result or () if isinstance(item, pytest.Item) and _is_cell(item)]
    for item in items:
        cell, options = item.cell, item.options
        cell.outputs, options["check"] = [], False
        if _is_check(cell) or "exercise" in _tags(cell):
            options["skip"] = options["check_exception"] = False
        elif _tags(cell) & _LESSON and not _DEFINES.search(cell.source):
            report.result.remove(item)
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
