"""`update` brings the newer course and loses nothing of the student's, however it is cut and wherever it stops."""

from __future__ import annotations

import itertools
import os
import random
import shutil
import stat
import struct
import subprocess
import zipfile
from pathlib import Path

import nbformat
import pytest
from nbformat.sign import NotebookNotary

from dslab.commands.main import main
from dslab.commands.trust import trust_notebooks
from dslab.common.first_answers import records_in, stored
from dslab.common.locks import take_lock
from dslab.grading.reading import regions
from dslab.release import fetch
from dslab.release import update as module
from dslab.release.cells import new_cell, parse, to_bytes
from dslab.release.files import CourseError
from tests.release.releases import release_course


def cell(name, text=None, role=None):
    made = new_cell("code", text or f"# {name}")
    return made | {"id": name, "metadata": {"dslab": {"role": role or "demo"}} if "-" in name else {}}


def exercise(name, arguments=""):
    text = f"{regions.marker(name)}\ndef {name}({arguments}): ..."
    answer, check = cell(f"{name}-exercise", text, "answer"), cell(f"{name}-check", role="check")
    answer["metadata"]["dslab"] |= {"exercise": name, "stub": regions.fingerprint(text)}
    check["metadata"]["dslab"]["exercise"] = name
    return [cell(f"{name}-statement"), answer, check]


def put(path, content):
    path.parent.mkdir(parents=True, exist_ok=True)
    if isinstance(content, list):
        metadata = {"dslab": {"name": path.stem, "kind": "student"}}
        content = to_bytes({"cells": content, "metadata": metadata, "nbformat": 4, "nbformat_minor": 5}).decode()
    path.write_bytes(content.encode())


def course(folder, files):
    for name, content in files.items():
        put(folder / name, content)
    return folder


def cells(path):
    return parse(path.read_bytes())["cells"]


def edit(path, name, text=None, below=None):
    """Change a cell, or add one below it."""
    found = cells(path)
    at = [one["id"] for one in found].index(name)
    found[at]["source"] = text or found[at]["source"]
    found[at + 1 : at + 1] = [new_cell("code", below)] if below else []
    put(path, found)


def run(path):
    """The names after Run All, of a notebook that is valid."""
    nbformat.validate(nbformat.read(path, 4))
    names = {}
    for one in cells(path):
        exec(one["source"] if one["cell_type"] == "code" else "", names)
    return names


def tree(folder):
    found = {path.relative_to(folder).as_posix(): path for path in folder.rglob("*") if path.is_file()}
    return {name: path.read_bytes() for name, path in found.items() if not name.startswith((".", "before-update"))}


def to_be_signed(folder):
    return set((folder / ".dslab/notebooks.sha256").read_text().splitlines())


def update(folder, source=None):
    return "\n".join(module.update(folder, source and str(source)))


def git(folder, *arguments):
    command = ["git", "-c", "user.name=A", "-c", "user.email=a@example.org", "-c", "commit.gpgsign=false", *arguments]
    return subprocess.run(command, cwd=folder, check=True, capture_output=True, text=True).stdout


ONE, TWO, RING = "notebooks/01-one.ipynb", "notebooks/02-two.ipynb", "notebooks/workshops/ring.ipynb"
LISTED = {"notebooks/source/public.txt": "dslab/\nnotebooks/data/"}
OLD = {
    ONE: [cell("one-setup", "import math", "setup"), cell("one-demo"), *exercise("vote"), *exercise("ring")],
    TWO: [cell("two-demo"), *exercise("log")],
    "dslab/gone/old.py": "old", "dslab/kept.py": "1", "notebooks/data/x.csv": "1",
}  # fmt: skip
NEW = {  # two exercises change places, and the third goes to a workshop
    ONE: [cell("one-setup", "import json", "setup"), cell("one-demo"), *exercise("log")],
    TWO: [cell("two-demo", "fixed = True"), *exercise("vote")],
    RING: exercise("ring"),
    "dslab/kept.py": "2", "notebooks/data/x.csv": "2",
}  # fmt: skip


