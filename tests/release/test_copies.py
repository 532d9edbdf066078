"""The course as people receive it: a release, a wheel, a folder on a hub."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import tarfile
import venv
import zipfile
from functools import cache
from pathlib import Path

import nbformat
import pytest
from nbformat.sign import NotebookNotary

from dslab.authoring.folders import all_sources_in
from dslab.authoring.source import read_source
from dslab.commands import main as commands
from dslab.commands.ready import installed_version, warn_if_older
from dslab.commands.setup.environment import Environment
from dslab.common.contents import read_contents
from dslab.grading.reading import regions
from dslab.release.files import names_below

pytestmark = pytest.mark.slow

ROOT = Path(__file__).resolve().parents[2]
BUILT = {name for name in names_below(ROOT, "notebooks") if not re.search(r"/(source/|hidden/|\.)", name)}
NOTEBOOKS = BUILT - {f"notebooks/{place}" for place in read_contents().omitted}


def phrases(text):
    """Return each long line without blanks and signs, so that neither JSON nor a comment sign hides it."""
    lines = re.sub(r"[^A-Za-z0-9\n]+", "", text.replace("\\n", "\n")).split("\n")
    return {line for line in lines if len(line) >= 50}


@cache
def secrets():
    """Return the secret lines of prose and of code. The package has some of the code, since it runs the protocols."""
    cells = [cell for path in all_sources_in() for cell in read_source(path, whole=True).cells]
    hidden = [cell for cell in cells if {"solution", "hidden", "mutant"} & set(cell.tags)]
    public = phrases("\n".join(regions.stub_of(cell.text) for cell in cells if cell not in hidden))
    public |= phrases("self.send(entry.client, ClientReply(entry.number, True, result))")  # section 2 shows this line
    prose = [cell.text for cell in hidden if cell.kind == "markdown"]
    prose += [file.read_text("utf-8") for pattern in ("*/*/answers.md", "explanations/*.md")
              for file in (ROOT / "notebooks/source").glob(pattern)]
    code = [cell.text for cell in cells if cell.kind == "code"]
    return phrases("\n".join(prose)) - public, phrases("\n".join(code)) - public


def assert_no_secrets(folder):
    prose, code = secrets()
    sources = {(ROOT / name).read_bytes() for name in names_below(ROOT, "notebooks/source")} - {b""}
    assert len(prose) > 100 and len(code) > 100
    for name in names_below(folder):
        data = (folder / name).read_bytes()
        assert not re.search(r"notebooks/(source/|.*lesson\.py)|/(part\.toml|slides\.md|answers\.md)|-solutions", name)
        assert "/hidden/" not in name
        assert data not in sources, name
        found = phrases(data.decode(errors="replace"))
        assert not found & prose, name
        assert "notebooks/" not in name or not found & code, name


def python(folder, *arguments, **variables):
    env = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"} | variables
    command = [sys.executable, *map(str, arguments)]
    return subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True, timeout=120)


@pytest.fixture(scope="module")
def released(tmp_path_factory):
    folder = tmp_path_factory.mktemp("course")
    assert commands.main(["release", "--course", str(folder)]) == 0
    return folder


@pytest.mark.landing
def test_the_source_archive_has_no_solutions(tmp_path):
    python(ROOT, "-m", "hatchling", "build", "-t", "sdist", "-d", tmp_path).check_returncode()
    with tarfile.open(next(tmp_path.glob("*.tar.gz"))) as archive:
        names = {name.partition("/")[2] for name in archive.getnames()}
    assert {name for name in names if name.startswith("notebooks/") and "/." not in name} == NOTEBOOKS


def test_a_release_has_what_binder_needs(released):
    assert set(names_below(released, "binder")) == set(names_below(ROOT, "binder")) != set()


def test_a_notebook_that_is_older_than_its_source_is_not_released(tmp_path, monkeypatch, capsys):
    source = "notebooks/source/00_start_here.py"
    (tmp_path / source).parent.mkdir(parents=True)
    (tmp_path / "notebooks/00-start-here.ipynb").write_bytes((ROOT / "notebooks/00-start-here.ipynb").read_bytes())
    (tmp_path / source).write_text((ROOT / source).read_text("utf-8").replace(" the ", " The "), "utf-8")
    monkeypatch.setattr("dslab.release.release.ROOT", tmp_path)
    assert commands.main(["release", "--course", str(tmp_path / "out")]) != 0 and not (tmp_path / "out").exists()
    assert " -m dslab build 00-start-here` first" in capsys.readouterr().err


@pytest.mark.landing
def test_a_release_can_be_set_up_and_has_no_sources(released):
    assert set(names_below(released, "notebooks")) == NOTEBOOKS
    assert_no_secrets(released)
    assert Environment(released).can_be_made() and not (released / "tests").exists()
    assert "has no tests" in python(released, "-S", "-m", "dslab", "test").stderr


def test_update_needs_only_the_standard_library(released, tmp_path):
    (tmp_path / "notebooks").mkdir()
    done = python(released, "-S", "-m", "dslab", "update", ".", "--into", tmp_path)
    assert done.returncode == 0, done.stderr
    assert set(names_below(tmp_path)) == NOTEBOOKS | {"notebooks/.version"}


def test_a_wheel_brings_the_notebooks_to_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path / "jupyter"))
    site, work = tmp_path / "site", tmp_path / "work"
    python(ROOT, "-m", "hatchling", "build", "-t", "wheel", "-d", tmp_path).check_returncode()
    with zipfile.ZipFile(next(tmp_path.glob("*.whl"))) as wheel:
        wheel.extractall(site)
    assert set(names_below(site / "dslab", "notebooks")) == NOTEBOOKS
    assert {*names_below(ROOT, "dslab/docs"), "dslab/authoring/new_part.txt"} <= set(names_below(site))
    assert_no_secrets(site)
    mine = work / "notebooks" / "data" / "chord.csv"
    mine.parent.mkdir(parents=True)
    mine.write_text("mine")
    assert '`pip install ".[lab]"`' in python(work, "-S", "-m", "dslab", "lab", PYTHONPATH=str(site)).stderr
    program = (
        "from dslab.commands.lab import prepare_notebooks; prepare_notebooks()\n"
        "from dslab.experiments.published import points; assert points('chord')"
    )
    done = python(work, "-c", program, PYTHONPATH=str(site))
    assert done.returncode == 0, done.stderr
    assert set(names_below(work)) == NOTEBOOKS | {"notebooks/.version"} and mine.read_text() == "mine"
    with NotebookNotary() as notary:
        assert notary.check_signature(nbformat.read(work / "notebooks" / "00-start-here.ipynb", 4))


@pytest.mark.skipif(sys.platform != "linux", reason="hubs run on Linux")
def test_a_hubs_terminal_leads_to_the_python_of_the_notebooks(released, tmp_path):
    """The server, the terminal and the kernel each have a Python of their own; the last two are bare."""
    for name in ("system", "kernel"):
        venv.create(tmp_path / name, symlinks=True)
    server = tmp_path / "jupyterhub-singleuser"
    server.write_text("import subprocess, sys; sys.exit(subprocess.call(sys.argv[1:]))")
    spec = tmp_path / "kernels" / "python3" / "kernel.json"
    spec.parent.mkdir(parents=True)
    terminal = [server, tmp_path / "system/bin/python", "-m", "dslab", "gradebook", "--help"]
    bare = tmp_path / "kernel/bin/python"
    for kernel, words in [("python", "usage:"), (bare, f"`pip install jinja2` for {bare}")]:
        spec.write_text(json.dumps({"argv": [str(kernel)], "display_name": "Python", "language": "python"}))
        done = python(released, *terminal, JUPYTERHUB_USER="anna", JUPYTER_PATH=str(tmp_path))
        assert words in done.stdout + done.stderr
    assert not (released / ".venv").exists()


def test_notebooks_that_are_newer_than_the_package_say_so(tmp_path, monkeypatch, capsys):
    (tmp_path / "notebooks" / "workshops").mkdir(parents=True)
    (tmp_path / "notebooks" / "00-start-here.ipynb").touch()
    monkeypatch.chdir(tmp_path / "notebooks" / "workshops")
    for version in ("2001.1", installed_version(), "2999.1"):
        (tmp_path / "notebooks" / ".version").write_text(version)
        warn_if_older()
    (said,) = capsys.readouterr().err.splitlines()
    assert said.startswith(f"These notebooks need dslab 2999.1, but this Python has {installed_version()}:")
