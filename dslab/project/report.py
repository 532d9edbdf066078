"""A judged project as the result of a hand-in, from which the grader's reports are made."""

from __future__ import annotations

import tomllib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import takewhile

from dslab.common.places import PACKAGE
from dslab.grading.reading.regions import fingerprint
from dslab.grading.scoring.points import plain, unreadable
from dslab.marks.assignment import Assignment, Cell, number, total
from dslab.marks.results import DESIGN, Check, Entry, Result, flag, result_for
from dslab.project import inheritance, judge
from dslab.project.conflicts import describe_conflict, offending_key
from dslab.project.guarantees import AVAILABLE, MAJORITY, Broken
from dslab.project.guarantees import GUARANTEES as GUARANTEES
from dslab.project.judged import Judged as Judged
from dslab.project.judged import count_runs, flood_in, points_by_safety
from dslab.project.judged import failures as failures
from dslab.project.points import AUTOMATIC, FOR_GUARANTEES, FOR_MEASURES, GOALS, MARKING
from dslab.project.runs import Run
from dslab.project.safety_report import describe_failure, describe_search, describe_warnings
from dslab.widgets import Lab

MEASURES = {  # group, title, how a value is written
    "available": ("Availability", "Half-seconds with an answer", "{:.0%}"),
    "recovery": ("Availability", "Time to recover", "{:.0f} ms"),
    "throughput": ("Speed", "Operations a second", "{:.0f}"), "p99_calm": ("Speed", "p99 without faults", "{:.0f} ms"),
    "p99_faults": ("Speed", "p99 with faults", "{:.0f} ms"), "messages": ("Cost", "Messages per operation", "{:.1f}"),
    "size": ("Cost", "Bytes per operation", "{:.0f}"), "writes": ("Cost", "Disk writes per operation", "{:.1f}"),
}
RUBRIC = {"needs": ("Needs and faults", 4), "protocol": ("The protocol, and why it is right", 8),
          "alternatives": ("Designs that were rejected", 4), "failures": ("Three failures, step by step", 8),
          "failing run": ("A failing run, explained", 10),
          "measurements": ("Honest measurements", 4), "operation": ("Running the service", 4),
          "defence": ("The defence", 8)}
NAME = "design-project"
_SEE_THE_BRIEF = "The notebook 08-design-project explains how the points are calculated."
Cells = Mapping[str, Cell]


def _cell(name: str, group: str, title: str, points: float, guide: str = "") -> Cell:
    return Cell(name.replace(" ", "-").replace("_", "-"), "check", "", group, title, number(points), guide=guide)


@cache
def _cells() -> Cells:
    """The rows of a report, by the name of a guarantee, a figure or a row of the rubric."""
    cells = {name: _cell(name, "Guarantees", title, FOR_GUARANTEES[name]) for name, title in GUARANTEES.items()}
    cells |= {name: _cell(name, group, title, FOR_MEASURES[name]) for name, (group, title, _) in MEASURES.items()}
    levels = tomllib.loads((PACKAGE / "project/levels.toml").read_text("utf-8"))
    return cells | {name: _cell(name, "The written half", *row, levels[name]) for name, row in RUBRIC.items()}


def project_assignment() -> Assignment:
    """The project as the grader's reports know it."""
    cells = tuple(_cells().values())
    return Assignment(NAME, cells, {}, {}, total(one.points for one in cells), ())


def _check(cell: Cell, points: float, passed: bool, message: str) -> Check:
    return {"id": cell.id, "exercise": cell.exercise, "title": cell.title, "status": "passed" if passed else "wrong",
            "points": number(points), "max_points": cell.points, "hidden": False, "message": plain(message)}


def _is_replayed(judged: Judged, name: str) -> bool:
    """Whether the report shows a safety run for a guarantee. For "majority", it prefers a measured run."""
    return name in judged.replays and not (name == MAJORITY and name in judged.trial.failures)