def work_in(folder):
    edit(folder / ONE, "one-demo", "seed = 99", below="def half(n):\n    return math.floor(n / 2)")
    edit(folder / ONE, "vote-exercise", "def vote(): return half(7)", below="note = 'mine'")
    edit(folder / ONE, "ring-exercise", "def ring(): return 'round'")
    edit(folder / TWO, "log-exercise", "def log(): return 'long'")
    return course(folder, {"notebooks/notes.txt": "mine", "dslab/mine.py": "mine"})


def assert_all_arrived(folder):
    one, two, ring = (run(folder / name) for name in (ONE, TWO, RING))
    assert (one["log"](), one["seed"], one["half"](4), "json" in one, "vote" in one) == ("long", 99, 2, True, False)
    assert (two["vote"](), two["note"], two["fixed"], ring["ring"]()) == (3, "mine", True, "round")
    others = {name: data for name, data in tree(folder).items() if not name.endswith(".ipynb")}
    mine = {"notebooks/notes.txt": b"mine", "dslab/mine.py": b"mine"}
    assert others == {"dslab/kept.py": b"2", "notebooks/data/x.csv": b"2"} | mine


@pytest.fixture(autouse=True)
def quick(monkeypatch):
    monkeypatch.setattr(module, "trust_notebooks", lambda listed: [])
    monkeypatch.setattr(os, "fsync", lambda descriptor: None)


@pytest.fixture
def mine(tmp_path):
    release_course(course(tmp_path / "old", OLD | LISTED), tmp_path / "mine", package=True)
    return work_in(tmp_path / "mine")


@pytest.fixture
def new(tmp_path):
    return course(tmp_path / "new", NEW)


@pytest.mark.parametrize("packed", [False, True])
def test_work_follows_its_exercise_and_a_second_update_changes_nothing(mine, new, packed):
    course(new, {"tests/test_x.py": "", "notebooks/source/01_one.py": "solution", ".GIT/config": ""})
    source = shutil.make_archive(str(new), "zip", new.parent, new.name) if packed else new
    before = tree(mine)
    assert f"your answer to ring came from {ONE}" in update(mine, source)
    assert_all_arrived(mine)
    assert not (mine / "dslab" / "gone").exists() and not (mine / ".GIT").exists()
    (backup,) = (mine / "before-update").glob("2*")
    after = tree(mine)
    assert before.items() <= (after | tree(backup)).items()
    assert (update(mine, source), tree(mine)) == ("The course is up to date.", after)


@pytest.mark.needs("git")
@pytest.mark.parametrize("way", ["origin", "committed", "address"])
def test_a_clone_with_saved_notebooks(tmp_path, way):
    origin, clone = course(tmp_path / "origin", OLD), tmp_path / "clone"
    for command in ("init", "add .", "commit -m old", "clone . ../clone", "rm -r ."):
        git(origin, *command.split())
    git(course(origin, NEW), "add", ".")
    git(origin, "commit", "-m", "new")
    git(work_in(clone), "fetch")  # as a refused `git pull` does
    if way == "committed":
        git(clone, "add", ".")
        git(clone, "commit", "-m", "mine")
    source = origin.as_uri() if way == "address" else None
    update(clone, source)
    assert_all_arrived(clone)
    assert update(clone, source) == "The course is up to date."
    assert git(clone, "log", "-1", "--format=%s").strip() == {"origin": "new", "committed": "mine"}.get(way, "old")
    edit(origin / RING, "ring-check", "again = True")
    git(origin, "commit", "-am", "newer")
    update(clone, source)
    assert_all_arrived(clone)
    assert run(clone / RING)["again"] and "before-update" not in git(clone, "status", "--short")


