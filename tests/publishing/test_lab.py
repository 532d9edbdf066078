"""What goes into the notebooks for a browser. tests/lite/ plays them."""

import json
import re
import shutil
from types import SimpleNamespace

import nbformat
import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.source import read_source
from dslab.lite.recorded import file_of
from dslab.publishing.lab import packages
from dslab.publishing.lab.runs import Recordings, key_of
from dslab.publishing.lab.site import FIRST, given_out, site
from dslab.release.files import CourseError
from dslab.widgets.saved import SVG
from tests.places import ROOT


def pins(path):
    return set(re.findall(r"(?m)^([\w-]+)==(\S+)", path.read_text("utf-8")))


def test_the_browser_gets_the_versions_that_a_computer_gets():
    ours, theirs = pins(ROOT / "requirements.txt"), pins(packages.WHEELS) | pins(packages.PROGRAMS)
    assert {name for name, _ in theirs - ours} & {name for name, _ in ours} == set()


def test_sources_and_hidden_files_stay_at_home_and_an_answer_is_refused(tmp_path):
    (tmp_path / "source").mkdir()
    source = shutil.copy(NOTEBOOKS / "source" / "00_start_here.py", tmp_path / "source" / "00_start_here.py")
    nbformat.write(student_notebook(read_source(source)), tmp_path / FIRST)
    for name in (".dslab-progress", ".notes.swp", "glossary.md"):
        (tmp_path / name).write_text("")
    assert sorted(given_out(tmp_path)) == [FIRST, "glossary.md"]
    answered = (tmp_path / FIRST).read_text("utf-8").replace("raise NotImplementedError", "return command  #")
    (tmp_path / "mine.ipynb").write_text(answered, "utf-8")
    assert "mine.ipynb" not in given_out(tmp_path)
    (tmp_path / FIRST).write_text(answered, "utf-8")
    with pytest.raises(CourseError, match="build 00-start-here"):
        given_out(tmp_path)


def cell(name, role, source, outputs=()):
    return {"id": name, "cell_type": "code", "source": source, "metadata": {"dslab": {"role": role}},
            "outputs": list(outputs)}


@pytest.mark.slow
def test_a_recording_asks_first_and_there_is_none_of_a_students_own_code(tmp_path):
    picture = {"data": {SVG: "<svg/>"}, "metadata": {SVG: {"plays": True}}}
    locked = {"data": {SVG: "<svg />"}, "metadata": {SVG: {"plays": True, "locked": True}}}
    cells = [
        cell("setup", "setup", "from dslab import Lab, Prediction, echo, show_note"),
        cell("plain", "demo", "show_note('a <b>')\nprint('said')\nLab(echo.cluster(), until=9)", [picture]),
        cell("asks", "demo", "Lab(echo.cluster(), until=9, predict=Prediction('Is 1 < 2?', [('y', 'Yes', 'It is.'), "
                             "('n', 'No', 'Count.')], 'y', 5))", [locked]),
        cell("answer", "answer", "def mine(): pass"), cell("uses", "demo", "result = mine()\nprint(result)"),
        cell("follows", "demo", "print(result)"), cell("anew", "demo", "result = 1\nprint(result)"),
    ]
    recordings = Recordings()
    recordings.add({"cells": cells}, tmp_path / "a.ipynb", {one["id"] for one in cells})
    shown = {one["id"]: json.loads(data) for one in cells
             if (data := recordings.files.get(file_of(one["id"], one["source"])))}
    assert [*shown] == ["plain", "asks", "anew"]
    note, said, lab = (one["data"] for one in shown["plain"])
    assert "a &lt;b&gt;" in note["text/html"] and said == {"text/plain": "said"}
    assert recordings.pages[key_of("plain", lab[SVG])] == recordings.pages[key_of("plain", "<svg/>")]
    assert "Is 1 &lt; 2?" in shown["asks"][0]["data"]["text/html"] and SVG in shown["asks"][1]["data"]
    assert key_of("asks", "<svg />") not in recordings.pages


def test_a_lecturers_own_notebook_without_cell_ids_is_published_as_it_is(monkeypatch):
    pages = {"index.html": b"", "lab/index.html": b""}
    monkeypatch.setattr(packages, "installed", lambda: None)
    monkeypatch.setattr(packages, "python", lambda *_: ({}, {}))
    monkeypatch.setattr(packages, "selected", lambda: SimpleNamespace(files={}))
    monkeypatch.setattr("dslab.publishing.lab.site._extension", dict)
    monkeypatch.setattr("dslab.publishing.lab.site._built", lambda tools, files, config: files | pages)
    cells = [{"cell_type": "markdown", "metadata": {}, "source": "A tour of Python"}]
    own = json.dumps({"cells": cells, "metadata": {}, "nbformat": 4, "nbformat_minor": 0}).encode()
    made = site({"tour.ipynb": own, FIRST: (NOTEBOOKS / FIRST).read_bytes()}, Recordings(), "Systems")
    assert made["lab/files/tour.ipynb"] == own and b'"edition"' in made[f"lab/files/{FIRST}"]
