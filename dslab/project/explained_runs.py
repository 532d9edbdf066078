"""Replays the failing runs that a team hands in. Its code runs only in the sandbox, and the pages are our own."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from difflib import unified_diff
from typing import NamedTuple

from dslab.common.limits import EXPLAINED_RUNS, MB, SAVED_RUN_BYTES, SAVED_RUN_FILES
from dslab.marks.results import Replay
from dslab.marks.text import LONGEST_PAGE, some, visible
from dslab.project.faults import PATIENCE_MS, PUBLISHED, RUSH, Scenario
from dslab.project.files import Place, ProjectError
from dslab.project.guarantees import broken_in
from dslab.project.own_tests import VERBS
from dslab.project.report import _page
from dslab.project.safety import saved
from dslab.project.safety.host import Host
from dslab.project.safety.search import FailingRun
from dslab.project.team import Team
from dslab.sim import Node

_SAVED_FILE = re.compile(r"(failing.?run.*|\b[0-9a-f]{8})\.json$", re.IGNORECASE)
_SECTION = re.compile(r"^(#+) [^\n]{0,20}failing run(.*?)(?=^\1 |\Z)", re.IGNORECASE | re.MULTILINE | re.DOTALL)
_VERBS = (*VERBS, "delay_next")  # faults are applied outside the sandbox, so only those of tests and the search pass
_LATEST_MS = 60_000  # far later than any fault of the search


class _Candidate(NamedTuple):
    title: str
    scenario: Scenario
    guarantee: str = ""
    version: Team | None = None  # the project with the code that was saved with the run


def _difference(before: Team, after: Team) -> str:
    old, new = saved.code_of(before), saved.code_of(after)
    lines: list[str] = []
    for path in sorted(old.keys() | new.keys()):
        failing, handed_in = (code.get(path, "").splitlines() for code in (old, new))
        lines += unified_diff(failing, handed_in, f"{path} (failing)", f"{path} (handed in)", lineterm="")
    return "\n".join(lines) or "The saved code is the same as the handed-in code."


def _replay(candidate: _Candidate, team: Team) -> Replay:
    title, scenario, guarantee, version = candidate
    if team.platform != "simulator":
        raise ProjectError("runs on a real cluster cannot be repeated")
    if scenario.calm > _LATEST_MS or scenario.patience not in (0, *PATIENCE_MS):
        raise ProjectError("it is longer than any run that the search saves")
    if any(action["do"] not in _VERBS or action.get("disk") is False for action in scenario.more):
        raise ProjectError("it contains a fault that the search never injects")
    code = "the code saved with it" if version else "the handed-in code"
    with Host(version or team, sandbox=True) as host:
        run = host.run(Node, team.brief, scenario)
        broken = broken_in(run, team.brief)
        # The repair may have been to state less, so the saved guarantee counts even if the form now lacks it.
        name = next((name for name in (guarantee, *team.stated) if name in broken), None)
        if name is None:
            advice = "" if version else " No earlier code was saved with it, so rely on the lines that the team quotes."
            return Replay(
                title=visible(title), text=f"This run does not violate any stated guarantee in {code}.{advice}"
            )
        failing = FailingRun(0, name, run.scenario, broken[name])
        if scenario.patience > failing.to_play().patience:
            run = host.run(Node, team.brief, failing.to_play())
    lines = [
        f'This run violates "{name}" in {code}. {failing.broken.why}',
        *map(str, scenario.faults),
        *failing.steps(),
    ]
    difference = visible(_difference(version, team), LONGEST_PAGE) if version else ""
    return Replay(title=visible(title), text=visible("\n".join(lines)), diff=difference, page=_page(run, broken[name]))


def replay_explained(team: Team, files: Mapping[str, Place]) -> Iterator[Replay]:
    """Replays the saved runs, tests and published runs that design.md names. If it names no file, any file will do."""
    section = " ".join(text for _, text in _SECTION.findall(team.design))
    paths = [path for path in files if _SAVED_FILE.search(path[-200:])]
    named = [path for path in paths if re.search(rf"\b{re.escape(files[path].name[:-5])}\b", team.design)]
    paths, candidates = named or paths, list[_Candidate]()
    for path in paths[:SAVED_RUN_FILES]:
        try:
            scenarios, version = saved.read_handed_in(files[path].read(SAVED_RUN_BYTES), team)
            candidates += [_Candidate(f"{path}: {name}", run, name, version) for name, run in scenarios.items()]
        except Exception:  # the file can hold anything
            text = f"This file is damaged, does not contain a saved run, or is larger than {SAVED_RUN_BYTES // MB} MB."
            yield Replay(title=visible(path), text=text)
    candidates.sort(key=lambda run: (run.scenario.name not in section, run.guarantee not in section))
    quoted = [
        _Candidate(f'The run "{run.name}"', run)
        for run in (*team.tests, *PUBLISHED, RUSH)
        if re.search(f"[`\"'“*]{re.escape(run.name)}[`\"'”*]", section)
    ]
    candidates = candidates + quoted if named else quoted + candidates
    for candidate in candidates[:EXPLAINED_RUNS]:
        try:
            yield _replay(candidate, team)
        except Exception as error:  # likewise its code and its faults
            yield Replay(title=visible(candidate.title), text=visible(f"This run could not be replayed: {error}"))
    if left := [run.title for run in candidates[EXPLAINED_RUNS:]] + paths[SAVED_RUN_FILES:]:
        yield Replay(title=f"Not replayed, because the limit is {EXPLAINED_RUNS} runs", text=visible(some(left)))
