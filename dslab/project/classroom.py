"""Judges the projects of a class, and writes the reports and the page that the class may see."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Mapping, Sequence
from contextlib import closing, suppress
from pathlib import Path, PurePosixPath
from typing import Any
from urllib.parse import unquote

from dslab.common.disk_space import why_no_room, why_no_scratch
from dslab.common.limits import ANSWER_SKETCH_BYTES
from dslab.common.outputs import Output, OutputError
from dslab.grading.reading.submission_metadata import described
from dslab.grading.scoring.newer_python import hold_project
from dslab.live.keeper import ServiceError
from dslab.marks.file_names import file_names
from dslab.marks.journal import FOLDER, Journal, keep_result, kept_result, kept_results
from dslab.marks.marking.sketches import Sketches, add_sketches
from dslab.marks.report_pages import table_page
from dslab.marks.reports import check_reports, earlier_hand_ins, write_reports
from dslab.marks.results import DESIGN, MACHINE, Entry, Result
from dslab.marks.text import points_text
from dslab.project.bounds import bounded
from dslab.project.briefs import BRIEFS, Brief
from dslab.project.dossier import dossier_of, notes_on_documents
from dslab.project.examiner import Examiner
from dslab.project.files import Place, notes_on_zips, project_in
from dslab.project.points import AUTOMATIC, OLDER_MARKINGS
from dslab.project.report import MEASURES, not_judged, project_assignment, result_of
from dslab.project.safety import saved
from dslab.project.safety_report import safety_csv
from dslab.project.team import ProjectError, Team, design_of, read_team
from dslab.services.confined import MachineError
from dslab.sim import DslabError


def _stop_without_room(error: Exception | None = None) -> None:
    """Raises OutputError if a disk has filled up while a team was judged, which must not cost that team points."""
    why = why_no_room(error) if isinstance(error, OSError) else ""
    if why := why or why_no_scratch():
        raise OutputError(why)


def _python_files(team: Team) -> dict[str, str]:
    if team.program:
        files = team.program.files
        return {path: files[path].decode("utf-8-sig", "replace") for path in files if path.endswith(".py")}
    return saved.code_of(team)


def _earlier_entries(reports: Path) -> Sequence[Mapping[str, Any]]:
    """Returns the results in a folder of reports. A run that was interrupted has left them only in its journal."""
    return earlier_hand_ins(reports) or [result["json"] for result in kept_results(reports / FOLDER)]


def _refuse_older_marking(reports: Path) -> None:
    """Raises OutputError if judging would replace points that these rules cannot reproduce."""
    markings = [entry.get("marking", 1) for entry in _earlier_entries(reports)]  # the first reports recorded none
    if markings and (marking := max(markings)) in OLDER_MARKINGS:
        raise OutputError(f"{reports} contains points from marking {marking}, which no longer exists, so nothing was "
                          "judged. To judge all teams by today's rules, pass another folder with --out. To keep "
                          f"marking {marking}, use edition 2027.5")


def _key(name: str, team: Team, journal: Journal) -> str:
    return journal.key(name, ascii((team.brief.name, team.brief.version, *team[1:])).encode())


def _with_sketches(result: Result, place: Place) -> Result:
    """Adds the pictures of design.md: those in its text, and the files that it names in the project's folder."""
    def read(address: str) -> bytes:
        try:
            file = project_in(place)
            for name in PurePosixPath(unquote(address)).parts:
                file = file.inside[name]
            return file.read(ANSWER_SKETCH_BYTES + 1) if file.is_file else b""
        except (ProjectError, OSError):
            raise LookupError(address) from None

    sketches = Sketches()
    add_sketches(result, DESIGN, sketches.take(result["answers"].get(DESIGN, ""), read), sketches.found)
    return result


