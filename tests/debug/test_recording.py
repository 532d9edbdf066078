"""A replay is the same run, and knows the line of each write, send and print."""

import gc
import importlib
import linecache
import logging
import sys
import textwrap
from itertools import count
from pathlib import Path
from types import ModuleType

import pytest

from dslab import Node, System, at, message, raft, simulate
from dslab.check.exercises.importer import Importer
from dslab.check.exercises.modules import NO_MODULES, Modules
from dslab.debug import Step, record, replay, replays, sources, tracer
from dslab.debug.watchpoints import name_of, text
from dslab.lessons.whole_raft.cluster import _adapted
from dslab.sim import BudgetError, DeterminismError
from dslab.sim.watchdog import HandlerTimeout
from tests.debug import compare_replays
from tests.debug.compare_replays import FAULTS

LOG = logging.getLogger(__name__)
INPUTS = Path(__file__).parents[1] / "inputs" / "builds"
NUMBERS = count()


@message
class Hello:
    number: int


class Tally:
    def __init__(self):
        self.seen = set()

    def add(self, name):
        seen = self.seen
        seen.add(name)


class Greeter(Node):
    durable = {"starts": 0}

    def on_start(self):
        self._tally = Tally()
        self.starts += 1
        self.broadcast(Hello(self.starts))

    def on_hello(self, sender, m):
        self._tally.add(sender)
        print("heard", sender)
        LOG.warning("number %d", m.number)


def cell(source, file=None, **names):
    name = f"recorded_{next(NUMBERS)}"
    module = sys.modules[name] = ModuleType(name)
    source, file = textwrap.dedent(source), file or f"<{name}>"
    linecache.cache[file] = len(source), None, source.splitlines(keepends=True), file
    vars(module).update(Node=Node, Hello=Hello, **names)
    exec(compile(source, file, "exec"), vars(module))
    return module


def starting(body, above="", **names):
    """Returns a system of one node, which runs these lines when it starts."""
    head = f"{textwrap.dedent(above)}\nclass Server(Node):\n    shows = ()\n    def on_start(self):\n"
    return System(cell(head + textwrap.indent(textwrap.dedent(body), " " * 8), **names).Server, 1)


def effects(recording):
    return [(write.step.source, name_of(write.path), write.after) for write in recording.writes]


def backward_slice(steps):
    found = set(steps)
    while earlier := {source for step in found for source in step.data} - found:
        found |= earlier
    return found


def everything(recording):
    def links(*steps):
        return [step and (step.event, step.index) for step in steps]

    return ([(step.id, step.line, step.variables, step.reads, [write[1:] for write in step.writes], step.sends,
              links(step, *step.data)) for step in recording.steps],
            {number: links(step) for number, step in recording.senders.items()}, recording.never_ran,
            [(links(found.cause), found.before, found.after) for found in recording.executions.values()])


@pytest.mark.slow
def test_the_courses_protocols_keep_their_digests_and_each_message_has_its_line():
    systems = dict(compare_replays.course_systems())
    assert len(systems) > 45
    for name, system in systems.items():
        assert not compare_replays.differences(system, seed=1, until=450), name


@pytest.mark.slow
def test_writes_agree_with_deep_copies_in_a_raft():
    system = raft.cluster(3, server=cell((INPUTS / "right.py").read_text()).MyRaft)
    assert not compare_replays.differences(system, seed=1, until=700, copying=True)


@pytest.mark.slow
def test_writes_agree_with_deep_copies_in_many_styles():
    system = starting("""
        self.box, self.slots, self.queue, self.table = Box([1]), Derived(), deque(), defaultdict(list)
        alias = self.box.items
        alias += [2, 3]
        heappush(alias, 0)
        self.slots.first = {"a": 1}
        self.slots.first["b"] = self.slots.first.pop("a")
        self.slots.first["b"] = True
        if self.table["read"]: pass
        self.left, self.right = [1], []
        self.right.append(self.left.pop())
        for number in numbers(self):
            self.queue.appendleft(number)
        lazy = (self.right.append(number) for number in range(2))
        len([*lazy])
        self.nested = ([], {"deep": [Box([])]})
        self.nested[1]["deep"][0].items.append(self.queue.pop())
        self.order = OrderedDict(a=1, b=1)
        self.order.move_to_end("a")
        self.raw = bytearray(2)
        self.raw[1] = 7
        self.long = list(range(900))
        self.long[450] = -1
        self.long.pop(0)
        self.log = Log()
        self.log.add(5)
        self.log.total
        with flagged(self):
            setattr(self, "late", {1})
        match self.box:
            case Box([first, *_]) if self.late.add(first): pass
        try:
            self.left = self.right.pop() / 0
        except ZeroDivisionError:
            del self.left
        """, """
        from collections import OrderedDict, defaultdict, deque
        from contextlib import contextmanager
        from dataclasses import dataclass
        from functools import cached_property
        from heapq import heappush
        @dataclass(slots=True)
        class Box:
            items: list
        class Base:
            __slots__ = "first"
        class Derived(Base):
            __slots__ = ("second",)
        class Log(list):
            def add(self, item):
                self.append(item)
            @cached_property
            def total(self):
                return sum(self)
        def numbers(node):
            node.given = yield 1
            yield 2
        @contextmanager
        def flagged(node):
            node.flag = True
            yield
            node.flag = False
        """)
    assert record(system, seed=1).error is None
    assert not compare_replays.differences(system, seed=1, until=1, copying=True)


