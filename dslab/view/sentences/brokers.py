"""The words for the model of Kafka: who leads, who is in sync, and what becomes of each order."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import changed_state
from ..words import Said, as_written, say, shorten
from .teller import SILENT, Facts, Teller, turning

State = dict[str, Any]
ELECTED_AS = {
    "in sync": "{} was in sync, so the controller chose it.",
    "eligible": "No replica was in sync, but {} has the log up to the high-water mark.",
    "unclean": "The election is unclean: {} was not in sync.",
}


def _orders(values: Sequence[str]) -> str:
    if len(values) > 4:
        return f"{len(values)} orders"
    names = [shorten(as_written(value), 12) for value in values]
    return f"orders {listed(names)}" if names[1:] else f"order {names[0]}"


def _partitions(numbers: Sequence[object]) -> str:
    if not numbers:
        return "no partition"
    return f"partitions {listed([str(number) for number in numbers])}" if numbers[1:] else f"partition {numbers[0]}"


def _changed(old: State, new: State, field: str) -> list[str]:
    """Returns the partitions whose value in this field was known, and has changed."""
    return [partition for partition, value in new[field].items() if old[field].get(partition, value) != value]


class Brokers(Teller):
    """Tells the steps of brokers, producers and consumers. A decision is told where it first takes effect."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._brokers, self._consumers = (
            {name: self.scene.nodes[name].state for name in nodes if word in self.scene.nodes[name].shown_as}
            for word in ("broker", "consumer")
        )
        self._epochs: dict[str, int] = {}  # the newest that has been told
        self._deleted: dict[tuple[str, str], list[str]] = {}  # by broker and partition, until it is in sync again
        self._expelled: str | None = None  # the consumer whose removal was the group's latest change

    def tell_event(self, event: Event) -> Said | None:
        if event.kind == "invoke" and event.node in self.nodes:
            order = _orders([str(event.detail["command"]).rpartition("=")[2]])
            return say(
                f"{event.node} sends {order}", "It contacts the broker that it believes is the partition's leader."
            )
        if event.kind == "complete" and event.node in self.nodes:
            return SILENT  # the acknowledgement has just been told
        if event.kind not in ("deliver", "timer") or event.node is None or event.node not in self.nodes:
            return None
        me, new = event.node, self.scene.nodes[event.node].state
        if me in self.scene.clients:
            return self._producer(event, me, new) or SILENT
        if not changed_state(event):
            return SILENT
        old = self.facts.state_before[me]
        if me in self._consumers:
            return self._consumer(me, old, new) or SILENT
        said = self._election(new) or self._decision(old, new) or self._role(me, old, new)
        return said or self._rejoining(me, old, new) or self._log(event, me, old, new) or SILENT

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        """An order is told once, when its acknowledgement arrives."""
        return SILENT if event.kind in ("invoke", "complete") else None

    def _election(self, new: State) -> Said | None:
        fresh = {
            partition: epoch for partition, epoch in new["epochs"].items() if epoch > self._epochs.get(partition, 0)
        }
        self._epochs.update(fresh)
        for partition, epoch in fresh.items():
            said = say(f"Partition {partition} now has no leader", "The controller cannot find an eligible replica.")
            if leader := new["leaders"][partition]:
                said = say(
                    f"{leader} is chosen to lead partition {partition}",
                    ELECTED_AS[new["elected_as"][partition]].format(leader),
                )
            return turning(said, "leader chosen", partition, epoch, major=True, why=True)
        return None

    def _decision(self, old: State, new: State) -> Said | None:
        if not (new["is_controller"] and old["registered"]):
            return None
        for partition in _changed(old, new, "in_sync"):
            before, now = old["in_sync"][partition], new["in_sync"][partition]
            if dropped := {*before} - {*now}:
                headline = f"{min(dropped)} drops out of sync"
                remaining = listed(now) if now else "no replica"
                said = say(headline, f"The controller lists {remaining} as in sync for partition {partition}.")
                return turning(said, "in sync", headline, major=True)
        if {*new["members"]} - {*old["members"]}:
            self._expelled = None
        for name in sorted({*old["members"]} - {*new["members"]}):
            self._expelled = name
            said = say(f"{name} is removed from the group", "Its session expired because no heartbeat arrived in time.")
            return turning(said, "expelled", name, major=True, why=True)
        for partition in _changed(old, new, "committed"):
            offset = new["committed"][partition]
            return say(
                f"The committed offset is now {offset}", f"A new consumer of partition {partition} would start there."
            )
        return None

    def _role(self, me: str, old: State, new: State) -> Said | None:
        if new["is_controller"] != old["is_controller"]:
            verb = "becomes" if new["is_controller"] else "is no longer"
            said = say(
                f"{me} {verb} the active controller", "A controller needs the support of a majority of the brokers."
            )
            return turning(said, "controller", me, verb)
        if gone := [partition for partition in old["leads"] if partition not in new["leads"]]:
            return turning(
                say(f"{me} stops leading {_partitions(gone)}", "It has learned of a newer epoch."), "deposed", me
            )
        if gained := [partition for partition in new["leads"] if partition not in old["leads"]]:
            reason = self._uncopied(me, str(gained[0])) or "It has learned of the controller's choice."
            return say(f"{me} starts leading {_partitions(gained)}", reason)
        if new["registered"] and not old["registered"]:
            return say(f"{me} has registered with the controller", "It had not served any requests since its restart.")
        return None

    def _uncopied(self, leader: str, partition: str) -> str | None:
        """Names the orders beyond the end of a new leader's log, if exactly one broker has any."""
        end = len(self._brokers[leader]["logs"][partition])
        logs = {name: state["logs"].get(partition, []) for name, state in self._brokers.items()}
        longer = [name for name, log in logs.items() if len(log) > end]
        if len(longer) != 1:
            return None
        orders = _orders([record["value"] for record in logs[longer[0]][end:]])
        return f"It has not copied {orders} from {longer[0]}."

    def _rejoining(self, me: str, old: State, new: State) -> Said | None:
        """Tells that a follower is in sync again once its leader knows it, because the situation changes then too."""
        for partition in _changed(old, new, "in_sync"):
            joined = {*new["in_sync"][partition]} - {*old["in_sync"][partition], me}
            if joined and int(partition) in new["leads"]:
                name = min(joined)
                headline: str | tuple[str, ...] = f"{name} is in sync again, as a follower"
                reason = f"{me} remains the leader of partition {partition}."
                if deleted := self._deleted.pop((name, partition), None):
                    headline = f"{name} has deleted {_orders(deleted)}", f"{name} has deleted {len(deleted)} orders"
                    reason = f"It had to match the leader {me}'s log, and is now in sync again."
                # Where the leader has never changed, this is routine.
                is_news = new["epochs"][partition] > 0
                said = say(headline, reason)
                return turning(said, "in sync", name, partition, major=is_news, why=is_news)
        return None

    def _log(self, event: Event, me: str, old: State, new: State) -> Said | None:
        for partition in _changed(old, new, "logs"):
            before, now = ([record["value"] for record in state["logs"][partition]] for state in (old, new))
            sender = self.facts.sender(event)
            if len(now) < len(before):
                self._deleted[me, partition] = before[len(now) :]
                said = say(
                    f"{me} deletes {_orders(before[len(now) :])}",
                    f"Its log differed from {sender}'s at offset {len(now)}, and the leader's log wins.",
                )
                return turning(said, "truncates", event.id, major=True, why=True)
            verb = "copies" if sender in self._brokers else "stores"
            return say(
                f"{me} {verb} {_orders(now[len(before) :])}",
                f"It writes at offset {len(before)} of partition {partition}.",
            )
        for partition in _changed(old, new, "high_water"):
            if int(partition) in new["leads"]:
                return say(
                    f"{me} advances the high-water mark to {new['high_water'][partition]}",
                    f"Consumers may read partition {partition} below this offset.",
                )
        return None

    def _producer(self, event: Event, me: str, new: State) -> Said | None:
        if event.message is None:
            return say(f"{me} resends its order to {new['contact']}", "It also asks all brokers who the leader is.")
        m, changed = self.reading.messages[event.message], changed_state(event)
        if m.type == "NotEnoughReplicas":
            said = say(
                f"{me}'s {_orders([m.fields['value']])} is rejected",
                "The number of in-sync replicas was below the minimum.",
            )
            return turning(said, "refused", me, major=True, why=True)
        if "acked" in changed:
            partition, offset, _, value = new["acked"][-1]
            order = me, m.fields["number"]  # two orders may have the same value
            holders = [name for name in self._brokers if self._order_at(name, partition, offset) == order]
            reason = f"It is stored in partition {partition} on {listed(holders) if holders else 'no broker'}."
            is_alone = len(holders) == 1
            said = say(
                f"{me}'s {_orders([value])} is acknowledged",
                f"It is stored only on {holders[0]}." if is_alone else reason,
            )
            if self._consumers and new["acked"][6:] and not is_alone:  # by now, the story is about shipping
                return said
            return turning(said, f"acknowledged by {m.source}", value, why=is_alone)
        if "contact" in changed:
            return turning(
                say(f"{me} switches to {new['contact']}", "It has learned of a newer epoch."),
                "turns",
                me,
                new["contact"],
            )
        return None

    def _order_at(self, broker: str, partition: int, offset: int) -> tuple[str, int] | None:
        log = self._brokers[broker]["logs"].get(str(partition), [])
        return (log[offset]["producer"], log[offset]["number"]) if offset < len(log) else None

    def _consumer(self, me: str, old: State, new: State) -> Said | None:
        if len(new["done"]) > len(old["done"]):
            partition, offset, key, value = order = new["done"][-1]
            whose = f"{shorten(as_written(key), 8)}'s " if key else ""
            ships = f"{me} ships {whose}{_orders([value])}"
            if sum(state["done"].count(order) for state in self._consumers.values()) > 1:
                said = say(f"{ships} again", "It started at the committed offset, which did not cover this order.")
                return turning(said, "ships again", me, value, major=True, why=True)
            return turning(say(ships, f"It read offset {offset} of partition {partition}."), "ships", value, times=6)
        if new["generation"] != old["generation"] and new["step"] != "joining":
            reason = "Each partition goes to one member."
            if is_takeover := self._expelled not in (None, me):
                reason = f"{self._expelled} fell silent and was removed from the group."
            said = say(f"{me} is assigned {_partitions(new['assigned'])}", reason)
            return turning(said, "assigned", me, new["generation"], major=new["generation"] > 1, why=is_takeover)
        if old["assigned"] and not new["assigned"]:
            said = say(
                f"{me} gives up {_partitions(old['assigned'])}", "It has learned of a rebalance and rejoins the group."
            )
            return turning(said, "revoked", me, new["generation"])
        return None

    def tell_situation(self) -> str | None:
        if not all(self._brokers.values()) or not all(self._consumers.values()):
            return None
        reached = ({*self.scene.reach(name)} & {*self._brokers} for name in self._brokers if self.scene.is_up(name))
        if not any(2 * len(names) > len(self._brokers) for names in reached):
            return "The controllers lack the majority they need to change a leader or the in-sync set."
        partitions = next(iter(self._brokers.values()))["epochs"]
        views = {partition: self._newest_view(partition) for partition in partitions}
        for partition, view in views.items():
            if trouble := self._trouble(partition, view):
                return trouble
        if self._consumers:
            return " ".join(self._reading(name, state) for name, state in list(self._consumers.items())[:3])
        leader = views["0"]["leaders"]["0"]
        if views["0"]["in_sync"]["0"] == [leader]:
            return f"Only the leader {leader} counts as in sync for partition 0."
        return f"{leader} leads partition 0, whose in-sync replicas are {listed(views['0']['in_sync']['0'])}."

    def _newest_view(self, partition: str) -> State:
        def rank(state: State) -> tuple[int, bool, bool]:
            return state["epochs"][partition], int(partition) in state["leads"], state["registered"]

        return max(self._brokers.values(), key=rank)

    def _trouble(self, partition: str, view: State) -> str | None:
        leader = view["leaders"].get(partition)
        for name, state in self._brokers.items():
            if leader and name != leader and int(partition) in state["leads"] and self.scene.is_up(name):
                return f"{name} still acts as the leader of partition {partition}, although {leader} was chosen."
        if not leader or int(partition) not in view["leads"]:
            return f"Partition {partition} is waiting for a leader."
        if why := self.scene.condition(leader):
            return f"{why}, and partition {partition} has no new leader yet."
        in_sync = view["in_sync"][partition]
        if silent := [name for name in in_sync if self.scene.silence(name, leader)]:
            return (
                f"{leader} still counts {listed(silent)} as in sync, but cannot replicate to "
                f"{'them' if silent[1:] else 'it'}."
            )
        if len(in_sync) < view["min_in_sync"]:
            return f"Partition {partition} has too few replicas in sync, so its high-water mark cannot advance."
        return None

    def _reading(self, name: str, state: State) -> str:
        if not self.scene.is_up(name):
            return f"{name} is not reading."
        return (
            f"{name} is joining the group."
            if state["step"] == "joining"
            else f"{name} is reading {_partitions(state['assigned'])}."
        )
