"""How many words a student reads for each answer that is judged: prints one JSON object.

It counts the parts of the built notebooks 01 to 07. Required words are those of the text cells, with folded solutions,
of the comments beside a problem's blanks, and of the lines and the explanation in a question on the first false line.
Reading lists, optional problems, "Test yourself", pictures, addresses, tags and other code are left out.

An activity is a cell that can say "wrong": an exercise, a prediction, an expected problem, a question in the notes, or
a question on the first false line. A lab's ticked steps do not count. A part's stretch is its longest text without an
activity.

Run: python tests/benchmarks/density.py [FOLDER] [--parts]
"""

from __future__ import annotations

import argparse
import json
import re
import statistics
from collections import Counter
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from dslab.problems import FalseLine
from dslab.problems.keys import run_key


def count_words(text: str) -> int:
    text = re.sub(r"(?s)<svg.*?</svg>|<style.*?</style>|!\[[^\]]*\]\([^)]*\)", " ", text)
    return len(re.findall(r"\w\S*", re.sub(r"\]\([^)]*\)|</?\w[^<>]*>", " ", text)))


def reading_of(cells: Iterable[dict[str, Any]], keys: dict[str, str]) -> Iterator[int | str]:
    """Yield numbers of words and kinds of activity, in the order in which a student meets them."""
    is_expected = True
    for cell in cells:
        text, tags = "".join(cell["source"]), cell["metadata"].get("tags", ())
        if "problem" in tags and (label := re.search(r"\*\*Problem \d+ \(([^)]*)", text)):
            is_expected = "expected" in label[1]
        if "reading" in tags or "test-yourself" in cell["id"] or ("problem" in tags and not is_expected):
            continue
        if cell["cell_type"] == "markdown":
            yield count_words(text)
        elif cell["metadata"].get("dslab", {}).get("role") == "answer":
            yield "exercises"
        elif re.search(r"Prediction\(|\bpredict=", text):
            yield "predictions"
        elif "problems.check(" in text:
            yield count_words(" ".join(re.findall(r"# (.*)", text)))
            yield "problems" if "problem" in tags else "questions"
        elif asked := re.search(r'problems\.first_false_line\("(.+)"\)', text):
            question = run_key(keys[asked[1]])
            assert isinstance(question, FalseLine)
            yield sum(count_words(f"{line.label} {line.claim}") for line in question.lines)
            yield "false_lines"
            yield count_words(question.first.reason)


def stretches_of(reading: Iterable[int | str]) -> list[int]:
    stretches = [0]
    for item in reading:
        if isinstance(item, int):
            stretches[-1] += item
        else:
            stretches.append(0)
    return stretches


def parts_in(folder: Path) -> Iterator[tuple[str, list[dict[str, Any]]]]:
    """Yield the number and the cells of each part."""
    for book in json.loads((folder / "data" / "outline.json").read_bytes()):
        if re.match("0[1-7]-", book["name"]):
            cells = json.loads((folder / book["place"]).read_bytes())["cells"]
            parts = [part for part in book["parts"] if part.get("number")]
            starts = [[cell["id"] for cell in cells].index(part["cell"]) for part in parts]
            for part, start, end in zip(parts, starts, [*starts[1:], len(cells)], strict=True):
                yield part["number"], cells[start:end]


def measure(folder: Path) -> dict[str, Any]:
    file = folder / "data" / "problems.json"
    keys = json.loads(file.read_bytes()) if file.is_file() else {}
    readings = {number: list(reading_of(cells, keys)) for number, cells in parts_in(folder)}
    stretches = {number: max(stretches_of(reading)) for number, reading in readings.items()}
    items = [item for reading in readings.values() for item in reading]
    words = sum(item for item in items if isinstance(item, int))
    activities = Counter(item for item in items if isinstance(item, str))
    return {
        "words": words,
        "activities": dict(activities),
        "words_per_activity": round(words / activities.total()),
        "median_stretch": round(statistics.median(stretches.values())),
        "longest_stretch": max(stretches.values()),
        "stretches": stretches,
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", nargs="?", type=Path, default=Path(__file__).parents[2] / "notebooks")
    parser.add_argument("--parts", action="store_true", help="also print the stretch of each part")
    options = parser.parse_args()
    figures = measure(options.folder)
    if not options.parts:
        del figures["stretches"]
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
