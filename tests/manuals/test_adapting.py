"""The recipes for adapting the course work: their commands and edits are taken out of the page, and run in a clone."""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from dslab.authoring import course, weights
from dslab.authoring.lint.omissions import warnings_of
from tests.manuals.pages import PAGES, blocks, commands, spans
from tests.places import ROOT

PAGE = PAGES["dslab/docs/adapting.md"]
SECTIONS = dict(re.findall(r"(?ms)^## (.+?)\n(.*?)(?=^## |\Z)", PAGE))
FIX, DROP, ADD = SECTIONS["Fix a sentence"], SECTIONS["Drop a part"], SECTIONS["Add a part"]
MERGE = SECTIONS["Take next year's corrections"]
COMMANDS = commands(FIX + DROP + ADD + MERGE)
SOURCE = Path("notebooks/source")
PARTS = ["histories", "quorum", "carts", "placement", "transfer", "spanner"]
GIT = {"GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1", "LC_MESSAGES": "C",
       "GIT_AUTHOR_NAME": "A", "GIT_AUTHOR_EMAIL": "a@uni.example",
       "GIT_COMMITTER_NAME": "A", "GIT_COMMITTER_EMAIL": "a@uni.example"}

needs_git = pytest.mark.skipif(not shutil.which("git"), reason="a clone needs Git")


def run(folder: Path, *lines: str, status: int = 0) -> str:
    """Run commands in a repository, and return what they print."""
    placeholders = {"python": sys.executable, "EDITION": str(folder.with_name("edition"))}
    environment = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")} | GIT
    printed = ""
    for line in lines:
        words = [placeholders.get(word, word) for word in shlex.split(line)]
        done = subprocess.run(words, cwd=folder, env=environment, capture_output=True, encoding="utf-8")
        printed += done.stdout + done.stderr
        assert done.returncode == status, f"{line}\n{printed}"
    return printed


def steps(recipe: str) -> list[list[str]]:
    """Return the lines of each block of commands."""
    return [block.splitlines() for block in blocks(recipe, "")]


def apply_diff(clone: Path, recipe: str) -> tuple[str, str]:
    """Make the edit that a recipe shows, and return the old and the new text."""
    (diff,) = blocks(recipe, "diff")
    file, old, new = re.fullmatch(r"--- (.+)\n-(.+)\n(?:\+(.+)\n)?", diff).groups("")
    edit(clone, file, old, new)
    return old, new


def write(folder: Path, name: str, text: str) -> None:
    (folder / SOURCE / name).parent.mkdir(parents=True, exist_ok=True)
    (folder / SOURCE / name).write_text(text, "utf-8")


def read(folder: Path, name: str) -> str:
    return (folder / SOURCE / name).read_text("utf-8")


def edit(folder: Path, name: str, old: str, new: str) -> None:
    assert read(folder, name).count(old) == 1, (name, old)
    write(folder, name, read(folder, name).replace(old, new))


def notebook(folder: Path) -> str:
    cells = json.loads((folder / "notebooks/03-storage.ipynb").read_bytes())["cells"]
    return "\n".join("".join(cell["source"]) for cell in cells)


def numbers(folder: Path) -> str:
    return " ".join(re.findall(r"(?m)^## (3\.\d+) ", notebook(folder)))


def commit(folder: Path) -> None:
    run(folder, "git add -A", "git commit -m Edition")


def clone_of(edition: Path) -> Path:
    run(edition, "git init")
    commit(edition)
    run(edition, "git clone . ../clone")
    return edition.with_name("clone")


def write_small_course(edition: Path) -> None:
    """Copy the package and the sources. The course has only section 3, whose lessons end after their first cell."""
    shutil.copytree(ROOT / "dslab", edition / "dslab")
    shutil.copytree(ROOT / SOURCE, edition / SOURCE, ignore=shutil.ignore_patterns("03_storage*", "*.svg"))
    for name in ("pyproject.toml", "requirements.txt", ".gitignore", ".gitattributes", "notebooks/README.md"):
        shutil.copy(ROOT / name, edition / name)
    for name in ("opening.py", *(f"{part}/part.toml" for part in PARTS)):
        write(edition, f"03_storage/{name}", read(ROOT, f"03_storage/{name}"))
    for part in PARTS:
        lesson = f"03_storage/{part}/lesson.py"
        write(edition, lesson, read(ROOT, lesson).partition("\n# %%")[0])
    write(edition, "course.toml", f'[[section]]\nname = "03-storage"\nparts = {json.dumps(PARTS)}\n\n'
                                  '[[week]]\nparts = ["3.1"]\n\n[[week]]\nparts = ["3.5", "3.6"]\n')
    run(edition, "python -m dslab build")


def fix_a_sentence(clone: Path) -> str:
    old, new = apply_diff(clone, FIX)
    (build,) = steps(FIX)
    run(clone, *build)
    assert new in notebook(clone) and old not in notebook(clone)
    return new


def drop_a_part(clone: Path) -> None:
    apply_diff(clone, DROP)
    (warning,) = [span for span in spans(DROP) if span.startswith("3.6 ")]
    (build,) = steps(DROP)
    assert run(clone, *build).count(warning) == 1
    assert numbers(clone) == "3.1 3.2 3.3 3.4 3.6"


