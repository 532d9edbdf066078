"""Starts and ends the student's processes, and the fork server that they come from."""

import contextlib
import socket
from collections.abc import Callable, Sequence

from dslab.check.exercises.tripwire import MARK
from dslab.grading.reading.cell_names import imports_no_library
from dslab.grading.student_process import fork_server, proxies
from dslab.grading.student_process.channel import Channel, ClosedError
from dslab.grading.student_process.connection import Connection, Owner
from dslab.sandbox.private_network import Network
from dslab.services.confined import MachineError
from dslab.services.student.launch import Server
from dslab.services.student.process import DOORS, MAX_LOG, Log, read_log

FONTS = "import matplotlib.font_manager"  # without their list in memory, each process that plots would look for fonts


class ProcessTable:
    """The living processes of a session, by name."""

    def __init__(self, session: Owner) -> None:
        self._session = session
        self._zygote: fork_server.Started | None = None
        self._imports: list[str] = []
        self.connections: dict[str, Connection] = {}
        self.cpu_seconds = 0  # that a hand-in may use; a process is killed a minute later

    def preload(self, imports: list[str], may_plot: bool, restart: Callable[[], None]) -> None:
        """The zygote serves the next assignment too, if the two differ only in what they take from dslab and Python."""
        if may_plot or FONTS in self._imports:
            imports = [FONTS, *imports]
        if not all(map(imports_no_library, (set(imports) ^ set(self._imports)) - {FONTS})):
            restart()
        elif self._zygote is not None and self._zygote.alive:
            self._zygote.load([statement for statement in imports if statement not in self._imports])
        self._imports = imports

    def _living_zygote(self) -> fork_server.Started:
        if self._zygote is None or not self._zygote.alive:
            self._zygote = fork_server.Started(self._imports, self.cpu_seconds + 60)
        return self._zygote

    def run_in_fork_server(self, statement: str) -> None:
        self._living_zygote().load([statement])

    def fork(self, name: str, listener: socket.socket | None, doors: socket.socket | None) -> Connection:
        """Starts a process that has run no cell yet."""
        zygote = self._living_zygote()
        descriptor, pid = zygote.fork(listener, doors)
        self.connections[name] = Connection(self._session, Channel(descriptor), pid, zygote.limits_memory)
        return self.connections[name]

    def end(self, name: str) -> None:
        """Ends a process, if there is one of this name."""
        if connection := self.connections.pop(name, None):
            with contextlib.closing(connection):  # last, or the process would wake to tidy up
                if self._zygote is not None:
                    self._zygote.end(connection.pid)

    def stop_fork_server(self) -> None:
        if self._zygote is not None:
            self._zygote.stop()
            self._zygote = None

    def launch(self, connect: Callable[[str, socket.socket, socket.socket | None], Connection],
               function: proxies.Remote, host: str, others: Sequence[proxies.Remote | str], doors: bool) -> Server:
        """Starts a server for `Session.launch`. `connect` gives a new process that has run all cells."""
        started = self._living_zygote()
        descriptor, keeper = started.keeper()
        name = f"server {keeper}"
        with contextlib.ExitStack() as stack:
            stack.callback(started.end, keeper)
            network = stack.enter_context(contextlib.closing(Network(descriptor)))
            stack.callback(self.end, name)
            ours, theirs = socket.socketpair()
            with ours, theirs, network.listen() as listener:
                port = listener.getsockname()[1]
                if doors and not started.has_networks:
                    raise MachineError("an answer that uses a Kafka client needs a network namespace and a private "
                                       "file tree; grade it on a machine that has both")
                connection = connect(name, listener, theirs if doors else None)
                opened = [stack.enter_context(socket.socket(fileno=one))
                          for one in (socket.recv_fds(ours, 1, len(DOORS))[1] if doors else ())]
            with contextlib.suppress(ClosedError):  # its clients will find that it is gone
                order = connection.encode(["serve", function.number(connection), host, *others])
                connection.channel.send(order, connection.waiting)
            running = stack.pop_all()

        def stop() -> Log:
            with running:
                log = connection.channel.unread(MAX_LOG) if name in self.connections else b""
                for line in log.splitlines():
                    if line.startswith(MARK):
                        self._session.note_solution(connection, line.removeprefix(MARK).decode(errors="replace"))
                return read_log(log)

        return Server(connection.pid, port, network.new_socket, stop, opened)
