"""The client of a workload: when it asks, and how long it waits."""

from __future__ import annotations

from typing import Any

from dslab.sim import Client, NodeError

from ..bodies import FOR, SERVICES, as_body, as_message, kept, simulation_of
from ..node import Notices
from .commands import CALM_MS, CONVERGING, NO_ANSWER, is_whole, request, result_of, shortly
from .generators import Keys, Mix, commands, last_commands

PATIENCE_MS, LIN_KV_PATIENCE_MS = 5_000, 1_000
AFTER_RESTART = 10              # requests that a restarted server gets from each of its clients, even past the end


class Asker(Client):
    """Asks its own server, and never asks twice: programs of this protocol do not recognise a repeated request."""

    shows = (*Client.shows, "finished")
    asks_programs = True        # so `find_failure` takes the search in programs/search
    mix: Mix
    consistency: Any = None     # as `judge` takes it
    gap: float                  # the mean time between two of its requests, ms; 0 if it makes none by itself
    stop: float                 # when it makes no more
    patience: float
    tolerant = False            # as in Maelstrom, an odd message does not end the run
    restarts: tuple[tuple[str, int], ...] = ()             # which server starts again at which ms

    @classmethod
    def message_handler(cls, message_class: type, receiver: str, sender: str) -> str:
        return "on_body"

    def on_start(self) -> None:
        super().on_start()
        simulation = simulation_of(self)
        servers, clients = [name for name in self.peers if name not in SERVICES], simulation.system.clients
        self._home = self.contact = servers[clients.index(self.id) % len(servers)]
        self.finished = False
        self._stage = "asking"                             # then "calm", "last reads" and "over"
        self._own: int | None = None                       # the number of the newest request that no user gave
        self._result: Any = None                           # of that request
        self._late = False                                 # the next is due, but one is still open
        self._owed = 0                                     # requests, since its server has restarted
        self._servers, self._previous, self._repeats = servers, "", 0
        self._restarts = [ms for server, ms in self.restarts if server == self._home and self.gap]
        self._await_restart()
        self._commands = commands(self.mix, self._keys, self.random)
        if self.gap and self.now < self.stop:
            self.set_timer("next", between=(0, 2 * self.gap))
        self.set_timer("stop", after=max(0, self.stop - self.now))

    @property
    def _keys(self) -> Keys:
        return kept(self, "keys", lambda: Keys(self.mix))

    def _await_restart(self) -> None:
        if self._restarts:
            self.set_timer("reconnect", after=max(0, self._restarts[0] - self.now) + 0.001)

    def on_reconnect_timeout(self) -> None:
        """Stops waiting for a process that is gone."""
        restarted = self._restarts.pop(0)
        self._await_restart()
        self._owed = AFTER_RESTART
        if self._open and self._asked <= restarted:
            self.complete(NO_ANSWER)
        else:
            self._finish()

    def _finish(self) -> None:
        if self._stage == "over" and self._owed and not self._open:
            self._go_on()
        self.finished = self._stage == "over" and not self._open

    def on_next_timeout(self) -> None:
        self._late = self._open
        if not self._open:
            self.set_timer("next", between=(0, 2 * self.gap))
            self._go_on()

    def on_stop_timeout(self) -> None:
        self.cancel_timer("next")
        self._late, self._stage = False, "calm" if self.mix.workload in CONVERGING else "over"
        if self._stage == "calm":
            self.set_timer("calm", after=CALM_MS)
        self._finish()

    def on_calm_timeout(self) -> None:
        simulation = simulation_of(self)
        clients = simulation.system.clients
        self._commands = last_commands(self.mix, self._keys, clients.index(self.id), len(clients), simulation.history)
        self._stage, self._own, self._result, self._owed = "last reads", None, None, 0
        if not self._open:
            self._go_on()

    def _go_on(self) -> None:
        try:
            command = self._commands.send(self._result)
        except StopIteration:
            self._stage, self.finished = "over", True
            return
        if self._owed:
            self._owed -= 1
        if self._stage == "last reads":
            self._repeats, self._previous = self._repeats + 1 if command == self._previous else 0, command
            if self._repeats:
                self.set_timer("again", after=2 ** self._repeats)
                return
        self._own = self.number + 1
        self.invoke(command, self._home)

    def on_again_timeout(self) -> None:
        """Makes a last poll that brought nothing once more, at the next server."""
        self._own = self.number + 1
        place = self._servers.index(self._home) + self._repeats
        self.invoke(self._previous, self._servers[place % len(self._servers)])

    def invoke(self, command: Any, to: str | None) -> None:
        request(self.mix.workload, command)                # a wrong command is refused before it is in the history
        super().invoke(command, self._home if to in SERVICES else to)

    def _ask(self) -> None:
        body, self._field = request(self.mix.workload, self.command)
        self._asked: float = self.now
        self.send(self.contact, as_message(body | {"msg_id": self.number}))
        self.set_timer("retry", after=self.patience)

    def on_retry_timeout(self) -> None:
        self.complete(NO_ANSWER)

    def on_body(self, sender: str, m: Any) -> None:
        body = as_body(m)
        number: Any = body.get("in_reply_to")
        if not (is_whole(number) and 1 <= number <= self.number):
            self._odd(f'{sender} sent {shortly(body)} to the client {self.id}, but a reply must set "in_reply_to" to '
                      "the request's \"msg_id\"", "The client ignored it.")
        elif self._open and number == self.number:
            self.complete(self._read(sender, body))

    def _read(self, sender: str, body: dict[str, Any]) -> Any:
        try:
            result = result_of(self.mix.workload, self.command, body, sender)
        except NodeError as error:
            self._odd(str(error), "The outcome of that request counts as unknown.")
            return NO_ANSWER
        if self.tolerant and body["type"] == "error":
            if "code" not in body:
                self._odd(f'{sender} sent an error without a "code"', "It counts as code 0, whose outcome is unknown.")
        elif self.tolerant and len(body) > 2 + ("msg_id" in body) + (FOR in body) + (self._field is not None):
            extra = next(key for key in body if key not in ("type", "in_reply_to", "msg_id", FOR, self._field))
            self._odd(f'{sender} included the extra field "{extra}" in {body["type"]}',
                      "dslab ignores extra fields, but Maelstrom rejects such replies.")
        return result

    def _odd(self, what: str, consequence: str) -> None:
        """Notes a message that breaks the protocol, or raises a NodeError if the client is not tolerant."""
        if not self.tolerant:
            raise NodeError(what) from None
        oddities = Notices.of(self).oddities
        example, count = oddities.get(consequence, (what, 0))
        oddities[consequence] = example, count + 1

    def complete(self, result: Any) -> None:
        if self.number == self._own:
            self._result = result
        super().complete(result)
        if self._open:
            return
        if self._stage == "last reads":
            self._go_on()
        elif self._late:
            self.on_next_timeout()
        self._finish()
