"""Where a team's code runs: each server in a sandboxed process with a network of its own, or without a sandbox."""

from __future__ import annotations

import io
import tempfile
import traceback
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, nullcontext, redirect_stdout, suppress
from pathlib import Path

from dslab.common.limits import TEAM_SECONDS
from dslab.grading.student_process.connection import StudentGone
from dslab.grading.student_process.session import Session
from dslab.programs import why_not_virtual
from dslab.programs.build import BuildError, Source, build
from dslab.project.briefs import Brief
from dslab.project.faults import Scenario
from dslab.project.modules import load
from dslab.project.program_server import Account, server_of
from dslab.project.runs import Run, Runner
from dslab.project.service_file import FromFile
from dslab.project.team import ProjectError, Team
from dslab.sandbox.program_build import build_walled
from dslab.services.confined import MachineError
from dslab.sim import DslabError, Node

SECONDS = 30.0  # that a team's code may use in one run
_IMPORTS = ("from dslab import ClientReply, Node, message", "import dslab.project.briefs",
            "import dslab.project.modules", "import dslab.project.real.messages", "import dslab.protocols.raft")
_LOADING = "globals().update(load("  # our own line in the sandbox, which means nothing to a team


def _stopped(error: BaseException) -> ProjectError:
    if "'__file__' is not defined" in str(error):
        error.args = (f"{error}, because servers run without your folder; keep data in a Python file and import it",)
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename.endswith(".py>")]
    line = getattr(error, "answer_line", None) or ((frames[-1].lineno, frames[-1].line) if frames else None)
    return ProjectError(f"the code raised {getattr(error, 'answer_name', type(error).__name__)}: {error}"
                        + (f" (line {line[0]}: {line[1]})" if line and not str(line[1]).startswith(_LOADING) else ""))


def _may_plot(team: Team) -> bool:
    return any("matplotlib" in text for text in team.modules.values())


def _precompile(session: Session, team: Team) -> None:
    """Has a sandbox compile the files for all later ones. The fork server is not confined, so it only keeps bytes."""
    session.open(imports=_IMPORTS, seconds=SECONDS, may_plot=_may_plot(team))
    session.names = session.replaced.names = {}
    imports = "from dslab.project.modules import keep_precompiled, precompile"
    with suppress(Exception, StudentGone):  # each start compiles for itself then, and reports what is wrong
        session.answer("compile", f"{imports}\ncompiled = precompile({team.modules!r})", names=["compiled"])
        if type(compiled := session.names["compiled"]) is bytes:
            session.prepare(f"{imports}\nkeep_precompiled(bytes.fromhex('{compiled.hex()}'))")


def loaded_here(team: Team) -> type[Node]:
    """A team's server class, without a sandbox.

    Raises:
        ProjectError: its code does not load.
        NodeError: its program can't be built or started.
    """
    if team.program:
        return server_of(build(team.program), Account())
    try:
        server: type[Node] = load(team.modules)["Server"]
    except (Exception, SystemExit) as error:
        raise _stopped(error) from None
    return server


@contextmanager
def built(source: Source, runner: Runner, sandbox: bool,
          spend: Callable[[float], None] | None = None) -> Iterator[tuple[type[Node], Runner]]:
    """The server class of a team's program, and a runner for it.

    Args:
        spend: is told the seconds that the programs use; then only the limit of one run applies.

    Raises:
        ProjectError: the program can't be built, or takes too much time, memory or disk.
        MachineError: this machine lacks virtual time, the sandbox or the language, or has failed.
    """
    if why := why_not_virtual():
        raise MachineError(f"a program can be judged only in virtual time, but {why}")
    account = Account(SECONDS, spend=spend) if spend else Account(SECONDS, TEAM_SECONDS)

    def run(server: type[Node], brief: Brief, scenario: Scenario) -> Run:
        ran, wall = runner(server, brief, scenario), command.wall
        if failure := (wall and wall.failure) or account.failure:
            raise MachineError(failure)
        exceeded = wall and wall.exceeded()
        if stopped := f"the program was stopped, because it {exceeded}" if exceeded else account.stopped:
            raise ProjectError(f'in the run "{scenario.name}", {stopped}')
        return ran

    with tempfile.TemporaryDirectory(prefix="dslab-project-") as home:
        try:
            command = build_walled(source, Path(home)) if sandbox else build(source)
        except BuildError as error:
            raise ProjectError(str(error)) from None
        yield server_of(command, account), run


@contextmanager
def sandboxed(team: Team, runner: Runner, quiet: bool,
              spend: Callable[[float], None] | None = None) -> Iterator[tuple[type[Node], Runner]]:
    """A proxy for a team's server class, and a runner for it. A server that starts gets a new process.

    Args:
        quiet: drop what the code prints.
        spend: gets the seconds that the code has used in each run. Only a single run is limited here then.

    Raises:
        ProjectError: the code does not load, ends its process or takes too long.
    """
    session = Session()

    def run(server: type[Node], brief: Brief, scenario: Scenario) -> Run:
        session.check("run")
        try:
            return runner(server, brief, scenario)
        finally:
            if spend:
                spend(session.take_seconds())

    try:
        _precompile(session, team)
        session.open(imports=_IMPORTS, seconds=SECONDS, may_plot=_may_plot(team))
        session.names = session.replaced.names = {}
        session.process_for_each_start = True
        with redirect_stdout(io.StringIO()) if quiet else nullcontext():
            text = f"from dslab.project.modules import load\n{_LOADING}{team.modules!r}))"
            try:
                session.answer("service", text, names=["Server"])
            except Exception as error:
                raise _stopped(error) from None
            if not isinstance(server := session.names["Server"], type):
                raise ProjectError(f"the class Server can't be run: {server!r}")
            yield server, run
    except StudentGone as gone:
        why = f"needs more than {SECONDS:g} s for one run" if session.gone == "timeout" else f"exited ({gone})"
        raise ProjectError(f"a server's process {why}; look for an infinite loop or state that keeps growing") from None
    except DslabError as error:
        raise ProjectError(str(error)) from None
    finally:
        session.end()


def diagnosis_of(team: Team, scenario: Scenario, sandbox: bool) -> str:
    """Returns which code ran where a run fails, or "" if the replay fails. The team's code can forge this text.

    The whole replay runs in a new sandbox. That learns this one scenario, but not the seed from which it was drawn.
    """
    plain = scenario._asdict() | {"faults": [tuple(fault) for fault in scenario.faults]}
    service_text = team.brief.text if isinstance(team.brief, FromFile) else None
    arguments = team.modules, team.brief.name, service_text, team.stated, plain
    with suppress(Exception, StudentGone), ExitStack() as cleanup, redirect_stdout(io.StringIO()):
        if not sandbox:
            from dslab.project.diagnosis import diagnose_files

            return diagnose_files(*arguments)
        session, imports = Session(), "from dslab.project.diagnosis import diagnose_files"
        cleanup.callback(session.end)
        session.open(imports=[*_IMPORTS, imports], seconds=SECONDS, may_plot=_may_plot(team))
        session.names = session.replaced.names = {}
        session.answer("diagnosis", f"{imports}\ntext = diagnose_files{arguments!r}", names=["text"])
        if type(text := session.names["text"]) is str:
            return text
    return ""
