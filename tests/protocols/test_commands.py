"""Every protocol with a client declares its commands, and forms, code and searches go by that declaration."""

import importlib
import inspect
import json
import pkgutil
import re
import sys
import warnings

import pytest

import dslab.protocols
from dslab import Lab, Node, System, at, check_history, check_trace, explore, find_failure, linearizable, simulate
from dslab.commands.main import main
from dslab.lessons import whole_quorum
from dslab.lessons.whole_raft import cluster as whole_raft
from dslab.protocols import crdt, dynamo, kv_store, offers, raft, rpc, shop, spanner, zookeeper
from dslab.sim import ScheduleError, Simulation
from dslab.sim.case import Case
from dslab.sim.commands import Commands, binding_forms, declared, examples, misread, tidied
from dslab.view.captions import wording
from dslab.widgets.checks.check_lab import CheckLab
from tests.browser.course_labs import course_labs

REFUSED = re.compile("refused:|unknown|INVALID|try ")


def shipped_systems():
    for found in pkgutil.walk_packages(dslab.protocols.__path__, "dslab.protocols."):
        for name, make in list(vars(importlib.import_module(found.name)).items()):
            if not inspect.isfunction(make) or make.__module__ != found.name or name.startswith("_"):
                continue
            parameters = inspect.signature(make).parameters.values()
            if any(p.default is p.empty and p.kind is not p.VAR_KEYWORD for p in parameters):
                continue
            if name != "cluster" and make.__annotations__.get("return") not in ("System", System):
                continue
            if (system := make()).clients:
                yield pytest.param(system, id=f"{found.name.removeprefix('dslab.protocols.')}.{name}")


def results(system, *commands):
    schedule = [at(600 + 400 * i, "request", command=command) for i, command in enumerate(commands)]
    with Simulation(system, 1, schedule) as run:
        return [str(operation.get("result")) for operation in run.run(1_500).trace().history]


def typed(lab, command, **more):
    """The command that reaches the run from a form."""
    branch = lab._step(
        lambda tree: lab._click(
            {"branch": lab.branch, "verb": "request", "at_us": 0, "args": {"command": command, **more}}
        )
    )
    return lab.schedule(branch)[-1]["command"]


def caught(call):
    with warnings.catch_warnings(record=True) as seen:
        warnings.simplefilter("always")
        return call(), seen


@pytest.mark.parametrize("system", list(shipped_systems()))
def test_a_protocol_gives_tints_only_to_names_that_exist(system):
    trace = simulate(system, seed=1, until=0)
    _, seen = caught(lambda: wording(trace, system))
    assert [str(warning.message) for warning in seen] == []


@pytest.mark.parametrize("system", list(shipped_systems()))
def test_a_protocol_with_a_client_declares_commands_that_it_understands(system):
    homes = [cls.__module__ for cls in map(system.classes.get, system.servers)]
    folders = [".".join(home.split(".")[:3]) for home in homes]
    own = [getattr(sys.modules[module], "COMMANDS", None) for module in (*homes, *folders)]
    assert isinstance(declared(system), Commands) and declared(system) in own, "declare COMMANDS beside its code"
    if not examples(system):
        assert results(system, "x=7", "x")[1:] != ["7"], "a store does not take any text"
        return
    for example in examples(system):
        assert tidied(example, system) == tidied(f" {example} ", system) == example
        assert not REFUSED.search(str(results(system, example)))
    first = examples(system)[0]
    assert tidied(re.sub("([=+ ])", r" \1 ", first, count=1), system) == first
    for wrong in ("", f'"{first}"', "put(x, 5)"):
        with pytest.raises(ScheduleError, match=re.escape(first)):
            tidied(wrong, system)


@pytest.mark.parametrize("name", offers.names())
def test_the_commands_of_an_offer_are_tidy(name):
    offer = offers.offer(name)
    for key, variant in {None: None, **offer.variants}.items():
        stored = variant.case.schedule if variant and variant.case else []
        requests = [{"command": request.command(1)} for request in offer.requests]
        assert misread([*stored, *requests], offer.system(offer.sizes[1], key)) is None


@pytest.mark.slow
def test_every_lab_of_the_course_proposes_a_command_and_has_tidy_ones():
    labs, seen = caught(lambda: [(name, lab) for name, lab in course_labs() if "request" in lab.spec["verbs"]])
    assert len(labs) > 100
    assert [str(warning.message) for warning in seen if warning.category is UserWarning] == []
    for name, lab in labs:
        system, proposed = lab._runs.system, lab.spec.get("request", "x=1")
        if any("program" in cls.shown_as for cls in system.classes.values()):
            continue
        assert misread([*lab.schedule(), {"command": proposed}], system) is None, name
        assert not REFUSED.search(str(results(system, proposed))), name
        assert binding_forms(system) or not examples(system), f"{name}: name its class among the stubs"