def _story(judged: Judged, name: str) -> str:
    if judged.safety and (_is_replayed(judged, name) or name not in judged.trial.failures):
        return describe_failure(judged, judged.safety, name)
    failure, runs = judged.trial.failures[name], len(judged.trial.broken) - 1
    scenario = failure.run.scenario
    faults = "; ".join(map(str, scenario.faults)) or "nothing fails"
    clocks = " Clocks jump, too." * bool(scenario.more)
    often = f"It was violated in {failure.times} of {runs} runs with faults. " * bool(failure.times)
    conflict = describe_conflict(failure.run, judged.team.brief, name, failure.broken)
    return f'{often}In the run "{scenario.name}": {faults}.{clocks}\n\n{failure.broken.why}\n\n{conflict}'


def _guarantees(judged: Judged, cells: Cells) -> Iterator[Check]:
    stated = judged.team.stated
    broken = set(failures(judged))
    for name in GUARANTEES:
        if name in broken:
            yield _check(cells[name], 0, False, _story(judged, name))
        elif name not in stated:
            yield _check(cells[name], 0, False, "You have not stated this guarantee.") | {"status": "not stated"}
        elif name != "no errors" and broken & {"no errors", "true answers"}:
            yield _check(cells[name], 0, False, "A run is judged only up to an error or a false answer.") | {
                "status": "not judged"}
        elif name == "nothing lost" and (flood := flood_in(judged)):
            yield _check(cells[name], 0, False, f"A run had too many events. {flood}") | {"status": "not judged"}
        else:
            said = "" if name == AVAILABLE[0] else _why_nothing(judged)
            if tests := [test for test, warned in judged.warnings.items() if name in warned]:
                said += f' It held in the runs that count, but your own test "{tests[0]}" violates it.'
            points = 0 if judge.blocks(judged.trial) else cells[name].points
            yield _check(cells[name], points, True, said)


def _why_nothing(judged: Judged) -> str:
    if why := judge.why_it_blocks(judged.trial):
        return f"This earns no points, because the service {why.removeprefix('it ')}."
    if failures(judged) or flood_in(judged):
        return "These points count only if every stated guarantee holds."
    return ""


def _measures(judged: Judged, cells: Cells) -> Iterator[Check]:
    for name, points in judge.measure_points(judged.trial, judged.reference, judged.team.stated).items():
        written, usual = MEASURES[name][2].format, getattr(judged.reference, name)
        said = f"Yours: {written(getattr(judged.trial.measures, name))}. The reference design: {written(usual)}. "
        if name in GOALS:
            said += f"The goal: {written(usual * GOALS[name] if name == 'throughput' else usual / GOALS[name])}. "
        yield _check(cells[name], points, True, said + _why_nothing(judged)) | (
            {"status": "not judged"} if judge.blocks(judged.trial) else {})


def _how_it_is_marked(judged: Judged) -> Iterator[str]:
    yield _SEE_THE_BRIEF
    weight = judge.weight(judged.team.stated)
    if weight < 1 and not judge.blocks(judged.trial):
        yield f"Without fresh reads, you earn only {weight:.0%} of your points for speed and cost."


def _first_stop(judged: Judged) -> str:
    """Names the first request that was never answered, and its run."""
    stops = [(run, broken[MAJORITY]) for run, broken in judged.trial.broken.items() if MAJORITY in broken]
    if judged.safety and (failing := judged.safety.shortest.get(MAJORITY)):
        stops.append((failing.scenario.name, failing.broken))
    return next((f'In the run "{run}": {stop.why}' for run, stop in stops if stop.customer), "")


