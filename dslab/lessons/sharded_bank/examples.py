"""The two banks of the workshop's opening labs. Neither is an answer: they lock whole groups, and move no shards."""

from __future__ import annotations

from typing import Any

from dslab.sim import ClientRequest, System, message
from dslab.sim.commands import Commands, as_task

from .group import Group, as_node
from .rules import ACCOUNTS, FORMS, HOMES, OPENING, bank, parse


@message
class Ask:
    """{source} has locked its accounts, and asks {target} to continue the request."""

    request: tuple[str, int, str]
    seen: dict[str, int]
    label = "{request.2}"


@message
class Outcome:
    """{source} tells {target} that the request's result is {result}."""

    request: tuple[str, int, str]
    result: object
    label = ("result {result}", "result False")


def _route(command: str) -> list[str]:
    return sorted({HOMES[shard] for shard in parse(command).shards})


class Working(Group):
    """A request locks its groups in alphabetical order. The last one decides, and the outcome travels back."""

    replicated = ("balances", "queue", "finished")

    def on_start(self) -> None:
        self.balances = {account: OPENING for account in ACCOUNTS if HOMES[account[0]] == self.name}
        self.queue: list[Any] = []  # the first request holds the lock
        self.finished: dict[str, tuple[int, object]] = {}

    def describe(self) -> str:
        shown = [name for name, amount in self.balances.items() if amount != OPENING or name in ("x1", "y1", "z1")]
        text = ", ".join(f"{name}={self.balances[name]}" for name in shown)
        return f"{text} locked" if self.queue else text

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        command = str(m.command)
        self.send(_route(command)[0], Ask((sender, m.number, command), {}))

    def on_ask(self, sender: str, m: Ask) -> None:
        self.log("ask", m.request, m.seen)

    def on_outcome(self, sender: str, m: Outcome) -> None:
        self.log("outcome", m.request, m.result)

    def on_tick(self) -> None:
        if self.queue:
            self.proceed(*self.queue[0])

    def apply_ask(self, request: Any, seen: dict[str, int]) -> None:
        client, number, _ = request
        newest, result = self.finished.get(client, (0, None))
        if number == newest:
            self.pass_back(request, result)
        elif number > newest and request not in dict(self.queue):
            self.queue.append((request, seen))
            if len(self.queue) == 1:
                self.proceed(request, seen)

    def proceed(self, request: Any, seen: dict[str, int]) -> None:
        command, known = parse(request[2]), seen | self.balances
        later = [group for group in _route(request[2]) if group > self.name]
        if later:
            self.send(later[0], Ask(request, known))
        elif command.do == "pay":
            self.log("outcome", request, known[command.accounts[0]] >= command.amount)
        else:
            self.log("outcome", request, [known[account] for account in command.accounts])

    def apply_outcome(self, request: Any, result: object) -> None:
        if not self.queue or self.queue[0][0] != request:
            return
        del self.queue[0]
        client, number, text = request
        command = parse(text)
        if result is True:
            for account, change in zip(command.accounts, (-command.amount, command.amount), strict=True):
                if account in self.balances:
                    self.balances[account] += change
        self.finished[client] = number, result
        self.pass_back(request, result)
        self.on_tick()

    def pass_back(self, request: Any, result: object) -> None:
        client, number, command = request
        earlier = [group for group in _route(command) if group < self.name]
        if earlier:
            self.send(earlier[-1], Outcome(request, result))
        else:
            self.reply(client, number, result)


class Careless(Working):
    """The payer's group finishes a payment without waiting for the other group."""

    def proceed(self, request: Any, seen: dict[str, int]) -> None:
        super().proceed(request, seen)
        command = parse(request[2])
        if command.do == "pay" and command.accounts[0] in self.balances:
            self.log("outcome", request, self.balances[command.accounts[0]] >= command.amount)


def example_bank(*, careless: bool = False) -> System:
    """Returns a small bank that can pay and read. If it is `careless`, a fault can make it lose money."""
    system = bank(as_node(Careless if careless else Working), clients=2)
    system.code, system.imports = f"example_bank(careless={careless})", f"from {__name__} import example_bank"
    return as_task(system, Commands(*FORMS.forms[:2]))
