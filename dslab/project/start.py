"""For a team: a new project, a search for a run that breaks it, and a run in a lab."""

from __future__ import annotations

from contextlib import nullcontext, suppress
from functools import partial
from numbers import Real
from pathlib import Path

from dslab.check.exercises.printed import captured
from dslab.common.outputs import replace_file
from dslab.common.terminal import command_line, path_argument
from dslab.marks.text import visible
from dslab.project.briefs import offered
from dslab.project.clients import system_of
from dslab.project.conflicts import describe_conflict
from dslab.project.faults import PUBLISHED, RUSH, Scenario, hidden
from dslab.project.guarantees import MAJORITY, Broken
from dslab.project.hosting import loaded_here
from dslab.project.lab_properties import properties_of, violations
from dslab.project.location import locate, locate_project, refuse_foreign
from dslab.project.replay_call import replay_call
from dslab.project.runs import Run, run_system
from dslab.project.safety import saved
from dslab.project.safety.search import SAFETY_RUNS, Safety
from dslab.project.service_file import FromFile, services
from dslab.project.starters import program_files
from dslab.project.team import FORM, ProjectError, Team, read_team
from dslab.protocols.kv_store import own_raft
from dslab.widgets import Lab
from dslab.widgets.note import print_above_lab

SKELETON = Path(__file__).parent / "skeleton"


def new_project(folder: str | Path, service: str, raft: str | Path | None = None, language: str | None = None,
                service_file: str | Path | None = None) -> None:
    """Creates the starter files of a project. Existing files are left unchanged.

    Args:
        folder: the project's folder, which is created if necessary.
        service: "tickets", "stock" or "list", or the name of `service_file` without ".py".
        raft: the path of your saved build-raft.ipynb. Its code is copied to my_raft.py, from which you can import your
            server class `Restarting`.
        language: "python", "go", "javascript", "java" or "rust", to write the server as a standalone program. By
            default, the server is a Python `Node` class.
        service_file: the file of your lecturer's own service, such as "auction.py".

    Raises:
        DslabError: there is no such service or language, or the notebook can't be read.
    """
    if service not in (briefs := services([service_file] if service_file else [])):
        raise ProjectError(f"there is no service {service!r}: choose {offered(briefs)}, or pass its file")
    files = {file.name: file.read_text("utf-8").replace('"tickets"', f'"{service}"')
             for file in sorted(SKELETON.iterdir()) if file.is_file()}
    if isinstance(own := briefs[service], FromFile):  # the team's server gets a copy; no judge loads that one
        files[f"{service}.py"] = own.text
        files["service.py"] = files["service.py"].replace(f'BRIEFS["{service}"]', "Keyed(apply)").replace(
            "briefs import BRIEFS", f"keyed import Keyed\nfrom {service} import apply")
    if language is not None:
        if raft:
            raise ProjectError("your Raft is a Node, which a program can't use: leave out the Raft or the language")
        del files["service.py"]
        files[FORM] += '\n# The folder with the source of your server.\nprogram = "server"\n'
        files |= {f"server/{name}": text for name, text in program_files(language).items()}
    files |= {"my_raft.py": own_raft.source(raft)} if raft else {}
    for name, text in files.items():
        if (path := Path(folder, name)).exists() or path.is_symlink():
            print(f"{path} already exists and was left unchanged.")
        else:
            path.parent.mkdir(parents=True, exist_ok=True)
            replace_file(path, text)
            print(f"Created {path}")


def _own_project(folder: str | Path, is_mine: bool) -> Path:
    """Returns the folder of a project that may run without a sandbox. Raises ProjectError for somebody else's."""
    found = locate_project(folder)
    if not is_mine and found != SKELETON:
        refuse_foreign(found, "is_mine=True")
    return found


def search_project(folder: str | Path, seed: str | int | None = None, service_file: str | Path | None = None, *,
                   is_mine: bool = False) -> None:
    """Searches your project for a run that breaks a safety guarantee, and prints a call that opens the run in a lab.

    The search runs the safety tests that are used for marking until one fails, and then shortens the failing run.

    Your code runs without a sandbox, which makes the search several times as fast.

    Args:
        folder: the project's folder.
        seed: selects different random runs from the published ones.
        service_file: the file of your lecturer's own service, such as "auction.py".
        is_mine: True runs a project of your own that is not stored with your course notebooks.

    Raises:
        DslabError: the project can't be read or run.
    """
    seed = _seed_text(seed)
    folder = _own_project(folder, is_mine)
    team = read_team(folder, briefs=services([service_file] if service_file else []))
    search_team(team, folder, seed, Path(service_file) if service_file else None)


def _seed_text(seed: object) -> str | None:
    """Returns a seed as the command line gives it. Any other object would silently select unrelated runs."""
    if isinstance(seed, bool) or not isinstance(seed, Real | str | None):
        raise ProjectError(f"the seed must be a number or text, as in seed=1, but it is {seed!r:.40}")
    return None if seed is None else str(seed)


def search_team(team: Team, folder: Path, seed: str | None, service_file: Path | None) -> bool:
    """As `search_project`, for a project that has been read. Returns whether no run failed or was flooded."""
    from dslab.project.safety.workers import SharedSearch, Workers  # a lab needs none of this

    if team.platform != "simulator":
        raise ProjectError("a real cluster has no safety runs, because its runs can be neither steered nor repeated")
    with Workers() as workers:
        search = SharedSearch(team, seed, sandbox=False, runs=SAFETY_RUNS, enough=1)
        safety = workers.begin(search).result()
    tell_failing_runs(safety, folder, folder, service_file, team)
    return not (safety.failing or safety.flood)


