"""Options and declarations that can hardly be meant draw one warning and keep their meaning; good ones draw none."""

import ast
import contextlib
import copy
import json
import pickle
import pkgutil
import warnings

import numpy as np
import pytest

import dslab
from dslab import Exponential, Lab, Network, Node, Playground, System, at, explore, find_failure, message, simulate
from dslab.commands.main import main
from dslab.protocols import chandy_lamport, dynamo, echo, kafka, offers, paxos, pbft, quorum, raft
from dslab.sim import NodeError, ScheduleError
from dslab.sim.bytecode import reached_from
from dslab.sim.misspellings import find_misspellings
from dslab.sim.user_warnings import deliberately
from tests.sections import shipped_sources


@contextlib.contextmanager
def collected(action="always"):
    """Yields the warnings for users, once the block has ended."""
    found = []
    with warnings.catch_warnings(record=True, action=action) as seen:
        yield found
    found += [warning for warning in seen if warning.category is UserWarning]


def digest(system, seed=1, schedule=(), until=500):
    return simulate(system, seed=seed, schedule=schedule, until=until).digest()


SLIPS = {
    "election_timeout=(150, 300)": lambda: raft.cluster(3, election_timeout=(0.15, 0.3)),
    "latency=100": lambda: chandy_lamport.cluster(latency=0.1),
    "(150, 300), not 150": lambda: raft.prevote.cluster(3, election_timeout=150),
    "True, not 'False'": lambda: chandy_lamport.cluster(fifo="False"),
    "1, not -1": lambda: echo.cluster(clients=-1),
    "did you mean N=5?": lambda: quorum.cluster(5, R=4, W=4),
    "nodes=4, N=5": lambda: dynamo.cluster(3, N=5, W=4),
    "nodes=13": lambda: pbft.cluster(4, faults=4),
    "add proposers": lambda: paxos.cluster(acceptors=5),
    "when proposers is set": lambda: paxos.cluster(7, proposers=2),
    "Network(latency=9, fifo=True)": lambda: chandy_lamport.cluster().replace(latency=9),
    "Network(latency=9, loss=0.2)": lambda: raft.cluster().replace(network=Network(loss=0.2), latency=9),
}


@pytest.mark.parametrize("action", ["always", "error"])
@pytest.mark.parametrize("advice", SLIPS)
def test_a_slip_draws_one_warning_at_its_line_and_never_raises(advice, action):
    with collected(action) as seen:
        assert isinstance(SLIPS[advice](), System)
    assert [(warning.filename, warning.lineno) for warning in seen] == [
        (__file__, SLIPS[advice].__code__.co_firstlineno)
    ]
    assert advice in str(seen[0].message)


def test_a_deliberate_call_and_a_graded_one_are_silent(monkeypatch):
    with collected() as seen:
        with deliberately():
            quorum.cluster(5, R=4)
        monkeypatch.setenv("DSLAB_GRADING", "1")
        quorum.cluster(5, R=4)
    assert not seen


def test_replace_keeps_its_meaning():
    with collected():
        assert chandy_lamport.cluster().replace(latency=9).network == Network(latency=9)


def test_an_option_of_the_users_class_may_take_any_value():
    class Mine(Node):
        pause = 100

    with collected() as seen:
        System(Mine, options={"pause": "never"})
        raft.cluster(3, latency=0.5).replace(latency=3)
    assert not seen


def test_a_value_that_cannot_run_is_blamed_on_its_option():
    with collected(), pytest.raises(NodeError, match=r"^election_timeout expects .*\(150, 300\), not 150"):
        digest(raft.cluster(3, election_timeout=150))
    with pytest.raises(NodeError, match=r"^heartbeat expects .* not None"):
        digest(raft.cluster(3, heartbeat=None))
    with pytest.raises(ScheduleError, match=r"^clients expects .* not 2\.0"):
        raft.cluster(3, clients=2.0)


def test_a_mistake_in_the_users_handler_is_not_blamed_on_an_option():
    class Mine(raft.Server):
        def on_start(self):
            raise KeyError

    with pytest.raises(NodeError, match=r"^n1 in on_start"):
        digest(raft.cluster(3, server=Mine, heartbeat=50.5))


@pytest.mark.parametrize(
    ("make", "text"),
    [
        (lambda: raft.cluster(loss=0.1), r"replace\(network=.*nodes, .*election_timeout"),
        (lambda: echo.cluster(loss=0.1), r"replace\(network=.*nodes, server, clients$"),
        (lambda: quorum.cluster(r=1), "did you mean 'R'"),
        (lambda: quorum.abd.cluster(R=1), "computes R"),
    ],
)
def test_an_unknown_option_leads_on(make, text):
    with pytest.raises(NodeError, match=text):
        make()


def ignore(self, *_):
    pass


@pytest.mark.parametrize(
    ("name", "value", "meant"),
    [
        ("on_strat", ignore, "on_start?"),
        ("onStart", ignore, "on_start?"),
        ("on_restart", ignore, "on_start?"),
        ("on_append_entry", ignore, "on_append_entries?"),
        ("on_elections_timeout", ignore, "on_election_timeout?"),
        ("on_crash", ignore, "after a crash"),
        ("durables", {}, "durable?"),
        ("election_timout", (1, 2), "election_timeout?"),
    ],
)
def test_a_misspelt_name_draws_one_warning_and_changes_nothing(name, value, meant):
    system = raft.cluster(3, server=type("Server", (raft.Server,), {"__module__": "__main__", name: value}))
    with collected() as seen:
        assert digest(system) == digest(system) == digest(raft.cluster(3))
    assert [str(warning.message).endswith(meant) for warning in seen] == [True]


