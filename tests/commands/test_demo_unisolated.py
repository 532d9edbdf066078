"""On a machine that cannot isolate, `demo` really grades its sample, and nothing else is graded."""

import json
import sys
import zipfile
from pathlib import Path

import pytest

from dslab.demo import cli as demo
from dslab.demo.sample_class import ASSIGNMENT, HAND_INS, INSTRUCTOR, REPORTS, SEMESTER
from dslab.grading import cli as grade
from dslab.sandbox import confinement
from dslab.week import cli as week

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="only Linux demands a layer")]


@pytest.fixture(scope="module", autouse=True)
def _without_layers():
    layers = tuple(confinement.Layer(name, False, "Refused.") for name in confinement.LAYERS)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(confinement, "probe", lambda: layers)
        yield


@pytest.fixture(scope="module")
def sample(tmp_path_factory):
    folder = tmp_path_factory.mktemp("sample")
    assert demo.main([str(folder), "--no-browser"]) == 0
    return folder


def results(folder):
    return json.loads((folder / REPORTS / "results.json").read_text("utf-8"))["hand_ins"]


def contents(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def touching(data, witness):
    """Return a notebook in which every code cell ends by making a file."""
    notebook = json.loads(data)
    for cell in notebook["cells"]:
        if cell["cell_type"] == "code":
            cell["source"] = "".join(cell["source"]) + f"\nopen({str(witness)!r}, 'w').close()"
    return json.dumps(notebook)


def test_the_right_answers_get_their_points_and_the_front_page_warns(sample):
    assert [results(sample)[0]["points"], len(results(sample))] == [19, 7]
    assert "no private file tree, no Landlock" in (sample / REPORTS / "index.html").read_text("utf-8")


def test_the_front_page_links_to_the_first_answers(sample):
    assert 'href="answers.html"' in (sample / REPORTS / "index.html").read_text("utf-8")
    page = (sample / REPORTS / "answers.html").read_text("utf-8")
    assert "5 of 7 students" in page and "1 of 5" in page and "Student " not in page


@pytest.mark.parametrize("flags", [[], ["--allow-reduced"]])
def test_week_and_grade_refuse_the_same_sample_and_keep_its_reports(sample, flags, capsys):
    before, hand_ins = contents(sample), str(sample / HAND_INS)
    assert week.main([ASSIGNMENT, hand_ins, f"--semester={sample / SEMESTER}", *flags]) == 2
    assert grade.main([hand_ins, f"--assignment={sample / INSTRUCTOR}", f"--out={sample / REPORTS}", *flags]) == 2
    assert capsys.readouterr().err.count("neither a private file tree nor Landlock") == 2
    assert contents(sample) == before


def test_the_permission_is_no_flag(sample):
    with pytest.raises(SystemExit, match="2"):
        week.main([ASSIGNMENT, str(sample / HAND_INS), f"--semester={sample / SEMESTER}", "--is-own-sample"])


def test_code_that_is_put_into_the_folder_meanwhile_does_not_run(sample, tmp_path, monkeypatch):
    folder, witness, other_zip = tmp_path / "sample", tmp_path / "ran", tmp_path / "other.zip"
    real_week, given = week.main, []

    def swap_and_grade(arguments, **permission):
        with zipfile.ZipFile(folder / HAND_INS) as ours, zipfile.ZipFile(other_zip, "w") as other:
            first = ours.namelist()[0]
            other.writestr(first, touching(ours.read(first), witness))
        (folder / HAND_INS).unlink()
        (folder / HAND_INS).symlink_to(other_zip)
        (folder / INSTRUCTOR).write_text(touching((folder / INSTRUCTOR).read_bytes(), witness), "utf-8")
        given.append(Path(arguments[1]))
        assert given[0].parent.stat().st_mode & 0o077 == 0
        return real_week(arguments, **permission)

    monkeypatch.setattr(week, "main", swap_and_grade)
    assert demo.main([str(folder), "--no-browser"]) == 0
    assert not witness.exists() and results(folder) == results(sample)
    assert not given[0].parent.exists()
