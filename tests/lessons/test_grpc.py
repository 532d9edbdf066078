"""The real gRPC cells of part 1.6 print the same every time, and leave nothing behind."""

import subprocess
import sys
import tempfile
import threading

import psutil
import pytest

from dslab.lessons.rpc import run_grpc, running
from dslab.sim import DslabError
from tests.sections import section

pytestmark = pytest.mark.slow
CELLS = {cell.name: cell.text for cell in section("01-introduction").cells}
SOLD = "The call ends with: DEADLINE_EXCEEDED\nThe shop has sold:  ['bread']\n"


@pytest.fixture
def names(tmp_path, monkeypatch):
    """What the two cells define. Afterwards, no process, thread or file may be left."""
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    defined = {"__name__": "__main__", "run_grpc": lambda *_: None}
    exec(CELLS["rpc-real"] + "\n" + CELLS["rpc-deadline"], defined)
    before = set(psutil.Process().children()), threading.active_count()
    yield defined
    assert set(psutil.Process().children()) <= before[0] and threading.active_count() <= before[1]
    assert not any(tmp_path.iterdir()) and "grpc" not in sys.modules


@pytest.mark.landing
def test_the_first_cell_with_the_field_of_its_second_step(names, capfd, monkeypatch):
    for variable in ("grpc_proxy", "https_proxy", "http_proxy"):
        monkeypatch.setenv(variable, "no proxy at all")
    monkeypatch.setenv("GRPC_VERBOSITY", "debug")
    edited = (CELLS["rpc-real"].replace("number\n}", "number\n  int32 price = 2;\n}")
              .replace("        return request", "        request.price = 3\n        return request")
              .replace("reply.items)", "reply.items, reply.price)"))
    exec(edited, {"__name__": "__main__", "run_grpc": run_grpc})
    assert capfd.readouterr() == ("The reply:           ['bread', 'gift'] 3\nThe caller's basket: ['bread']\n"
                                  "An empty order:      INVALID_ARGUMENT - the basket is empty\n", "")


def test_a_call_has_its_effect_although_its_deadline_passes(names, capfd):
    run_grpc(names["INTERFACE"], names["SlowShop"], names["order_in_a_hurry"])
    assert capfd.readouterr() == (SOLD, "")


def test_a_new_procedure_and_a_call_that_never_arrives(names, capfd):
    edited = (CELLS["rpc-deadline"].replace("timeout=2", "timeout=-1").replace("ListSold", "Report")
              .replace("(INTERFACE", "(INTERFACE.replace('Shop {', 'Shop { rpc Report (Nothing) returns (Basket);')"))
    exec(edited, {**names, "run_grpc": run_grpc})
    assert capfd.readouterr() == (SOLD.replace("'bread'", ""), "")


def test_an_interrupt_leaves_nothing(names, monkeypatch):
    def interrupt(*_, **__):
        raise KeyboardInterrupt

    monkeypatch.setattr(subprocess.Popen, "communicate", interrupt)
    with pytest.raises(KeyboardInterrupt):
        run_grpc(names["INTERFACE"], names["Shop"], names["order_twice"])


def test_without_the_packages_it_says_what_it_needs(names, capsys, monkeypatch):
    monkeypatch.setitem(sys.modules, "grpc_tools", None)
    monkeypatch.setattr("dslab.extras.can_install", lambda: False)
    run_grpc(names["INTERFACE"], names["Shop"], names["order_twice"])
    said = capsys.readouterr().out
    assert said.startswith(running.MISSING) and "`pip install grpcio grpcio-tools`" in said


@pytest.mark.parametrize(("old", "new", "said"), [
    ("items = 1;", "items;", r"shop\.proto:9:\d+: Missing field number"),
    ("service Shop {", "service Other {}\nservice Shop {", "must contain exactly one service, but it has 2"),
    ("stub.Order(basket", "stub.ListSold(__import__('shop_pb2').Nothing()", "failed with UNIMPLEMENTED"),
    ('append("gift")', "append(1 / 0)", "failed with UNKNOWN: .*division by zero"),
    ("reply.items", "reply.price", r"your code on line \d+ \(`order_twice`\) raises AttributeError"),
])
def test_mistakes_are_told(names, old, new, said):
    with pytest.raises(DslabError, match=said):
        exec(CELLS["rpc-real"].replace(old, new), {"__name__": "__main__", "run_grpc": run_grpc})