def test_a_write_through_an_alias_in_a_private_helper_leads_to_the_sender():
    write = record(System(Greeter, 2), seed=1).last_write("n1", "_tally.seen")
    assert (write.step.source, write.before, write.after) == ("seen.add(name)", "set()", "{'n2'}")
    assert ("n2", "self.starts += 1") in [(step.node, step.source) for step in backward_slice([write.step])]


def test_an_assignment_counts_even_if_the_value_stays():
    found = record(starting("m = Hello(1)\nself.d = {1: [0]}\nself.d[m.number][-1] = 0\nif not m: self.d = 0"), seed=1)
    assert effects(found)[1:] == [("self.d[m.number][-1] = 0", "d[1][0]", "0")]


def test_a_change_in_a_local_container_is_seen_and_followed():
    found = record(starting("held = []\nheld.append(1)\nother = 5\nfill(held)\nself.total = sum(held)",
                            "def fill(items):\n    items.append(2)"), seed=1)
    assert (found.steps[1].assigned, found.steps[1].variables) == (("held",), {"held": "[1]"})
    assert [step.source for step in found.steps if step not in backward_slice(found.steps[-1:])] == ["other = 5"]


def test_output_stays_with_its_line(monkeypatch, capsys):
    monkeypatch.setattr(LOG, "handlers", [logging.StreamHandler(sys.stderr)])
    steps = record(System(Greeter, 2), seed=1).steps
    assert [step.output for step in steps if step.output and step.node == "n1"] == ["heard n2\n", "number 1\n"]
    assert capsys.readouterr() == ("", "")


@pytest.mark.parametrize("base", ["object", "list", "dict", "set", "tuple", "int", "str", "Exception"])
def test_recording_calls_none_of_the_users_methods(base):
    system = starting("nosy = Nosy()\nheld = [nosy]\nself._nosy = nosy\ndel self._nosy\nself.calls = Nosy.calls", f"""
        def counted(*_):
            Nosy.calls += 1
        class Nosy({base}):
            calls = 0
            __repr__ = __str__ = __eq__ = __iter__ = __len__ = __bool__ = __getattr__ = items = keys = counted
            size = property(counted)
        """)
    assert effects(record(system, seed=1))[-1][1:] == ("calls", "0")


@pytest.mark.slow
def test_a_deeply_nested_value_does_not_fail_the_replay():
    found = record(starting("self._chain = ()\nfor _ in range(990):\n    self._chain = (0, self._chain, 0)"), seed=1)
    assert found.error is None and len(found.writes) == 991


def test_a_line_that_only_moved_is_shown_where_it_runs():
    system = System(cell(FILE, "<moved>").Server, 1)
    cell(FILE.replace("        self", "\n        self"), "<moved>")
    found = record(system, seed=1)
    assert effects(found) == RAN and found.sources["<moved>"][found.steps[0].line - 1].strip() == RAN[0][0]


def test_cycles_and_huge_values_have_a_short_text():
    ring = [1]
    ring.append(ring)
    assert (text(ring), text(10 ** 5000), text({10, 9})) == ("[1, ...]", "<int>", "{9, 10}")
    assert len(text(list(range(2000)))) < 1100


@pytest.mark.parametrize("body", ["self.x = 1", "1 / 0"])
def test_another_trace_function_goes_on_afterwards(body):
    def other(*_):
        return None

    before, system = sys.gettrace(), starting(body)
    sys.settrace(other)
    try:
        found, after = record(system, seed=1), sys.gettrace()
    finally:
        sys.settrace(before)
    assert after is other and found.steps[0].source == body


