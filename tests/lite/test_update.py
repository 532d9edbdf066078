"""A newer site keeps the work that a browser has saved. release/test_update.py has the rules of the merge."""

import json

import nbformat
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook

from dslab.check.liveness.expected_replies import REQUIRED
from dslab.grading.reading import regions
from dslab.lite.update import STAMP, stamp_for, update

STUB = regions.with_marker("votes", "def votes(): raise NotImplementedError")
MINE = regions.with_marker("votes", "def votes(): return 2")


def exercise():
    about = {"role": "answer", "exercise": "votes", "stub": regions.fingerprint(STUB)}
    return new_code_cell(STUB, id="votes-exercise", metadata={"dslab": about})


def edition(**notebooks):
    """The files of a site; a text stands for a Markdown cell, whose id is its first word."""
    files = {}
    for name, cells in notebooks.items():
        cells = [new_markdown_cell(cell, id=cell.split()[0]) if isinstance(cell, str) else cell for cell in cells]
        notebook = new_notebook(cells=cells, metadata={"dslab": {"name": name, "kind": "student"}})
        notebook.metadata[STAMP] = stamp_for(notebook)
        files[f"{name}.ipynb"] = nbformat.writes(notebook).encode()
    return files


def saved(folder, files, changes):
    """As a browser saves them: in one line, with the student's changes."""
    for name, data in files.items():
        notebook = nbformat.reads(data.decode(), 4)
        for cell in notebook.cells:
            cell.source = changes.get(cell.id, cell.source)
        (folder / name).write_text(json.dumps(notebook))


def texts(path):
    return [cell.source for cell in nbformat.read(path, 4).cells]


def test_corrections_arrive_and_answers_and_remarks_stay(tmp_path):
    saved(tmp_path, edition(one=["intro teh", "hint a", exercise()], two=["other"]),
          {"votes-exercise": MINE, "hint": "hint a, and my remark"})
    before = {path.name: path.read_bytes() for path in tmp_path.iterdir()}
    new = edition(one=["intro the", "hint a", exercise()], two=["other"])
    said = update(tmp_path, new, new.get)
    assert texts(tmp_path / "one.ipynb") == ["intro the", "hint a, and my remark", MINE]
    assert nbformat.read(tmp_path / "one.ipynb", 4).metadata[STAMP] == json.loads(new["one.ipynb"])["metadata"][STAMP]
    assert {path.name: path.read_bytes() for path in tmp_path.glob("before-update/*/*")} == {
        "one.ipynb": before["one.ipynb"]}
    assert (tmp_path / "two.ipynb").read_bytes() == before["two.ipynb"] and "votes" in said[0]
    assert len(update(tmp_path, new, new.get)) == 1 and len([*tmp_path.glob("before-update/*")]) == 1


def test_an_answer_follows_its_exercise_out_of_a_notebook_that_is_gone(tmp_path):
    new = edition(two=["other", exercise()])
    saved(tmp_path, new, {})
    saved(tmp_path, edition(one=["intro", exercise()]), {"votes-exercise": MINE})
    update(tmp_path, new, new.get)
    assert texts(tmp_path / "two.ipynb") == ["other", MINE] and not (tmp_path / "one.ipynb").exists()
    assert texts(next(tmp_path.glob("before-update/*/one.ipynb"))) == ["intro", MINE]


def test_the_students_own_notebooks_are_left_alone(tmp_path):
    old, new = edition(one=["intro teh"]), edition(one=["intro the"])
    saved(tmp_path, old | {"one-Copy1.ipynb": old["one.ipynb"]}, {})
    (tmp_path / "empty.ipynb").write_text("")
    update(tmp_path, new, new.get)
    assert (texts(tmp_path / "one.ipynb"), texts(tmp_path / "one-Copy1.ipynb")) == (["intro the"], ["intro teh"])
    assert (tmp_path / "empty.ipynb").exists()


def test_a_check_that_now_requires_replies_is_a_new_edition_and_arrives(tmp_path):
    old, new = (edition(one=[exercise(), new_code_cell(text, id="votes-check")])
                for text in ("assert votes()", f"{REQUIRED}\nassert votes()"))
    assert len({json.loads(files["one.ipynb"])["metadata"][STAMP]["edition"] for files in (old, new)}) == 2
    saved(tmp_path, old, {"votes-exercise": MINE})
    update(tmp_path, new, new.get)
    assert texts(tmp_path / "one.ipynb") == [MINE, f"{REQUIRED}\nassert votes()"]
