"""`python -m dslab project`: starts a project, says what breaks it, or judges those of a class."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence
from pathlib import Path

from dslab.common.arguments import Parser
from dslab.common.disk_space import why_no_room
from dslab.common.outputs import OutputError, check_file, marked, write_file
from dslab.lessons.any_language.starting import LANGUAGES
from dslab.live.keeper import ServiceError
from dslab.marks.front_page import front_page_in
from dslab.marks.report_pages import student_page
from dslab.marks.reports_folder import reports_folder
from dslab.marks.results import Entry
from dslab.marks.text import points_text, visible
from dslab.project.briefs import BRIEFS
from dslab.project.classroom import judge_class
from dslab.project.conflicts import describe_lost_files
from dslab.project.dossier import notes_on_documents
from dslab.project.examiner import Examiner
from dslab.project.faults import PUBLISHED, RUSH, Scenario, hidden
from dslab.project.files import Place, collect_teams
from dslab.project.guarantees import broken_in
from dslab.project.hosting import diagnosis_of, loaded_here
from dslab.project.judge import is_sound
from dslab.project.judged import flood_in
from dslab.project.location import locate, locate_project, place_for_project, refuse_foreign
from dslab.project.points import AUTOMATIC
from dslab.project.real.processes import as_processes
from dslab.project.replay_call import replay_call
from dslab.project.report import NAME, Judged, failures, result_of, urgent
from dslab.project.safety import saved
from dslab.project.safety.search import SAFETY_RUNS
from dslab.project.service_file import ServiceFileError, services
from dslab.project.start import new_project, search_team, tell_failing_runs
from dslab.project.team import ProjectError, Team, read_team
from dslab.sandbox import confinement
from dslab.sandbox.remedies import NO_ISOLATION, USE_LINUX
from dslab.sandbox.toolchains import why_exposed
from dslab.services.confined import MachineError
from dslab.sim import DslabError

REPEATS = 5  # of each published run as processes
LONGEST_DIAGNOSIS = 6_000  # characters
_IS_A_REPORT = marked(f"<title>{NAME}: ".encode(), b"Content-Security-Policy")


def _parser() -> Parser:
    parser = Parser(prog="python -m dslab project",
                    description="Run the service that a team has built for the design project, inject faults, and "
                                "report which of the team's stated guarantees are violated.",
                    epilog="Judging starts one process per core, provided that 500 MB of memory is free for each. To "
                           "leave some cores free, start the command with taskset.")
    parser.add_argument("folder", type=Path, metavar="FOLDER", help="one team's project, or all projects with --teams")
    what = parser.add_mutually_exclusive_group()
    what.add_argument("--new", metavar="SERVICE", help="create a skeleton for a service: `tickets`, `stock`, `list`, "
                                                       "or one given with --service")
    what.add_argument("--processes", action="store_true", help="run your own code with real TCP and disks, unsandboxed")
    what.add_argument("--search", action="store_true", help="quickly find one failing safety run, without a sandbox")
    what.add_argument("--figures", action="store_true", help="measure performance, and skip the search and the report")
    what.add_argument("--teams", action="store_true", help="judge each folder or zip in FOLDER; needs --seed and --out")
    parser.add_argument("--raft", type=Path, metavar="NOTEBOOK",
                        help="with --new: base the project on your own Raft from this notebook (build-raft.ipynb)")
    parser.add_argument("--service", type=Path, action="append", default=[], metavar="FILE",
                        help="the lecturer's own service; its code runs without a sandbox")
    parser.add_argument("--seed", metavar="S", help="draw new faults instead of the published ones")
    parser.add_argument("--language", choices=list(LANGUAGES), help="with --new: write the server as a program")
    parser.add_argument("--out", type=Path, metavar="FOLDER", help="where to put reports (default: the project folder)")
    parser.add_argument("--names", action="store_true",
                        help="with --teams: show in class.html the names of the teams that have agreed to it")
    parser.add_argument("--allow-reduced", action="store_true", help="run projects even without full isolation")
    return parser


def _isolation() -> str:
    """"full", "reduced: …", or "" where there is no sandbox at all."""
    if sys.platform != "linux":
        return ""
    return confinement.isolation([layer.name for layer in confinement.probe() if layer.works])


def _refuse_foreign(options: argparse.Namespace) -> None:
    """Raises ProjectError unless the project is the user's own, because it is about to run without a sandbox."""
    if not options.allow_reduced:
        refuse_foreign(options.folder, "--allow-reduced")