@pytest.mark.slow
@pytest.mark.parametrize("goes_on_working", [False, True])
def test_killed_at_any_step(mine, new, tmp_path, monkeypatch, goes_on_working):
    """A copy of the folder before each rename and removal is what a kill at that moment leaves."""
    left = []

    def copying(real):
        def call(*arguments, **options):
            left.append(shutil.copytree(mine, tmp_path / str(len(left))))
            return real(*arguments, **options)

        return call

    with monkeypatch.context() as patch:
        patch.setattr(Path, "replace", copying(Path.replace))
        patch.setattr(module, "remove", copying(module.remove))
        update(mine, new)
    assert len(left) > 10
    for folder in left:
        if goes_on_working:
            edit(folder / ONE, "one-demo", "seed = 99; later = 1")
            edit(folder / TWO, "two-demo", below="later = 2")
        update(folder, new)
        assert_all_arrived(folder)
        if goes_on_working:
            assert (run(folder / ONE)["later"], run(folder / TWO)["later"]) == (1, 2)
        else:
            assert tree(folder) == tree(mine)
            assert to_be_signed(folder) == to_be_signed(mine) != set()


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(6))
def test_every_text_is_there_once_after_any_cuts(tmp_path, seed):
    rng, texts, folder = random.Random(seed), [], tmp_path / "mine"
    for week in range(4):
        files = {}
        for name in rng.sample("uvwxyz", 5):
            part = [cell(f"{name}-demo", f"# {rng.randrange(2)}"), *exercise(name, rng.choice(["", "n"]))]
            files.setdefault(rng.choice([ONE, TWO, RING, "notebooks/03-x.ipynb"]), []).extend(part)
        source = course(tmp_path / str(week), files)
        update(folder, source) if week else release_course(source, folder, package=False)
        everything = b"".join(tree(folder).values()).decode()
        assert [everything.count(text) for text in texts] == [1] * len(texts)
        assert update(folder, source) == "The course is up to date."
        for name, _ in itertools.product(files, range(3)):
            texts += [f"# mine {len(texts)}.", f"# added {len(texts)}."]
            chosen = rng.choice(cells(folder / name))
            edit(folder / name, chosen["id"], f"{chosen['source']}\n{texts[-2]}", below=texts[-1])


def test_both_changed_a_cell_or_answered_twice(mine, new):
    edit(mine / ONE, "one-setup", "import math\njson = 'mine'")
    put(mine / RING, exercise("ring"))
    edit(mine / RING, "ring-exercise", "def ring(): return 'second'")
    put(mine / "notebooks/data/x.csv", "mine")
    said = update(mine, new)
    assert "another answer to ring" in said and "one-setup was updated" in said and "x.csv: replaced" in said
    assert run(mine / RING)["ring"]() == "second" and b"'round'" in tree(mine)[RING]
    assert run(mine / ONE)["json"] != "mine" and b"json = 'mine'" in tree(mine)[ONE]


@pytest.mark.parametrize("mishap", ["renamed", "ids lost", "typed anew", "no record"])
def test_an_answer_is_found_after_a_mishap(mine, new, mishap):
    found = cells(mine / ONE)
    if mishap == "renamed":
        (mine / ONE).rename(mine / "notebooks" / "my.ipynb")
    elif mishap == "ids lost":
        put(mine / ONE, [one | {"id": ""} for one in found])
    elif mishap == "typed anew":
        put(mine / ONE, [new_cell("code", one["source"]) if one["id"] == "vote-exercise" else one for one in found])
    else:
        (mine / ".given.json").unlink()
    said = update(mine, new)
    assert run(mine / TWO)["vote"]() == 3 and run(mine / TWO)["fixed"]
    assert b"".join(tree(mine)[name] for name in (ONE, TWO)).count(b"# vote-statement") == 1
    assert ("only in the backup" in said) == (mishap == "no record")
    assert mishap != "renamed" or cells(mine / "notebooks" / "my.ipynb") == found


def test_a_notebook_is_trusted_unless_it_keeps_foreign_html(mine, new, tmp_path, monkeypatch):
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path / "jupyter"))
    monkeypatch.setattr(module, "trust_notebooks", trust_notebooks)
    found = cells(mine / ONE)
    found[1]["outputs"] = [{"output_type": "display_data", "metadata": {}, "data": {"text/html": "<b>x</b>"}}]
    put(mine / ONE, found)
    update(mine, new)
    with NotebookNotary() as notary:
        assert [notary.check_signature(nbformat.read(mine / name, 4)) for name in (ONE, RING)] == [False, True]


