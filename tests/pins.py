"""Pins the bounds of pyproject.toml. It needs uv, and keeps each pin that still fits.

    python -m tests.pins [--upgrade-package NAME | --upgrade]

It writes requirements.txt, and two parts of it: binder/requirements.txt, and the group `course` of pyproject.toml.
It also writes tests/hubs/running-hub.txt, which adds JupyterHub. To upgrade that, delete its line there first.

`--upgrade` gives every machine the old versions that pyproject.toml demands only for Intel Macs. So put both lines of
each such package back into requirements.txt, and run the command again without the option.
"""

import re
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

from dslab.commands.setup import pins
from tests.places import ROOT

COMPILE = ["uv", "pip", "compile", "--quiet", "--universal", "--python-version", "3.11", "--no-header"]
HEADER = "# Written by `python -m tests.pins`. Install it in the course's folder, which the next line names.\n-e .\n"
ON_BINDER = ("grpc", "java", "kafka-client")  # the image has no browser to drive, and grades no class
HUB = "tests/hubs/running-hub.txt"
HUB_HEADER = "# Written by `python -m tests.pins`: what the hub of running_hub.py has before the course is installed.\n"


def resolve(arguments, earlier, requirements=()):
    """What uv pins. It prefers the versions that its output file has."""
    with tempfile.TemporaryDirectory() as folder:
        output = Path(folder, "pins.txt")
        output.write_text("\n".join(earlier), "utf-8")
        subprocess.run([*COMPILE, "--python", sys.executable, "-o", output, *arguments], cwd=ROOT, check=True,
                       input="\n".join(requirements), text=True)
        return output.read_text("utf-8")


def as_toml(requirements):
    lines = ["   "]
    for requirement in requirements:
        if len(lines[-1]) + len(requirement) > 116:
            lines.append("   ")
        lines[-1] += f' "{requirement}",'
    return "".join(f"{line}\n" for line in lines if line.strip())


def hub_pins(pinned):
    """Return the text of HUB. A package that the course also needs gets the course's version."""
    shared = set(map(pins.package_of, pinned))
    own = [pin for pin in pins.read_pins(ROOT / HUB) if pins.package_of(pin) not in shared]
    return HUB_HEADER + resolve(["--no-annotate", "-"], pinned + own, ["jupyterhub", "jupyterlab", "pip"])


def derived_files():
    """The text of the files that repeat a part of requirements.txt, by their paths."""
    pinned = pins.read_pins(ROOT / "requirements.txt")
    project = (ROOT / "pyproject.toml").read_text("utf-8")
    metadata = tomllib.loads(project)
    first = pins.for_first_start(metadata)
    extras = [requirement for name in ON_BINDER for requirement in pins.for_extra(metadata, name)]
    group = as_toml(resolve(["--no-annotate", "-"], pinned, first).splitlines())
    return {
        "binder/requirements.txt": HEADER + resolve(["--no-annotate", "-"], pinned, first + extras),
        HUB: hub_pins(pinned),
        "pyproject.toml": re.sub(r"(?ms)(^course = \[.*?\n).*?^\]", lambda found: f"{found[1]}{group}]", project),
    }


if __name__ == "__main__":
    everything = ["pyproject.toml", "--all-extras", "--group", "test", *sys.argv[1:]]
    requirements = ROOT / "requirements.txt"
    requirements.write_text(HEADER + resolve(everything, pins.read_pins(requirements)), "utf-8")
    for path, text in derived_files().items():
        (ROOT / path).write_text(text, "utf-8")
