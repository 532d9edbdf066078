"""Ordinary Python in a node keeps its meaning, or is refused with the true reason."""

import os
import runpy
import subprocess
import sys
import textwrap

import pytest

from dslab import Lab, System, Trace, check_trace, explore, simulate
from dslab.sim import DeterminismError, DslabError, NodeError, ScheduleError
from tests.places import INPUTS

HEAD = """
import enum, logging
from collections import defaultdict
from dataclasses import dataclass, field
from dslab import Node, message
@message
class Note:
    inside: object
"""


@pytest.fixture(params=["simulator", "explorer", pytest.param("grader", marks=pytest.mark.slow)])
def verdict(request, here):
    """What a runtime says of a property on two servers of a cell: its status, and its words."""
    def judge(text, prop=lambda world: None, **options):
        text = HEAD + textwrap.dedent(text)
        server = request.getfixturevalue("graded")(text) if request.param == "grader" else here(text)["Server"]
        system = System(server, nodes=2, always=[prop], options=options)
        if request.param != "explorer":
            (found,) = check_trace(simulate(system, seed=1, until=100))
            return found.status, found.violation and found.violation.text
        found = explore(system, timeouts=2)
        assert found.passed or not found.transitions or "holds in" not in repr(found) and "No prop" not in found.text
        return "violated" if found.verdict else "not evaluable" if found.not_evaluable else "held", found.text
    return judge


@pytest.mark.parametrize("path", [pytest.param(path, id=path.stem, marks=[pytest.mark.slow] * ("order" in path.stem))
                                  for path in sorted(INPUTS.glob("values/*.py")) if "async" not in path.stem])
def test_a_reported_program_runs_and_its_assertions_hold(path):
    runpy.run_path(str(path), run_name="__main__")


@pytest.mark.parametrize(("handler", "words"), [("async def on_note(self, sender, m): pass", "`async def`"),
                                                ("async def helper(self): pass", "`async def`"),
                                                ("def on_start(self): yield", "`yield`")])
def test_a_method_that_would_never_run_is_refused(verdict, handler, words):
    with pytest.raises(DslabError, match=words):
        verdict(f"class Server(Node):\n    {handler}")


HELPER = """
class Entry:
    pass
class Server(Node):
    def on_start(self):
        self.log, self.store, self.count, self.logger = [], Entry(), 0, logging.getLogger(self.id)
        self.set_timer("write", after=10)
    def on_write_timeout(self):
        self.log.append(Entry())
        self.count += 1
"""


@pytest.mark.parametrize(("read", "attribute"), [
    (lambda server: server.log, "log"), (lambda server: getattr(server, "store", None), "store"),
    (lambda server: hasattr(server, "store"), "store")])
def test_a_property_that_reads_a_helper_cannot_be_judged(verdict, read, attribute):
    def never_wrong(world):
        [*map(read, world.servers)]

    status, words = verdict(HELPER, never_wrong)
    assert status == "not evaluable" and "cannot be judged" in words
    assert f".{attribute} contains an object of class Entry" in words


UNSHOWN = """
def note(node):
    node.noted = True
class Server(Node):
    shows, limit, leader = ("count",), 3, None
    def on_start(self):
        self.count, self._secret = 0, 1
        self.set_timer("write", after=10)
    def on_write_timeout(self):
        self.count, self.late, self.leader = 1, True, self.id
        note(self)
    @property
    def is_leader(self):
        return self.leader == self.id
"""


@pytest.mark.parametrize("attribute", ["_secret", "late", "noted", "leader", "is_leader", "peers"])
def test_a_default_does_not_stand_in_for_what_a_node_has_and_does_not_show(verdict, attribute):
    status, words = verdict(UNSHOWN, lambda world: not any(getattr(one, attribute, None) for one in world.servers))
    assert status == "not evaluable" and "cannot be judged" in words and f"n1.{attribute} is " in words


def test_a_default_stands_for_what_a_node_lacks_and_a_constant_is_read(verdict):
    def right(world):
        return all(getattr(one, "nothing", 7) == 7 and getattr(one, "limit", 0) == 3 for one in world.servers)

    assert verdict(UNSHOWN, right)[0] == "held"


