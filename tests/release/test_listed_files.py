"""A lecturer's file reaches students only if public.txt lists it."""

import shutil

import pytest

from dslab.authoring import cli
from dslab.commands.main import main
from dslab.publishing.lab.site import given_out
from dslab.release import release
from dslab.release.files import CourseError, names_below
from dslab.release.selection.decision import NOT_LISTED
from tests.places import ROOT
from tests.release.releases import release_course
from tests.release.test_selection import PUBLIC, put, select
from tests.release.test_solutions import build_unrun

LESSON = """\
# %% [markdown] name="delay-why" tags=["why"]
# ## Delays
#
# ![Two servers.](pictures/map.png)

# %% name="delay-setup"
from questions.delay import DELAYS

# %% [markdown] name="delay-scheme" tags=["solution"]
# Compare with [my table](data/worked.csv).
"""
PART = {
    "notebooks/pictures/map.png": b"\x89PNG",
    "notebooks/data/delays.csv": "ms\n12\n",
    "notebooks/questions/delay.py": 'DELAYS = open("data/delays.csv").read()\n',
}
COURSE = '[[section]]\nname = "11-own"\nparts = ["delay"]\n'
DRAFT = '# %% [markdown] name="resit-title"\n# # Resit\n\n# %% name="resit-demo"\nopen("data/worked.csv")\n'


@pytest.fixture
def root(tmp_path):
    sources = {"notebooks/source/11_own/delay/lesson.py": LESSON, "notebooks/source/course.toml": COURSE}
    sources["notebooks/source/11_own/delay/part.toml"] = 'number = "11.1"'
    sources[PUBLIC] = "\n".join(PART)
    root = put(tmp_path / "root", sources | PART | {"notebooks/data/worked.csv": "ms\n7\n"})
    build_unrun(root / "notebooks")
    return root


WHOLE = {*PART, "notebooks/11-own.ipynb", "notebooks/data/course.json", "notebooks/data/outline.json"}


@pytest.mark.parametrize("flags", [[], ["--notebooks-only"]])
def test_a_part_goes_out_whole_and_stray_files_are_named_and_stay(root, tmp_path, monkeypatch, capsys, flags):
    shutil.copytree(ROOT / "tests/inputs/stray-files", root / "notebooks", dirs_exist_ok=True)
    monkeypatch.setattr(release, "ROOT", root)
    assert main(["release", "--course", str(tmp_path / "out"), *flags]) == 0
    assert set(names_below(tmp_path / "out", "notebooks")) == WHOLE
    assert {f"notebooks/{name}" for name in given_out(root / "notebooks")} == WHOLE
    printed = capsys.readouterr().out
    for name in ("my_solutions.py", "private-notes.txt", "resit-draft.md", "upload_settings.py"):
        assert f"notebooks/{name}: {NOT_LISTED}" in printed
    assert "add its path as a line of notebooks/source/public.txt" in printed


def test_a_draft_that_was_once_built_leaves_with_its_place_in_the_contents(root, tmp_path):
    listed = {"notebooks/source/course.toml": f'workshops = ["resit"]\n{COURSE}'}
    put(
        root,
        listed
        | {
            "notebooks/source/workshops/resit.py": DRAFT,
        },
    )
    build_unrun(root / "notebooks")
    assert "notebooks/workshops/resit.ipynb" in release_course(root, tmp_path / "out", package=False)
    put(root, {"notebooks/source/course.toml": COURSE})
    with pytest.raises(CourseError, match=r"does not list notebooks/workshops/resit\.ipynb"):
        release_course(root, tmp_path / "out", package=False)
    build_unrun(root / "notebooks")
    assert {f"notebooks/{name}" for name in given_out(root / "notebooks")} == WHOLE
    assert not any(b"Resit" in data for data in release_course(root, tmp_path / "out", package=False).values())


@pytest.mark.slow
def test_a_draft_can_be_built_by_its_name_and_is_not_released(root, tmp_path, monkeypatch, capsys):
    put(root, {"notebooks/source/12_resit.py": DRAFT})
    assert cli.main(["--notebooks", str(root / "notebooks"), "12-resit"]) == 0
    assert (root / "notebooks/12-resit.ipynb").exists()
    monkeypatch.setattr(release, "ROOT", root)
    assert main(["release", "--course", str(tmp_path / "out")]) == 0
    assert "notebooks/12-resit.ipynb: course.toml does not list it" in capsys.readouterr().out
    released = [path.read_bytes() for path in (tmp_path / "out").rglob("*.*")]
    assert not any(b"Resit" in data or b"ms\n7" in data or b"worked.csv" in data for data in released)