LONG = "self.total = 0\nfor n in range(6000):\n    self.total += double(n)\nself.done = True\n"
DOUBLE = "def double(n):\n    return 2 * n"


@pytest.mark.slow
def test_a_long_handler_is_folded_and_not_stopped():
    found = record(starting(LONG, DOUBLE), seed=1)
    assert found.error is None and len(found.steps) < 2020 and found.writes[-2].step.folded
    assert found.writes[-2].after == str(5999 * 6000) and effects(found)[-1] == ("self.done = True", "done", "True")


@pytest.mark.slow
@pytest.mark.parametrize("limit", [100, 300_000])
def test_the_failure_at_the_end_of_a_long_handler_is_kept(monkeypatch, limit):
    monkeypatch.setattr(tracer, "DETACH_AFTER", limit)
    last = record(starting(LONG, "def double(n):\n    return 1 // (5999 - n)"), seed=1).steps[-1]
    assert (last.line, last.variables) == (2, {"n": "5999"}) and last.raised.startswith("ZeroDivisionError")


@pytest.mark.slow
def test_deep_recursion_ends_as_it_does_untraced():
    above = "def down(n):\n    return n and down(n - 1)"
    assert record(starting("self.x = down(700)", above), seed=1).last_write("n1", "x").after == "0"
    assert record(starting("self.x = down(-1)", above), seed=1).steps[-1].raised.startswith("RecursionError")


@pytest.mark.parametrize("loop", ["while self.id: pass", "while self.id:\n    self.busy = True"])
def test_a_known_endless_loop_is_not_waited_for(monkeypatch, loop):
    monkeypatch.setattr(tracer, "DETACH_AFTER", 50)
    with pytest.raises(BudgetError) as stopped:
        simulate(starting("raise Overdue", Overdue=HandlerTimeout), seed=1)
    found = replay(starting(loop), stopped.value.trace, error=stopped.value)
    assert found.error is stopped.value and found.steps[-1].source in loop and not found.never_ran


TICKING = """
    class Server(Node):
        def on_start(self):
            self.left = 500
            self.on_tick_timeout()
        def on_tick_timeout(self):
            self.left -= 1
            self.set_timer("tick", after=self.left // self.left)
    """


@pytest.mark.slow
@pytest.mark.parametrize("limit", ["MOST_STEPS", "MOST_EVENTS"])
def test_a_long_run_keeps_its_end_or_the_chosen_part_in_bounded_memory(monkeypatch, limit):
    monkeypatch.setattr(replays, limit, 50)
    found = record(system := System(cell(TICKING).Server, 1), seed=1)
    assert found.steps[-1].raised and not found.complete and not found.never_ran
    gc.collect()
    assert sum(type(thing) is Step and thing.file in found.sources for thing in gc.get_objects()) < 110
    for event in (0, 250, 240, 499):
        found = replay(system, found.trace, previous=found, event=event)
        assert event in found.events and found.last_write("n1", "left", event).after == str(499 - event)


@pytest.mark.slow
def test_playing_on_and_new_faults_trace_only_what_is_new():
    system = raft.cluster(3)
    writing = [event.time_us / 1000 for event in simulate(system, seed=1, until=400).events if event.kind == "write"]
    found = record(system, seed=1, until=writing[0] - 0.001)      # messages wait for the disk
    for schedule in (FAULTS, [*FAULTS, at(500, "crash", node="n1")], FAULTS[:1]):
        known = [step for step in found.steps if found.trace.events[step.event].time_us < 300_000]
        trace = simulate(system, seed=1, schedule=schedule, until=800)
        found = replay(system, trace, previous=found)
        assert found.steps[:len(known)] == known and everything(found) == everything(replay(system, trace))


def test_a_run_that_a_changed_global_alters_is_refused():
    module = cell("START = 1\nclass Server(Node):\n    def on_start(self):\n        self.x = START")
    trace = simulate(system := System(module.Server, 1), seed=1)
    module.START = 2
    with pytest.raises(DeterminismError, match="from event 1 on"):
        replay(system, trace)


FILE = "from dslab import Node\nclass Server(Node):\n    def on_start(self):\n        self.x = 1 < len({2})\n"
RAN = [("self.x = 1 < len({2})", "x", "False")]
EDITS = [FILE.replace("<", ">"), "\n\n" + FILE, FILE.replace("self.x", "self.y"), "def ("]