def findings(judged: Judged) -> list[str]:
    """What a person should know at once, a sentence each."""
    why = judge.why_it_blocks(judged.trial)
    said = [f"The service blocks: {why}."] if why else []
    if judged.team.brief.for_examples:
        said.insert(0, f'"{judged.team.brief.name}" is reserved for the worked examples, which solve it. Teams may not '
                       "choose it, so the lecturer decides whether these points count.")
    said += [f'The form states "{name}", but that guarantee does not hold.' for name in failures(judged)]
    if stop := _first_stop(judged):
        said.append(plain(stop))
    said.append(describe_search(judged))
    said += map(plain, describe_warnings(judged))
    if judged.inherited:
        said.append(plain(inheritance.describe(judged.inherited)))
    if judged.tuned and not (judged.safety and judged.safety.failing):  # the published search was not tried
        said.append("The service survives the published faults, but not others of the same kinds.")
    return said


def urgent(entry: Entry) -> list[str]:
    """Those findings of a result that come before the sentences meant only for its team."""
    return list(takewhile(lambda one: one != _SEE_THE_BRIEF, entry.get("findings", ())))


def _page(run: Run, broken: Broken) -> str:
    _, requests = offending_key(run.trace, broken)
    start = requests[-1]["invoked_us"] / 1000 if requests else max(0, min(broken.ms, run.scenario.end) - 300)
    return Lab.recorded(run.trace, system=run.system, start=start).export_html()


def _pages(judged: Judged, cells: Cells) -> Iterator[tuple[str, str]]:
    for name in failures(judged):
        if judged.safety and _is_replayed(judged, name):
            yield cells[name].id, _page(judged.replays[name], judged.safety.shortest[name].broken)
        elif failure := judged.trial.failures.get(name):
            yield cells[name].id, _page(failure.run, failure.broken)


def _automatic_points(judged: Judged, earned: float) -> tuple[float, list[str]]:
    """The points that count, and a note if they are not those of the rows."""
    points, rule = points_by_safety(judged, earned)
    note = f"The score is {points:g} points instead of the {earned} in the report's rows. {rule}"
    return number(points), [note] if rule else []


def _by_hand(rows: Iterable[str], design: str, cells: Cells) -> list[Check]:
    version = "v" + fingerprint(design)[:8]
    return [_check(cells[row], 0, False, "marked by hand") | {"status": "not run", "version": version} for row in rows]


def not_judged(name: str, problem: str, design: str) -> Result:
    """The result of a project whose code can't be judged; its written half can still be marked."""
    result = unreadable(project_assignment(), name, plain(problem).rstrip("."))
    result["json"]["checks"][-len(RUBRIC):] = _by_hand(RUBRIC, design, _cells())
    result["json"]["marking"] = MARKING
    return result | {"answers": {DESIGN: design}}


def result_of(name: str, judged: Judged, written: Sequence[str] = tuple(RUBRIC)) -> Result:
    """The result, with a page that plays each failing run.

    Args:
        written: the rows of the rubric that a person will mark.
    """
    cells = _cells()
    checks = [*_guarantees(judged, cells), *_measures(judged, cells)]
    earned = total(check["points"] for check in checks)
    points, why = _automatic_points(judged, earned)
    checks += _by_hand(written, judged.team.design, cells)
    notes = [*why, *findings(judged), *judged.team.notes]
    notes += _how_it_is_marked(judged)
    data: Entry = {
        "name": name, "points": points, "max_points": AUTOMATIC + sum(cells[row].points for row in written),
        "checks": checks, "flags": [], "marking": MARKING, "findings": notes, "service": judged.team.brief.name,
        "platform": judged.team.platform, "stated": list(judged.team.stated), "show_name": judged.team.show_name,
        "measures": {key: round(value, 3) for key, value in judged.trial.measures._asdict().items()}}
    data["run_counts"] = count_runs(judged)._asdict()
    if warnings := [plain(warning) for warning in describe_warnings(judged)]:
        data["warnings"] = warnings
    if any(name.startswith("dslab.project.") for name in judged.inherited):  # a reference design
        data["flags"].append(flag("inherited-design", plain(inheritance.describe(judged.inherited))))
    return result_for(data) | {"runs": dict(_pages(judged, cells)), "answers": {DESIGN: judged.team.design}}
