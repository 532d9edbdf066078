"""JupyterLab trusts the course's own notebooks as they came, and no other file."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import nbformat
import pytest
from nbformat.sign import NotebookNotary

from dslab.authoring.cli import LIST, list_notebooks
from dslab.authoring.course import sources_in
from dslab.authoring.folders import notebook_place
from dslab.commands.trust import trust_course_in_use, trust_notebooks
from dslab.release.files import RELEASED
from dslab.release.given import given_in, to_json

ROOT = Path(__file__).resolve().parents[1]


@pytest.fixture
def course(tmp_path, monkeypatch) -> Path:
    """A copy of the list and the notebooks, and a user who has signed nothing yet."""
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path / "data"))
    (tmp_path / "dslab").mkdir()
    shutil.copy(LIST, tmp_path / "dslab")
    shutil.copytree(ROOT / "notebooks", tmp_path / "notebooks", ignore=shutil.ignore_patterns("source", "data"))
    return tmp_path


def trusted(path: Path) -> bool:
    with NotebookNotary() as notary:
        return notary.check_signature(nbformat.read(path, as_version=4))


def test_the_list_is_that_of_the_committed_notebooks():
    """`python -m dslab build` writes it; it is committed together with them."""
    assert LIST.read_text("utf-8") == list_notebooks(), 'run "python -m dslab build" and commit what it writes'


def test_what_is_unchanged_is_signed_once(course):
    """A student's notebook, a stranger's, and one of ours in which something was changed stay as they are."""
    folder = course / "notebooks"
    ours, changed = (folder / notebook_place(path) for path in sources_in()[:2])
    strange = folder / "strange.ipynb"
    content = json.loads(changed.read_text("utf-8"))
    content["cells"][-1]["source"] = "something else"
    changed.write_text(json.dumps(content), "utf-8")
    strange.write_text(json.dumps(content), "utf-8")
    listed = course / "dslab" / LIST.name
    assert ours in trust_notebooks(listed)
    assert [trusted(path) for path in (ours, changed, strange)] == [True, False, False]
    assert trust_notebooks(listed) == []


def test_no_list_no_trust(tmp_path):
    """An installed package has no notebooks beside it."""
    assert trust_notebooks(tmp_path / "dslab" / "notebooks.sha256") == []


@pytest.fixture
def release(tmp_path, monkeypatch) -> Path:
    """A student's folder of notebooks, as the current folder. Of its three notebooks, only 00 is ours and unchanged."""
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path / "data"))
    folder = tmp_path / "notebooks"
    folder.mkdir()
    shutil.copy(ROOT / "notebooks/00-start-here.ipynb", folder)
    for name in "02-consensus.ipynb", "strange.ipynb":
        nbformat.write(nbformat.v4.new_notebook(cells=[nbformat.v4.new_markdown_cell(name)]), folder / name)
    monkeypatch.chdir(folder)
    return folder


def test_only_the_packages_list_counts_whatever_the_folders_own_record_says(release):
    files = {f"notebooks/{path.name}": path.read_bytes() for path in release.glob("*.ipynb")}
    (release.parent / RELEASED).write_bytes(to_json(given_in(files)))
    trust_course_in_use()
    assert [path.name for path in release.glob("*.ipynb") if trusted(path)] == ["00-start-here.ipynb"]


@pytest.mark.slow
@pytest.mark.parametrize(("user", "data", "is_trusted"), [("anna", "", True), ("", "", False), ("anna", "file", False)])
def test_a_kernels_import_signs_only_on_a_hub_and_survives_a_failure(release, user, data, is_trusted):
    variables = os.environ | {"JUPYTERHUB_USER": user}
    if data:
        (release / data).touch()  # no signature can be stored below a file
        variables["JUPYTER_DATA_DIR"] = str(release / data / "jupyter")
    subprocess.run([sys.executable, "-c", "import ipykernel, dslab"], env=variables, check=True, timeout=120)
    assert trusted(release / "00-start-here.ipynb") == is_trusted
