"""Stores short failing runs in a report or a file, so that a team can repeat them, also after a repair."""

from __future__ import annotations

import hashlib
import html
import json
import re
from pathlib import Path
from typing import Any

from dslab.common.limits import MB, SAVED_RUN_BYTES
from dslab.common.outputs import replace_file
from dslab.marks.results import Result
from dslab.programs.source import Source
from dslab.project.faults import Scenario
from dslab.project.files import ProjectError
from dslab.project.replay_call import replay_call
from dslab.project.safety.search import FailingRun, Safety
from dslab.project.team import Team

_FIELDS = {"name": str, "seed": int, "more": list, "patience": int, "haste": int, "beat": int}
_LARGEST = 200 * MB


def short_runs(safety: Safety | None) -> list[FailingRun]:
    """Returns the short run of each broken guarantee."""
    return list(safety.shortest.values()) if safety else []


def code_of(team: Team) -> dict[str, str]:
    """Returns the text of a team's source files, by path."""
    if team.program:
        return {path: data.decode("utf-8", "surrogateescape") for path, data in team.program.files.items()}
    return {f"{name.replace('.', '/')}.py": text for name, text in team.modules.items()}


def _to_json(runs: list[FailingRun], **more: object) -> str:
    scenarios = {run.guarantee: {field: getattr(run.scenario, field) for field in _FIELDS} for run in runs}
    return json.dumps(scenarios | more)


def _scenarios(stored: Any) -> dict[str, Scenario]:
    runs = {name: {"beat": 0, **run} for name, run in stored.items() if name != "code"}  # older files have no beat
    if not runs or any({field: type(value) for field, value in run.items()} != _FIELDS for run in runs.values()):
        raise ValueError("these are not saved runs")
    return {guarantee: Scenario(**run) for guarantee, run in runs.items()}


def save(runs: list[FailingRun], folder: Path, team: Team | None = None) -> Path:
    """Saves the runs, and the team's code if it fits. The file is named after its content, so nothing replaces it."""
    if not team or len(text := _to_json(runs, code=code_of(team))) > SAVED_RUN_BYTES:
        text = _to_json(runs)
    path = folder / "failing-runs" / f"{hashlib.sha256(text.encode()).hexdigest()[:8]}.json"
    path.parent.mkdir(exist_ok=True)
    replace_file(path, text)
    return path


def attach(
    runs: list[FailingRun], result: Result, folder: str | Path, report: str | Path, service_file: str | Path | None
) -> None:
    """Puts the runs into a team's report, with the call that opens them. They do not contain the lecturer's seed.

    A `report` that is text is the name under which the team should save the page, whose place we can't know.
    """
    if runs:
        result["failing_runs"] = _to_json(runs)
        save_it = f"save this page as {report} beside your notebook and " if isinstance(report, str) else ""
        call = replay_call(folder, runs[0].guarantee, report=report, service_file=service_file)
        result["json"]["findings"].append(
            f"To replay a short run in a lab, even after a fix, {save_it}run this in a cell: {call}"
        )


def read(path: Path) -> dict[str, Scenario]:
    """Returns the runs of a report or a saved file, by guarantee. Raises ProjectError if it has none."""
    try:
        with path.open(encoding="utf-8-sig") as file:
            text = file.read(_LARGEST)
        embedded = re.search(r'<div data-failing-runs="([^"]*)"', text)
        return _scenarios(json.loads(html.unescape(embedded[1]) if embedded else text))
    except OSError as error:
        raise ProjectError(f"{path} can't be read ({error.strerror}); pass the path of your report") from None
    except (ValueError, TypeError, AttributeError, RecursionError):
        pass
    raise ProjectError(
        f"{path} does not contain a failing safety run; pass a report that shows one, or a file in failing-runs"
    )


def read_handed_in(data: bytes, team: Team) -> tuple[dict[str, Scenario], Team | None]:
    """Returns a saved file's runs, and the project with the file's untrusted code swapped in, if it has any."""
    stored, version = json.loads(data), None
    files = {path: text.encode("utf-8", "surrogateescape") for path, text in stored.get("code", {}).items()}
    if files and team.program:
        version = team._replace(program=Source(team.program.name, files))
    elif files:
        version = team._replace(modules={path[:-3].replace("/", "."): files[path].decode() for path in files})
    return _scenarios(stored), version
