"""`python -m tests.selection.costs` writes the CPU seconds of the last full run's test files to costs.tsv."""

import os
import sys
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

from dslab.commands.stages import FOLDERS
from dslab.commands.test import REPORTS

COSTS = Path(__file__).with_name("costs.tsv")
PROPERTY = "cpu_seconds:"  # in a JUnit report; the file's name follows


def longest_first() -> list[str]:
    """Return the files that costs.tsv lists, in its order."""
    return [line.partition("\t")[0] for line in COSTS.read_text("utf-8").splitlines() if not line.startswith("#")]


def seconds_in(report: Path) -> Counter[str]:
    """Return the CPU seconds per file in a JUnit report. Several workers may each have run a part of a file."""
    seconds = Counter[str]()
    for note in ElementTree.parse(report).iter("property"):
        if note.attrib["name"].startswith(PROPERTY):
            seconds[note.attrib["name"].removeprefix(PROPERTY)] += float(note.attrib["value"])
    return seconds


def main() -> None:
    """Merge the newest report of each stage, whether it ran alone (`all`) or after the quick run (`rest`)."""
    runs = {"all": Counter[str](), "rest": Counter[str]()}
    for stage in ("kafka", *FOLDERS, "library"):
        reports = [report for kind in runs for report in REPORTS.glob(f"{kind}/{stage}.xml")]
        newest = max(reports, key=os.path.getmtime, default=None)
        if newest is None or not (seconds := seconds_in(newest)):
            sys.exit(f"{REPORTS} has no CPU times for the stage {stage}. Run `.ci/run {stage}` first.")
        runs[newest.parent.name].update(seconds)
    for report in REPORTS.glob("quick/pytest.xml"):  # `rest` leaves out the quick tests, whereas `all` repeats them
        runs["rest"].update({file: cost for file, cost in seconds_in(report).items() if file not in runs["all"]})
    lines = [f"{file}\t{cost:.1f}\n" for file, cost in (runs["all"] + runs["rest"]).most_common()]
    heading = "# CPU seconds per test file in one full run. Written by `python -m tests.selection.costs`.\n"
    COSTS.write_text(heading + "".join(lines), "utf-8")
    print(f"Wrote {COSTS}: {len(lines)} files.")


if __name__ == "__main__":
    main()