def test_a_saved_trace_knows_what_was_not_shown(here):
    saved = Trace.from_json(simulate(System(here(HEAD + UNSHOWN)["Server"], nodes=2), seed=1).to_json())
    assert check_trace(saved, [lambda world: not hasattr(world.servers[0], "late")])[0].status == "not evaluable"


def test_after_a_restart_a_property_sees_the_default_of_the_class_and_nothing_of_the_old_life(here):
    server = here(HEAD + UNSHOWN.replace('("count",)', "None"))["Server"]
    schedule = [{"at": 20, "do": "crash", "node": "n1"}, {"at": 30, "do": "restart", "node": "n1"}]
    seen = []
    check_trace(simulate(System(server, nodes=1), seed=1, schedule=schedule, until=35),
                [lambda world: seen.append((world.servers[0].leader, hasattr(world.servers[0], "late")))])
    assert seen == [(None, False), ("n1", True), ("n1", True), (None, False)]


def test_the_other_attributes_of_its_node_are_judged(verdict):
    assert verdict(HELPER, lambda world: sum(one.count for one in world.servers) < 2)[0] == "violated"


@pytest.mark.parametrize(("line", "words"), [
    ('shows = ("log",)', "`shows` names 'log', but an object of class Entry cannot be"),
    ('durable = {"store": Entry()}', "`durable` names 'store', but an object of class Entry")])
def test_a_helper_is_neither_shown_nor_saved(verdict, line, words):
    with pytest.raises(DslabError, match=words):
        verdict(f"{HELPER}    {line}")


def test_a_lab_and_a_saved_trace_know_what_was_not_recorded(here):
    system = System(here(HEAD + HELPER)["Server"], nodes=2)
    saved = Trace.from_json(Lab(system, until=50).trace().to_json())
    assert saved.state_at(len(saved) - 1)["n1"]["log"] == "(a Entry, not recorded)"
    assert check_trace(saved, [lambda world: world.servers[0].log and None])[0].status != "held"


@pytest.mark.parametrize("decorator", ["@dataclass", "@dataclass(eq=False)", "@dataclass(slots=True)"])
def test_a_change_inside_a_dataclass_is_seen_whatever_its_equality_says(verdict, decorator):
    assert verdict(f"""
        {decorator}
        class Entry:
            term: int
            done: bool = field(default=False, compare=False)
        class Server(Node):
            def on_start(self):
                self.log = [Entry(1)]
                self.set_timer("finish", after=10)
            def on_finish_timeout(self):
                self.log[0].done = True
        """, lambda world: "done" if world.changed.log[0].done else None)[0] == "violated"


def test_sender_and_receivers_each_have_their_own_copy(verdict):
    def untouched(world):
        return None if all(one.seen in ([], [1], [1, 1]) and one.mine == {"a"} | set(one.later) for one in world.servers
                           if hasattr(one, "seen")) else "shared"

    assert verdict("""
        class Server(Node):
            def on_start(self):
                self.mine, self.seen, self.later = {"a"}, [], ["b"]
                note = Note([self.mine])
                self.send(self.peers[0], note)
                self.send(self.peers[0], note)
                self.mine.add("b")
                note.inside[0].add("c")
            def on_note(self, sender, m):
                self.seen.append(len(m.inside[0]))
                m.inside[0].add("d")
        """, untouched)[0] == "held"


def test_a_deep_copy_of_what_has_arrived_can_be_changed(verdict):
    assert verdict("""
        import copy
        class Server(Node):
            def on_start(self):
                self.got = [{"n": 2}]
                self.broadcast(Note([{"n": 1}]))
            def on_note(self, sender, m):
                self.got = copy.deepcopy(m.inside)
                self.got[0]["n"] += 1
        """, lambda world: world.changed.got == [{"n": 2}])[0] == "held"