def _report(folder: Path) -> Path:
    """report.html, unless a team has written one of its own."""
    folder.mkdir(parents=True, exist_ok=True)
    try:
        check_file(path := folder / "report.html", ours=_IS_A_REPORT)
    except OutputError:
        check_file(path := folder / "dslab-report.html", ours=_IS_A_REPORT)
    return path


def _service_file(options: argparse.Namespace, service: str) -> Path | None:
    return next((file for file in options.service if file.stem == service), None)


def _explain(team: Team, scenario: Scenario, options: argparse.Namespace, sandbox: bool) -> None:
    """Prints what the code did in a failed run, and the call that opens it. Neither enters the report."""
    if team.program or team.platform != "simulator":
        return
    if text := diagnosis_of(team, scenario, sandbox):
        print(f'\nIn the run "{scenario.name}":', visible(text, LONGEST_DIAGNOSIS, keep="\n"), sep="\n")
    call = replay_call(options.folder, scenario.name, seed=options.seed,
                       service_file=_service_file(options, team.brief.name))
    print(f"If this is your own code, step through it line by line in a notebook:\n  {call}\n")


def _tell_measured_runs(judged: Judged, options: argparse.Namespace, sandbox: bool) -> None:
    team = judged.team
    for run, broken in judged.trial.broken.items():
        stated = {name: one for name, one in broken.items() if name in team.stated}
        print(f"{run}: {'BROKEN' if stated else 'survived'}")
        print("".join(f'  "{name}": {visible(one.why)}\n' for name, one in stated.items()), end="")
    for scenario in (*(PUBLISHED if options.seed is None else hidden(options.seed)), RUSH):
        if judged.trial.broken.get(scenario.name, {}).keys() & set(team.stated):
            _explain(team, scenario, options, sandbox)
            break
    for failure in judged.trial.failures.values():
        if lost := describe_lost_files(failure.run, failure.broken):
            print(f'In the run "{failure.run.scenario.name}", {lost}')
            break
    if options.figures or is_sound(judged.trial):  # figures would distract from a broken service
        _tell_figures(judged)
    sys.stdout.flush()


def _tell_figures(judged: Judged) -> None:
    for check in result_of("", judged, written=())["json"]["checks"]:
        if check["exercise"] != "Guarantees":
            print(f"{check['title']}. {check['message']}")
    print(*map(visible, judged.trial.hotspots), sep="\n")


def _own(options: argparse.Namespace) -> int:
    team, isolation = read_team(options.folder, services(options.service)), _isolation()
    if not (sandbox := isolation == "full" if team.program else bool(isolation)):
        _refuse_foreign(options)
    elif isolation != "full":
        print("This machine has no full sandbox, so run only your own code.", file=sys.stderr)
    path = _report(options.out or options.folder)
    with Examiner(options.seed, sandbox=sandbox) as examiner:
        judged = examiner.measure(team)
        _tell_measured_runs(judged, options, sandbox=bool(isolation))  # to be read while the search goes on
        if options.figures:
            if failures(judged):
                print("The runs marked BROKEN violate a guarantee that you state, so fix them before you tune.")
            print("The search for failing runs was skipped. Run the command without --figures to get your points and a "
                  "report.")
            return int(bool(failures(judged)))
        if search := examiner.begin_search(team):  # only now, so that it does not delay the figures
            print(f"Scoring takes up to {SAFETY_RUNS} safety runs. While you work, pass "
                  "--figures to stop here, or --search to find a failing run sooner.", file=sys.stderr)
        judged = examiner.with_warnings(judged)
        if search:
            judged = examiner.with_safety(judged, search)
    short = saved.short_runs(judged.safety)
    service_file = _service_file(options, team.brief.name)
    if judged.safety:
        tell_failing_runs(judged.safety, options.folder, path.parent, service_file, team)
    result = result_of(options.folder.resolve().name, judged, written=())
    print(*map(visible, result["json"]["findings"]), sep="\n")
    saved.attach(short, result, options.folder, path, service_file)
    write_file(path, student_page(NAME, result), ours=_IS_A_REPORT)
    for note in notes_on_documents(Place(options.folder, follow=True)):
        print(visible(note))
    print(f"{points_text(result['json']['points'])} of {AUTOMATIC} points under these faults. The report is {path}")
    return int(bool(failures(judged) or flood_in(judged)))


