"""Takes the model's actions on the real ensemble, each when that has come as far as the model had."""

from __future__ import annotations

import math
import re
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, contextmanager
from functools import partial
from typing import Any, cast

from dslab.lessons.clusters.chart import ZOOKEEPER
from dslab.lessons.clusters.lab import MOST_CLIENTS, LabError
from dslab.lessons.clusters.roles import Roles
from dslab.lessons.clusters.twin import Outcome, Step, Twin
from dslab.protocols.zookeeper.client import BACK_OFF
from dslab.protocols.zookeeper.properties import serves
from dslab.protocols.zookeeper.protocol import MS_PER_SECOND
from dslab.protocols.zookeeper.shared_file import FILE
from dslab.services.zookeeper.members import LONGEST_SESSION, SILENCE_SECONDS
from dslab.sim import Trace
from dslab.sim.verbs import VERB_TABLE

from ..current import ANSWER_SECONDS, shared_ensemble, why_standin
from ..stage import LINE, Stage
from .client import LINE_SECONDS, TICK, PacedClient
from .outcomes import RESULTS, observed_outcome, served_trees, simulated_outcome
from .plan import Moment, describe, moment_before, ordered_actions
from .process import work_with_lock

SLACK_SECONDS = 10  # of waiting for the model's next event, beyond the timeouts that can delay it
_SERVERS = ["z1", "z2", "z3"]
_COMMAND = re.compile(r"lock|unlock|/?(?!(lock|line|zookeeper)\b)\w{1,40} *(=.{0,80})?", re.ASCII)


