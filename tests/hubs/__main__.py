"""Installs the course's wheel among packages that it has not chosen, and works there as a student.

    .venv/bin/python -m tests.hubs old PYTHON       a hub of January 2024; PYTHON is a Python 3.11
    .venv/bin/python -m tests.hubs newest PYTHON    the newest packages that pyproject.toml allows
    .venv/bin/python -m tests.hubs running PYTHON   a real JupyterHub, set up as hosting.md says; it also needs npm

It needs uv, Chromium, a package index and the packages of all tests. It stops at the first step that fails.
`.ci/run old-hub newest-packages running-hub` provides these and plays all three.
If a click fails, .test-reports/hub.png shows the page at that moment.
"""

import argparse
import os
import shutil
import signal
import sys
import tempfile
from pathlib import Path

from tests.hubs import clicks, commands
from tests.hubs.running_hub import play_running_hub
from tests.student_day import ROOT, play_steps, try_grade
from tests.terminal import Terminal

OLD_HUB = Path(__file__).with_name("old-hub.txt")
OLDEST_JUPYTER = ("jupyterlab==4.2.0", "notebook==7.2.0")
TOLD = ("jupyterlab", "pytest", "nbval", "ipython", "ipywidgets", "numpy", "matplotlib", "networkx", "cryptography")
STUDENTS_STEPS = (commands.try_pictures, commands.try_nbval, try_grade, commands.try_explore, clicks.try_extension)


def make_hub(scratch, python):
    """Return a student's terminal with an empty environment. Its folder has no package, so only the wheel counts."""
    programs = scratch / "environment/bin"
    Terminal(scratch).run("uv", "venv", "--python", python, programs.parent)
    folder = scratch / "course"
    shutil.copytree(ROOT / "notebooks", folder / "notebooks", ignore=shutil.ignore_patterns("source"))
    shutil.copy(ROOT / "pyproject.toml", folder)  # a release has it, and pytest reads it
    variables = {name: value for name, value in os.environ.items() if not name.startswith("PYTHON")}
    variables |= {f"JUPYTER_{kind}_DIR": str(scratch / kind) for kind in ("CONFIG", "DATA", "RUNTIME")}
    variables |= {"IPYTHONDIR": str(scratch / "ipython"), "JUPYTERHUB_USER": "anna"}
    variables["PATH"] = f"{programs}{os.pathsep}{variables['PATH']}"
    return Terminal(folder, str(programs / "python"), variables)


def build_wheel(folder):
    Terminal(ROOT).run(sys.executable, "-m", "hatchling", "build", "--target", "wheel", "--directory", folder)
    (wheel,) = folder.glob("*.whl")
    return wheel


def install_with_uv(hub, *requirements):
    """`--no-config` keeps uv from the constraints in pyproject.toml, which a hub does not have."""
    hub.run("uv", "--no-config", "pip", "install", "--python", hub.python, *requirements)


def versions_in(hub):
    lines = hub.run("uv", "--no-config", "pip", "freeze", "--python", hub.python).splitlines()
    return dict(line.split("==") for line in lines if "==" in line)


def print_versions(hub):
    versions = versions_in(hub)
    python = hub.run(hub.python, "--version").strip()
    print(python, *(f"{name} {versions[name]}" for name in TOLD), sep=", ", flush=True)


def play_old_hub(hub):
    wheel = build_wheel(hub.folder.parent)
    install_with_uv(hub, "--requirement", OLD_HUB)
    before = versions_in(hub)
    hub.run(hub.python, "-m", "pip", "install", "--no-compile", wheel)
    after = versions_in(hub)
    print("pip has replaced:", *(name for name in before if before[name] != after.get(name)), flush=True)
    play_steps(hub, [commands.try_other_courses, clicks.try_too_old_jupyterlab])
    install_with_uv(hub, *OLDEST_JUPYTER)
    print_versions(hub)
    play_steps(hub, STUDENTS_STEPS)


def play_newest_hub(hub):
    wheel = build_wheel(hub.folder.parent)
    install_with_uv(hub, f"{wheel}[lab]")
    print_versions(hub)
    play_steps(hub, STUDENTS_STEPS)


def main():
    plays = {"old": play_old_hub, "newest": play_newest_hub, "running": play_running_hub}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("hub", choices=plays)
    parser.add_argument("python", metavar="PYTHON", type=lambda name: shutil.which(name) or parser.error(f"no {name}"))
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the server is ended then, too
    with tempfile.TemporaryDirectory(prefix="dslab-") as name:
        scratch = Path(name)
        scratch.chmod(0o755)  # root's sandbox reads as nobody
        plays[options.hub](make_hub(scratch, Path(options.python).absolute()))


if __name__ == "__main__":
    main()