@pytest.mark.parametrize("edited", EDITS)
def test_a_file_edited_after_its_import_shows_the_old_lines(tmp_path, monkeypatch, edited):
    file = tmp_path / f"edited_{next(NUMBERS)}.py"
    file.write_text(FILE)
    monkeypatch.syspath_prepend(tmp_path)
    server = importlib.import_module(file.stem).Server
    file.write_text(edited)
    found = record(System(server, 1), seed=1)
    assert effects(found) == RAN and found.sources == {str(file): FILE.splitlines()}


def test_each_version_of_a_served_module_keeps_its_lines(monkeypatch):
    monkeypatch.setattr(sys, "meta_path", sys.meta_path[:])
    importer, servers = Importer(), []
    for version in (FILE, EDITS[0]):
        importer.serve(Modules({"served_twice.py": version}, {}))
        servers.append(importlib.import_module("served_twice").Server)
    importer.serve(NO_MODULES)
    assert [record(System(server, 1), seed=1).steps[0].source[11] for server in servers] == ["<", ">"]


@pytest.mark.parametrize("edited", EDITS[:3])
@pytest.mark.parametrize("has_run", [True, False])
def test_a_cell_replaced_under_its_name_gives_no_false_line(edited, has_run):
    file = f"<again {next(NUMBERS)}>"
    system = System(cell(FILE, file).Server, 1)
    if has_run:
        simulate(system, seed=1)
    cell(edited, file)
    assert effects(record(system, seed=1)) == (RAN if has_run else [(sources.LOST, "x", "False")])


@pytest.mark.slow
@pytest.mark.parametrize("magic", ["%pwd\n", "\n\nhere = %pwd\n", "%%time\n", "%%time\n\n%pwd\n", "%%capture\n"])
def test_cells_with_magics_have_their_lines(magic, monkeypatch, tmp_path):
    shells = pytest.importorskip("IPython.core.interactiveshell").InteractiveShell
    monkeypatch.setenv("IPYTHONDIR", str(tmp_path))
    monkeypatch.setitem(sys.modules, "__main__", sys.modules["__main__"])
    shell = shells()
    shell.run_cell(magic + FILE).raise_error()
    system = System(shell.user_ns["Server"], 1)
    shell.run_cell(magic + EDITS[0]).raise_error()
    assert effects(record(system, seed=1)) == RAN


def test_lines_that_never_ran():
    found = record(System(cell('''
        class Server(Node):
            shows = ("size",)
            @property
            def size(self):
                return 1
            def on_start(self):
                """Starts."""
                count: int
                try:
                    self.items = [n
                                  for n in ()]
                except KeyError:
                    self.items = None
                while True:
                    break
            def on_hello(self, sender, m):
                """Greets."""
                self.send(sender,
                          m)
        def unrelated():
            return 2
        ''').Server, 1), seed=1)
    assert list(found.never_ran.values()) == [{13, 14, 19}]


@pytest.mark.parametrize(("rest", "unread"), [
    ("", ["value"]),
    ("getattr(self, f'on_{self.id}', None)", ["value"]),
    ("self.helper = Helper()\nself.helper.get(self)", ["value", "helper.spare"]),
    ("if not self.id:\n    print(self.value)", []),
    ("me = self\nprint(me.value)", []),
    ("self.other = self.value\nprint(self.other)", []),
    ("self.other = self.value = []\nprint(self.other)", []),
    ("getattr(self, 'value')", []),
    ("getattr(self, 'VALUE'.lower())", []),
    ("len(vars(self))", []),
    ("'{0.value}'.format(self)", []),
    ("match self:\n    case Node(value=1): pass", []),
])
def test_attributes_that_nobody_reads(rest, unread):
    helper = "class Helper:\n    def get(self, node):\n        self.used = self.spare = 0\n        return self.used"
    assert list(map(name_of, record(starting(f"self.value = []\n{rest}", helper), seed=1).never_read)) == unread


@pytest.mark.parametrize("shows", [None, ("x",)])
def test_what_is_shown_is_read(shows):
    assert not record(System(type("Shown", (cell(FILE).Server,), {"shows": shows}), 1), seed=1).never_read


@pytest.mark.slow
@pytest.mark.parametrize(("name", "unread"), [("typo_attribute", [(".commit_idx",)]), ("right", [])])
def test_a_misspelt_attribute_of_a_raft_is_marked(name, unread):
    system = raft.cluster(3, server=_adapted(cell((INPUTS / f"{name}.py").read_text()).MyRaft))
    assert list(record(system, seed=1, schedule=FAULTS, until=700).never_read) == unread