class ZooKeeperTwin(Twin):
    """Each of the model's servers is played by the real one with its role. Clients keep their names."""

    title, view = "ZooKeeper", ZOOKEEPER
    caveat = (
        "Real timing varies, and the real run may shorten a wait to half its length or less, so a close race can end "
        "differently."
    )

    def why_not_system(self) -> str:
        options = self.system.options
        if list(self.system.servers) != [*_SERVERS, FILE] or len(self.system.clients) > MOST_CLIENTS:
            return f"the real ensemble has three servers and supports at most {MOST_CLIENTS} clients"
        if options["sync_limit"] != SILENCE_SECONDS * MS_PER_SECOND:
            return f"its servers need sync_limit={SILENCE_SECONDS * MS_PER_SECOND}"
        if self._session > LONGEST_SESSION:
            return f"session_timeout must be at most {LONGEST_SESSION * MS_PER_SECOND}"
        return ""

    def why_not(self, action: Mapping[str, Any]) -> str:
        if why := super().why_not(action):
            return why
        if action.get("node") == FILE or any(FILE in group for group in action.get("groups", [])):
            return "the real file never fails, and all clients can reach it"
        if action["do"] != "request":
            first_us = next((world.time_us for world in self.model.states() if serves(world.changed)), math.inf)
            return "the real run begins after the first election" if action["at"] * 1000 <= first_us else ""
        if not _COMMAND.fullmatch(str(action["command"])):
            return 'a real client accepts "lock", "unlock", and short commands such as "x=1" and "x"'
        client = moment_before(self.model, action["at"]).clients[action.get("client", "c1")]
        if action["command"] == "unlock" and client.job == "waiting":
            return "a real client cannot stop waiting for the lock"
        return ""

    def why_missing(self) -> str:
        return why_standin()

    @property
    def _session(self) -> float:
        return float(self.system.options["session_timeout"] / MS_PER_SECOND)

    @contextmanager
    def running(self) -> Iterator[None]:
        with shared_ensemble() as ensemble:
            if not ensemble.version:
                raise LabError(f"only the stand-in can run here, and it is not ZooKeeper. {why_standin()}")
            self._ensemble, self.roles = ensemble, Roles(dict(zip(_SERVERS, ensemble.members, strict=True)))
            self._has_faults = False
            self._clients: dict[str, PacedClient] = {}
            self._missed: set[str] = set()
            try:
                with closing(Stage(ensemble)) as self._stage:
                    if self.system.options["lock"] == "line":
                        self._stage.create(LINE)
                    for name in self.system.clients:
                        self._launch(name)
                    yield
            finally:
                ensemble.heal()
                for member in ensemble.members:
                    ensemble.resume(member)

    def steps(self) -> list[Step]:
        actions = ordered_actions(self.model)
        times = [*(action["at"] for action in actions), self.model.until_us / 1000]
        moments = [moment_before(self.model, at) for at in times]
        steps, has_begun = [], False
        for number, action in enumerate(actions):
            before, after = moments[number : number + 2]
            has_begun |= action["do"] != "request"
            seconds = (times[number + 1] - times[number]) / MS_PER_SECOND
            # The real servers also get time to do what the model did not. Half of it stays clear of a close call.
            least = min(seconds / 2, self._session + SILENCE_SECONDS if has_begun else TICK)
            steps.append(Step(describe(action, before), partial(self._step, action, before, after, least)))
        return steps

    def _step(self, action: Mapping[str, Any], before: Moment, after: Moment, least: float) -> str | None:
        self._act(action, before, after)
        fact = self._catch_up(after, least) if least else None
        self._bind_leader(after)
        if fact:
            return f'After the step "{describe(action, before)}", {fact} in the model, but not in the real run.'
        return None

    def model_outcome(self) -> Outcome:
        answers = simulated_outcome(self.model)
        if not any(event.kind == "invoke" for event in self.model.events):
            del answers[RESULTS]
        return answers

    def real_outcome(self) -> Outcome:
        self._stage.look()
        if self._stage.seen.is_full:
            raise LabError("it was too long to record; repeat a branch with fewer actions")
        results = {name: client.results for name, client in self._clients.items()}
        return observed_outcome(self._stage.seen.in_order(), served_trees(self._ensemble), results)

    def real_trace(self) -> Trace:
        return self._stage.trace()

    # ---- actions

    def _launch(self, name: str) -> None:
        lock, fencing = self.system.options["lock"], self.system.options["fencing"]
        launched = self._stage.launch(
            name, lambda zk, job: work_with_lock(zk, job, lock, fencing), self._session, PacedClient
        )
        client = cast(PacedClient, launched)
        if crashed := self._clients.get(name):
            client.jobs, client.results = crashed.jobs, crashed.results
        self._clients[name] = client
        if not self._wait_until(lambda: client.is_started, ANSWER_SECONDS):
            raise LabError(f"{name} failed to start; close some programs and try again")

    def _act(self, action: Mapping[str, Any], before: Moment, after: Moment) -> None:
        self._bind_leader(before)
        self._has_faults |= action["do"] != "request"
        self._route(before)
        for name, client in self._clients.items():
            if before.clients[name].state == "CONNECTED" and action["do"] in ("crash", "pause", "partition"):
                self._move(client, self.roles.real[before.clients[name].server])
        for name, client in self._clients.items():
            model = after.clients[name]
            is_writing = model.job == "working" and model.state == "CONNECTED"
            client.stop_at = (model.jobs, max(1, model.written)) if is_writing else None
        if action["do"] == "request":
            self._route(after)
            self._request(self._clients[action["client"]], str(action["command"]))
        elif action["do"] == "partition":
            self._stage.partition([[self.roles.real.get(name, name) for name in group] for group in action["groups"]])
        elif action["do"] == "heal":
            self._stage.heal()
        else:
            self._fault(action["do"], self.roles.real.get(action["node"], action["node"]))
        self._route(after)

    def _request(self, client: PacedClient, command: str) -> None:
        if client.fault == "crashed":
            return
        replies = client.tap.replies
        client.command(command, self.system.options["lines"])
        leaders = [self._ensemble.wires.reaches(client.name, leader) for leader in self._leaders()]
        if command == "lock" and not client.fault and any(leaders):  # so that the next request comes after it
            self._wait_until(
                lambda: client.tap.watches or client.working or client.tap.replies > replies, SLACK_SECONDS
            )

    def _fault(self, verb: str, name: str) -> None:
        """Like the simulator, this ignores a verb that does not fit, such as the restart of a running node."""
        if name in self._clients:
            status = self._clients[name].fault or "up"
        elif name in self._ensemble.running:
            status = "up"
        else:
            status = "crashed" if name in self._ensemble.crashed else "paused"
        if status not in (VERB_TABLE[verb].statuses or ()):
            return
        if verb == "restart" and name in self._clients:
            self._launch(name)
        else:
            getattr(self._stage, verb)(name)

    # ---- roles

    def _leaders(self) -> list[str]:
        roles = self._stage.roles()
        return [member for member in self._ensemble.majority if roles[member] == "leader"]

    def _bind_leader(self, moment: Moment) -> None:
        """Let the real leader play the model's. After the first fault, the names stay and only the roles change."""
        connected = [name for name, real in self.roles.real.items() if real in self._ensemble.majority]
        wanted, leaders = [name for name in connected if moment.roles.get(name) == "leader"], self._leaders()
        if len(wanted) != 1 or len(leaders) != 1:
            return
        if self._has_faults:
            self.roles.swap(wanted[0], leaders[0])
        else:  # the followers keep their order, because the higher id wins an election between equal logs
            names = sorted(_SERVERS, key=lambda name: name in wanted)
            members = sorted(self._ensemble.members, key=lambda member: member in leaders)
            self.roles = Roles(dict(zip(names, members, strict=True)))

    def _route(self, moment: Moment) -> None:
        """Let each client try first the server that it has in the model, and back off as it does there."""
        for name, client in self._clients.items():
            first = self.roles.real.get(moment.clients[name].server)
            order = sorted(self._ensemble.members, key=lambda member: member != first)
            awake = [*self._ensemble.running, *self._ensemble.crashed]  # a paused one would use up the session
            ports = {member: self._ensemble.ports[member] for member in order if member in awake}
            client.tap.route(ports, BACK_OFF / MS_PER_SECOND)

    def _move(self, client: PacedClient, server: str) -> None:
        """Reconnect a client whose server has not the role that it has in the model, if both servers are well."""
        tap, side = client.tap, self._majority_for(client)
        if not client.fault and tap.member != server and {tap.member, server} <= set(side) and self._leaders():
            tap.cut = True
            self._wait_until(lambda: client.state != "CONNECTED", SLACK_SECONDS)
            tap.cut = False
            self._wait_until(lambda: client.state == "CONNECTED", SLACK_SECONDS)

    def _majority_for(self, client: PacedClient) -> list[str]:
        return [member for member in self._ensemble.majority if self._ensemble.wires.reaches(client.name, member)]

    # ---- order

    def _catch_up(self, moment: Moment, least: float) -> str | None:
        """Wait for what has happened in the model, and say what does not come."""
        self._stage.look()
        job_seconds = (self.system.options["lines"] or 0) * LINE_SECONDS
        patience = SILENCE_SECONDS + self._session + job_seconds + SLACK_SECONDS

        def missing() -> list[str]:
            return [fact for fact, holds in self._milestones(moment) if not holds and fact not in self._missed]

        time.sleep(least)
        self._bind_leader(moment)
        while awaited := missing():
            if not self._wait_until(lambda: len(missing()) < len(awaited), patience):
                self._missed.update(awaited)
                return awaited[0]
        return None

    def _milestones(self, moment: Moment) -> Iterator[tuple[str, bool]]:
        """Yield lasting facts of the model, each with whether the real run has it. A passing state could be missed."""
        roles, majority = self._stage.roles(), self._ensemble.majority
        has_leader = any(role == "leader" and self.roles.real[name] in majority for name, role in moment.roles.items())
        if has_leader:
            yield "the majority had one leader", len(self._leaders()) == 1
        for name, real in self.roles.real.items():
            if has_leader and name in moment.roles and real in majority:
                yield "another server was serving clients", roles[real] != "looking"
            elif name not in moment.roles and real not in majority:
                yield "a server without a majority stopped serving", roles[real] not in ("leader", "follower")
        ended = {detail["session"]: node for _, kind, node, detail in self._stage.seen.in_order() if kind == "expire"}
        for name, client in self._clients.items():
            model, side = moment.clients[name], self._majority_for(client)
            yield f"{name}'s session expired", list(ended.values()).count(name) >= moment.expired[name]
            if client.fault or not client.has_commands:
                continue
            yield f"{name} acquired the lock", client.jobs >= model.jobs
            yield f"{name} received its reply", len(client.results) >= model.results
            if model.job != "working":
                yield f"{name} stopped writing", not client.working or client.jobs > model.jobs
            elif client.working and client.state == model.state == "CONNECTED":
                lines = model.written if self.system.options["lines"] else min(model.written, 2)
                yield f"{name} wrote line {lines}", len(client.writes) >= lines
            if model.state == "CONNECTED" and has_leader and self.roles.real[model.server] in side:
                yield f"{name} was connected", client.state == "CONNECTED" and client.tap.member in side
            elif model.state == "SUSPENDED" and not side:
                yield f"{name} was SUSPENDED", client.state != "CONNECTED"

    def _wait_until(self, condition: Callable[[], object], seconds: float) -> bool:
        end = time.monotonic() + seconds
        while not condition():
            for client in self._clients.values():
                if client.failure or client.vanished:
                    raise LabError(f"{client.name} has stopped ({client.failure or 'killed'}); run the cell again")
            if time.monotonic() > end:
                return False
            time.sleep(TICK)
        return True
