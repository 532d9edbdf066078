"""The starts of a team's servers share what is compiled, and nothing that the team's code does."""

import select
import sys

import pytest

from dslab.grading.student_process import fork_server
from dslab.project import hosting
from dslab.project.faults import PUBLISHED
from dslab.project.hosting import sandboxed
from dslab.project.runs import simulated
from dslab.project.team import read_team
from tests.places import INPUTS

pytestmark = [
    pytest.mark.landing,
    pytest.mark.slow,
    pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux"),
]

LEAVES_TRACES = """
import os, sys
from dslab import Node
print("found", os.path.exists("note"), hasattr(sys, "note"))
open("note", "w").close()
sys.note = True
class Server(Node):
    def on_client_request(self, sender, m):
        pass
"""


def test_no_start_finds_what_another_has_left(capsys):
    """The files are longer than one read of a socket, and an unused one does not compile."""
    modules = {"service": LEAVES_TRACES + "#" * 150_000, "draft": "def ("}
    team = read_team(INPUTS / "projects" / "own-design")._replace(modules=modules)
    power, spent = next(scenario for scenario in PUBLISHED if scenario.name == "power"), []
    with sandboxed(team, simulated, quiet=False, spend=spent.append) as (server, run):
        for _ in range(2):
            assert not run(server, team.brief, power).error
    assert capsys.readouterr().out.splitlines() == ["found False False"] * 13  # to read the class, and six for a run
    assert len(spent) == 2


NOTES_COMPILING = """
import sys
sys.compiled = []
sys.addaudithook(lambda event, about: event == "compile" and sys.compiled.append(about[1]))
"""


@pytest.mark.parametrize(("draft", "compiles"), [("", False), ("-" * 20_000 + "1", True)], ids=["fine", "deep"])
def test_one_sandbox_compiles_for_all_unless_it_fails(monkeypatch, capsys, draft, compiles):
    """A start inherits the fork server's notes, so it would also tell of a compilation there."""
    monkeypatch.setattr(hosting, "_IMPORTS", (*hosting._IMPORTS, NOTES_COMPILING))
    modules = {"service": LEAVES_TRACES + "print('<service.py>' in sys.compiled)", "draft": draft}
    with sandboxed(read_team(INPUTS / "projects" / "own-design")._replace(modules=modules), simulated, quiet=False):
        assert capsys.readouterr().out.splitlines() == ["found False False", str(compiles)]


def test_the_fork_server_ends_quietly_when_its_answer_is_never_read(capfd):
    started = fork_server.Started([], cpu_seconds=10)
    started._control.sendall(b'{"do": "load", "statement": "pass"}\n')
    select.select([started._control], [], [])
    started.stop()
    assert (started._process.returncode, capfd.readouterr().err) == (0, "")
