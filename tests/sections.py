"""The sources as tests read them: whatever course.toml chooses, and with or without a lecturer's own parts."""

from __future__ import annotations

import re
import tomllib
from dataclasses import replace
from functools import cache
from pathlib import Path

from dslab.authoring.cells import Source
from dslab.authoring.course import PartFolder, read_course
from dslab.authoring.folders import all_sources_in, notebook_name
from dslab.authoring.source import read_source

SHIPPED = tomllib.loads(Path(__file__).with_name("shipped.toml").read_text("utf-8"))
WORKSHOPS = {
    "02_consensus": "build_raft.py raft_in_practice.py paxos_in_depth.py generals.py real_processes.py your_store.py",
    "03_storage": "quorum_store.py how_stale.py write_a_checker.py rings.py chord_and_kademlia.py repair.py crdts.py "
                  "chain.py",
}


@cache
def section(name: str) -> Source:
    """Read a section or workshop, such as "03-storage", with every part, whether the course chooses it or not."""
    paths = {notebook_name(path): path for path in all_sources_in()}
    return read_source(paths[notebook_name(Path(name))], whole=True)


def shipped(source: Source) -> Source:
    """Leave out the parts that a lecturer has added."""
    parts = source.parts if source.name in SHIPPED else []
    cells = [cell for part in parts if not part[0].begins_part or part[0].name in SHIPPED[source.name] for cell in part]
    exercises = {cell.exercise for cell in cells}
    return replace(source, cells=tuple(cells), hints=tuple(cell for cell in source.hints if cell.exercise in exercises))


def shipped_sources() -> list[Source]:
    """Read all that comes with dslab, whether the course chooses it or not, and nothing of a lecturer's own."""
    return list(_shipped_sources())


@cache
def _shipped_sources() -> tuple[Source, ...]:
    return tuple(shipped(section(name)) for name in SHIPPED)


def shipped_parts() -> list[PartFolder]:
    """Return the folders of the sections' shipped parts, in the order of their numbers."""
    folders = read_course().all_parts
    sections = [shipped(section(name)) for name in SHIPPED if name[0].isdigit()]
    return [folders[cell.keys["folder"].name] for source in sections for cell in source.cells if "folder" in cell.keys]


def with_workshops(name: str) -> Source:
    """Join the shipped parts of section 2 or 3 and of its workshops."""
    sources = [shipped(section(file)) for file in (name, *WORKSHOPS[name].split())]
    return replace(sources[0], cells=tuple(cell for source in sources for cell in source.cells))


def python_of(source: Source) -> str:
    """Join the code cells that are Python, with their magics as comments."""
    texts = [cell.text for cell in source.cells if cell.kind == "code"]
    python = [text for text in texts if not re.match(r"%%program (?!\S+\.py\b)", text)]
    return re.sub(r"(?m)^(?=[%!])", "# ", "\n".join(python))