def test_names_that_are_used_draw_no_warning():
    @message
    class Poke:
        """{source} pokes."""

    class Mine(raft.Server):
        heartbeats = 2

        def on_poke(self, sender, m):
            self.on_anything(self.heartbeats)

        def on_anything(self, count):
            self.set_timer("elections", after=count)

        def on_elections_timeout(self):
            pass

        def show(self):
            pass

    assert not list(find_misspellings(Mine, reached_from(Mine)))


def runs_with(whole, real):
    """What each door gives, if numbers are made by these two functions."""
    system = raft.cluster(whole(3), clients=whole(2), latency=(real(2.5), whole(9)), heartbeat=whole(40))
    schedule = [at(real(99.5), "link", source="n1", target="n2", latency=[whole(1), real(2.5)], loss=real(0.5))]
    lab = Lab(system, seed=whole(2), schedule=schedule, until=whole(400), start=whole(10))
    lab.skew("n1", offset=whole(5), at=whole(200))
    lab.move(whole(1), at=whole(250))

    class Sleeper(Node):
        def on_start(self):
            self.set_timer(("nap", whole(1)), after=whole(70))
            self.set_timer(("nap", whole(2)), between=(real(2.5), whole(70)))

        def on_nap_timeout(self, number):
            self.last = number

    shaped = System(echo.Server, whole(2), clients=whole(1), network=Network(Exponential(real(4)), loss=real(0.25)))
    return [
        system.code,
        digest(system, whole(7), schedule, whole(400)),
        lab.trace().digest(),
        repr(shaped.network),
        quorum.cluster(whole(5), N=whole(5)).code,
        digest(kafka.cluster(whole(3), partitions=whole(2))),
        find_failure(system, whole(2), whole(3), real(300), progress=False).text,
        explore(raft.cluster(2), timeouts=whole(1)).passed,
        digest(System(Sleeper, 1)),
        Playground("raft", nodes=whole(3), loss=real(0.25), seed=whole(2)).link(),
        lab.schedule(),
    ]


@pytest.mark.parametrize("types", [(np.int64, np.float64), (np.int16, np.float32)])
def test_the_numbers_of_numpy_give_the_same_runs(types):
    assert runs_with(*types) == runs_with(int, float)


def test_a_guess_on_a_system_names_the_call():
    system = raft.cluster(3)
    with pytest.raises(AttributeError, match=r"simulate\(system"):
        system.run()
    assert digest(pickle.loads(pickle.dumps(system))) == digest(copy.copy(system)) == digest(system)


def test_dir_offers_every_protocol():
    names = [module.name for module in pkgutil.iter_modules(dslab.protocols.__path__)]
    protocols = {name for name in names if hasattr(getattr(dslab, name), "cluster")}
    assert {"raft", "echo"} <= protocols <= set(dir(dslab))
    assert "as_code" not in dir(dslab)


def test_run_names_actions_after_its_end(tmp_path, capsys):
    file = tmp_path / "schedule.json"
    file.write_text(json.dumps([at(300, "crash", node="n1"), at(301, "crash", node="n2")]))
    assert main(["run", "raft", "--until", "300", "--schedule", str(file)]) == 0
    said = capsys.readouterr().err
    assert 'crash("n2", at=301)' in said and "n1" not in said


@pytest.mark.parametrize("name", offers.names())
def test_no_variant_of_an_offer_draws_a_warning(name):
    offer = offers.offer(name)
    with collected() as seen:
        for variant in (None, *offer.variants):
            for nodes in offer.sizes[1:2] if variant else offer.sizes:
                offer.system(nodes, variant)
    assert not seen


@pytest.mark.slow
def test_no_class_of_a_notebook_draws_a_warning():
    """Runs only the imports and definitions, those of model answers included. test_commands.py makes the labs."""
    checked, sentences = 0, []
    for part in (part for source in shipped_sources() for part in source.parts):
        names = {"__name__": "__main__", **{name: getattr(dslab, name) for name in dir(dslab)}}
        for cell in (cell for cell in part if cell.kind == "code" and "mutant" not in cell.tags):
            for statement in definitions(cell.text):
                with contextlib.suppress(NameError, ImportError):  # it needs what a cell computes or writes
                    exec(compile(ast.Module([statement], []), cell.name, "exec"), names)
                made = names.get(getattr(statement, "name", ""))
                if isinstance(made, type) and issubclass(made, Node):
                    checked += 1
                    sentences += find_misspellings(made, reached_from(made))
    assert checked > 30
    assert sentences == []


def definitions(text):
    try:
        statements = ast.parse(text).body
    except SyntaxError:  # a cell with magics
        return []
    kinds = (ast.Import, ast.ImportFrom, ast.ClassDef, ast.FunctionDef)
    return [statement for statement in statements if isinstance(statement, kinds)]
