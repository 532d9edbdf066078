"""What to do when a machine refuses a layer of the sandbox. `doctor` and the grader both print these words."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterable
from pathlib import Path

from dslab.common.system_calls import why_python_lacks

MANUAL = "dslab/docs/preparing-a-grading-machine.md"
DOCKER_OPTIONS = ("--cap-add SYS_PTRACE --security-opt seccomp=unconfined --security-opt apparmor=unconfined"
                  " --security-opt systempaths=unconfined")
IN_DOCKER = f"in Docker, start the container with `{DOCKER_OPTIONS}`"
NO_ISOLATION = "each of them can read and change all your files and use your network"
USE_LINUX = f'use Linux, WSL 2 or the course\'s container in .devcontainer (see "In a container" in {MANUAL})'
_CLOSED = "root's sandbox cannot read"
# Settings of Linux: the value that forbids user namespaces, and one that allows them.
_SETTINGS = {
    "kernel.apparmor_restrict_unprivileged_userns": ("1", "0"),  # as Ubuntu has it from 24.04 on
    "kernel.unprivileged_userns_clone": ("0", "1"),
    "user.max_user_namespaces": ("0", "15000"),
}


def for_closed_paths(paths: Iterable[str], as_nobody: bool) -> str:
    """Says what to do about paths that root can read and its child can't.

    Args:
        as_nobody: they are closed to others, as after `umask 077`. Otherwise they are another user's, such as a home.
    """
    if as_nobody:
        return (f"{_CLOSED} everything it needs, because it runs as the user nobody: run `chmod -R a+rX "
                f"{shlex.join(paths)}`")
    return f"{_CLOSED} {', '.join(paths)}, which belongs to another user: grade as that user, without sudo"


def with_remedy(layer: str, problem: str, root: Path = Path("/")) -> str:
    """Adds to a layer's problem what may mend it on the machine whose files are below `root`."""
    if _CLOSED in problem:
        return problem
    if lack := why_python_lacks(problem):
        return lack
    if layer == "landlock":
        return f"{problem}; use Linux 5.13 or later with Landlock enabled (see {MANUAL})"
    steps = [f"run `sudo sysctl -w {name}={allowing}`" for name, (forbidding, allowing) in _SETTINGS.items()
             if _read(root / "proc/sys" / name.replace(".", "/")) == forbidding]
    if _may_be_container(root):
        steps = [IN_DOCKER, *(f"{step} on the host" for step in steps)]
    remedy = ", and ".join(steps) or "use Linux 5.13 or later with user namespaces"
    return f"{problem}; {remedy} (see {MANUAL})"


def _may_be_container(root: Path) -> bool:
    is_filtered = re.search(r"^Seccomp:\s+2", _read(root / "proc/self/status"), re.MULTILINE)
    return bool(is_filtered) or (root / ".dockerenv").exists() or (root / "run/.containerenv").exists()


def _read(file: Path) -> str:
    try:
        return file.read_text("latin-1").strip()
    except OSError:
        return ""
