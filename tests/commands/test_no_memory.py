"""A command that runs out of memory ends with a sentence, and blames no handler of the course."""

from functools import partial

import pytest

from dslab import Node, System, simulate
from dslab.commands.main import main
from dslab.protocols import paxos
from dslab.sim import NodeError

ASK_TOO_MUCH = partial(bytes, 2**60)  # no function of Python's, so the traceback has only the course's frames


@pytest.mark.parametrize("command", ["run", "explore", "find-failure"])
def test_a_command_ends_with_one_line(command, monkeypatch, capsys):
    monkeypatch.setattr(paxos.Proposer, "on_start", staticmethod(ASK_TOO_MUCH))
    assert main([command, "paxos"]) == 2
    (line,) = capsys.readouterr().err.splitlines()
    assert "memory" in line
    assert "on_start" not in line


def test_a_users_handler_is_still_named():
    class Greedy(Node):
        def on_start(self):
            self.all = bytes(2**60)

    with pytest.raises(NodeError, match=r"on_start.*MemoryError"):
        simulate(System(Greedy, nodes=1), seed=1)
