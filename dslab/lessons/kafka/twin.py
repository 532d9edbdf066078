"""Repeats a run of the model of Kafka on three real brokers. The model decides when to act, but never the outcome."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from functools import cached_property, partial
from typing import Any

from dslab import extras
from dslab.lessons.clusters.chart import KAFKA
from dslab.lessons.clusters.lab import MOST_CLIENTS
from dslab.lessons.clusters.roles import Roles
from dslab.lessons.clusters.twin import Outcome, Step, Twin
from dslab.protocols.kafka.controller import SESSION
from dslab.services.kafka.processes import SILENCE_MS
from dslab.sim import Trace
from dslab.sim.wording import listed

from .current import brokers_here
from .lab import KafkaLab
from .moves import Move, read_moves
from .partition import Belief
from .retrying import TOPIC, RetryingProducer
from .snapshot import BROKERS, Snapshot
from .stage import MOST_PARTITIONS, PATIENCE

DEADLINE = 40  # seconds to do what the model's brokers did; a real one may wait 30 for a controller that is silent
_TIMERS_SECONDS = 1.5 * SILENCE_MS / 1000  # by then, a broker has noticed that another one is silent
_WORDS = {
    "crash": "{node} crashes",
    "restart": "{node} restarts",
    "pause": "{node} is paused",
    "resume": "{node} resumes",
    "partition": "the network splits",
    "heal": "the network heals",
    "order": "{node} sends order {value}",
    "end": "the run ends",
}


class KafkaTwin(Twin):
    """Each of the model's brokers is played by the real one with its role. Sentences use the model's names."""

    title, view = "Kafka", KAFKA

    def why_not(self, action: Mapping[str, Any]) -> str:
        if action["do"] in ("pause", "resume") and action["node"] in self.system.clients:
            return "the real producer runs inside this notebook's process, so crash it or cut it off instead"
        return super().why_not(action)

    def why_not_system(self) -> str:
        options = self.system.options
        if options["consumers"]:
            return "only brokers and producers are supported, so use a lab with consumers=0"
        if list(self.system.servers) != BROKERS:
            return f"the real cluster has three brokers, but this lab has {len(self.system.servers)}"
        if options["partitions"] > MOST_PARTITIONS or len(self.system.clients) > MOST_CLIENTS:
            return f"the real cluster supports at most {MOST_PARTITIONS} partitions and {MOST_CLIENTS} producers"
        if options["idempotence"] and options["acks"] != "all":
            return 'a real producer supports idempotence only with acks="all"'
        return ""

    def why_missing(self) -> str:
        return extras.provide("kafka-client") or brokers_here()[1]

    @contextmanager
    def running(self) -> Iterator[None]:
        options = self.system.options
        with KafkaLab(chart=False) as lab:
            self._lab, self._stage = lab, lab.stage
            assert lab.stage.brokers
            for broker in BROKERS:
                lab.stage.closing.callback(lab.stage.brokers.resume, broker)
            active = lab.stage.wait_for("a controller", lambda: lab.stage.controllers.get("b1"))
            lab.stage.placement.sort(key=lambda broker: broker == active)  # as in the model, it is the last one
            self.roles = Roles(dict(zip(BROKERS, lab.stage.placement, strict=True)))
            self._producers = {name: RetryingProducer(lab, name, options) for name in self.system.clients}
            settings = {
                "min.insync.replicas": options["min_in_sync"],
                "unclean.leader.election.enable": options["unclean"],
            }
            lab.create_topic(TOPIC, options["partitions"], options["replication_factor"], settings)
            for producer in self._producers.values():
                producer.find_leaders()
            self._last, self._has_departed = self._moves[0], False
            self._stalled_since: tuple[int, float] | None = None  # without a majority: the model's time and ours
            yield

    def steps(self) -> list[Step]:
        steps = []
        for move in self._moves:
            words = _WORDS[move.kind].format(node=move.node, value=move.detail.get("value"))
            if move.gained or move.dropped:
                awaited = f"until {max(sorted(move.gained), key=len)}" if move.gained else "for the brokers"
                steps.append(Step(f"waiting {awaited}", partial(self._catch_up, move, words)))
            steps.append(Step(words, partial(self._make, move)))
        return steps

    def model_outcome(self) -> Outcome:
        return self._moves[-1].before.outcome()

    def real_outcome(self) -> Outcome:
        return self._observe(self.roles.names).outcome()

    def real_trace(self) -> Trace:
        return self._lab.trace

    @cached_property
    def _moves(self) -> list[Move]:
        return read_moves(self.model)

    def _make(self, move: Move) -> None:
        if move is next(other for other in self._moves if other.kind != "order"):
            self._begin_faults(move)
        elif move.kind != "order":
            self._let_timers_run_out(move)
        if move.kind == "order":
            self._producers[move.node].send(move.detail["partition"], move.detail["key"], move.detail["value"])
        elif move.kind == "partition":
            real = self.roles.real
            self._lab.partition([[real.get(name, name) for name in group] for group in move.detail["groups"]])
        elif move.kind == "heal":
            self._lab.heal()
        elif move.kind == "end":
            self._settle()
        elif move.node in self._producers:
            getattr(self._producers[move.node], move.kind)()
        else:
            self._stage.fault(move.kind, self.roles.real[move.node])
        self._last = move
        if len(self._stage.absent) < 2:
            self._stalled_since = None
        elif not self._stalled_since:
            self._stalled_since = move.time_us, time.monotonic()

    def _begin_faults(self, move: Move) -> None:
        """On a busy machine, a broker may have dropped out or lost the lead without any fault."""
        assert self._stage.brokers
        self._stage.brokers.wait_until_in_sync()
        self._stage.look(ask=True)
        self._recast(move.before, self._observe(), old=None)
        self.roles = Roles(self.roles.real)  # no fault has named a broker yet, so a swap only changes the names

    def _observe(self, names: Mapping[str, str] | None = None) -> Snapshot:
        """Take the acknowledgements, the disks, and what each broker says. Without `names`, brokers go by roles."""
        snapshot, role = Snapshot(), names or {real: name for name, real in self.roles.real.items()}
        for producer in self._producers.values():
            snapshot.acknowledged += producer.poll()
        for partition in self._stage.topic(TOPIC):
            snapshot.logs[partition.number] = {
                role[broker]: [entry.value or "" for entry in log] for broker, log in partition.logs.items()
            }
            snapshot.beliefs[partition.number] = {
                name: Belief(role.get(told.leader or ""), told.epoch, [role[other] for other in told.in_sync])
                for broker, name in role.items()
                if (told := self._stage.belief(broker, partition))
            }
        return snapshot

    def _watch(self, seconds: float) -> Iterator[Snapshot]:
        """Observe again and again. The time that Java takes to start a broker does not count."""
        start = since = time.monotonic()
        while (now := time.monotonic()) < since + seconds:
            yield self._observe()
            time.sleep(0.03)
            present = set(BROKERS) - set(self._stage.absent)
            if len(present) > 1 and present - set(self._stage.views) and now < start + PATIENCE:
                since = now

    def _catch_up(self, move: Move, words: str) -> str | None:
        """Wait until each change that preceded a move in the model has been seen. At the deadline, say which not."""
        missing, left_over = set(move.gained), set(move.dropped)
        for real in self._watch(_TIMERS_SECONDS if self._has_departed else DEADLINE):
            if self._recast(move.before, real, old=self._last.before.newest(0).leader):
                continue
            facts = real.facts()
            missing, left_over = missing - facts, left_over & facts
            if not missing and not left_over:
                self._has_departed = False
                return None
        self._has_departed = True
        if missing:
            return f"Before {words}, {listed(sorted(missing)[-2:])} in the model, but not on the real brokers."
        return f"Before {words}, {listed(sorted(left_over)[-2:])} on the real brokers, but no longer in the model."

    def _recast(self, model: Snapshot, real: Snapshot, old: str | None) -> bool:
        """Swap two roles if an election had another winner, and no fault tells the two apart. Return whether it did."""
        wanted, winner = model.newest(0).leader, real.newest(0).leader
        if len(model.logs) > 1 or not wanted or not winner or len({old, wanted, winner}) < 3:
            return False
        if {self.roles.real[wanted], self.roles.real[winner]} & set(self._stage.absent):
            return False
        self.roles.swap(wanted, self.roles.real[winner])
        return True

    def _let_timers_run_out(self, move: Move) -> None:
        """Without a majority, sessions run out and nothing shows it. If the model's did, wait for the real ones."""
        if self._stalled_since and move.time_us > self._stalled_since[0] + SESSION * 1000:
            time.sleep(max(0, self._stalled_since[1] + _TIMERS_SECONDS - time.monotonic()))

    def _settle(self) -> None:
        """Wait until nothing changes. To stop as soon as the brokers look like the model would hide differences."""
        end = time.monotonic() + PATIENCE
        while time.monotonic() < end:
            before = self._observe()
            if all(now == before for now in self._watch(_TIMERS_SECONDS)):
                return
