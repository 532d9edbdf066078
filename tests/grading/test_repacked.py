"""Hand-ins count however people pack them, and for nobody else."""

import io
import json
import random
import zipfile

import pytest

from dslab.common.limits import HAND_IN_NOTEBOOKS, HAND_IN_ZIPS
from dslab.grading.reading.collection import collect
from dslab.grading.reading.course_folders import for_assignment
from dslab.grading.reading.discovery import find_hand_ins
from dslab.grading.reading.module_files import ClassFiles
from dslab.project.files import ProjectError, find_teams, project_in

LAYOUTS = [
    "{who}/",
    "all/{who}/",
    "{who}/01-sums/",
    "{who}_{n}_assignsubmission_file/",
    "export/submission_{n}/",
    "{n}-7 - {who} - Dec 5, 2025 1000 AM/",
    "{who}_{n}_assignsubmission_file_",
    "{who}_{n}_55_",
    "gradebook_ds_Sums_2025-12-06-10-00-00/Sums_{who}_attempt_2025-12-05-10-00-00_",
]


def zipped(files, separator="/"):
    with zipfile.ZipFile(data := io.BytesIO(), "w") as archive:
        for name, content in files.items():
            archive.writestr(name.replace("/", separator), content)
    return data.getvalue()


def below(prefix, files):
    return {prefix + name: content for name, content in files.items()}


def work(course, who, runs=0):
    """All students have the same cells, so only the module tells them apart."""
    notebook = course.notebook(
        {"add": "from rule import add"}, lambda cells, _: cells["add-exercise"].update(execution_count=runs)
    )
    return {"01-sums.ipynb": json.dumps(notebook), "rule.py": f"# {who}"}


def packed(rng, files):
    for _ in range(rng.randint(1, 3)):
        files = below(rng.choice(["", "01-sums/", "Neuer Ordner/ü/", "ben/", "ben_1_assignsubmission_file/"]), files)
        files |= rng.choice(
            [
                {},
                below("__MACOSX/._", dict.fromkeys(files, "\0")),
                {"Untitled.ipynb": "{}"},
                {".ipynb_checkpoints/01-sums-checkpoint.ipynb": "{}"},
            ]
        )
        files = {"01-sums.zip": zipped(files, rng.choice("/\\"))}
    return files["01-sums.zip"]


def upload(rng, course, who, has_folder):
    files, again = work(course, who), work(course, who, runs=7)
    forms = [{name: packed(rng, files)} for name in ("01-sums.zip", "01-sums (1).zip", "01-sums.ipynb.zip")]
    forms += [again, {"Archive.zip": zipped({"a.zip": zipped(files), "01-sums.ipynb": again["01-sums.ipynb"]})}]
    if has_folder:
        forms += [below(folder, again) for folder in ("01-sums/", "01-sums 2/01-sums/")]
    extra = rng.choice(["01-sums.ipynb", "01-sums-Copy1.ipynb", "notes.txt"])
    chosen = [*rng.sample(forms, rng.randint(1, 3)), {extra: again["01-sums.ipynb"]}]
    return {name: content for form in chosen for name, content in form.items()}


def discover(course, files, folder, unpack=False):
    """Returns the module, or else the problem, of each hand-in."""
    folder.with_suffix(".zip").write_bytes(zipped(files))
    if unpack:
        with zipfile.ZipFile(folder.with_suffix(".zip")) as archive:
            archive.extractall(folder)
    found = find_hand_ins([folder if unpack else folder.with_suffix(".zip")], assignment="01-sums", exercises=["add"])
    found = for_assignment(found, "01-sums", ["add"])
    beside = ClassFiles(course.assignment, found, [])
    return {
        hand_in.name: hand_in.problem or beside.modules(hand_in, hand_in.read()).files.get("rule.py")
        for hand_in in found
    }


@pytest.mark.parametrize("layout", LAYOUTS)
def test_each_student_has_one_hand_in_with_their_own_module(course, tmp_path, layout):
    prefixes = {who: layout.format(who=who, n=n) for n, who in enumerate(["anna", "ben", "cleo"])}
    for seed in range(2):
        rng, files = random.Random(f"{layout}{seed}"), {}
        for who, prefix in prefixes.items():
            files |= below(prefix, upload(rng, course, who, layout.endswith("/")))
        found = discover(course, files, tmp_path / str(seed), unpack=seed % 2)
        assert list(found.values()) == [f"# {who}" for who in prefixes], (seed, found, list(files))
        assert all(
            f"{name}/".startswith(prefix) or name == who for name, (who, prefix) in zip(found, prefixes.items())
        ), found


