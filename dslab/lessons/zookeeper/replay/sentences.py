"""Tells a recorded ensemble. A reason says only what the recording shows, or what always holds in ZooKeeper."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise

from dslab.lessons.clusters.replay import major, minor, tell_cut
from dslab.sim.wording import count, listed
from dslab.view.charts.scales import duration
from dslab.view.words import Said

from .moments import Line, Moment

_TOLD = {"created": "now exists", "deleted": "is gone", "changed": "has changed", "children": "has a new child list"}
_FAULTS = {"crash": "crashes", "pause": "is paused", "restart": "restarts", "resume": "resumes"}
_SESSIONS = {"same": "It is the same session as before.", "new": "It has a new session, without the old one's nodes."}


def tell_moment(before: Moment, now: Moment, lines: Sequence[Line], wakeups: int) -> Said | None:
    """Returns the sentence of one moment of a run, if a student should notice it."""
    if now.kind == "end":
        return _ending(lines, wakeups) if lines else None
    if now.kind in ("partition", "heal"):
        return tell_cut(now.groups, _majority(now))
    return _of_server(before, now) or _of_session(before, now) or _of_nodes(now, wakeups) or _of_job(now, lines)


def tell_situation(now: Moment) -> str:
    """Says what keeps the ensemble from working as usual."""
    if not now.majority:
        return "The servers lack a majority, so no change can be committed."
    for server in now.servers:
        if server.status == "up" and server.name not in now.majority and server.role in ("leader", "follower"):
            return f"{server.name} is cut off from the majority but still acts as a {server.role}."
    return ""


def first_mixed(lines: Sequence[Line]) -> Line | None:
    """The first stored line that goes on with a job after another client has written."""
    for earlier, line in pairwise(line for line in lines if line.stored):
        if line.client != earlier.client and line.text != "line 1":
            return line
    return None


def _code(value: object) -> str:
    """A long name loses its middle, because the number at its end matters most."""
    text = str(value).replace("`", "'").replace("{", "(")
    return f"`{text}`" if len(text) <= 30 else f"`{text[:14]}…{text[-15:]}`"


def _majority(now: Moment) -> str:
    return f"{listed(now.majority)} form a majority." if 0 < len(now.majority) < len(now.servers) else ""


def _ending(lines: Sequence[Line], wakeups: int) -> Said:
    stored = sum(line.stored for line in lines)
    facts = [f"The file contains {count(stored, 'line')}."]
    if stored < len(lines):
        facts.append(f"It rejected {count(len(lines) - stored, 'line')}.")
    if wakeups:
        facts.append(f"Watches caused {count(wakeups, 'wake-up')}.")
    return major("end", "The run has ended", " ".join(facts))


def _of_server(before: Moment, now: Moment) -> Said | None:
    server = next((server for server in now.servers if server.name == now.node), None)
    if server is None:
        return None
    name = server.name
    was = next((old.role for old in before.servers if old.name == name), "")
    if now.kind in _FAULTS:
        who = f"The leader {name}" if before.leader and before.leader.name == name else name
        return major("fault", f"{who} {_FAULTS[now.kind]}", _majority(now))
    if now.kind == "delay" and server.delay_ms:
        reason = f"The leader's messages reach it {duration(server.delay_ms)} late."
        return major("fault", f"{name} has a slow link", reason)
    if server.role == "leader" and not was:
        return minor("first leader", f"{name} is leader")
    if server.role == "leader" and was != "leader":
        return major("leader", f"{name} is the new leader", "It restarts the timeout for every session.")
    reason = "" if name in now.majority else "It cannot reach a majority."
    if was == "leader" and server.role != "leader":
        return major("leader", f"{name} steps down", reason)
    if was == "follower" and server.role == "looking":
        return minor("looking", f"{name} looks for a leader", reason)
    return minor("following", f"{name} is a follower again") if was == "looking" and server.role == "follower" else None


def _of_session(before: Moment, now: Moment) -> Said | None:
    client = next((client for client in now.clients if client.name == now.node), None)
    if client is None:
        return None
    name, keeps = client.name, ""
    if client.session == "open":
        owned = [_code(znode.path) for znode in now.znodes if znode.owner == name]
        keeps = f"Its session is still open, and {owned[0]} still exists." if owned else "Its session is still open."
    match now.kind:
        case "crash" | "pause":
            return major("fault", f"{name} {_FAULTS[now.kind]}", keeps)
        case "resume":
            return major("fault", f"{name} wakes up", "It continues where it left off.")
        case "join" if len(before.clients) == len(now.clients):
            return major("fault", f"{name} restarts")
        case "disconnect" if client.status == "up" and keeps:
            return minor("disconnect", f"{name} has lost its connection", keeps)
        case "state" if client.state != "CONNECTED":
            return major("state", f"{name}'s state changes to {_code(client.state)}")
        case "expire" | "close":
            gone = "".join(f"{_code(path)} is deleted along with it." for path in now.detail.get("gone", ())[:1])
            headline = f"{name}'s session expires" if now.kind == "expire" else f"{name} closes its session"
            return major("session", headline, gone)
        case "connect":
            again = str(now.detail.get("again"))
            timeout = f"Its session expires if it is silent for {duration(client.timeout_ms)}."
            return minor(f"connect {again}", f"{name} connects to {client.server}", _SESSIONS.get(again, timeout))
    return None


def _of_nodes(now: Moment, wakeups: int) -> Said | None:
    kind, detail = now.kind, now.detail
    name, path, data = detail.get("client", now.node), _code(detail.get("path", "")), _code(detail.get("data") or " ")
    match kind:
        case "create" if detail.get("ephemeral"):
            return minor("ephemeral", f"{name} creates {path}", f"The node lasts as long as {name}'s session.")
        case "create" | "delete":
            return minor(kind, f"{name} {kind}s {path}")
        case "taken":
            return minor(kind, f"{name} cannot create {path}", "That node already exists.")
        case "set":
            return minor(kind, f"{name} sets {path} to {data}", "A majority of the servers stores the change.")
        case "read":
            newest = next((znode.data for znode in now.znodes if znode.path == detail.get("path")), None)
            headline = f"{name} reads {data} from {path}"
            reason = f"{detail.get('server')} answers from its own replica."
            if newest in (None, detail.get("data")):
                return minor(kind, headline, reason)
            return major("stale", headline, f"{reason} The newest value is {_code(newest)}.")
        case "sync":
            return minor(
                kind, f"{name} calls `sync`", "Its server catches up with its leader but does not consult a quorum."
            )
        case "watch":
            return minor(kind, f"{name} watches {path}", "ZooKeeper will notify it once, at the next change.")
        case "told":
            what = _TOLD.get(str(detail.get("what")), "has changed")
            return minor(kind, f"{name} is told that {path} {what}", f"This is wake-up number {wakeups}.", times=30)
        case "full":
            return major(kind, "The recording is full", "Later events are not shown.")
        case "hold":
            return major(kind, f"{name}'s request for {path} is delayed", "It has not reached ZooKeeper yet.")
        case "lose" if detail.get("what") == "reply":
            return major(kind, f"The reply to {name} is lost", "ZooKeeper has executed the request.")
        case "lose":
            return major(kind, f"{name}'s request is lost", "ZooKeeper has not seen it.")
    return None


def _of_job(now: Moment, lines: Sequence[Line]) -> Said | None:
    if now.kind == "work":
        return minor("work", f"{now.node} starts its job")
    if now.kind == "raise":
        return major("raise", f"{now.node}'s function stops", f"It raised {_code(now.detail.get('error'))}.")
    if now.kind != "write" or not now.written:
        return None
    line = lines[now.written - 1]
    token = "" if line.ticket is None else f"Its token is {line.ticket}."
    if line.stored:
        return minor(f"write {line.client}", f"{line.client} writes {_code(line.text)}", token, times=2)
    reason = f"{token} The file has seen a higher one." if token else "It has no token."
    return major("refused", f"The file rejects {line.client}'s line", reason)
