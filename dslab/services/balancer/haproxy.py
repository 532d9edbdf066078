"""Starts HAProxy: in the sandbox while grading, else as a plain process. Source: haproxy.org; tried with 2.6.

It inherits its two listening sockets, so it needs no free port and makes no socket file.
"""

from __future__ import annotations

import os
import re
import signal
import socket
import subprocess
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from functools import cache

from dslab.services import confined
from dslab.services.balancer.configuration import lines_of

from .network import Network
from .web_server import HOST

TRIED_VERSION = (2, 6)
_OURS = """global
    stats socket "$STATS" level operator
    nbthread 1
    maxconn 400
"""
# Its input ends when this process does, by whatever way. Unlike `children.die_with_parent`, it works on macOS too, does
# not depend on the starting thread, and also kills what HAProxy forks.
_GUARD = "read line; kill -s KILL 0"
_PLACE = re.compile(r"(?:parsing )?\[(?:balancer\.cfg|/dev/fd/\d+):(\d+)\]\s*:?\s*")
_ALERT = re.compile(r"^\[ALERT\][^:\n]*: (?:config : )?(.*)", re.MULTILINE)


def installed_version() -> tuple[int, ...]:
    """Returns HAProxy's version, such as (2, 6); () if it is missing or does not tell."""
    path = confined.find("haproxy")
    return _version_of(path) if path else ()


@cache
def _version_of(path: str) -> tuple[int, ...]:
    with suppress(OSError, subprocess.SubprocessError):
        said = subprocess.run([path, "-v"], stdin=subprocess.DEVNULL, capture_output=True, timeout=20, check=True)
        if found := re.search(rb"version (\d+)\.(\d+)", said.stdout):
            return int(found[1]), int(found[2])
    return ()


@contextmanager
def _file_with(text: str) -> Iterator[int]:
    with tempfile.TemporaryFile() as file:
        os.pwrite(file.fileno(), text.encode(), 0)
        yield file.fileno()


class Plain:
    """HAProxy outside the sandbox. Its files have no names, and a shell kills it when this process is gone."""

    def __init__(self, flag: str, texts: Sequence[str], environment: Mapping[str, str], inherited: Sequence[int],
                 stack: ExitStack) -> None:
        if confined.required() or not (path := confined.find("haproxy")):
            raise confined.MachineError("HAProxy cannot be started outside the sandbox here.")
        self._output, *files = (stack.enter_context(_file_with(text)) for text in ["", *texts])
        command = [path, flag, *(word for file in files for word in ("-f", f"/dev/fd/{file}"))]
        self._guard = stack.enter_context(subprocess.Popen(
            ["/bin/sh", "-c", _GUARD], stdin=subprocess.PIPE, process_group=0))
        self._process = stack.enter_context(subprocess.Popen(
            command, env=environment, pass_fds=[*inherited, *files],
            stdin=subprocess.DEVNULL, stdout=self._output, stderr=self._output, process_group=self._guard.pid))
        stack.callback(self._kill)

    def poll(self) -> int | None:
        """Its exit status, or None while it runs."""
        return self._process.poll()

    def output(self) -> str:
        """The beginning of what it has printed."""
        return os.pread(self._output, confined.MAX_OUTPUT, 0).decode(errors="replace")

    def _kill(self) -> None:
        with suppress(OSError):
            os.killpg(self._guard.pid, signal.SIGKILL)
        self._process.kill()


def addresses(ports: Mapping[str, int]) -> dict[str, str]:
    """The variables $S1, $S2 and $S3."""
    return {name.upper(): f"{HOST}:{port}" for name, port in ports.items()}


def start_haproxy(flag: str, text: str, network: Network, listeners: Sequence[socket.socket], ports: Mapping[str, int],
                  stack: ExitStack) -> Plain | confined.Process:
    """`flag` is "-c" to check the text or "-db" to run it. `listeners` are for the clients and for the statistics."""
    shop, stats = (3, 4) if network.site else (one.fileno() for one in listeners)
    environment = {"SHOP": f"fd@{shop}", "STATS": f"fd@{stats}", **addresses(ports)}
    if not network.site:
        return Plain(flag, [_OURS, text], environment, [shop, stats], stack)
    process = network.site.start("haproxy", [flag, "-f", "ours.cfg", "-f", "balancer.cfg"],
                                 files={"ours.cfg": _OURS, "balancer.cfg": text}, environment=environment,
                                 listeners=listeners, ports=list(ports.values()))
    stack.callback(process.stop)
    return process


def first_alert(output: str, text: str) -> str:
    """HAProxy's first complaint about the configuration `text`, with the line that it means."""
    if not (alert := _ALERT.search(output)):
        return "HAProxy exited on reading this configuration and did not give a reason."
    said = re.sub(r"(?:balancer\.cfg|/dev/fd/\d+):", "line ", _PLACE.sub("", alert[1]))[:300].strip()
    numbers = _PLACE.findall(alert[1])
    return next((line.says(said) for line in lines_of(text) if str(line.number) in numbers), said)