def tell_failing_runs(safety: Safety, folder: Path, out: Path, service_file: Path | None,
                      team: Team | None = None) -> None:
    """Saves a search's short runs in `out`, and prints each with the call that opens it."""
    verdict = f"UNDECIDED in {safety.undecided} of" if safety.undecided else "survived"
    if safety.failing:
        verdict = f"BROKEN in {len({*safety.failed, *safety.failing.get(MAJORITY, ())})} of"
    print(f"safety runs: {verdict} {safety.runs}", *map(visible, safety.warnings()), sep="\n  ")
    if not (runs := saved.short_runs(safety)):
        print("  This does not prove safety, and your lecturer's seed draws different runs, so try other seeds too.")
        return
    report = saved.save(runs, out, team)
    for run in runs:
        steps = run.steps() or ["No fault is needed."]
        print(f'\n"{run.guarantee}" is violated in the run "{run.scenario.name}":', *steps,
              visible(run.broken.why), sep="\n  ")
        print("If this is your own code, open the run in a notebook:")
        print(f"  {replay_call(folder, run.guarantee, report=report, service_file=service_file)}")
    print("After a fix, the same call replays the same faults. Then run the search again as well.\n")


def _find_run(team: Team, run: str, seed: str | None, report: str | Path | None) -> Scenario:
    if report:
        scenarios = saved.read(locate(report))
        if run == "kill":  # the default, which no report holds
            run = next(iter(scenarios))
        for scenario in list(scenarios.values()):
            scenarios.setdefault(scenario.name, scenario)
    else:
        drawn = () if seed is None else hidden(seed)
        scenarios = {scenario.name: scenario for scenario in (*team.tests, *PUBLISHED, RUSH, *drawn)}
    if run not in scenarios:
        advice = "" if report else '; for a safety run, add its report, as in report="my-project/report.html"'
        raise ProjectError(f"there is no run {run!r}: choose one of {list(scenarios)}{advice}")
    return scenarios[run]


def _tell_verdict(ran: Run, team: Team, broken: dict[str, Broken], diagnosis: list[str]) -> None:
    """Prints what breaks, and the details."""
    if not broken:
        print(f"Undecided: {visible(ran.flood)}." if ran.flood else "All your stated guarantees hold.")
        if ran.scenario.patience:
            print("A change in timing alone can stop these faults from triggering a bug, so search again with "
                  "dslab.search_project.")
        return
    verdict = "\n".join(f'"{name}" is violated. {violation.why}' for name, violation in broken.items())
    conflicts = [describe_conflict(ran, team.brief, name, violation) for name, violation in broken.items()]
    details = [conflict for conflict in dict.fromkeys(conflicts) if conflict] + diagnosis
    print_above_lab(verdict, details)


def watch_project(folder: str | Path | None = None, run: str = "kill", seed: str | int | None = None,
                  service_file: str | Path | None = None, report: str | Path | None = None, *,
                  is_mine: bool = False) -> Lab:
    """Returns a lab that runs your service without a sandbox, and prints which of its guarantees are violated.

    If a guarantee is violated, the output names the code that answered or failed, and the lab opens at that moment on
    the tab *Code*. The lab judges the guarantees again after every fault that you add.

    Args:
        folder: your project's folder. By default, the starter project runs.
        run: the scenario: "kill", "partition", "power", "rush" or one of your tests. With a `seed`, you can also choose
            "hidden 1" to "hidden 8". With a `report`, you can name a guarantee that the report lists as broken, such as
            "fresh reads".
        seed: the number or text from which the hidden runs are generated.
        service_file: the file of your lecturer's own service, such as "auction.py".
        report: the path of your own report, of your lecturer's, or of a file in the folder failing-runs. The lab
            repeats the shortened failing run from that file.
        is_mine: True runs a project of your own that is not stored with your course notebooks.

    Raises:
        DslabError: the project can't be read or run.
    """
    seed = _seed_text(seed)
    folder = _own_project(folder or SKELETON, is_mine)
    team = read_team(folder, briefs=services([service_file] if service_file else []))
    if team.platform != "simulator":
        service = f" --service {path_argument(Path(service_file))}" if service_file else ""
        command = command_line(f"project {path_argument(folder)}{service}")
        raise ProjectError(f"a lab can't run a real cluster: in the course folder, run `{command}`, whose report "
                           "replays the runs")
    scenario = _find_run(team, run, seed, report)
    system = system_of(loaded_here(team), team.brief, scenario)
    with nullcontext() if team.program else captured():  # the lab runs a Node again
        ran = run_system(system, scenario)
    broken = violations(ran, team)
    system = system.replace()  # the diagnosis needs a system without properties
    system.always = properties_of(team, ran)
    if team.program or not broken:
        _tell_verdict(ran, team, broken, [])
    # The last thing that happens before the first violation, such as a server that sends the false answer.
    first_us = round(1000 * min([one.ms for one in broken.values()], default=0))
    start = max((event.time_us for event in ran.trace.events if event.time_us < first_us), default=0) / 1000
    if getattr(system.classes[system.servers[0]], "real_time", False):
        print("This run was in real time, so it can't be repeated. Crashes kept all files, and no clock was changed.")
        return Lab.recorded(ran.trace, system=system, start=start)
    open_lab = partial(Lab, system, seed=scenario.seed, schedule=scenario.schedule(system.nodes),
                       until=scenario.end, start=start)
    if team.program or not broken:
        return open_lab()
    from dslab.project.diagnosis import diagnose  # only a failed run needs the debugger

    lines, hint = diagnose(ran, broken, team.brief)
    _tell_verdict(ran, team, broken, lines)
    with captured():  # the lines at the failure are shown above
        lab = open_lab()
    if hint:
        with suppress(Exception):  # the lab is of use without it
            lab._show_hint(" ".join(hint.observations), hint.places)
    return lab
