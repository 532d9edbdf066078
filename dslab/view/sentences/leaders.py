"""The situations of servers that elect a leader: who leads, who only believes so, and who has no majority."""

from __future__ import annotations

from dslab.sim import Event
from dslab.sim.topology import covers
from dslab.sim.wording import listed

from ..entries import entry_term, entry_text
from ..scene import ASKING, LEADING, STANDING, STATUS, WORLD, NodeScene, Scene, counter_of, term_of
from ..words import Attested
from .faults import uses_majorities
from .teller import Facts, Teller, is_majority

LEADERSHIP = frozenset({"role", "term", "ballot", "leader", "successor", "configuration"})
ROLES = (*LEADING, *STANDING, *ASKING, "follower")


class Leaders(Teller):
    """Tells who leads, and what holds up the leader's log."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.is_course = facts.wording.users_nodes.isdisjoint(nodes)
        self.outdated = True
        self.situation: str | None = None
        self.working: NodeScene | None = None  # the only leader, if it reaches a majority
        self.failed_elections = 0  # since the last leader or fault
        self.lossy: set[tuple[str, str]] = set()  # the ends of links that lose messages; "*" is any node
        self.ever_committed: dict[str, int] = {}  # by server, since a user's commit index may fall

    def tell_event(self, event: Event) -> None:
        if event.patch and event.node and not self.is_course:
            committed = self.scene.nodes[event.node].committed
            self.ever_committed[event.node] = max(committed, self.ever_committed.get(event.node, 0))
        if event.kind in STATUS or event.kind in WORLD:
            self.outdated, self.failed_elections = True, 0
        elif event.kind == "link" and (loss := event.detail.get("loss")) is not None:
            ends = event.detail["source"], event.detail["target"]
            self.lossy = self.lossy | {ends} if loss else {link for link in self.lossy if not covers(ends, *link)}
            self.outdated = True
        elif event.node and not LEADERSHIP.isdisjoint(self.facts.changed):
            node, old = self.scene.nodes[event.node], self.facts.before.get(event.node, {})
            if "votes" in old and "configuration" not in old and node.role == old.get("role") == "follower":
                return
            self.outdated = True
            if node.role in LEADING or old.get("role") in LEADING:
                self.failed_elections = 0
            elif event.kind == "timer" and old.get("role") in STANDING:
                self.failed_elections += node.era > (term_of(old) or counter_of(old.get("ballot")))

    def tell_situation(self) -> str | None:
        if self.outdated:
            self.outdated, self.working = False, None
            self.situation = self._leadership()
            if self.situation and self._is_plain():
                self.situation = Attested(self.situation)
        if self.working and self.working.committed < self.ever_committed.get(self.working.id, 0):
            return self.situation
        backlog = self.working and _backlog(self.scene, self.working, self.is_course)
        return backlog if backlog and self.may_say(backlog) else self.situation

    def _is_plain(self) -> bool:
        """Whether the roles and the network alone bear a situation out. An unknown role might mean "leader"."""
        servers = [self.scene.nodes[name] for name in self.nodes if self.scene.is_up(name)]
        return not self.scene.configuration and all(server.role in ROLES for server in servers)

    def _leadership(self) -> str | None:
        scene, leaders = self.scene, self.scene.leaders()
        if len(leaders) > 1:
            return self._rivals(leaders[0], leaders[1])
        leader = leaders[0].id if leaders else None
        if leader and not scene.is_up(leader):
            return f"The leader, {leader}, is paused."
        if not uses_majorities(scene):
            return self._without_majorities(leader)
        if leader is None:
            return self._leaderless()
        why = out_of_reach(scene, scene.voters_of(leader), leader)
        if not scene.reaches_majority(leader):
            stuck = _stuck_change(scene, leaders[0])
            return stuck or (f"{why}, so {leader} cannot reach a majority." if why else f"{leader} is leader.")
        self.working = leaders[0]
        if self.lossy:
            return f"{why}, and {leader} is leader." if why else f"{leader} is leader."
        if why:
            return f"{why}, but {leader} is leader and can reach a majority."
        misses_client = any(scene.is_cut(leader, client) for client in scene.clients)
        return f"{leader} is leader." if misses_client else f"{leader} is leader and can reach all the others."

    def _leaderless(self) -> str:
        scene = self.scene
        why = out_of_reach(scene, scene.voters)
        if not any(map(scene.reaches_majority, scene.servers)):
            if why and len(scene.running()) < scene.majority:
                return f"{why}, so no server can reach a majority. There is no leader."
            return "There is no leader, and no server can reach a majority."
        if self.failed_elections >= 3:
            link = "because" if self.is_course else "and"
            return f"There is no leader, {link} candidates keep timing out before they win."
        return f"{why}, and there is no leader." if why else "There is no leader."

    def _rivals(self, new: NodeScene, old: NodeScene) -> str:
        if stuck := _stuck_change(self.scene, old):
            return f"{new.id} is leader. {stuck}"
        if self.scene.voters_of(new.id) != self.scene.voters_of(old.id) and self.scene.reaches_majority(old.id):
            return f"{old.id} and {new.id} are both leaders, each counting a majority of a different configuration."
        if new.era == old.era or not uses_majorities(self.scene):
            return f"{new.id} and {old.id} both believe they are leader."
        if self.scene.reaches_majority(old.id):
            return f"{new.id} is the new leader, but {old.id} believes it is still leader."
        why = "has no majority" if old.status == "up" else "is paused"
        return f"{new.id} is leader. {old.id} believes it is still leader, but {why}."

    def _without_majorities(self, leader: str | None) -> str | None:
        scene = self.scene
        members = [name for name in self.nodes if scene.nodes[name].role is not None]
        if not members:
            return None
        running = [scene.nodes[name] for name in members if scene.is_up(name)]
        if leader:
            if all(node.fields.get("leader") == leader for node in running):
                return f"{leader} is leader, and all running servers know it."
            why = out_of_reach(scene, members, leader)
            return f"{why}, and {leader} is leader." if why else f"{leader} is leader."
        for node in running:
            if "successor" in node.fields and (gap := scene.obstacle(node.id, str(node.fields["successor"]))):
                return f"{gap}, so no message can get round the ring. There is no leader."
        why = out_of_reach(scene, members)
        return f"{why}, and there is no leader." if why else "There is no leader."


def out_of_reach(scene: Scene, among: list[str], asker: str | None = None, noun: str = "servers") -> str:
    """Says which of these servers do not run, or cannot talk with `asker`, as in "3 of 5 are down"; "" if none."""
    reached = set(scene.reach(asker) if asker else filter(scene.is_up, among))
    names = [name for name in among if name not in reached]
    if not names:
        return ""
    words = {"crashed": "down", "paused": "paused", "absent": "offline", "up": "unreachable"}
    conditions = {words[scene.nodes[name].status] for name in names}
    how = conditions.pop() if len(conditions) == 1 else "unreachable"
    who = listed(names) if len(names) <= 2 else f"{len(names)} of {len(among)} {noun}"
    if len(names) == len(among) > 2:
        who = f"All {len(among)} {noun}"
    return f"{who} {'are' if names[1:] else 'is'} {how}"


def _stuck_change(scene: Scene, leader: NodeScene) -> str | None:
    members = leader.fields.get("configuration")
    old = members.get("outgoing") if isinstance(members, dict) else None
    if old and 2 * len({*old} & {*scene.reach(leader.id)}) <= len(old):
        return f"{leader.id}'s membership change lacks a majority of the old members."
    return None


def _backlog(scene: Scene, leader: NodeScene, is_course: bool) -> str | None:
    """Says what a leader has not finished, other than the usual wait for copies."""
    members = leader.fields.get("configuration")
    if isinstance(members, dict) and members.get("outgoing"):
        return f"{leader.id} is leader in a joint configuration of the old and new members."
    entry = leader.entry_at(leader.committed + 1)
    if "commit_index" in leader.fields and 0 < entry_term(entry) < leader.term:
        what = f"`{entry_text(entry)}` from an earlier term"
        holders = scene.holders(leader.committed + 1, entry)
        # A user's server may have committed an entry too early, so its commit index proves nothing.
        if is_course and any(scene.nodes[name].committed > leader.committed for name in holders):
            return f"{leader.id} has {what}, but does not know yet that it is committed."
        if is_majority(len(holders), scene):
            return Attested(f"A majority holds {what}, but {leader.id} has not committed it yet.")
        if not is_course:
            return Attested(f"{leader.id} is leader, and has not committed {what} yet.")
        if leader.base:  # a log that does not fit its snapshot repeats commands that are committed
            return f"{leader.id} is leader, and has not committed its entry {leader.committed + 1} yet."
        return f"{leader.id} is leader, and {what} is not committed yet."
    slots = leader.fields.get("slots")
    if isinstance(slots, dict):
        chosen = {str(number) for number, slot in slots.items() if isinstance(slot, dict) and slot.get("chosen")}
        for number in range(1, len(chosen) + 1):
            if str(number) not in chosen:
                if (last := max(leader.state.get("executed", ()), default=0)) > number:
                    return f"{leader.id} is leader, and has executed slot {last} despite a gap at slot {number}."
                return f"{leader.id} is leader, but has a gap at slot {number} that holds up the chosen slots after it."
    return None
