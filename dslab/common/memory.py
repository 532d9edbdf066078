"""Finds how much memory is left, within the limits of a container or a hub."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path, PurePosixPath
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import psutil

UNLIMITED = 1 << 62

_OWN_CGROUPS = Path("/proc/self/cgroup")
_CGROUP_ROOT = Path("/sys/fs/cgroup")
_SET_BY_JUPYTER = {"JPY_PARENT_PID", "JUPYTER_SERVER_ROOT"}  # in a kernel, and in a terminal
_UNITS = {"": 1, "K": 1 << 10, "M": 1 << 20, "G": 1 << 30, "T": 1 << 40}


def free_bytes() -> int:
    """Return how many more bytes this process and its children can take, or UNLIMITED if nothing tells.

    That is the least of what the machine, each enclosing cgroup and a hub's MEM_LIMIT have left. Cached files count
    as free, because the kernel drops them before it ends a process.
    """
    if sys.platform == "emscripten":  # a browser does not tell, and stops a cell that imports psutil
        return UNLIMITED
    return min(_free_on_machine(), free_within_limits())


def free_within_limits() -> int:
    """Return what the cgroups and MEM_LIMIT leave, or UNLIMITED. A full machine may swap, but a limit kills."""
    return max(0, min([_free_on_hub(), *_free_in_cgroups()]))


def why_no_room(what: str, needed: int) -> str:
    """Tell a student that `what` does not fit into the free memory. Returns "" if `needed` bytes are free."""
    if free_bytes() >= needed:
        return ""
    return f"{what} needs {needed / 1e9:g} GB of free memory; close some programs and other notebooks, and try again"


def resident_bytes(pid: int) -> int:
    """Return how much memory a process occupies, or 0 if it has ended or nothing tells. Swapped memory is left out."""
    if sys.platform != "emscripten":
        with suppress(Exception):  # psutil may be missing, and each system refuses in its own way
            import psutil

            return int(psutil.Process(pid).memory_info().rss)
    return 0


def _free_on_machine() -> int:
    try:
        import psutil

        return int(psutil.virtual_memory().available)
    except (ImportError, OSError):
        return UNLIMITED


def _free_on_hub() -> int:
    limit = re.fullmatch(r"(\d{1,20}(?:\.\d+)?)([KMGT]?)", os.environ.get("MEM_LIMIT", "").strip().upper())
    if limit is None or float(limit[1]) == 0:
        return UNLIMITED
    return int(float(limit[1]) * _UNITS[limit[2]]) - _used_by_server()


def server_processes() -> list[psutil.Process]:
    """Return the Jupyter server in whose kernel or terminal this runs, or else this process, with its descendants."""
    import psutil

    server = psutil.Process()
    with suppress(psutil.Error, OSError):
        for parent in server.parents():
            if _SET_BY_JUPYTER.isdisjoint(server.environ()) or parent.username() != server.username():
                break
            server = parent
    return [server, *server.children(recursive=True)]


def _used_by_server() -> int:
    try:
        import psutil
    except (ImportError, OSError):
        return 0
    used = 0
    with suppress(psutil.Error, OSError):
        for process in server_processes():
            with suppress(psutil.Error):  # it has ended meanwhile
                used += _used_by(process)
    return used


def _used_by(process: psutil.Process) -> int:
    """Pages that forked processes share count only once, where Linux tells each one's share."""
    if shares := re.findall(r"Pss_(?:Anon|Shmem): +(\d+) kB", _read(Path(f"/proc/{process.pid}/smaps_rollup"))):
        return 1024 * sum(map(int, shares))
    memory = process.memory_info()
    return int(memory.rss - getattr(memory, "shared", 0))


def _free_in_cgroups() -> Iterator[int]:
    for line in _read(_OWN_CGROUPS).splitlines():
        controllers, _, group = line.partition(":")[2].partition(":")
        if not controllers:  # version 2; above memory.high, a process is slowed to a crawl
            yield from _free_along(_CGROUP_ROOT, group, ["memory.max", "memory.high"], "anon|shmem")
        elif "memory" in controllers.split(","):
            yield from _free_along(_CGROUP_ROOT / "memory", group, ["memory.limit_in_bytes"], "total_rss|total_shmem")


def _free_along(root: Path, group: str, limit_files: list[str], used_fields: str) -> Iterator[int]:
    """Yield what each limit of a cgroup and its ancestors leaves. A container may see its own group only as `root`."""
    own = PurePosixPath(group.lstrip("/"))
    for folder in (own, *own.parents):
        for name in limit_files:
            limit = _read(root / folder / name).strip()
            if limit.isdecimal() and int(limit) < UNLIMITED:
                used = re.findall(rf"(?m)^(?:{used_fields}) (\d+)$", _read(root / folder / "memory.stat"))
                yield int(limit) - sum(map(int, used))


def _read(file: Path) -> str:
    try:
        return os.fsdecode(file.read_bytes())
    except OSError:
        return ""