def add_a_part(clone: Path) -> None:
    start, build = steps(ADD)
    run(clone, *start)
    apply_diff(clone, ADD)
    assert "1 exercise and 2 mutants verified" in run(clone, *build)
    assert numbers(clone) == "3.1 3.2 3.3 3.4 3.6 3.7"


def write_next_edition(edition: Path) -> None:
    """Correct a kept part and the dropped one, and add a part with the number of the lecturer's own."""
    for part in ("quorum", "transfer"):
        lesson = f"03_storage/{part}/lesson.py"
        write(edition, lesson, f"{read(edition, lesson)}# We corrected the {part}.\n")
    write(edition, "03_storage/backups/lesson.py", '# %% [markdown] name="backups-why"\n# ## Backups\n')
    edit(edition, "course.toml", '"spanner"', '"spanner", "backups"')
    run(edition, "python -m dslab build")
    commit(edition)


def take_the_corrections(clone: Path) -> None:
    (*save, pull, build), finish = steps(MERGE)
    choice = read(clone, "course.toml")
    run(clone, *save)
    run(clone, pull, status=1)
    assert set(run(clone, "git diff --name-only --diff-filter=U").split()) == {
        "dslab/notebooks.sha256", "notebooks/03-storage.ipynb", "notebooks/README.md", "notebooks/data/course.json",
        "notebooks/data/cells.json", "notebooks/data/outline.json", "notebooks/source/course.toml",
        "notebooks/source/built.txt", "notebooks/data/review.json"}
    assert re.fullmatch(r".*course\.toml\D+3\b.*there is a Git merge conflict.*\n", run(clone, build, status=1))
    write(clone, "course.toml", choice.replace('"spanner"', '"spanner", "backups"'))

    assert "both have the number 3.7" in run(clone, build, status=1)
    apply_diff(clone, MERGE)
    run(clone, build, *finish)
    run(clone, "git grep -E '^(<{7}|>{7}) '", status=1)
    assert run(clone, "git rev-parse HEAD^2") == run(clone, "git -C EDITION rev-parse HEAD")


@pytest.mark.slow
@needs_git
@pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")
def test_the_four_recipes_work_one_after_another(tmp_path):
    edition = tmp_path / "edition"
    write_small_course(edition)
    clone = clone_of(edition)
    own_words = fix_a_sentence(clone)
    drop_a_part(clone)
    add_a_part(clone)
    write_next_edition(edition)
    take_the_corrections(clone)
    assert numbers(clone) == "3.1 3.2 3.3 3.4 3.6 3.7 3.8"
    for words in (own_words, "corrected the quorum", "## 3.7 Backups", "## 3.8 Caches"):
        assert words in notebook(clone)
    assert "corrected the transfer" in read(clone, "03_storage/transfer/lesson.py")
    assert "corrected the transfer" not in notebook(clone)


@pytest.mark.slow
@needs_git
def test_an_edited_section_in_one_file_counts_until_it_is_removed(tmp_path):
    edition = tmp_path / "edition"
    lessons = {part: read(ROOT, f"03_storage/{part}/lesson.py") for part in PARTS}
    write(edition, "03_storage.py", "\n".join(lessons.values()))
    clone = clone_of(edition)
    write(clone, "03_storage.py", read(clone, "03_storage.py") + "# My own words.\n")
    (edition / SOURCE / "03_storage.py").unlink()
    for part, lesson in lessons.items():
        write(edition, f"03_storage/{part}/lesson.py", lesson)
        write(edition, f"03_storage/{part}/part.toml", f'number = "3.{PARTS.index(part) + 1}"\n')
    commit(edition)

    (*save, pull, _), finish = steps(MERGE)
    run(clone, *save)
    run(clone, pull, status=1)
    merging = course.read_course(clone / "notebooks")
    assert merging.sources == [clone / SOURCE / "03_storage.py"]
    show, remove = re.findall(r"`(git .+?)`", " ".join(warnings_of(merging)))
    assert re.findall(r"(?m)^[+-]#.*", run(clone, show)) == ["+# My own words."]
    run(clone, remove, *finish)
    assert course.read_course(clone / "notebooks").sources == [clone / SOURCE / "03_storage"]


def test_every_key_is_explained():
    """A key that the shipped file does not show has only the page for its reference."""
    readers = "".join((ROOT / "dslab/authoring" / name).read_text("utf-8") for name in ("schedule.py", "weights.py"))
    of_weeks_and_builds = re.findall(r"\w+", " ".join(re.findall(r'\.allow\((".*")\)', readers)))
    known = {
        "course.toml": {*course._COURSE_KEYS, *course._SECTION_KEYS, *weights._WEIGHTS, *weights._HOURS,
                        *weights._FIXED_HOURS, *weights._MINUTES, *of_weeks_and_builds},
        "part.toml": set(course._PART_KEYS),
    }
    known["course.toml"] -= set(re.findall(r"(?m)^(?:# )?\[*(\w+)(?:\]| = )", read(ROOT, "course.toml")))
    for file, keys in known.items():
        assert keys <= {span.strip("[]") for span in spans(SECTIONS[f"Keys of {file}"])}, file
