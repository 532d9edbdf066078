"""Records what an edition's notebooks need of the package, which exams its seeds draw, and which files it ships.

See dslab/docs/releasing.md.
"""

import argparse
import json
import subprocess
from dataclasses import asdict, dataclass
from random import Random
from typing import Any

from dslab.authoring.questions import with_questions
from dslab.commands.ready import version_at
from dslab.exams import compose, written
from dslab.exams.syllabus import Syllabus
from dslab.exams.templates import templates_of, topics
from dslab.exams.variants import variant
from dslab.exams.written_sources import reserved_problems
from dslab.release.selection.decision import PACKAGE_LIST
from tests.editions.needed_names import needed_names
from tests.exams.courses import ELECTIVE, contents_of
from tests.places import INPUTS, ROOT
from tests.sections import python_of, shipped_sources

RECORDS = INPUTS / "editions"
COMMAND = "python -m tests.editions.record"
SEEDS = ("first", "second", "third")


@dataclass
class Record:
    """What one version number stands for. `seal` is the checksum at its release, and None before."""

    version: str
    seal: str | None
    names: list[str]
    exams: dict[str, str]

    def checksum(self) -> str:
        return compose.digest(self.version, self.names, self.exams)

    def advice(self) -> str:
        """Say what to do when the course no longer fits this record."""
        if self.seal:
            return (
                f"Edition {self.version} is released, so its record stays. Raise `version` in pyproject.toml, "
                f"add a section to dslab/docs/changelog.md, and run `{COMMAND}`."
            )
        return f"Edition {self.version} is not released yet. If the change is meant, run `{COMMAND}`."


def read_records() -> dict[str, Record]:
    """Return all records by their versions."""
    return {path.stem: Record(**json.loads(path.read_bytes())) for path in RECORDS.glob("*.json")}


def names_in_notebooks() -> set[str]:
    """Collect what the shipped notebooks use, with their solutions and hidden checks, and the modules beside them."""
    programs = [python_of(source) for source in shipped_sources()]
    programs += [key.text for source in shipped_sources() for _, key in source.checked]
    programs += [python_of(with_questions(source)) for source in shipped_sources() if source.checked]
    modules = [ROOT / "notebooks/workshops/questions/your_own_protocol.py"]
    modules += (ROOT / "notebooks/data").rglob("*.py")
    programs += [path.read_text("utf-8") for path in modules]
    return {name for program in programs for name in needed_names(program)}


def draw_exams() -> dict[str, str]:
    """Summarise a variant of each template, each written problem, and some sittings of the default course."""
    syllabus = Syllabus(contents_of(elective=ELECTIVE), None)
    draws = {}
    for topic in topics():
        for template in templates_of(topic):
            draws[f"template {template}"] = _question_digest(variant(template, Random(template)))
    for part, problem in reserved_problems(list(compose.PLANS["final"].sections), syllabus).items():
        draws[f"written problem {part}"] = compose.digest(problem["html"], problem["points"])
    for kind in compose.PLANS:
        for seed in SEEDS:
            problems = written.problems_for(kind, seed, names=[], percent=50, syllabus=syllabus)
            beside = written.topics_beside(kind, seed, problems, syllabus=syllabus)
            draws[f"{kind} --seed {seed}"] = " ".join(compose.topics_for(kind, seed, syllabus=syllabus))
            draws[f"{kind} --seed {seed} --written"] = " ".join(beside + [problem["id"] for problem in problems])
        asked = compose.topics_for(kind, SEEDS[0], syllabus=syllabus)
        draws[f"{kind} of a student"] = compose.exam_for(kind, SEEDS[0], "login", "Name", asked=asked)["code"]
        (paper,) = compose.versions_for(kind, SEEDS[0], count=1, asked=asked, seen={})
        draws[f"{kind} as a common paper"] = paper["code"]
    return draws


def _question_digest(question: dict[str, Any]) -> str:
    """Digest what is asked and what is right. An explanation may change within an edition."""
    keys = [part["key"] for part in question["solution"]["parts"]]
    return compose.digest(question["story"], question["parts"], keys)


def shipped_files() -> list[str]:
    """List the package's files. Only those that Git tracks count, since any other may be somebody's private file."""
    listed = subprocess.check_output(["git", "ls-files", "-z", ".readme", "dslab"], cwd=ROOT, encoding="utf-8")
    return sorted(set(listed.split("\0")) - {""})


def main(arguments: list[str] | None = None) -> None:
    parser = argparse.ArgumentParser(prog=COMMAND, description=__doc__)
    parser.add_argument("--release", action="store_true", help="seal the record, so that it is never written again")
    options = parser.parse_args(arguments)
    PACKAGE_LIST.write_text("\n".join(shipped_files()) + "\n", encoding="utf-8", newline="\n")
    version = version_at(ROOT)
    earlier = read_records().get(version)
    if earlier and earlier.seal:
        raise SystemExit(earlier.advice())
    record = Record(version, None, sorted(names_in_notebooks()), draw_exams())
    if options.release:
        record.seal = record.checksum()
    path = RECORDS / f"{version}.json"
    path.write_text(json.dumps(asdict(record), indent=1) + "\n", encoding="utf-8", newline="\n")
    print(f"Wrote {path}: {len(record.names)} names and {len(record.exams)} draws.")


if __name__ == "__main__":
    main()
