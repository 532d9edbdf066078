"""Tries what this machine can grade, and prints it for `doctor`. It needs no package, and installs nothing."""

from __future__ import annotations

import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

from dslab.common.terminal import command_line
from dslab.grading.student_process import fork_server, wire_format
from dslab.grading.student_process.channel import Channel, ClosedError
from dslab.sandbox import confinement, private_network
from dslab.sandbox.program_build import try_language, why_no_proc, why_not_walled
from dslab.sandbox.toolchains import LANGUAGES, installed
from dslab.services import confined
from dslab.services.java.installed import PRODUCTS

PYTHON_ANSWERS = "Python answers (every assignment not listed below)"
PROGRAMS = "Programs (any-language; whole-quorum and the design project, if the answer is a program)"
ASSIGNMENTS = {"haproxy": "04-fault-tolerance", "browser": "05-security", "zookeeper": "06-lab-zookeeper",
               "kafka": "07-lab-kafka"}  # by the service that they need
_REDUCED = "only with --allow-reduced"
_ANSWER = "import colorsys\nprint(6 * 7)"  # nothing has imported that module, so it is read inside the sandbox


def why_no_answer() -> str | None:
    """Runs a Python answer in a process like a student's. Returns why that fails, or None."""
    try:
        with ExitStack() as stack:
            server = fork_server.Started([], cpu_seconds=10)
            stack.callback(server.stop)
            channel = Channel(server.fork()[0])
            stack.callback(channel.close)
            channel.send(wire_format.Encoder().encode(["run", "trial", _ANSWER, [], False]))
            _, result, printed, *_ = wire_format.Decoder().decode(channel.receive())
    except (OSError, RuntimeError, ClosedError) as error:
        return str(error)
    return None if printed == "42\n" else f"a correct answer fails in the sandbox: {result}"


def program_lines(layers: tuple[str, ...]) -> list[str]:
    """Builds and runs a program in each installed language. Returns the verdict, and then what did not work."""
    if why := why_not_walled(layers):
        return [f"{PROGRAMS}: no", f"  {why}"]
    working, absent, notes = [], [], []
    for language in LANGUAGES:
        if language.tools[0] not in installed().commands:
            absent.append(language.title)
        elif language.title == "Go":
            notes.append("  Go is installed, but was not tested, because its first build is slow")
        else:
            try:
                with tempfile.TemporaryDirectory(prefix="dslab-") as home:
                    try_language(language, Path(home), layers)
                working.append(language.title)
            except confined.MachineError as error:
                notes.append("  " + " ".join(str(error).split()))
    if absent:
        notes.append(f"  not installed: {', '.join(absent)}")
    verdict = f"yes, in {', '.join(working)}" if working else "no"
    return [f"{PROGRAMS}: {verdict}", *dict.fromkeys(notes)]


def service_lines(layers: tuple[str, ...], verdict: str, before_venv: bool) -> Iterator[str]:
    """Yields a line for each assignment with a real service, given the verdict on Python answers."""
    missing = confined.missing()
    for service, assignment in ASSIGNMENTS.items():
        title = confined.TITLES[service]
        if service == "kafka" and not private_network.keeper_layers(layers):
            yield f"{assignment}: no; it needs the network namespace and the private file tree"
        elif service in missing and before_venv and (service in PRODUCTS or confined.find(service)):
            yield f"{assignment}: not yet; run `{command_line('fetch all')}`"
        elif service in missing:
            yield f"{assignment}: no; it needs {title}: {confined.how_to_install(title)}"
        elif service == "browser" and {"user", "mount"} <= set(layers) and (why := why_no_proc()):
            yield f"{assignment}: no; {why}"
        else:
            yield f"{assignment}: {verdict}; {title} was found, but not started"


def report(before_venv: bool) -> Iterator[str]:
    """Yields a line for each kind of assignment. Reasons and remedies follow it, indented.

    Args:
        before_venv: this Python only stands in for that of `.venv`, so nobody should install packages into it.
    """
    layers = tuple(layer.name for layer in confinement.probe() if layer.works)
    if why := confinement.why_too_reduced(layers) or why_no_answer():
        yield from (f"{PYTHON_ANSWERS}: no, so no other assignment can be graded either", f"  {why}")
        return
    why = confinement.why_reduced(confinement.probe())
    verdict = _REDUCED if why else "yes"
    yield f"{PYTHON_ANSWERS}: {verdict}"
    if why:
        yield f"  the sandbox has {why}"
    if sys.platform != "linux":
        yield "08-design-project: no; `project --teams` needs Linux"
    yield from program_lines(layers)
    yield from service_lines(layers, verdict, before_venv)


if __name__ == "__main__":
    for line in report(before_venv="--before-venv" in sys.argv):
        print(f"  {line}")