@pytest.mark.parametrize(("system", "text", "meant"), [
    (raft.cluster(3), "Key = Two Words", "Key=Two Words"),
    (raft.cluster(3), "PUT x 5", "x=5"),
    (raft.cluster(3), "set x = 5", "x=5"),
    (raft.cluster(3), "set = 5", "set=5"),
    (raft.cluster(3), "Get X", "X"),
    (raft.cluster(3), "get", "get"),
    (raft.cluster(3), "x-=1", None),
    (raft.cluster(3), "x=5; y=6", None),
    (raft.cluster(3), "x:1>2", None),
    (kv_store.one_group(), "x: 1 > 2", "x:1>2"),
    (raft.membership.cluster(), "Members = n1, n2, n4", "members=n1 n2 n4"),
    (raft.membership.cluster(), "members=n1 n9", None),
    (spanner.database(), "get album", "album"),
    (zookeeper.cluster(), "LOCK", "lock"),
    (zookeeper.cluster(), "get lock", None),
    (dynamo.cluster(), "cart + Milk", "cart+Milk"),
    (dynamo.cluster(), "put cart milk", None),
    (crdt.cluster(), "get", "read"),
    (crdt.cluster(server=crdt.LWWRegisterReplica), "set A", "write A"),
    (shop.cluster(), "Buy  A1", "buy A1"),
    (shop.cluster(), "buy a1", None),
])  # fmt: skip
def test_a_form_tidies_what_has_one_meaning_and_refuses_the_rest(system, text, meant):
    lab = Lab(system, until=1)
    if meant:
        assert typed(lab, text) == meant
    else:
        with pytest.raises(ScheduleError):
            typed(lab, text)
        assert lab.schedule() == []


def test_a_key_from_a_field_of_its_own_is_not_touched():
    assert typed(Lab(raft.cluster(3), until=1), "my song=1", exact=True) == "my song=1"


def test_a_class_of_the_user_gets_its_text_unless_it_answers_an_exercise():
    class Own(raft.Server):
        COMMANDS = commands = "the user's"

    class Step(raft.steps.Restarted):
        pass

    class Stub(rpc.Stub):
        pass

    class Whole(Node):
        shows = whole_raft.NAMED

    own = System(Own, 3, clients=1)
    assert typed(Lab(own, until=1), "x = 5") == "x = 5"
    assert caught(lambda: results(own, "put(x, 5)"))[1] == []
    assert Lab(own, until=1, schedule=[at(0, "request", command="push 1")]).spec["request"] == "push 1"
    assert typed(CheckLab(own, Case("a check", "", [], 1), "it fails", 0), "x = 5") == "x=5"
    assert tidied("x = 5", System(Step, 3, clients=1)) == "x=5"
    assert tidied("Print B", rpc.cluster(stub=Stub)) == "print B"
    assert tidied("x += a", whole_raft.cluster(Whole)) == "x+=a"
    assert tidied("put k1 7", whole_quorum.cluster(Whole)) == "k1=7"


WRITES = [at(0, "request", command="x = 5"), at(1, "request", command="x = 6")]
DOORS = {
    "simulate": lambda system: simulate(system, seed=1, schedule=WRITES, until=10),
    "schedule": lambda system: Lab(system, schedule=WRITES, until=10),
    "request": lambda system: Lab(system, until=10).request("x = 5"),
    "explore": lambda system: explore(system, requests=[{"command": "x = 5"}], states=10),
}


@pytest.mark.parametrize("door", DOORS)
def test_code_gets_one_warning_at_its_line_with_what_was_meant(door):
    result, seen = caught(lambda: DOORS[door](raft.cluster(3)))
    assert [(warning.filename, warning.lineno) for warning in seen] == [(__file__, DOORS[door].__code__.co_firstlineno)]
    assert '"x=5"' in str(seen[0].message)
    if door == "explore":
        assert str(seen[0].message) in result.text


@pytest.mark.parametrize("workload", [["x", "x = 5"], lambda random, number: "x = 5"], ids=["list", "function"])
def test_a_search_refuses_a_workload_that_would_be_misread(workload):
    with pytest.raises(ScheduleError, match='Did you mean "x=5"'):
        find_failure(raft.cluster(3), 1, until=600, workload=workload)


CHECKERS = {
    "history": lambda trace: check_history(trace),
    "property": lambda trace: check_trace(trace, [linearizable()]),
}


@pytest.mark.parametrize("checker", CHECKERS)
@pytest.mark.parametrize(("write", "warnings_due"), [("x = 5", 1), (" x=5", 1), ("x=5", 0), ("my song=a b", 0)])
def test_the_checker_warns_of_a_space_beside_a_key_whoever_wrote_the_class(checker, write, warnings_due):
    class Own(raft.Server):
        pass

    trace = simulate(System(Own, 3, clients=1), seed=1, schedule=[at(0, "request", command=write)], until=10)
    _, seen = caught(lambda: CHECKERS[checker](trace))
    assert ['a different key from "x"' in str(warning.message) for warning in seen] == [True] * warnings_due


def test_a_warning_leaves_the_run_as_it_is():
    trace, _ = caught(lambda: simulate(raft.cluster(3), seed=1, schedule=WRITES, until=1_000))
    with Simulation(raft.cluster(3), 1, WRITES) as run:
        assert trace.to_json() == run.run(1_000).trace().to_json()
    assert trace.history[0]["command"] == "x = 5"


def test_run_warns_of_a_command_in_a_schedule_file(tmp_path, capsys):
    (file := tmp_path / "schedule.json").write_text(json.dumps([at(0, "request", command="put y 8")]))
    assert not main(["run", "raft", "--schedule", str(file), "--until", "100"])
    assert capsys.readouterr().err.count('"y=8"') == 1


@pytest.mark.parametrize("text", ["put x{0}={0}a\nb=1", 'x={0}"', "x:{0}!"])
def test_a_long_run_of_blanks_is_refused_without_backtracking(text):
    """A pattern that is quadratic in the blanks would need minutes here."""
    with pytest.raises(ScheduleError):
        tidied(text.format(" " * 200_000), kv_store.one_group())