def _result(name: str, file: str, place: Place, examiner: Examiner, seed: str, journal: Journal,
            briefs: Mapping[str, Brief]) -> Result:
    """What the journal has of these very files, or else a new result. Whatever goes wrong is this team's problem."""
    design, notes, code = "", list[str](), dict[str, str]()
    try:
        with bounded():
            design, _ = design_of(folder := project_in(place))
            notes += notes_on_zips(place, folder)
            team = read_team(folder, briefs)
            team, code = team._replace(notes=(*team.notes, *notes)), _python_files(team)
            if finished := journal.find(file, key := _key(name, team, journal)):
                return finished.result
            result = result_of(name, judged := examiner.judge(team))
            service_file = None if team.brief.name in BRIEFS else f"{team.brief.name}.py"
            saved.attach(saved.short_runs(judged.safety), result, "my-project", "report.html", service_file)
            if failure := judged.trial.failures.get("no errors"):
                hold_project(result["json"], code, failure.run.error)
            elif replay := judged.replays.get("no errors"):
                hold_project(result["json"], code, replay.error)
    except (MachineError, ServiceError) as error:
        return not_judged(name, f"{MACHINE}: {error}", design) | {"machine": True}
    except Exception as error:
        _stop_without_room(error)
        why = str(error) if isinstance(error, DslabError) else f"judging stopped with {type(error).__name__}: {error}"
        result = not_judged(name, ". ".join([why, *notes]), design)
        hold_project(result["json"], code, why)
        return result
    _stop_without_room()
    if "problem" in result["json"]:
        return result
    alias = "team " + hashlib.sha256(ascii((seed, name)).encode()).hexdigest()[:6]
    result["json"]["alias"] = alias
    result["json"]["findings"].append(f"On the class page, this project appears as {alias}.")
    return journal.keep(file, key, result, 0).result


def judge_class(teams: Mapping[str, Place], examiner: Examiner, seed: str, out: Output, isolation: str, names: bool,
                on_judged: Callable[[Entry], object], briefs: Mapping[str, Brief] = BRIEFS) -> list[str]:
    """Writes the reports of any assignment, and class.html. A team that is finished and unchanged is not judged again.

    Args:
        names: class.html names those teams whose form allows it.

    Returns:
        The teams that have no points because their cluster is not installed, or has failed.

    Raises:
        OutputError: a file can't be written, or the folder has points from an older marking.
    """
    _refuse_older_marking(out.path)
    files, unmarked, dossiers = file_names(sorted(teams), out.path), [], {}
    assignment = project_assignment()
    hand_ins: list[Entry] = []
    about = described([place.found(name) for name, place in teams.items()])
    check_reports(out, teams, "class.html", "safety.csv", f"{FOLDER}/{{}}.json")
    with closing(Journal(out, assignment, (seed, isolation))) as journal:
        for name, place in teams.items():  # so no processor waits for a report
            with suppress(Exception), bounded():  # `_result` says why
                team = read_team(folder := project_in(place), briefs)
                team = team._replace(notes=(*team.notes, *notes_on_zips(place, folder)))
                if not journal.find(files[name], _key(name, team, journal)):
                    examiner.begin_search(team)
        for name, place in teams.items():
            result = _result(name, files[name], place, examiner, seed, journal, briefs)
            if "problem" in result["json"]:
                keep_result(out, files[name], result)
            unmarked += [name] * ("machine" in result)
            hand_ins.append({**_with_sketches(result, place)["json"], **about[name]})
            dossiers[name] = dossier_of(place, entry := result["json"], briefs)
            hand_ins[-1]["content"] = hashlib.sha256(ascii(dossiers[name]["files"]).encode()).hexdigest()[:16]
            findings = () if "problem" in entry else entry.get("findings", ())  # they may state a score
            on_judged(entry | {"findings": [*notes_on_documents(place), *findings]})

    def with_its_runs(one: Entry) -> Result:
        if (kept := kept_result(out.path / FOLDER, files[one["name"]], one["name"])) is None:
            raise OutputError(f"{out.path / FOLDER}: the result for {one['name']} is missing; run the command again")
        return _with_sketches(kept, teams[one["name"]]) | {"json": one, "dossier": dossiers[one["name"]]}

    write_reports(assignment, map(with_its_runs, hand_ins), out, isolation=isolation, hand_ins=hand_ins)
    out.write("class.html", class_page([one for one in hand_ins if "problem" not in one], names))
    out.write("safety.csv", safety_csv(hand_ins))
    return unmarked


def class_page(teams: Sequence[Entry], names: bool) -> str:
    """Scores and figures, the best first. It has no mark for the written half, and no link to a team's page."""
    head = ["Team", "Points", "Service", "Stated", *(title for _, title, _ in MEASURES.values())]
    rows = [[one["name"] if names and one["show_name"] else one["alias"], points_text(one["points"]),
             f"{one['service']}, {one['platform']}", ", ".join(one["stated"][3:]),
             *(form.format(one["measures"][name]) for name, (_, _, form) in MEASURES.items())]
            for one in sorted(teams, key=lambda one: (-one["points"], one["alias"]))]
    return table_page("The design project", f"Points are for the automatically marked half, out of {AUTOMATIC}. "
                      "Figures from different services or platforms cannot be compared.", head, rows)