@pytest.mark.parametrize("name", ["notebooks/pictures/map.png", "notebooks/questions/delay.py"])
def test_a_release_stops_if_a_cell_links_to_or_imports_an_unlisted_file(root, tmp_path, name):
    put(root, {PUBLIC: "\n".join(PART.keys() - {name})})
    with pytest.raises(CourseError, match=f"add these lines to {PUBLIC}:\n    {name}$"):
        release_course(root, tmp_path / "out", package=False)
    with pytest.raises(CourseError, match=name):
        given_out(root / "notebooks")


def test_a_release_stops_if_an_earlier_one_has_an_unlisted_file(root, tmp_path, monkeypatch):
    name, out = "notebooks/data/delays.csv", tmp_path / "out"
    monkeypatch.setattr(release, "ROOT", root)
    release_course(root, out, package=False)
    put(root, {PUBLIC: "\n".join(PART.keys() - {name})})
    with pytest.raises(CourseError, match=f"add these lines to {PUBLIC}:\n    {name}$"):
        release.main(["--course", str(out), "--notebooks-only"])
    (out / name).unlink()
    assert release.main(["--course", str(out), "--notebooks-only"]) == 0
    assert not (out / name).exists()


def test_one_refusal_names_all_that_the_course_lacks(root, tmp_path, monkeypatch):
    monkeypatch.setattr(release, "ROOT", root)
    release_course(root, tmp_path / "out", package=False)
    pages = {"notebooks/a.md": "[b](b.md)", "notebooks/b.md": "[c](c.txt)", "notebooks/c.txt": ""}
    put(root, pages | {PUBLIC: "notebooks/a.md"})
    with pytest.raises(CourseError) as refusal:
        release.main(["--course", str(tmp_path / "out"), "--notebooks-only"])
    lines = {line.strip() for line in str(refusal.value).splitlines() if line.startswith("    ")}
    assert lines == {*PART, "notebooks/b.md", "notebooks/c.txt"}


def own_files(root, lines, files):
    selection = select(put(root, files | {PUBLIC: lines}), ["dslab", "notebooks", "binder"])
    return set(selection.check().own)


def test_a_folders_line_includes_no_dot_file_and_nothing_secret(tmp_path):
    private = [
        ".env",
        "a/.env",
        "a/.git/config",
        "hidden/key.py",
        "workshops/hidden/key.py",
        "a/Hidden/x",
        "a/source/x",
    ]
    files = {f"notebooks/{name}": "private" for name in private} | {"notebooks/a/b.txt": "public"}
    assert own_files(tmp_path, "notebooks/", files) == {"notebooks/a/b.txt"}


def test_a_list_is_read_as_people_type_it(tmp_path):
    files = dict.fromkeys(["notebooks/a/b.txt", "notebooks/c d.txt", "notebooks/é.txt", "notebooks/other.txt"], "text")
    lines = "# week 1\r\n notebooks\\a \r\n\r\n./notebooks/c d.txt\r\nnotebooks/é.txt".encode("utf-16")
    assert own_files(tmp_path, lines, files) == files.keys() - {"notebooks/other.txt"}


@pytest.mark.parametrize(
    ("line", "cause"),
    [
        ("notebooks/tabel.csv", "there is no such file"),
        ("notebooks/hidden/key.py", "hidden/ never goes out"),
        ("notebooks/copies/", "a copy of notebooks/hidden/key.py"),
    ],
)
def test_a_line_that_cannot_be_meant_stops_the_release(tmp_path, line, cause):
    files = dict.fromkeys(["notebooks/hidden/key.py", "notebooks/copies/key.py"], "KEY = 7")
    with pytest.raises(CourseError, match=cause):
        own_files(tmp_path, line, files)


def test_a_file_that_dslab_does_not_ship_is_the_lecturers_wherever_it_lies(tmp_path):
    stray = [
        "dslab/notes.md",
        "dslab/protocols/key.py",
        "dslab/docs/resit.md",
        "binder/token.txt",
        "dslab/sim/extra.py",
    ]
    files = dict.fromkeys(stray, '"""Private."""') | {"dslab/sim/__init__.py": "from . import extra"}
    with pytest.raises(CourseError, match=r"\n    dslab/sim/extra\.py$"):
        own_files(tmp_path, "", files)
    assert own_files(tmp_path, "dslab/sim/extra.py", files) == {"dslab/sim/extra.py"}