def _as_processes(options: argparse.Namespace) -> int:
    team = read_team(options.folder, services(options.service))
    if team.platform != "simulator":
        raise ProjectError(f"a service on {team.platform} always runs in real time; leave out --processes")
    if team.program:
        raise ProjectError("a program runs only in the simulator; leave out --processes")
    _refuse_foreign(options)
    server, failed = loaded_here(team), False
    for scenario in PUBLISHED:
        runs = [broken_in(as_processes(server, team.brief, scenario), team.brief) for _ in range(REPEATS)]
        broken = {name: ones for name in team.stated if (ones := [run[name] for run in runs if name in run])}
        print(f"{scenario.name}: {'BROKEN' if broken else f'survived {REPEATS} of {REPEATS} runs'}", flush=True)
        for name, ones in broken.items():
            print(f'  "{name}" was violated in {len(ones)} of {REPEATS} runs: {visible(ones[0].why)}')
        failed |= bool(broken)
    return int(failed)


def _class(options: argparse.Namespace) -> int:
    if not options.seed or not options.out:
        raise ProjectError("--teams needs --out FOLDER and --seed S; choose the seed after the teams have handed in")
    if not (isolation := _isolation()):
        raise ProjectError(f"projects cannot be isolated here: {NO_ISOLATION}. Judging a class requires Linux, even "
                           f"with --allow-reduced: {USE_LINUX}")
    working = [layer.name for layer in confinement.probe() if layer.works]
    if why := confinement.why_too_reduced(working) or why_exposed([options.folder, options.out]):
        raise ProjectError(why)
    if isolation != "full" and not options.allow_reduced:
        raise ProjectError(f"isolation is reduced: {confinement.why_reduced(confinement.probe())}. Alternatively, pass "
                           "--allow-reduced")
    teams, doubts = collect_teams(options.folder, options.out, options.service)
    if not teams:
        raise ProjectError("no projects found: put each team's project in its own folder or zip file")
    for doubt in doubts:
        print(doubt.detail, file=sys.stderr)
    for file in options.service:
        if any(file.resolve().is_relative_to(one.path.resolve()) for one in teams.values()):
            raise ProjectError(f"{file} belongs to a team and would run without a sandbox; pass your own copy")
    briefs, copied = services(options.service), list[str]()

    def say(one: Entry) -> None:
        if one.get("service") in BRIEFS and BRIEFS[one["service"]].for_examples:
            copied.append(one["name"])
        points = f"{points_text(one['points'])} of {AUTOMATIC} automatic points"
        first = f"not judged: {visible(one['problem'])}" if "problem" in one else points
        print(f"{one['name']}: {first}", *map(visible, urgent(one)), sep="\n  ", flush=True)

    inputs = [options.folder, *(one.path for one in teams.values())]
    with (reports_folder(options.out, NAME, inputs=inputs) as out,
          Examiner(options.seed, sandbox=True, quiet=True) as examiner):
        unmarked = judge_class(teams, examiner, options.seed, out, isolation, options.names, say, briefs)
    print(f"reports: {front_page_in(options.out)}; for the class: {options.out / 'class.html'}")
    if copied:
        print(f"Decide before you publish: {', '.join(copied)} chose a service that the worked examples already "
              "implement. Do you want to allow this?",
              file=sys.stderr)
    if unmarked:
        print(f"Fix the problem on this machine, then rerun the command to judge {', '.join(unmarked)}.",
              file=sys.stderr)
    return int(bool(unmarked))


def main(argv: Sequence[str]) -> int:
    """Returns 0; 1 if a stated guarantee of one's own project breaks, or a cluster fails; 2 if it can't begin."""
    options = _parser().parse_args(argv)
    try:
        if (options.raft and not options.new) or (options.names and not options.teams):
            raise ProjectError("--raft needs --new, and --names needs --teams")
        if options.language and not options.new:
            raise ProjectError("--language needs --new")
        if options.figures and options.out:
            raise ProjectError("--figures does not write a report; leave out --out")
        if options.teams:
            return _class(options)
        options.service = list(map(locate, options.service))
        if options.new:
            raft, file = options.raft and locate(options.raft), _service_file(options, options.new)
            new_project(place_for_project(options.folder), options.new, raft, options.language, service_file=file)
            return 0
        options.folder = locate_project(options.folder)
        if options.search:
            team = read_team(options.folder, services(options.service))
            _refuse_foreign(options)
            return int(not search_team(team, options.folder, options.seed, _service_file(options, team.brief.name)))
        return _as_processes(options) if options.processes else _own(options)
    except ServiceFileError as error:
        print(visible(str(error)), file=sys.stderr)
    except (DslabError, MachineError, ServiceError) as error:
        print(f"{options.folder}: {visible(str(error))}", file=sys.stderr)
    except OutputError as error:
        print(error, file=sys.stderr)
    except BrokenPipeError:  # the reader of the output has gone, which the caller expects
        raise
    except OSError as error:
        place = error.filename or options.folder
        print(why_no_room(error, place) or f"{place}: {error.strerror}; choose another folder", file=sys.stderr)
    return 2
