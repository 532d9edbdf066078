"""How a class travels into a process of its own."""

import subprocess
import sys
import types

import cloudpickle
import pytest

from dslab import System, start
from dslab.live.ship import shipped
from dslab.protocols import raft
from tests.view.own_names import NAMES, program


@pytest.mark.parametrize("entry", [None, object(), types.ModuleType("another_name")])
def test_a_module_that_is_blocked_or_replaced_does_no_harm(monkeypatch, entry):
    monkeypatch.setitem(sys.modules, "not_installed_anywhere", entry)
    assert cloudpickle.loads(bytes.fromhex(shipped(raft.Server, {"a": 1}))) == (raft.Server, {"a": 1})


@pytest.mark.slow
def test_a_receiver_need_not_name_the_class_of_a_message(tmp_path):
    (tmp_path / "two.py").write_text('''
from dslab import Node, System, message, start
@message
class Ping:
    n: int
class A(Node):
    def on_client_request(self, sender, m): self.send("b", Ping(7))
class B(Node):
    def on_start(self): self.got = 0
    def on_ping(self, sender, m): self.got = m.n
with start(System({"a": A, "b": B}, clients=1)) as running:
    running.request("go", to="a")
    running.wait(lambda states: states["b"].got == 7, 60)
''')
    done = subprocess.run([sys.executable, tmp_path / "two.py"], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr


@pytest.mark.slow
@pytest.mark.parametrize(("name", "use"), list(zip(NAMES, ("method", "durable", "attribute"))))
def test_the_name_of_a_declaration_is_free_in_a_process(name, use):
    defined = {"__name__": "__main__"}
    exec(program(name, use), defined)
    with start(System(defined["Server"], 2)) as running:
        running.wait(lambda states: any(state.got == ["own", "{default}"] for state in states.values()), 60)