def test_a_notebook_that_is_saved_meanwhile_is_not_overwritten(mine, new, monkeypatch):
    real = module._apply
    with monkeypatch.context() as patch, pytest.raises(CourseError, match="saved during"):
        patch.setattr(module, "_apply", lambda *given: (edit(mine / TWO, "two-demo", below="late = 1"), real(*given)))
        update(mine, new)
    update(mine, new)
    assert_all_arrived(mine)
    assert run(mine / TWO)["late"]


def refused(mine, source, words):
    before = tree(mine)
    with pytest.raises(CourseError, match=words):
        update(mine, source)
    assert tree(mine) == before


def zipped(new, name, data=b"x", method=zipfile.ZIP_DEFLATED):
    path = Path(shutil.make_archive(str(new), "zip", new))
    with zipfile.ZipFile(path, "a") as archive:
        archive.writestr(name, data, method)
    return path


@pytest.mark.parametrize(
    "name", ["../x", "notebooks/../../x", "{}/x", "C:x", "..\\x", "GIT~1/x", ".git./x", "dslab/nul.py", "a\x1b[2J"]
)
def test_unsafe_paths_are_refused(mine, new, tmp_path, name):
    refused(mine, zipped(new, name.format(tmp_path)), "not safe")
    assert not (tmp_path / "x").exists()


def test_other_hostile_zips_are_refused(mine, new, monkeypatch):
    link = zipfile.ZipInfo("notebooks/link")
    link.external_attr = stat.S_IFLNK << 16
    refused(mine, zipped(new, link), "link")
    refused(mine, zipped(new, "x", method=zipfile.ZIP_BZIP2), "unsupported compression")
    refused(mine, zipped(new, "dslab/KEPT.py"), "twice")
    refused(mine, zipped(new, "dslab/kept.py/x"), "twice")
    refused(mine, zipped(new, "notebooks/deep.ipynb", b"[" * 100_000), "not a student notebook")
    monkeypatch.setattr(fetch, "MAX_BYTES", 10**6)
    bomb = zipped(new, "zeros", bytes(2 * 10**6))
    refused(mine, bomb, "exceeds the limit")
    bomb.write_bytes(bomb.read_bytes().replace(struct.pack("<I", 2 * 10**6), struct.pack("<I", 10)))
    refused(mine, bomb, "damaged")
    monkeypatch.setattr(fetch, "MAX_FILES", 3)
    refused(mine, zipped(new, "x"), "exceeds the limit")


def test_mistakes_change_nothing(mine, new):
    refused(mine, None, "specify where")
    refused(mine, new / "typo", "not a folder")
    refused(mine, new / "dslab", "no `notebooks` folder")
    refused(mine, mine, "would be updated")
    put(mine / TWO, "<<<<<<< HEAD")
    refused(mine, new, "may contain your answers")
    refused(course(mine, {"notebooks/.version": "2026.10"}), course(new, {"notebooks/.version": "2026.9"}), "older")
    with (mine / ".dslab" / "lock").open("a") as lock:
        take_lock(lock.fileno(), wait=False)
        refused(mine, new, "Another update")


def test_the_command_finds_the_course_from_inside(mine, new, monkeypatch):
    monkeypatch.chdir(mine / "notebooks" / "data")
    assert main(["update", str(new)]) == 0
    assert_all_arrived(mine)


def test_a_second_release_replaces_the_first_and_nothing_else(tmp_path, mine, new):
    out, expected = tmp_path / "out", tree(new) | {"syllabus.md": b"x"}
    course(new, LISTED)
    release_course(tmp_path / "old", out, package=True)
    release_course(new, course(out, {"syllabus.md": "x"}), package=True)
    assert tree(out) == expected
    for root, folder, words in [(mine, out, "contains an answer"), (new, mine, "was changed"),
                                (new, tmp_path, "neither empty")]:
        with pytest.raises(CourseError, match=words):
            release_course(root, folder, package=True)


