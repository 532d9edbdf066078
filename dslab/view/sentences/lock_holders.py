"""The clients and the file of the model of ZooKeeper: who owns the lock, and who only believes so."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import changed_state
from ..words import Said, counted, say
from .teller import SILENT, Facts, Teller, turning

State = dict[str, Any]


class LockHolders(Teller):
    """Tells the other nodes with the word "zab", and judges their beliefs by the newest committed tree."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._committed = 0
        self._owners: dict[str, str] = {}  # of the ephemeral nodes, oldest first
        self._woken: list[str] = []  # since a client last began to work
        self._sessions: list[list[Any]] = []  # those that are open, as [client, number]
        self._rejections: dict[str, str] = {}  # by client, why the file has rejected a line of its current job

    def tell_event(self, event: Event) -> Said | None:
        if event.node is None or event.kind == "start":
            return None
        me = event.node
        new, old = self.scene.nodes[me].state, self.facts.state_before.get(me, {})
        if "phase" in new:
            if new["commit_index"] > self._committed:
                self._follow_sessions(new["log"][self._committed : new["commit_index"]])
                self._committed = new["commit_index"]
                nodes = sorted(new["tree"].items(), key=lambda item: item[1]["created"])
                self._owners = {path: node["owner"] for path, node in nodes if node["owner"]}
            return None
        if event.kind not in ("deliver", "timer"):
            return self._action(event, me, old)
        if not changed_state(event):
            return SILENT
        if me not in self.scene.clients:
            return self._line(new["lines"], new["highest"])
        return self._connection(event, me, new, old) if new["state"] != old["state"] else self._job(me, new, old)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        return SILENT if event.kind == "drop" and said is None else None

    def _follow_sessions(self, committed: list[State]) -> None:
        for txn in committed:
            if txn["op"] == "open":
                self._sessions.append(txn["session"])
            elif txn["op"] == "close":
                self._sessions = [session for session in self._sessions if session != txn["session"]]

    def _has_session(self, client: str) -> bool:
        return any(session[0] == client for session in self._sessions)

    def _action(self, event: Event, me: str, old: State) -> Said | None:
        if event.kind == "crash" and me in self.scene.clients:
            return say(f"{me} crashes", "It stops sending pings.")
        command = event.detail["command"] if event.kind == "request" else None
        if command == "lock" and old["job"] in ("idle", "leaving"):
            return turning(say(f"{me} wants the lock", "It needs an ephemeral node for that."), "wants", event.id)
        if command == "unlock" and old["job"] in ("waiting", "working"):
            return turning(
                say(f"{me} no longer wants the lock", "It will not write any more lines."), "unlocks", event.id
            )
        if command in ("lock", "unlock"):
            return turning(
                say(f"`{command}` has no effect", f"{me} is already {old['job']}."), "as before", event.id, why=True
            )
        return None

    def _connection(self, event: Event, me: str, new: State, old: State) -> Said:
        server, worked = old["server"], old["job"] == "working"
        if new["state"] == "SUSPENDED":
            why = (
                f"It has not received a reply from {server}."
                if event.kind == "timer"
                else f"Its connection to {server} has closed."
            )
            said = say(f"{me} is SUSPENDED{' and stops writing' if worked else ''}", why)
        elif new["state"] == "LOST":
            then = f"{me} {'stops and ' if worked else ''}asks for a new session."
            why = "" if self._has_session(me) else "The leader got no ping in time. "
            said = say(f"{me} learns that its session is LOST", why + then)
        elif old["state"] == "SUSPENDED":
            said = say(f"{me} is CONNECTED again, via {server}", "It continues with the same session.")
        else:
            return say(f"{me} has a new session on {server}", "It pings that server to keep the session open.")
        return turning(said, new["state"], me, major=worked, why=worked)

    def _job(self, me: str, new: State, old: State) -> Said:
        if new["job"] == "working" and old["job"] != "working":
            woken, self._woken = self._woken, []
            why = "It has created `/lock`." if new["node"] == "/lock" else "It has seen that its node is first in line."
            if woken:
                why = (
                    f"{counted(len(woken), 'client was', 'clients were').capitalize()} woken by a watch: "
                    f"{listed(sorted(woken))}."
                )
            does = "acquires"
            if woken and new["node"] == "/lock" and (overtaken := self._paused_waiters()):
                does = f"overtakes {overtaken[0]} and acquires"
                why = f"{overtaken[0]} is paused, so it cannot react to its watch."
            self._rejections.pop(me, None)
            token = "" if new["token"] is None else f" with token {new['token']}"
            said = say(f"{me} {does} the lock{token}", why)
            return turning(said, "takes", me, self._committed, major=True, why=bool(woken), times=8)
        if new["wakeups"] > old["wakeups"]:
            self._woken = list(dict.fromkeys([*self._woken, me]))
            return say(f"{me} wakes up", f"Its watch on `{old['watches'][0]}` has fired.")
        if new["job"] == "leaving" and old["job"] == "working":
            if rejection := self._rejections.pop(me, None):
                return turning(say(f"{me} is fenced off and gives up", rejection), "fenced", me, major=True, why=True)
            does = "has finished" if new["written"] == new["lines"] else "gives up"
            return turning(say(f"{me} {does} its job", "It asks to delete its node."), "ends", me, times=8)
        if new["watches"] and not old["watches"]:
            return say(f"{me} goes to sleep", f"It watches `{new['watches'][0]}`.")
        if new["node"] and not old["node"]:
            return say(f"{me} has joined the line", f"Its node is `{new['node']}`.")
        if new["server"] != old["server"]:
            return say(f"{me} tries {new['server']}", f"It could not connect to {old['server']}.")
        return SILENT

    def _paused_waiters(self) -> list[str]:
        clients = (self.scene.nodes[name] for name in self.scene.clients)
        return [client.id for client in clients if client.status == "paused" and client.state["watches"]]

    def _line(self, lines: list[State], highest: int | None) -> Said:
        client, text, token = (lines[-1][field] for field in ("client", "text", "token"))
        if not lines[-1]["stored"]:
            self._rejections[client] = f"The file rejected its token {token}, having already seen token {highest}."
            said = say(
                f"The file rejects {text} from {client}", f"Its token is {token}, and the file has seen {highest}."
            )
            return turning(said, "refuses", client, token, major=True, why=True)
        why = (
            "The write carries no fencing token."
            if token is None
            else f"The file has not seen a token higher than {token}."
        )
        if not self._has_session(client):
            why = f"It cannot know that {client}'s session has expired."
        return say(f"The file stores {text} from {client}", why)

    def tell_situation(self) -> str | None:
        clients = [self.scene.nodes[name] for name in self.scene.clients if self.scene.nodes[name].status != "crashed"]
        for client in clients:
            if client.state["holding"] and self._owners.get(client.state["node"]) != client.id:
                return f"{client.id} does not know that its session has ended. {self._obstacle(client.id)}".strip()
        leaders = [n.id for n in self.scene.leaders() if n.status == "up" and n.state["phase"] == "broadcast"]
        if not leaders:
            return "There is no active leader, so no session can expire."
        if not any(map(self.scene.reaches_majority, leaders)):
            return f"{leaders[0]} still acts as leader, but without a majority."
        owner = next(iter(self._owners.values()), None)
        if owner is None:
            return "The lock is free."
        if obstacle := self._obstacle(owner):
            if obstacle.startswith(f"{owner} "):
                return f"{obstacle.removesuffix('.')}, but still holds the lock."
            return f"{owner} still holds the lock. {obstacle}"
        waiting = [client.id for client in clients if client.state["job"] == "waiting" and client.id != owner]
        others = f" {listed(waiting)} {'are' if waiting[1:] else 'is'} waiting for it." if 0 < len(waiting) < 7 else ""
        return f"{owner} holds the lock.{others}"

    def _obstacle(self, client: str) -> str:
        """Says what keeps a client's pings from the leader, if anything does."""
        state = self.scene.nodes[client].state
        if condition := self.scene.condition(client):
            return f"{condition}."
        if state["state"] != "CONNECTED":
            return f"{client} has no connection."
        server = state["server"]
        if self.scene.silence(client, server):
            return f"{client} has lost contact with {server}."
        leader = self.scene.nodes[server].state["leader"]
        return (
            f"Its server {server} has lost contact with {leader}."
            if leader and self.scene.silence(server, leader)
            else ""
        )
