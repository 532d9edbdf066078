"""What outlives an application's crash: the brokers, the database, and a request that is still on its way."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from dslab.lessons.clusters.lab import LabError

from .events import Events
from .ledger import Ledger
from .relay import Relay
from .stage import Stage
from .wire import Exchange

NAME = "a1"  # of the application, in the chart
MOST_ENTRIES = 200  # in the database
_EXISTS, _INVALID = 36, 44  # Kafka's errors TOPIC_ALREADY_EXISTS and POLICY_VIOLATION


class World:
    """The application reads the topic `source`.

    Attributes:
        fed: the values of all input so far.
        left_open: the ids of the transactions that earlier lives have left open, and this one has not taken over.
        is_change: whether a request, or the entries of a `db.put`, would change a count.
        before_request: gets each request before a broker does.
        after_step: gets each step that a broker has accepted, before the application hears that.
    """

    def __init__(self, stage: Stage, source: str) -> None:
        self.stage, self.source, self.ledger = stage, source, Ledger(stage, short_sessions=False)
        self.database: dict[str, int] = {}
        self.fed: list[str] = []
        self.left_open: set[str] = set()
        self.is_change: Callable[[Any], bool] = lambda step: isinstance(step, dict) and any(
            self.database.get(name, 0) != step[name] for name in step.keys() & self.fed)
        self.before_request: Callable[[Exchange], None] = lambda _: None
        self.after_step: Callable[[Exchange], None] = lambda _: None
        self._on_its_way: Exchange | None = None

    @property
    def is_committed(self) -> bool:
        """Whether a group has committed all the input, and no transaction is open."""
        return not self.ledger.open and all(
            len(one.entries) in (0, *one.saved.values()) for one in self.stage.topic(self.source))

    def asked(self, exchange: Exchange, relay: Relay, events: Events) -> None:
        """A request is about to pass this relay."""
        if exchange.kind == "InitProducerId":
            if (late := self._on_its_way) and late.transaction == exchange.transaction:
                self._on_its_way, brokers = None, [one for one in self.stage.members if one not in self.stage.faults]
                self.stage.wait_for("the transaction's coordinator", lambda: relay.ask(late, brokers))
                self.ledger.answered(late)
                events.answered(late)
            self.left_open.discard(exchange.transaction)
        if exchange.kind == "CreateTopics":
            exchange.answer(topics=[(one.name, *self._create(one, exchange.request.validate_only))
                                    for one in exchange.request.topics])
        self.before_request(exchange)

    def _create(self, asked: Any, only_asks: bool) -> tuple[int, str | None]:
        """For an AdminClient. The lab places the replicas itself, and has Kafka's default of three."""
        if asked.name in self.stage.topics:
            return _EXISTS, f"Topic '{asked.name}' already exists."
        copies = len(asked.assignments[0].broker_ids or ()) if asked.assignments else asked.replication_factor
        settings = {one.name: one.value for one in asked.configs or ()}
        try:
            if not only_asks:
                self.stage.create_topic(asked.name, max(asked.num_partitions, len(asked.assignments or ()), 1),
                                        3 if copies == -1 else copies, settings)
        except LabError as error:
            return _INVALID, str(error)
        return 0, None

    def carry_out(self, kind: str, *arguments: Any) -> Any:
        """A call of `db.get` or of a helper in `kafka`.

        Raises:
            LabError: the lab refuses it.
        """
        if kind == "get":
            return self.database.get(*arguments)
        if kind == "partitions":
            return len(self.stage.topic(*arguments))
        if kind == "read_all":
            self.stage.record.add(kind, NAME, {"topic": str(arguments[0])[:40], "count": int(arguments[1])})
        elif kind != "create_topic":
            raise KeyError(kind)
        elif arguments[0] not in self.stage.topics:
            self.stage.create_topic(arguments[0], 1, arguments[1], arguments[2])
        return None

    def checked(self, entries: dict[str, int]) -> dict[str, int]:
        """These entries of a `db.put`.

        Raises:
            LabError: the database has no room for them.
        """
        if len(self.database | entries) > MOST_ENTRIES or not all(
                type(value) is int and abs(value) < 2**63 and len(name) <= 80 and name.isprintable()
                for name, value in entries.items()):
            raise LabError(f"the database can hold at most {MOST_ENTRIES} numbers of up to 18 digits, with names of up "
                           "to 80 characters")
        return entries

    def put(self, entries: dict[str, int]) -> None:
        """Stores them."""
        self.database |= entries
        self.stage.record.add("put", NAME, {"entries": [[name, value] for name, value in entries.items()]})
