"""`release --colab`: the copies and their links, the first cell, and what it asks of pip."""

import json
import subprocess
import sys
from importlib import metadata
from pathlib import Path
from types import SimpleNamespace

import nbformat
import pytest

from dslab.commands import colab
from dslab.commands.setup import pins
from dslab.common.places import ROOT
from dslab.grading.self_grade import OwnNotebook
from dslab.release.cells import exercise_of, new_cell, parse, to_bytes
from dslab.release.colab import git_address, with_colab
from dslab.release.files import CourseError
from dslab.widgets.progress.hand_in import with_metadata_of
from tests.release.test_solutions import ADD, START, WITHDRAW
from tests.release.test_solutions import give as give
from tests.release.test_solutions import root as root
from tests.release.test_update import git, put, tree, update

OPENS = "https://colab.research.google.com/github/uni/ds/blob"


def cells_for(address, text=""):
    notebook = {"cells": [new_cell("markdown", text)], "metadata": {}, "nbformat": 4, "nbformat_minor": 5}
    files = with_colab({"notebooks/workshops/a.ipynb": to_bytes(notebook)}, git_address(address))
    nbformat.validate(nbformat.reads(files["colab/workshops/a.ipynb"].decode(), 4))
    return [cell["source"] for cell in parse(files["colab/workshops/a.ipynb"])["cells"]]


@pytest.mark.parametrize(
    ("address", "text", "expected"),
    [
        ("git@github.com:uni/ds.git", "[b](../b.ipynb#x)", f"[b]({OPENS}/HEAD/colab/b.ipynb)"),
        ("https://github.com/uni/ds/tree/y/1", 'href="c.ipynb"', f'href="{OPENS}/y%2F1/colab/workshops/c.ipynb"'),
        ("https://github.com/uni/ds", "[g](../g.md)", "[g](https://github.com/uni/ds/blob/HEAD/notebooks/g.md)"),
        ("https://git.example/uni/ds", "[b](b.ipynb)", "[b](https://git.example/uni/ds)"),
    ],
)
def test_links_to_other_files_lead_to_the_repository(address, text, expected):
    others = " `table[0](x)` [here](#part) [paper](https://example.org/a.pdf)"
    assert cells_for(address, text + others)[1] == expected + others


@pytest.mark.parametrize(
    "address", ["", "--bare", "https://a:secret@git.example/ds", "https://git.example/a'b", "https://github.com/uni"]
)
def test_an_unusable_address_is_refused(address):
    with pytest.raises(CourseError, match="--colab") as refused:
        git_address(address)
    assert "secret" not in str(refused.value)


def test_the_first_cell_fetches_once_and_only_on_colab(tmp_path, monkeypatch):
    origin, calls = tmp_path / "it's $HOME; {ours}", []
    first = cells_for(str(origin))[0]
    exec(first, {})
    shell = SimpleNamespace(history_manager=SimpleNamespace(dir_hist=[tmp_path]))
    monkeypatch.setitem(sys.modules, "google.colab", SimpleNamespace())
    monkeypatch.setattr(sys, "path", sys.path.copy())
    monkeypatch.setattr(colab, "set_up", lambda _, notebook: calls.append(notebook))
    with pytest.raises(RuntimeError, match="not fetched"):
        exec(first, {"get_ipython": lambda: shell})
    put(origin / "dslab/a.py", "given")
    for command in ("init", "add .", "commit -m first"):
        git(origin, *command.split())
    exec(first, {"get_ipython": lambda: shell})
    (tmp_path / "dslab-course/dslab/a.py").write_bytes(b"mine")
    exec(first, {"get_ipython": lambda: shell})
    assert tree(tmp_path / "dslab-course") == {"dslab/a.py": b"mine"}
    assert calls == ["notebooks/workshops/a.ipynb"] * 2


def test_pip_keeps_jupyter_is_not_asked_for_our_name_and_runs_until_it_succeeds(tmp_path, monkeypatch):
    statuses, shell = [1, 0], SimpleNamespace()

    def pip(command, **_):
        kept = Path(command[command.index("--constraint") + 1]).read_text("utf-8").split()
        assert {f"{name}=={metadata.version(name)}" for name in ("ipython", "ipykernel", "ipywidgets")} <= set(kept)
        assert not {"dslab", "dslab-courseware", "notebook", "jupyterlab"} & set(map(pins.package_of, command))
        return SimpleNamespace(returncode=statuses.pop(0), stderr="no index")

    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(subprocess, "run", pip)
    monkeypatch.setattr(sys, "path", sys.path.copy())
    monkeypatch.setattr(colab, "COLAB_LINKS", {})
    monkeypatch.setattr(colab, "address_in", lambda _: "https://github.com/uni/ds")
    monkeypatch.setattr(colab, "COLAB_MARK", tmp_path / "mark")
    with pytest.raises(RuntimeError, match="no index"):
        colab.set_up(shell, START)
    for _ in range(2):
        colab.set_up(shell, "notebooks/workshops/rings.ipynb")
    assert Path.cwd() == Path(shell.starting_dir) == ROOT / "notebooks/workshops"
    assert colab.COLAB_LINKS["02-consensus.ipynb"] == f"{OPENS}/HEAD/colab/02-consensus.ipynb"
    assert "workshops/rings.ipynb" not in colab.COLAB_LINKS


def test_the_copies_follow_later_releases(give, tmp_path):
    model = tmp_path / "out/colab/00-start-here-solutions.ipynb"
    assert give(*ADD, "--colab", "https://github.com/uni/ds") == 0 and model.exists()
    first = tree(tmp_path / "out")
    assert f"({OPENS}/HEAD/colab/00-start-here.ipynb)" in first["colab/README.md"].decode()
    assert give() == 0 and tree(tmp_path / "out") == first
    given = model.read_bytes()
    model.write_bytes(given + b"\n")
    assert give(*WITHDRAW) != 0
    model.write_bytes(given)
    assert give(*WITHDRAW) == 0 and not model.exists()
    assert give("--colab", "none") == 0 and not model.parent.exists()


def test_update_keeps_the_first_cell_and_the_answer_and_doubles_nothing(give, tmp_path):
    assert give("--colab", "https://github.com/uni/ds") == 0
    notebook = parse((tmp_path / "out/colab/00-start-here.ipynb").read_bytes())
    answer = next(filter(exercise_of, notebook["cells"]))
    answer["source"] += "\n# mine"
    put(tmp_path / "student" / START, to_bytes(notebook).decode())
    update(tmp_path / "student", tmp_path / "out")
    texts = [cell["source"] for cell in parse((tmp_path / "student" / START).read_bytes())["cells"]]
    assert texts[0] == notebook["cells"][0]["source"] and answer["source"] in texts
    assert len(texts) == len(notebook["cells"])


def test_hand_in_finds_the_checks_if_colab_keeps_only_its_own_metadata(tmp_path):
    files = with_colab({START: (ROOT / START).read_bytes()}, "https://github.com/uni/ds")
    notebook = json.loads(files["colab/00-start-here.ipynb"]) | {"metadata": {}, "nbformat_minor": 0}
    for cell in notebook["cells"]:
        cell["metadata"] = {"id": cell.pop("id")}
    (tmp_path / "shown").write_bytes(with_metadata_of(ROOT / START, json.dumps(notebook).encode()))
    assignment = OwnNotebook(ROOT / START, tmp_path / "shown").assignment
    assert [check.cell_id for check in assignment.checks] == ["start-echo-check"]
