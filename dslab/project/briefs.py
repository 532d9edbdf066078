"""The services that a team can choose: what clients ask, what one server would answer, and which answers are wrong.

Every service has one command that changes something, or two, and "read", which returns all that it holds.
An operation is a dict as in `Trace.history`.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from random import Random
from typing import Any

Operation = Mapping[str, Any]
READ = "read"
IN_STOCK = 2  # of each product
FOR_A_DRAW = 100  # numbers that a draw may use up


def told(one: Operation) -> str:
    """An operation as the subject of a sentence."""
    return f'{one["client"]}\'s "{one["command"]}" at {one["invoked_us"] // 1000} ms'


def _about(one: Operation) -> str:
    return str(one["command"]).partition(" ")[2]


def _begun(history: Sequence[Operation], before: Operation, command: str) -> list[Operation]:
    """The operations with this command that had begun when one was answered."""
    return [one for one in history if one["command"] == command and one["invoked"] < before["completed"]]


def _is_table(result: Any, of: type) -> bool:
    return isinstance(result, dict) and all(type(key) is str and type(value) is of for key, value in result.items())


class Brief:
    """A service. The two judges get an answered operation, and return what is wrong with it, or "".

    Attributes:
        for_examples: worked examples solve it, so it is not for teams.
        version: tells a lecturer's file from another of the same name.
    """

    name: str
    for_examples = False
    version = ""

    def command(self, client: str, number: int, now: float, random: Random, seen: Any) -> str:
        """A client's next command that changes something; `seen` is the answer to its last read."""
        raise NotImplementedError

    def run(self, state: dict[str, Any], client: str, command: str) -> Any:
        """Carries out a command on the state of one server, which is empty at first; returns the answer."""
        raise NotImplementedError

    def untrue(self, one: Operation, history: Sequence[Operation]) -> str:
        """Why the answer is wrong, however old the server's knowledge may be."""
        raise NotImplementedError

    def missed(self, read: Operation, earlier: Sequence[Operation], history: Sequence[Operation]) -> str:
        """What a read lacks of that which the answers to earlier operations have shown."""
        raise NotImplementedError

    def raise_own(self, error: str) -> None:
        """If the error that ended a run arose in the service's own code, and so is no team's, raises it."""


class Tickets(Brief):
    """"buy s12" returns the client that owns the seat then. "read" returns {seat: owner}."""

    name = "tickets"

    def command(self, client: str, number: int, now: float, random: Random, seen: Any) -> str:
        return f"buy s{int(now // 400) + random.randint(1, 3)}"

    def run(self, state: dict[str, Any], client: str, command: str) -> Any:
        return dict(state) if command == READ else state.setdefault(command.partition(" ")[2], client)

    def _owners(self, one: Operation) -> Any:
        return one["result"] if one["command"] == READ else {_about(one): one["result"]}

    def untrue(self, one: Operation, history: Sequence[Operation]) -> str:
        if not _is_table(owners := self._owners(one), str):
            return "is not the name of a client" if one["command"] != READ else "is not a dict of seats and owners"
        asked = {(other["client"], other["command"]) for other in history if other["invoked"] < one["completed"]}
        for seat, owner in owners.items():
            if (owner, f"buy {seat}") not in asked:
                return f"assigns {seat} to {owner}, who did not ask for it"
        for other in history:
            if other["completed"] is not None and other["completed"] < one["completed"]:
                theirs = self._owners(other)
                if not isinstance(theirs, dict) or theirs.items() <= owners.items():
                    continue
                for seat in owners:
                    if theirs.get(seat, owners[seat]) != owners[seat]:
                        return f"assigns {seat} to {owners[seat]}, but {told(other)} showed {theirs[seat]}"
        return ""

    def missed(self, read: Operation, earlier: Sequence[Operation], history: Sequence[Operation]) -> str:
        return next((f"is missing {seat}, which {told(one)} had shown as sold" for one in earlier
                     for seat in self._owners(one) if seat not in read["result"]), "")


class Poll(Brief):
    """"vote red" returns "ok". "read" returns {colour: votes}, and may leave out a colour without votes."""

    name, verb, for_examples = "poll", "vote", True

    def command(self, client: str, number: int, now: float, random: Random, seen: Any) -> str:
        return f"vote {random.choice(['red', 'green', 'blue'])}"

    def run(self, state: dict[str, Any], client: str, command: str) -> Any:
        if command == READ:
            return dict(state)
        colour = command.partition(" ")[2]
        state[colour] = state.get(colour, 0) + 1
        return "ok"

    def untrue(self, one: Operation, history: Sequence[Operation]) -> str:
        if one["command"] != READ:
            return "" if one["result"] == "ok" else 'is not "ok"'
        if not _is_table(one["result"], int):
            return "is not a dict of names and numbers"
        for name, count in one["result"].items():
            most = sum(other["result"] is not False for other in _begun(history, one, f"{self.verb} {name}"))
            if not 0 <= count <= most:
                return f"counts {count} for {name}, but the requests so far allow at most {most}"
        return ""

    def missed(self, read: Operation, earlier: Sequence[Operation], history: Sequence[Operation]) -> str:
        done: Counter[str] = Counter()
        for one in earlier:
            if one["command"] != READ:
                done[_about(one)] += one["result"] is not False
            shown = one["result"] if one["command"] == READ else {_about(one): done[_about(one)]}
            for name, count in shown.items():
                if (found := read["result"].get(name, 0)) < count:
                    return f"counts {found} for {name}, but there were at least {count} after {told(one)}"
        return ""


