"""The members of a cluster as Java processes, in a private folder that goes with them."""

from __future__ import annotations

import os
import re
import signal
from collections.abc import Mapping
from contextlib import ExitStack

from dslab.live.keeper import Keeper, ServiceError

from . import runtime
from .installed import Installed, NotInstalledError, provide
from .jars import Progress

# A quarter of a start went into verifying the server's own classes, and into full collections while they load.
_QUICK_START = ("-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote",
                "-XX:MetaspaceSize=96m")
# By default, glibc reserves up to eight arenas of 64 MB per core, which exceeds `ulimit -v` on a large server.
_FEW_ARENAS = {"MALLOC_ARENA_MAX": "2"}


class JavaProcesses:
    """Each runs the class `main` with its own file of settings. `stack` gets what has to be closed."""

    def __init__(self, stack: ExitStack, installed: Installed, main: str, heap_mb: int) -> None:
        self._keeper, self._main = Keeper(without=runtime.SETTINGS), main
        self.folder = self._keeper.folder
        stack.callback(self._keeper.stop)
        self._java = [
            str(installed.java.path), f"-Xmx{heap_mb}m", "-Xms16m", *runtime.SMALL, *_QUICK_START, "-Djava.io.tmpdir=.",
            "-Djava.net.preferIPv4Stack=true", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
            "-cp", os.pathsep.join(map(str, installed.class_path)),
        ]  # fmt: skip

    def configure(self, member: str, settings: Mapping[str, object]) -> None:
        """Writes a member's file of settings. Paths in it start in the private folder."""
        lines = "".join(f"{name}={value}\n" for name, value in settings.items())
        (self._keeper.folder / f"{member}.properties").write_text(lines)

    def start(self, member: str) -> None:
        variables = runtime.locale_for_java() | _FEW_ARENAS
        self._keeper.start(member, [*self._java, self._main, f"./{member}.properties"], variables)

    def crash(self, member: str) -> None:
        self._keeper.signal(member, signal.SIGKILL)

    def pause(self, member: str) -> None:
        self._keeper.signal(member, signal.SIGSTOP)

    def resume(self, member: str) -> None:
        self._keeper.signal(member, signal.SIGCONT)

    def last_words(self, member: str) -> str | None:
        return None if self._keeper.alive(member) else self._printed(member)

    def _printed(self, name: str) -> str:
        """The end of a process's output, without the frames of stack traces, which would push the cause out."""
        text = re.sub(r"\n\t(at |\.\.\. ).*", "", self._keeper.output(name))
        return text if len(text) <= 400 else f"…{text[-400:]}"


def ready_to_start(name: str, progress: Progress) -> Installed:
    """As `provide`, but it raises ServiceError, as all else does that keeps a cluster from starting."""
    try:
        return provide(name, progress)
    except NotInstalledError as error:
        raise ServiceError(str(error)) from None
