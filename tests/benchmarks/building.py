"""What an author waits for, in CPU seconds that include all child processes. It works on copies, and takes minutes.

    python tests/benchmarks/building.py [word] [part] [--against COMMIT]

word: `build --changed` after one changed word in section 2, beside the same edit at another commit.
part: `build --check` for each part of section 2; the median, beside the whole section.
"""

import argparse
import io
import json
import os
import random
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SECTION = "02-consensus"
# A full build would leave the same record of the other notebooks, but takes many minutes.
RECORD_THE_REST = """
from dslab.authoring import cli
course = cli.read_course()
with cli.recording(course.folder, reuse=False):
    for path in course.sources:
        cli.Reuse(cli.read_source(path, course)).record()
"""


def seconds(root, *arguments):
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    environment = os.environ | {"PYTHONPATH": str(root)}
    subprocess.run([sys.executable, *arguments], cwd=root, env=environment, stdout=sys.stderr, check=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return round(after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, 2)


def build(root, *arguments):
    return seconds(root, "-m", "dslab", "build", *arguments)


def change_a_word(root, seed):
    """Replaces a random "the" in the text of a random lesson."""
    choice = random.Random(seed)
    lesson = choice.choice(sorted(root.glob("notebooks/source/02_consensus/*/lesson.py")))
    cells = lesson.read_text("utf-8").split("\n# %%")
    place = choice.choice([at for at, cell in enumerate(cells) if cell.startswith(" [markdown]") and " the " in cell])
    cells[place] = cells[place].replace(" the ", " this ", 1)
    lesson.write_text("\n# %%".join(cells), "utf-8")


def word(ours, against, seed):
    theirs = ours.with_name("theirs")
    archive = subprocess.check_output(["git", "archive", "--format=zip", against, "dslab", "notebooks"], cwd=ROOT)
    zipfile.ZipFile(io.BytesIO(archive)).extractall(theirs)
    seconds(theirs, "-m", "compileall", "-qq", "dslab")
    seconds(ours, "-c", RECORD_THE_REST)
    for root in (ours, theirs):
        change_a_word(root, seed)
    now, then = build(ours, "--changed"), build(theirs, "--changed")
    return {"seed": seed, "seconds": now, against: then, "ratio": round(now / then, 3)}


def part(ours):
    outline = json.loads((ours / "notebooks/data/outline.json").read_bytes())
    (parts,) = [notebook["parts"] for notebook in outline if notebook["name"] == SECTION]
    each = {part["number"]: build(ours, "--check", part["number"]) for part in parts if "number" in part}
    whole = build(ours, "--check", SECTION)
    return {"parts": each, "section": whole, "ratio": round(statistics.median(each.values()) / whole, 3)}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", default=["part", "word"])
    parser.add_argument("--against", default="5e3b31f", metavar="COMMIT")
    parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="chooses the word")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        ours = Path(folder, "ours").resolve()
        for name in ("dslab", "notebooks"):
            shutil.copytree(ROOT / name, ours / name, ignore=shutil.ignore_patterns("__pycache__"))
        seconds(ours, "-m", "compileall", "-qq", "dslab")
        build(ours, SECTION)
        works = {"part": lambda: part(ours), "word": lambda: word(ours, options.against, options.seed)}
        print(json.dumps({name: works[name]() for name in options.names}))


if __name__ == "__main__":
    main()