def part(name, title=""):
    heading = new_cell("markdown", f"## {title or name}") | {"id": f"{name}-why"}
    return [heading, cell(f"{name}-setup", f"{name}_size = 3", "setup"), *exercise(name)]


@pytest.mark.parametrize("order", [*itertools.permutations(["vote", "log"]), ["log"], []])
def test_work_on_a_dropped_part_waits_without_running_and_returns_to_its_place(tmp_path, order):
    whole = course(tmp_path / "whole", {ONE: [cell("one-demo"), *part("vote"), *part("ring"), *part("log")]})
    renamed = [made for name in order for made in part(name, f"1.1 {name}")]
    fewer, own = course(tmp_path / "fewer", {ONE: [cell("one-demo"), *renamed]}), tmp_path / "own"
    release_course(whole, own, package=True)
    edit(own / ONE, "ring-setup", "ring_size = 4", below="1 / 0")
    edit(own / ONE, "ring-exercise", "def ring(: unfinished", below="ring()")
    edit(own / ONE, "log-exercise", "def log(): return log_size")
    put(own / "notebooks/.dslab-progress", "2026-01-01 ring-check abc")
    before = tree(own)
    assert '"ring" is no longer in the course' in update(own, fewer)
    names, parked = run(own / ONE), tree(own)
    assert not order or names["log"]() == 3
    assert b"def ring(: unfinished" in parked[ONE] and "Your work on “ring”" in parked[ONE].decode()
    update(own, fewer)
    assert tree(own) == parked
    update(own, whole)
    assert tree(own) == before


def test_an_answer_keeps_its_helper_from_a_dropped_part(tmp_path):
    own = tmp_path / "own"
    release_course(course(tmp_path / "old", {ONE: part("ring") + part("log")}), own, package=True)
    edit(own / ONE, "ring-exercise", "def ring(): return ring_size")
    edit(own / ONE, "log-exercise", "def log(): return ring()")
    update(own, course(tmp_path / "new", {ONE: part("log")}))
    assert run(own / ONE)["log"]() == 3


def test_an_omitted_notebook_leaves_the_release_but_not_a_student_who_worked_in_it(tmp_path):
    shared = cell("restart-why")
    root = course(tmp_path / "root", {ONE: [shared, *part("vote")], TWO: part("log"), RING: [shared, *part("ring")]})
    out, own = tmp_path / "out", tmp_path / "own"
    for folder in (out, own):
        release_course(root, folder, package=True)
    edit(own / RING, "ring-exercise", "def ring(): return 1")
    before = tree(own)
    put(root / "notebooks/data/course.json", '{"omitted": ["02-two.ipynb", "workshops/ring.ipynb"]}')
    release_course(root, out, package=True)
    assert tree(out).keys() == {ONE, "notebooks/data/course.json"} and (root / RING).exists()
    assert "left in place" in update(own, root)
    assert tree(own) == tree(out) | {RING: before[RING]}


def test_first_answers_outlast_their_outputs_and_follow_their_cells(tmp_path):
    folder = tmp_path / "mine"
    release_course(course(tmp_path / "old", OLD | LISTED), folder, package=True)
    found, records = cells(folder / ONE), {"one-demo": {"a@1": {"x": "2"}}, "ring-check": {"b@1": {"choice": "no"}}}
    for one in found:
        if one["id"] in records:
            metadata = {"dslab": {"first": stored(records[one["id"]])}}
            one["outputs"] = [{"output_type": "display_data", "data": {}, "metadata": metadata}]
    put(folder / ONE, found)
    for name, files in (("new", NEW), ("newer", NEW | {ONE: [*NEW[ONE], cell("one-more")]})):
        update(folder, course(tmp_path / name, files))
        first = {place: records_in(parse((folder / place).read_bytes())) for place in (ONE, TWO, RING)}
        assert first == {ONE: records["one-demo"] | records["ring-check"], TWO: {}, RING: records["ring-check"]}
        nbformat.validate(nbformat.read(folder / ONE, 4))
