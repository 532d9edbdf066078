"""A balancer marks servers down and up by their health checks, and the queues of the others take the load."""

from __future__ import annotations

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Said, say
from .queues import tell_request
from .teller import SoleTeller, turning

LONG_QUEUE = 4  # requests


class HealthChecks(SoleTeller):
    """Tells what nodes with the word "health_checks" do. The balancer shows `used`, and a server its `load`."""

    def tell_event(self, event: Event) -> Said | None:
        if event.id == self.facts.first_start:
            return say("The balancer and its servers start", "Initially, no server is marked down.")
        if event.kind == "crash" and "load" in (fields := self.scene.nodes[str(event.node)].fields):
            lost = f"It loses {fields['load']} queued request{'s' * (fields['load'] != 1)}. " if fields["load"] else ""
            return say(f"{event.node} crashes", f"{lost}The balancer is not told.")
        return super().tell_event(event)

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        sent = next(iter(self.facts.sent_in.get(event.id, [])), None)
        about = sent if event.message is None else self.reading.messages[event.message]
        if about is None:
            return self._decision(node)
        if about.type not in ("Request", "Reply"):
            return say(f"{node.id} sends health checks", "It checks every server.") if about is sent else None
        request = f"request {about.fields['number']}"
        if about.type == "Request" and sent and "used" in node.fields:
            if sent.type == "Reply":
                return turning(
                    say(f"{node.id} rejects {request}", "It has no servers left to use."), "refuses", major=True
                )
            if why := self.scene.obstacle(node.id, sent.target):
                said = say(f"{node.id} still forwards {request} to {sent.target}", f"But {why}.")
                return turning(said, "passes in vain", request)
        if about.type == "Request" and node.fields.get("load") in (LONG_QUEUE, 2 * LONG_QUEUE):
            load = node.fields["load"]
            said = say(
                f"{node.id}'s queue grows to {load}", "Requests have been arriving faster than it can finish them."
            )
            return turning(said, "queue grows", node.id, load, major=True, why=load == LONG_QUEUE)
        return tell_request(self.facts, event, node, request)

    def _decision(self, node: NodeScene) -> Said | None:
        """Tells the most important result of a round of checks."""
        old, used, streaks = self.facts.before[node.id], node.fields["used"], node.fields["streaks"]
        down = [server for server in old["used"] if server not in used]
        up = [server for server in used if server not in old["used"]]
        for servers, mark, result in (down, "down", "failed"), (up, "up", "passed"):
            if servers:
                reason = f"{listed(servers)} {result} {old['streaks'][servers[0]] + 1} checks in a row."
                said = say(f"{node.id} marks {listed(servers)} as {mark}", reason)
                return turning(said, "marks", servers, mark, major=True, why=True)
        doubtful = [server for server in streaks if streaks[server]]
        if failing := [server for server in doubtful if server in used]:
            said = say(f"{listed(failing)} failed a health check", f"{node.id} did not receive a reply in time.")
            return turning(said, "fails check", failing)
        if doubtful:
            said = say(
                f"{listed(doubtful)} passed a health check",
                "A server must pass more than one check to be marked as up.",
            )
            return turning(said, "passes check", doubtful)
        return None

    def tell_situation(self) -> str | None:
        balancer = next((node for node in self.scene.nodes.values() if "used" in node.fields), None)
        if balancer is None or balancer.status != "up":
            return None
        me, used = balancer.id, balancer.fields["used"]
        if not used:
            return f"{me} has marked every server as down, so it rejects all requests."
        for server in used:
            if self.scene.silence(me, server):
                return f"{me} is still using {server}, whose replies can no longer arrive."
        if len(used) == 1:
            return f"{me} forwards all requests to {used[0]}."
        return f"{me} forwards requests to {listed(used)} in turn."