@pytest.mark.parametrize("folder", ["", "all/", "ds_2026_1_sums/"])
def test_students_with_equal_work_stay_apart(course, tmp_path, folder):
    names = ["Team (1)", "Team (2)", "anna", "anna-2", "ben"]
    files = {f"{folder}{name}.zip": zipped(work(course, "same")) for name in [*names, "ben (1)"]}
    assert list(discover(course, files, tmp_path / "in")) == [folder + name for name in names]


def test_versions_that_differ_are_both_graded_or_named(course, tmp_path):
    old, new = work(course, "old"), work(course, "new")
    files = below("anna/", new | {"01-sums.zip": zipped(old)})
    files["ben.zip"] = zipped(below("new/", new) | below("old/", old))
    found = discover(course, files, tmp_path / "in")
    assert "differ" in found.pop("ben") and sorted(found.values()) == ["# new", "# old"]


@pytest.mark.parametrize("name", ["01-sums.ipynb", "mine.ipynb"])
def test_the_only_notebook_at_the_top_of_a_zip_counts(course, tmp_path, name):
    old = work(course, "old")
    top = {name: old["01-sums.ipynb"].replace("-exercise", "-cell"), "rule.py": "# new"}
    beside = {
        "anna": below("backup/", old),
        "ben": {"old.zip": zipped(old)},
        "cleo": {f"venv/{number}.ipynb": "" for number in range(HAND_IN_NOTEBOOKS)},
    }
    files = {f"{who}.zip": zipped(top | more) for who, more in beside.items()}
    assert discover(course, files, tmp_path / "in") == dict.fromkeys(beside, "# new")
    download = [tmp_path / "in.zip"]
    anna, ben = (doubt.detail for doubt in collect(download, find_hand_ins(download)).doubts())
    assert "not backup/01-sums.ipynb" in anna and "not old.zip/01-sums.ipynb" in ben


def test_a_copy_in_a_package_does_not_take_the_notebooks_place(course, tmp_path):
    notebook = work(course, "anna")["01-sums.ipynb"]
    anna = zipped({"a.ipynb": notebook, "rule/a.ipynb": notebook, "rule/__init__.py": ""})
    (tmp_path / "in.zip").write_bytes(zipped({"anna.zip": anna}))
    assert [found.entry.filename for found in find_hand_ins([tmp_path / "in.zip"])] == ["a.ipynb"]


def test_too_many_zips_or_notebooks_are_refused(course, tmp_path):
    deep = zipped(work(course, "anna"))
    for _ in range(HAND_IN_ZIPS):
        deep = zipped({"a.zip": deep})
    wide = zipped({f"{number}.ipynb": "" for number in range(HAND_IN_NOTEBOOKS + 1)})
    found = discover(course, {"anna.zip": deep, "ben.zip": wide}, tmp_path / "in")
    assert "more than" in found["anna"] and "more than" in found["ben"]


def test_a_project_counts_twice_only_if_its_copies_agree(tmp_path):
    project = {"claims.toml": "", "store.py": "a"}
    (tmp_path / "all.zip").write_bytes(
        zipped(
            {
                "a/p.zip": zipped(project),
                "a/p (1).zip": zipped(below("p/", project | {".DS_Store": ""}), "\\"),
                "b/p.zip": zipped(project),
                "b/p (1).zip": zipped(project | {"store.py": "b"}),
            }
        )
    )
    teams = find_teams(tmp_path / "all.zip")
    assert project_in(teams["a"]).inside["store.py"].read(9) == b"a"
    with pytest.raises(ProjectError, match="both"):
        project_in(teams["b"])


def test_a_scratch_notebook_at_the_top_does_not_take_the_works_place(course, tmp_path):
    files = below("work/", work(course, "anna")) | {"Untitled.ipynb": '{"cells": [{"source": "seen.add(1)"}]}'}
    data = {f"data/{number}.zip": zipped({}) for number in range(HAND_IN_ZIPS)}
    (tmp_path / "in.zip").write_bytes(zipped({"anna.zip": zipped(files), "ben.zip": zipped(files | data)}))
    anna, ben = find_hand_ins([tmp_path / "in.zip"], assignment="01-sums", exercises=["add"])
    assert anna.entry.filename == "work/01-sums.ipynb" and "cannot be used" in ben.problem