def test_a_property_may_name_the_classes_of_a_nodes_values(verdict, here):
    text = "from http import HTTPMethod\nRole = enum.Enum('Role', 'A B')\n@dataclass\nclass Entry:\n    term: int\n"
    names = here(HEAD + text)
    text += "class Server(Node):\n    def on_start(self):\n        self.x = Role.A, Entry(1), HTTPMethod.GET"

    def knows_them(world):
        role, entry, method = world.changed.x
        return (role.name, entry.term) == ("A", 1) and method is names["HTTPMethod"].GET

    assert verdict(text, knows_them)[0] == "held"


@pytest.mark.slow
def test_in_the_grader_values_equal_those_of_the_original_classes(here, graded):
    text = HEAD + "Role = enum.Enum('Role', 'A B')\n@dataclass(frozen=True)\nclass Entry:\n    term: int\n"
    names = here(text)
    server = graded(text + "class Server(Node):\n    def on_start(self):\n        self.x = Role.A, Entry(1)")
    held = next(simulate(System(server, nodes=1), seed=1).states()).servers[0].x
    assert held in {(names["Role"].A, names["Entry"](1))}
    assert held not in [(names["Role"].B, names["Entry"](1)), (names["Role"].A, names["Entry"](2))]


@pytest.mark.parametrize("line", ["del self.log", "self.log[0] = Touchy()"])
def test_no_old_value_stands_in_for_one_that_is_gone(here, line):
    text = (f"{HEAD}class Touchy:\n    def __eq__(self, other):\n        return other.term\n"
            "class Server(Node):\n    def on_start(self):\n        self.log = [None]\n"
            f"        self.set_timer('go', after=1)\n    def on_go_timeout(self):\n        {line}")
    trace = simulate(System(here(text)["Server"], nodes=1), seed=1, until=10)
    assert check_trace(trace, [lambda world: world.changed.log == [None]])[0].status == "not evaluable"


def test_a_property_reads_a_default_and_changes_no_trace(here):
    server = here(HEAD + "class Server(Node):\n    def on_start(self):\n        self.seen = defaultdict(int)")["Server"]
    trace = simulate(System(server, nodes=2), seed=1, until=10)
    assert check_trace(trace, [lambda world: world.changed.seen["n9"] == 0])[0].status == "held"
    assert trace.state_at(1)["n1"]["seen"] == {}


CONSTANTS = """
LIMITS = {"retry": [40]}
@dataclass
class Settings:
    pause: int = 10
SETTINGS = Settings()
class Helper:
    notes = []
    def note(self):
        self.notes.append(1)
class Server(Node):
    NAMES, table, count = ["a"], None, 0
    def on_start(self):
        self.limits, self.settings = LIMITS, SETTINGS
        self.set_timer("go", after=LIMITS["retry"][0] + len(self.NAMES))
    def on_go_timeout(self):
        CHANGE
"""


def test_a_constant_that_nobody_changes_is_no_shared_state(verdict):
    assert verdict(CONSTANTS.replace("CHANGE", "self.x = self.table[0]"), table=[1])[0] == "held"


@pytest.mark.parametrize(("change", "words"), [("LIMITS['retry'].append(1)", "the global 'LIMITS'"),
                                               ("SETTINGS.pause += 1", "the global 'SETTINGS'"),
                                               ("self.NAMES.pop()", "Server.NAMES"),
                                               ("Server.count += 1", "Server.count"),
                                               ("Helper().note()", "Helper.notes")])
def test_changing_one_is_refused_in_the_handler_that_does_it(verdict, change, words):
    with pytest.raises(DslabError, match=f"in on_go_timeout.*it changes {words}, which all nodes share"):
        verdict(CONSTANTS.replace("CHANGE", change))


def test_a_changed_constant_is_put_back(here):
    names = here(HEAD + CONSTANTS.replace("CHANGE", "self.limits['retry'].append(1)"))
    with pytest.raises(DeterminismError):
        simulate(System(names["Server"], nodes=2), seed=1, until=100)
    assert names["LIMITS"] == {"retry": [40]}