class Stock(Poll):
    """"take p7" returns True, or False if both pieces of p7 are gone. "read" returns {product: pieces sold}."""

    name, verb, for_examples = "stock", "take", False

    def command(self, client: str, number: int, now: float, random: Random, seen: Any) -> str:
        return f"take p{int(now // 500) + random.randint(1, 2)}"

    def run(self, state: dict[str, Any], client: str, command: str) -> Any:
        if command != READ and state.get(command.partition(" ")[2], 0) >= IN_STOCK:
            return False
        answer = super().run(state, client, command)
        return answer if command == READ else True

    def untrue(self, one: Operation, history: Sequence[Operation]) -> str:
        if one["command"] == READ:
            if wrong := super().untrue(one, history):
                return wrong
            oversold = [product for product, sold in one["result"].items() if sold > IN_STOCK]
            return f"counts more than {IN_STOCK} pieces of {oversold[0]}" if oversold else ""
        if type(one["result"]) is not bool:
            return "is neither True nor False"
        takes = _begun(history, one, one["command"])
        if one["result"]:
            sold = sum(take["result"] is True and take["completed"] <= one["completed"] for take in takes)
            return f"sells piece {sold} of {_about(one)}, but there are only {IN_STOCK}" * (sold > IN_STOCK)
        return ("says that the product is sold out, but a piece is still in stock"
                * (sum(take["result"] is not False for take in takes) < IN_STOCK))

    def missed(self, read: Operation, earlier: Sequence[Operation], history: Sequence[Operation]) -> str:
        if why := super().missed(read, earlier, history):
            return why
        for take in earlier:
            if take["result"] is False and (found := read["result"].get(_about(take), 0)) < IN_STOCK:
                return (f"counts {found} for {_about(take)}, but the answer to {told(take)} had said that it was sold "
                        "out")
        return ""


class ShoppingList(Brief):
    """"add i7" and "remove i7" return "ok"; no item is added twice. "read" lists the items, in any order."""

    name = "list"

    def command(self, client: str, number: int, now: float, random: Random, seen: Any) -> str:
        items = sorted(item for item in seen if type(item) is str) if isinstance(seen, list) else []
        return f"remove {random.choice(items)}" if items and random.random() < 0.4 else f"add i{client[1:]}{number}"

    def run(self, state: dict[str, Any], client: str, command: str) -> Any:
        if command == READ:
            return [item for item, there in state.items() if there]
        verb, _, item = command.partition(" ")
        state[item] = verb == "add" and state.get(item, True)
        return "ok"

    def untrue(self, one: Operation, history: Sequence[Operation]) -> str:
        if one["command"] != READ:
            return "" if one["result"] == "ok" else 'is not "ok"'
        items = one["result"]
        if not (isinstance(items, list) and all(type(item) is str for item in items) and len(set(items)) == len(items)):
            return "is not a list of distinct strings"
        added = {other["command"] for other in history if other["invoked"] < one["completed"]}
        return next((f"contains {item}, which no client added" for item in items if f"add {item}" not in added), "")

    def missed(self, read: Operation, earlier: Sequence[Operation], history: Sequence[Operation]) -> str:
        may_be_gone = {_about(one) for one in history
                       if one["command"].startswith("remove") and one["invoked"] < read["completed"]}
        for one in earlier:
            if one["command"].startswith("remove"):
                if _about(one) in read["result"]:
                    return f"still contains {_about(one)} after {told(one)}"
                continue
            for item in one["result"] if one["command"] == READ else [_about(one)]:
                if item not in read["result"] and item not in may_be_gone:
                    return f"is missing {item}, which was present after {told(one)}"
        return ""


class Numbers(Brief):
    """"draw" returns a number that no other draw gets. "read" returns a bound, which no drawn number exceeds.

    Numbers may be skipped and a bound may be too high, so a server need not tell anybody of a draw. The worked examples
    rest on that, and no service for teams may allow it.
    """

    name, for_examples = "numbers", True

    def command(self, client: str, number: int, now: float, random: Random, seen: Any) -> str:
        return "draw"

    def run(self, state: dict[str, Any], client: str, command: str) -> Any:
        if command != READ:
            state["last"] = state.get("last", 0) + 1
        return state.get("last", 0)

    def untrue(self, one: Operation, history: Sequence[Operation]) -> str:
        draws, number = _begun(history, one, "draw"), one["result"]
        least, most = int(one["command"] != READ), FOR_A_DRAW * (len(draws) + 1)
        if type(number) is not int or not least <= number <= most:
            return f"is not a whole number from {least} to {most}"
        return next((f"is {number}, which {told(other)} already received" for other in draws if one["command"] != READ
                     and other["result"] == number and other["completed"] < one["completed"]), "")

    def missed(self, read: Operation, earlier: Sequence[Operation], history: Sequence[Operation]) -> str:
        return next((f"is {read['result']}, but {told(one)} had already received {one['result']}" for one in earlier
                     if one["command"] != READ and one["result"] > read["result"]), "")


BRIEFS: dict[str, Brief] = {brief.name: brief for brief in (Tickets(), Stock(), ShoppingList(), Numbers(), Poll())}


def offered(briefs: Mapping[str, Brief]) -> str:
    """The names of those that a team may choose."""
    return ", ".join(name for name, brief in briefs.items() if not brief.for_examples)
