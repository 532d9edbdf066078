"""The course's classes behind a server are named, however the team has reached them."""

import sys

import pytest

from dslab.project.hosting import sandboxed
from dslab.project.inheritance import describe, inherited
from dslab.project.modules import load
from dslab.project.reference import Reference
from dslab.project.runs import simulated
from dslab.project.team import read_team
from tests.project.teams import WORKED

IMPORTS = "from dslab import Node, raft\nfrom dslab.project.reference import *\n"
HELPER = "from dslab.project.reference import Reference as Base\ndef make(): return type('Made', (Base,), {})"
RAFT = ["Server"]
REFERENCE = ["Reference", *RAFT]


@pytest.mark.parametrize(
    ("code", "expected"),
    [
        ("class Server(Reference): pass", REFERENCE),
        ("Server = Reference", REFERENCE),
        ("from parts.helper import Base as Server", REFERENCE),
        ("from parts import helper\nServer = helper.make()", REFERENCE),
        ("Server = serving(Reference, None)", REFERENCE),
        ("class Mixin: pass\nclass Server(Mixin, raft.Server): pass", RAFT),
        ("class Server(Node): pass", []),
        ("class Reference(Node): pass\nServer = serving(Reference, None)", []),
    ],
)
def test_the_bases_are_named(code, expected):
    names = inherited(load({"service": IMPORTS + code, "parts.helper": HELPER})["Server"])
    assert [name.rpartition(".")[2] for name in names[: len(expected) or None]] == expected
    assert bool(describe(names)) == bool(expected) and not inherited(Reference)


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")
def test_the_proxy_tells_the_same_and_no_code_runs_here():
    team = read_team(WORKED / "weak")._replace(modules={"service": IMPORTS + "Server = Reference"})
    expected = inherited(load(team.modules)["Server"])
    del sys.modules["team_service"]
    with sandboxed(team, simulated, quiet=True) as (server, _):
        assert inherited(server) == expected and "team_service" not in sys.modules
