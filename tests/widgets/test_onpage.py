"""Widgets leave the page when the cells that showed them run again, and no sooner."""

from __future__ import annotations

import gc
from collections.abc import Callable, Iterator
from weakref import ref

import pytest
from IPython.core.formatters import DisplayFormatter
from ipywidgets import HBox, Widget
from ipywidgets.widgets.widget import _instances

from dslab import Lab
from dslab.check.consistency.history import Operation
from dslab.lessons.sockets.stream import show_reads
from dslab.protocols import raft
from dslab.widgets import note, onpage
from dslab.widgets.history import HistoryChart

Run = Callable[[str, Callable[[], object]], object]


class Shell:
    """As much of IPython's shell as a widget asks for."""

    def __init__(self) -> None:
        self.events = self
        self.message: dict[str, dict[str, str]] = {}
        self.after: list[Callable[[object], None]] = []
        self.count = 0

    def register(self, event: str, function: Callable[[object], None]) -> None:
        assert event == "post_run_cell"
        if function not in self.after:
            self.after.append(function)

    def get_parent(self) -> dict[str, dict[str, str]]:
        return self.message

    def run(self, cell: str, work: Callable[[], object]) -> object:
        """Runs a cell of the notebook and shows what it ends with."""
        self.count += 1
        self.message = {"header": {"msg_id": str(self.count)}, "metadata": {"cellId": cell}}
        value = work()
        if hasattr(value, "_repr_mimebundle_"):
            assert value._repr_mimebundle_()
        for function in self.after:
            function(None)
        self.message = {"header": {"msg_id": "a click"}, "metadata": {}}
        return value


@pytest.fixture
def run(monkeypatch: pytest.MonkeyPatch) -> Iterator[Run]:
    shell = Shell()
    monkeypatch.setattr(onpage.InteractiveShell, "initialized", lambda: True)
    monkeypatch.setattr(onpage.InteractiveShell, "instance", lambda: shell)
    yield shell.run


def lab() -> Lab:
    return Lab(raft.cluster(3), until=20)


def chart() -> HistoryChart:
    return HistoryChart([Operation("c1", "write", "x", "1", None, 0, 5)])


def on_page(widget: object) -> bool:
    return widget.comm is not None and widget.layout.comm is not None


@pytest.mark.slow
@pytest.mark.parametrize("make", [lab, chart])
def test_a_cell_that_runs_again_takes_the_widgets_of_its_last_run_off_the_page(run: Run, make) -> None:
    first = run("a", make)
    hidden = []
    run("b", lambda: hidden.append(make()))
    second = run("a", make)
    assert [on_page(widget) for widget in (first, second, *hidden)] == [False, True, True]
    run("b", lambda: None)
    assert not on_page(hidden[0])
    gone = ref(second)
    del second
    run("a", make)
    gc.collect()
    assert gone() is None, "nothing holds on to it"


@pytest.mark.parametrize("make", [lab, chart, lambda: show_reads([b"add 1"]), lambda: note.show_note("Taken.")])
def test_runs_of_one_cell_leave_no_widget_behind(run: Run, make, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(note, "notebook_shell", object)
    monkeypatch.setattr(note, "display", lambda data, raw: None)
    counts = set()
    for _ in range(5):
        run("a", make)
        counts.add(len(_instances))
    assert len(counts) == 1


def test_a_lab_that_has_left_keeps_no_events_and_gets_them_back(run: Run) -> None:
    """IPython's `Out` holds on to it."""
    kept = run("a", lab)
    chunks = kept.chunks
    run("a", lab)
    assert not kept.chunks and not kept._runs._kept
    assert run("b", lambda: kept).chunks == chunks


@pytest.mark.slow
def test_a_lab_stays_where_another_cell_shows_it(run: Run) -> None:
    """Made in one cell, shown in two others, once within a box."""
    kept = run("a", lab)
    run("b", lambda: kept)
    run("c", lambda: HBox([kept]))
    run("a", lab)
    run("b", lambda: kept)
    run("b", lambda: None)
    assert on_page(kept)
    run("c", lambda: None)
    assert not on_page(kept)


def test_a_lab_that_has_left_the_page_works_and_comes_back(run: Run) -> None:
    kept = run("a", lab)
    kept.crash("n1", at=5)
    digest = kept.digest()
    run("a", lab)
    assert not on_page(kept)
    kept.crash("n2", at=10)
    kept.watch(one_is_up)
    assert run("b", lambda: kept) is kept and on_page(kept)
    kept.undo()
    assert kept.digest() == digest


def one_is_up(world) -> str | None:
    return None if any(node.up for node in world.nodes.values()) else "nobody is up"


def test_a_lab_shown_again_by_its_own_cell_never_leaves(run: Run) -> None:
    kept = run("a", lab)
    comm = kept.comm
    run("a", lambda: kept)
    assert kept.comm is comm


def test_without_a_notebook_nothing_leaves() -> None:
    first, second = lab(), lab()
    assert on_page(first) and on_page(second) and first._cells == {}


def test_a_page_that_was_too_busy_gets_what_has_changed_since(monkeypatch: pytest.MonkeyPatch) -> None:
    """And not the program, which is the largest part of the state."""
    sent: list[set[str]] = []
    late, puzzle = lab(), chart()
    late.crash("n1", at=5)
    puzzle.title = "Late"
    for widget in (late, puzzle):
        monkeypatch.setattr(widget, "_send", lambda message, buffers=None: sent.append(set(message["state"])))
        widget._handle_msg({"content": {"data": {"method": "custom", "content": {"do": "missed"}}}, "buffers": []})
    assert {"branches/A", "chunks/A"} <= sent[0] and "_esm" not in sent[0]
    assert sent[1:] == [{"title"}]


@pytest.mark.parametrize("make", [lab, chart])
def test_the_display_method_of_ipywidgets_7_does_not_hide_the_picture(monkeypatch: pytest.MonkeyPatch, make) -> None:
    monkeypatch.setattr(Widget, "_ipython_display_", lambda self: None, raising=False)
    data, _ = DisplayFormatter().format(make())
    assert {"image/svg+xml", "application/vnd.jupyter.widget-view+json"} <= set(data)
