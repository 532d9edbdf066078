"""Advice names a command that works on the user's machine."""

import os
import shlex
import subprocess
from types import SimpleNamespace

import pytest

from dslab.common import terminal
from dslab.common.terminal import command_line
from dslab.services.java import installed

pytestmark = pytest.mark.skipif(os.name != "posix", reason="the imitated machines are made of symbolic links")
BASE = "pyenv/versions/3.12 new/python3.12"


@pytest.fixture
def python(tmp_path, monkeypatch):
    """The `sys` of a course's .venv, which is first on PATH. The current folder is the course's."""
    for name in (BASE, "python3.9", "python3.13", "launcher", "pyproject.toml", ".venv/pyvenv.cfg"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch(0o755)
    folders = [tmp_path / name for name in (".venv/bin", "pyenv/shims", "WindowsApps", "bin")]
    for folder in folders:
        folder.mkdir()
    (own := folders[0] / "python3").symlink_to(tmp_path / BASE)
    python = SimpleNamespace(
        platform="linux",
        executable=str(own),
        _base_executable=str(tmp_path / BASE),
        version_info=SimpleNamespace(minor=12),
    )
    monkeypatch.setenv("PATH", os.pathsep.join(map(str, folders)))
    monkeypatch.setattr(terminal, "sys", python)
    monkeypatch.setattr(terminal, "ROOT", tmp_path)
    monkeypatch.chdir(tmp_path)
    return python


@pytest.mark.parametrize(
    ("platform", "links", "name"),
    [
        ("linux", {"bin/python3": BASE}, "python3"),
        ("linux", {"bin/python3": "python3.13"}, "python3"),
        ("linux", {"pyenv/shims/python3": "launcher"}, "python3"),
        ("linux", {"bin/python3": "python3.9"}, None),
        ("darwin", {"bin/python3": "launcher", "bin/python3.12": BASE}, "python3.12"),
        ("win32", {"bin/py": "launcher", "bin/python": BASE}, "py"),
        ("win32", {"WindowsApps/python3": "launcher", "bin/python": BASE}, "python"),
    ],
)
def test_the_name_is_that_of_a_new_python_in_a_new_terminal(python, tmp_path, platform, links, name):
    python.platform = platform
    for link, target in links.items():
        (tmp_path / link).symlink_to(tmp_path / target)
    assert shlex.split(command_line("lab")) == [name or str(tmp_path / BASE), "-m", "dslab", "lab"]


def test_below_the_course_only_a_notebook_gets_the_short_name(python, tmp_path, monkeypatch):
    (tmp_path / "bin/python3").symlink_to(tmp_path / BASE)
    monkeypatch.chdir("bin")
    assert shlex.split(command_line("lab"))[0] == python.executable
    monkeypatch.setattr(terminal, "current_request", lambda: {"content": {}})
    assert command_line("lab") == "python3 -m dslab lab"


@pytest.mark.slow
@pytest.mark.parametrize("folder", [".", "notebooks"])
def test_the_shell_runs_the_command(folder, monkeypatch):
    monkeypatch.chdir(terminal.ROOT / folder)
    assert b"doctor" in subprocess.check_output(command_line("--help"), shell=True)


@pytest.mark.parametrize("name", ["java", "kafka", "zookeeper"])
def test_fetch_is_advised_only_where_it_helps(name, monkeypatch):
    def advice(system, variables):
        monkeypatch.setattr(installed, "os", SimpleNamespace(name=system, environ=variables))
        return installed.how_to_fetch(name)

    variable = f"DSLAB_{name.upper()}"
    assert f"-m dslab fetch {name}" in advice("posix", {})
    assert advice("nt", {}) == "on Windows, run the course in WSL"
    assert advice("posix", {variable: "none"}) == f"unset the {variable} variable"