def test_a_node_that_is_a_dataclass_gets_its_options(verdict):
    assert verdict("""
        @dataclass
        class Server(Node):
            limit: int = 1
            log: list = field(default_factory=list)
        """, lambda world: world.changed.limit == 5 and world.changed.log == [], limit=5)[0] == "held"


@pytest.mark.parametrize("decorators", ["@message\n@dataclass(frozen=True)", "@message\n@dataclass(slots=True)",
                                        "@dataclass\n@message", "@dataclass(frozen=True)\n@message", "@message"])
def test_a_message_may_be_a_dataclass_and_inherit(here, decorators):
    names = here(f"{HEAD}{decorators}\nclass Base:\n    term: int\n    tag: str = 'a'\n"
                 "    def twice(self):\n        return 2 * self.term\n"
                 "@message\nclass Vote(Base):\n    granted: bool = False")
    vote = names["Vote"](3, granted=True)
    assert (repr(vote), vote.twice()) == ("Vote(term=3, tag='a', granted=True)", 6)
    assert names["Base"](1) == names["Base"](term=1) != names["Vote"](1) and isinstance(vote, names["Base"])


def test_a_schedule_still_takes_only_what_json_keeps(here):
    system = System(here(HEAD + "class Server(Node): pass")["Server"], nodes=1, clients=1)
    with pytest.raises(ScheduleError, match="plain data"):
        simulate(system, seed=1, schedule=[{"at": 1, "do": "request", "command": [b"x"]}])


SETS = HEAD + """
from dslab import System, simulate
EVERYBODY = {"n1", "n2", "n3", "n4", "n5", "n6"}
Colour = enum.Enum("Colour", "A B C D E F")
@dataclass
class Tally:
    voters: set = field(default_factory=set)
def shadow(set):
    return set
def others(name):
    return [*EVERYBODY - {name}]
class Server(Node):
    durable = {"known": {"p", "q", "r", "s"}, "by_term": defaultdict(set)}
    def on_start(self):
        tally = Tally()
        tally.voters.update(self.peers)
        self.by_term[1].update(self.peers)
        self.orders = [
            list(set(self.peers)), [one for one in {p for p in self.peers}], set(self.peers).pop(), others(self.id),
            [one for one in {"a", "b", "c", "d"}], list(dict.fromkeys(self.peers).keys() - ["n1"]), list(self.known),
            ",".join(tally.voters), f"{self.by_term[1]}", next(iter(EVERYBODY)), list({*Colour, None, (1, "x"), 2}),
            self.random.choice(tuple(frozenset(self.peers) | {"x"})), max(set(self.peers), key=len),
            Tally().voters.union(self.peers).pop(), EVERYBODY.copy().pop(), shadow(1), isinstance(EVERYBODY, set)]
        self.broadcast(Note(set(self.peers)))
    def on_note(self, sender, m):
        self.first = m.inside.pop()
trace = simulate(System(Server, nodes=6), seed=1, until=100)
print(trace.digest(), trace.state_at(0)["n1"]["orders"][-1])
"""


@pytest.mark.slow
def test_sets_have_one_order_in_every_process(tmp_path):
    (tmp_path / "sets.py").write_text(SETS, "utf-8")
    said = {subprocess.run([sys.executable, tmp_path / "sets.py"], env=os.environ | {"PYTHONHASHSEED": seed},
                           capture_output=True, text=True, check=True).stdout for seed in "123"}
    assert len(said) == 1 and said.pop().endswith(" True\n")


def test_code_with_sets_keeps_its_lines_and_its_own_name_set(here):
    text = HEAD + textwrap.dedent("""
        class Server(Node):
            def on_start(self):
                self.votes = {self.id}
                self.votes.remove("nobody")
        """)
    with pytest.raises(NodeError, match=r'line 13: `self.votes.remove\("nobody"\)` in on_start'):
        simulate(System(here(text)["Server"], nodes=1), seed=1)
    own = here(text.replace('self.votes.remove("nobody")', "self.x = set(1)") + "def set(x):\n    return x + 1\n")
    assert simulate(System(own["Server"], nodes=1), seed=1).state_at(0)["n1"]["x"] == 2
