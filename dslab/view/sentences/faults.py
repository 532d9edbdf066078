"""The words for what a schedule does to a run: faults, their ends, and client requests."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

from dslab.sim import Event
from dslab.sim.topology import link_words
from dslab.sim.verbs import NODE_VERBS
from dslab.sim.wording import listed

from ..gloss import short_name
from ..scene import LEADING, STANDING, NodeScene, Reading, Scene, changed_state, ignored
from ..words import HEADLINE, Kind, Said, counted, fit, in_words, number_word, payload, say, shorten
from .chains import CHAIN, is_unchained
from .teller import is_majority, term_words, voters_word


def tell_action(event: Event, scene: Scene, reading: Reading) -> Said | None:
    """Tells an event that a schedule caused.

    Args:
        event: the event.
        scene: the state after it.
        reading: the run.

    Returns:
        (headline, reason), or None if another event tells it better.
    """
    why = ignored(event)
    if why:
        why = why.replace("is loyal", "is not faulty")  # the trace's words are part of its digest
        why = why.replace("is absent", "is offline")
        why = re.sub(r"no timer (.+) running", r"no `\1` timer running", why.replace("is crashed", "is down"))
        why = why.replace("is not in flight", "is not in transit, or is due to be dropped")    # it is still drawn then
        if event.kind == "restart":
            why = scene.condition(event.node or "") or why      # the trace calls a paused node running
            why = why.replace("is running", "is already running")
        headline = "No timer expires" if event.kind == "timeout" else "The action has no effect"
        if event.kind in ("crash", "restart", "pause", "resume"):
            headline = fit(HEADLINE, f"The attempt to {event.kind} {event.node} has no effect", headline)
        elif event.kind in ("drop", "delay", "duplicate", "hold", "release", "deliver", "deliver_now"):
            headline = f"There is no message to {event.kind.removesuffix('_now')}"
        reason = f"{why if why.split()[0] in scene.nodes else why[0].upper() + why[1:]}."
        return say(headline, reason, Kind.TIMER if event.kind == "timeout" else "")
    tell = TELL.get(event.kind)
    return tell(event, scene, reading) if tell else None


def filled(text: str, event: Event) -> str:
    """Fills in a text from the table of verbs with the node and the details of an event."""
    return text.format_map({"node": event.node, **(event.detail or {})})


def _from_table(event: Event, scene: Scene, reading: Reading) -> Said:
    verb = NODE_VERBS[event.kind]
    headline, reason = verb.shown.caption or (verb.happens, "")
    return say(filled(headline, event), filled(reason, event))


def uses_majorities(scene: Scene) -> bool:
    """Whether the servers have a leader that needs a majority: they show votes, a replicated log or ballots."""
    shown = (scene.nodes[server].fields for server in scene.servers)
    return any("role" in fields and not fields.keys().isdisjoint(("votes", "log", "ballot")) for fields in shown)


def office(leader: NodeScene) -> str:
    """What a leading server is in its own lesson's word: "leader", but "the primary"."""
    return "leader" if leader.role == "leader" else f"the {leader.role}"


def _crash(event: Event, scene: Scene, reading: Reading) -> Said:
    node = scene.nodes[event.node or ""]
    if node.id in scene.clients:
        return say(
            f"{node.id} crashes", "If it was waiting for a reply, it will never learn the result."
        )
    if "program" in node.shown_as and "which counts as a crash)" in str(node.state.get("logged")):
        return say(f"{node.id}'s program exits",
                   "This counts as a crash. See its last output in the Standard error tab.")
    if event.detail and "unsent" in event.detail:
        unsent = event.detail["unsent"]
        what = "message to {} is" if len(unsent) == 1 else "messages to {} are"
        return say(
            f"{node.id} crashes while sending",
            (f"Its {what.format(listed([*dict.fromkeys(unsent)]))} never sent.",
             "The remaining messages are never sent."),
        )
    if "role" not in node.fields or not uses_majorities(scene):
        if node.role in LEADING:
            return say(f"{node.id}, the {node.role}, crashes",
                       "The other servers are not told. They simply stop hearing from it.")
        return say(f"{node.id} crashes", "It loses its timers and everything it has not saved to disk.")
    return _voter_crashes(node, scene)


def _voter_crashes(node: NodeScene, scene: Scene) -> Said:
    left, total, crashes = len(scene.running()), len(scene.voters), f"{node.id} crashes"
    share = f"{left} of {total} {voters_word(total, scene)}"
    if not is_majority(left, scene):
        return say(crashes, f"That leaves {share} running, which is not a majority.")
    if not any(map(scene.reaches_majority, scene.servers)):
        return say(crashes, f"{share} are still running, but none can reach a majority.")
    if node.role in ("leader", "primary"):
        term = f" in {term_words(node)}" if node.term else ""
        headline = (f"{node.id}, the {node.role}{term}, crashes", f"{node.id}, the {node.role}, crashes")
        if other := next((leader for leader in scene.leaders() if leader.status == "up"), None):
            if other.era > node.era:
                return say(crashes, f"It believed it was {office(node)}, but {other.id} had already replaced it.")
            return say(headline, f"{other.id} still believes it is {office(other)}.")
        return say(headline, "No server is sending heartbeats now, so a follower's timer will expire.")
    if node.role in STANDING:
        return say(f"{crashes} during its election", "Another server can start an election when its timer expires.")
    return say(crashes, f"{share} are still running, which is a majority.")


def _restart(event: Event, scene: Scene, reading: Reading) -> Said:
    node = scene.nodes[event.node or ""]
    if not event.detail.get("disk", True):
        if "voted_for" in node.fields:
            return say(
                f"{node.id} restarts with an empty disk",
                "It has forgotten its term, its vote and its log, so it may vote twice.",
            )
        return say(f"{node.id} restarts with an empty disk", "Everything that it had saved is gone.")
    if node.role and node.term:
        kept = f" and {counted(len(node.log), 'entry', 'entries')}" if "log" in node.fields else ""
        if node.base:
            kept = f", a snapshot{kept}" if node.log else " and a snapshot"
        return say(f"{node.id} restarts", f"It recovers {term_words(node)}{kept} from its disk.")
    return say(f"{node.id} restarts", "It keeps only what it had saved to disk.")


def _join(event: Event, scene: Scene, reading: Reading) -> Said:
    contact = event.detail.get("to") if isinstance(event.detail, dict) else None
    if contact is None and "hash_ring" not in scene.nodes[event.node or ""].shown_as:
        return say(f"{event.node} joins", "It starts with an empty disk.")
    if contact is None:
        return say(f"{event.node} joins", "It does not know any other server, so it starts on its own.")
    if why := scene.silence(event.node or "", contact):
        return say(f"{event.node} tries to join through {contact}", f"But {why}.")
    if "hash_ring" not in scene.nodes[contact].shown_as:
        return say(f"{event.node} joins through {contact}", "It starts with an empty disk.")
    return say(f"{event.node} joins through {contact}", f"Initially, {contact} is the only server that it knows.")


def _leave(event: Event, scene: Scene, reading: Reading) -> Said:
    if not any(m.source == event.node and m.sent_us == event.time_us for m in reading.messages):
        return say(f"{event.node} leaves", "It does not tell the others, so to them this looks like a crash.")
    return say(f"{event.node} leaves", "Unlike a server that crashes, it can send its last messages first.")


def _resume(event: Event, scene: Scene, reading: Reading) -> Said:
    node = scene.nodes[event.node or ""]
    if node.leads and any(other.era > node.era for other in scene.leaders()):
        return say(
            f"{node.id} resumes",
            f"It has not heard of the new {node.role} yet, so it believes it is still {office(node)}.",
        )
    return say(f"{node.id} resumes", "It now handles any messages that arrived during the pause.")


def _lose_disk(event: Event, scene: Scene, reading: Reading) -> Said:
    node = scene.nodes[event.node or ""]
    if node.status == "crashed":
        return say(f"{node.id}'s disk is wiped", "All the saved data will be gone after the restart.")
    return say(
        f"{node.id}'s disk is wiped", "The data is still in memory, but a crash now would lose it."
    )


def _skew(event: Event, scene: Scene, reading: Reading) -> Said:
    offset, rate = event.detail["offset"], event.detail["rate"]
    if rate == 1 and not offset:
        return say(f"{event.node}'s clock shows the real time again", "Its timers run at normal speed.")
    if rate == 1:
        return say(
            f"{event.node}'s clock is {abs(offset):g} ms {'ahead' if offset > 0 else 'behind'}",
            "The clock shows the wrong time, but its timers run at normal speed.",
        )
    return say(
        f"{event.node}'s clock runs at {100 * rate:g}% speed",
        f"Any timers it sets from now on will expire too {'early' if rate > 1 else 'late'}.",
    )


def _turn_traitor(event: Event, scene: Scene, reading: Reading) -> Said:
    node, detail = event.node, event.detail
    some = f" to {listed(detail['to'])}" if "to" in detail else ""
    told = detail.get("fields", {}).items()
    lies = listed([f"`{field} = {shorten(in_words(lie), 16)}`" for field, lie in told])
    does, why = {
        "silent": (f"sends nothing{some}", "It still receives messages, but its silence looks like a crash."),
        "delay": (f"delays its messages{some}", f"Every message is sent {detail.get('by', 0):g} ms late."),
        "corrupt": (
            "lies to everyone",
            (f"Its messages now carry {lies}.", "Its messages now carry false values."),
        ),
        "equivocate": (
            f"lies only{some}",
            (f"It sends {lies}{some}, and the truth to the others.", "It tells the truth to the other servers."),
        ),
    }[detail["behaviour"]]
    return say((f"{node} {does}", f"{node} becomes faulty"), why)


def _load_dice(event: Event, scene: Scene, reading: Reading) -> Said:
    outcomes = listed([str(outcome) for outcome in event.detail["outcomes"]])
    return say(
        (f"{event.node}'s next random choices are {outcomes}", f"{event.node}'s next random choices are fixed"),
        "The schedule fixes these outcomes. Later choices are random again.",
    )


def _partition(event: Event, scene: Scene, reading: Reading) -> Said:
    sides, parts = scene.sides(), scene.sides(with_clients=True)
    alone = [client for part in parts if set(part) <= set(scene.clients) for client in part]
    listings = [parts] if alone else [parts, sides]
    headline = (
        *(f"The network splits: {' | '.join(map(' '.join, listing))}" for listing in listings),
        f"The network splits into {number_word(len(parts))} parts",
    )
    if len(sides) < 2 and alone:
        cut_off = f"{listed(alone)} {'are' if alone[1:] else 'is'} cut off from the servers"
        return say((cut_off, f"{len(alone)} clients are cut off"),
                   "The partition does not separate the servers from each other.")
    if len(sides) < 2:
        return say("The partition has no effect for now", "All current servers are in the same group.")
    if not uses_majorities(scene):
        return say(headline, "Messages between the groups are lost until the network heals.")
    big = next((side for side in sides if any(map(scene.reaches_majority, side))), None)
    if big is None:
        if scene.running() != scene.voters:
            return say(headline, f"No side has a majority running, since {stopped_servers(scene)}.")
        return say(headline, "No server can reach a majority." if scene.cuts or scene.configuration else
                   "No side has a majority of the servers.")
    leader = next(iter(scene.leaders()), None)
    if leader is None or leader.status != "up":
        return say(headline, (f"Only the side with {listed(big)} has a majority.", "Only one side has a majority."))
    if not scene.reaches_majority(leader.id):
        return say(headline, f"{leader.id} is still leader, but it can no longer reach a majority.")
    if any(scene.nodes[name].era > leader.era for name in scene.reach(leader.id)):
        return say(headline, f"{leader.id} believes it is leader, but a newer election has begun on its side.")
    return say(headline, f"{leader.id} is leader and can still reach a majority.")


def stopped_servers(scene: Scene) -> str:
    """Names the servers that do not run, as in "n2 and n3 are down". Absent ones count only if they have a vote."""
    voters = scene.voters if uses_majorities(scene) else []
    names = [name for name in scene.servers
             if not scene.is_up(name) and (scene.nodes[name].status != "absent" or name in voters)]
    if len(names) < 2:
        return str(scene.condition(names[0])) if names else ""
    who = listed(names) if len(names) <= 3 else f"{number_word(len(names))} servers"
    return f"{who} are {'down' if all(scene.nodes[name].status == 'crashed' for name in names) else 'not running'}"


def _heal(event: Event, scene: Scene, reading: Reading) -> Said:
    leaders = [leader for leader in scene.leaders() if leader.status == "up"]
    if uses_majorities(scene) and len(leaders) > 1 and leaders[0].term > leaders[-1].term:
        new, old = leaders[0], leaders[-1]
        return say("The network heals",
                   f"{old.id} still believes it is {office(old)}, but {new.id} has replaced it in {term_words(new)}.")
    if stopped := stopped_servers(scene):
        return say("The network heals", f"All cut links are restored, but {stopped}.")
    return say("The network heals", "All cut links are restored.")


def _cut(event: Event, scene: Scene, reading: Reading) -> Said:
    source, target = event.detail["source"], event.detail["target"]
    headline = f"{source} can no longer reach {target}"
    if scene.is_cut(target, source):
        return say(headline, f"The link from {target} to {source} is cut too.")
    if why := scene.condition(source) or scene.condition(target):
        return say(headline, f"Only this direction is cut, but {why}.")
    return say(headline, f"Only this direction is cut: {target} can still reach {source}.")


def _mend(event: Event, scene: Scene, reading: Reading) -> Said:
    source, target = event.detail["source"], event.detail["target"]
    if scene.is_cut(source, target):
        return say(f"{source} still cannot reach {target}", "The partition between them is still there.")
    if why := scene.condition(source) or scene.condition(target):
        return say(f"The link from {source} to {target} works again", f"But {why}.")
    return say(
        f"{source} can reach {target} again", "New messages get through, but those already lost stay lost."
    )


def _link(event: Event, scene: Scene, reading: Reading) -> Said:
    source, target, changes = event.detail["source"], event.detail["target"], link_changes(event.detail)
    link = link_words(source, target)
    link = link[0].upper() + link[1:]
    if not changes:
        return say(f"{link} stays the same", "None of its settings has changed.")
    also = f"Now it also {listed(changes[1:])}. " if changes[1:] else ""
    if "*" in (source, target):
        return say((f"{link} now {changes[0]}", f"{link} {changes[0]}", f"{link} changes"),
                   also.strip() or "This applies to messages sent from now on.")
    return say(
        (f"{link} now {changes[0]}", f"{link} {changes[0]}", f"Link {source} → {target} {changes[0]}",
         f"{source} → {target} {changes[0]}"),
        (f"{also}For now, {why}.", f"For now, {why}.") if (why := scene.obstacle(source, target)) else
        also.strip() or "This applies to messages sent from now on.",
    )


def link_changes(detail: dict[str, Any], plural: bool = False, brief: bool = False) -> list[str]:
    """What a link does from now on, or several links do. Lost and duplicated messages come first, if there are any."""
    faults, others, s = [], [], "" if plural else "s"
    everything, nothing = ("everything", "nothing") if brief else ("all messages", "no messages")
    if detail.get("latency") is not None:
        low, high = detail["latency"] if isinstance(detail["latency"], list) else [detail["latency"]] * 2
        others.append(f"take{s} {low:g} ms" if low == high else f"take{s} {low:g} to {high:g} ms")
    for verb, share in (f"lose{s}", detail.get("loss")), (f"duplicate{s}", detail.get("duplicate")):
        if share:
            faults.append(f"{verb} {everything}" if share == 1 else f"{verb} {100 * share:g}%")
        elif share is not None:
            others.append(f"{verb} {nothing}")
    if detail.get("fifo") is not None:
        others.append(f"preserve{s} order" if detail["fifo"] else "may reorder")
    return faults + others


def _drop(event: Event, scene: Scene, reading: Reading) -> Said | None:
    record = reading.messages[event.message or 0]
    if event.detail == "action":
        return say(
            f"{short_name(record)} to {record.target} is dropped",
            f"It never arrives, and {record.source} is not told.",
        )
    heartbeat = scene.nodes[record.source].shown_as and record.fields.get("entries") == []
    if event.detail == "loss" and not heartbeat:
        return say(
            f"{short_name(record)} to {record.target} is lost",
            f"This link loses messages, and {record.source} is not told."
        )
    return None  # at a cut or a crashed node every message ends so: the cross is enough


def _message(event: Event, scene: Scene, reading: Reading) -> Said:
    record = reading.messages[event.detail["message"]]
    done, reason = {
        "hold": ("is held", "It does not arrive until you release it."),
        "release": ("is released", "It now continues to its destination."),
        "delay": (
            "is delayed",
            f"It arrives {event.detail.get('by', 0):g} ms later; other messages may overtake it.",
        ),
        "duplicate": ("is duplicated", "Two copies of the message are now in transit."),
        "deliver_now": ("arrives now", "The schedule delivers this message next."),
    }[event.kind]
    if event.kind in ("release", "deliver_now", "delay") and (why := scene.condition(record.target)):
        reason = f"But {why}."
    return say(f"{short_name(record)} to {record.target} {done}", reason)


def _delay_next(event: Event, scene: Scene, reading: Reading) -> Said:
    source, target, latency = (event.detail[name] for name in ("source", "target", "latency"))
    return say(
        (f"{source}'s message to {target} takes {latency:g} ms", f"A message takes {latency:g} ms"),
        f"{target} cannot tell that the message is in transit.",
    )


def _request(event: Event, scene: Scene, reading: Reading) -> Said | None:
    if event.id + 1 < len(reading.events) and reading.events[event.id + 1].kind == "invoke":
        return None
    command = payload(event.detail["command"])
    return say(
        f"{event.node} queues {'another request' if command.endswith('…') else f'the request `{command}`'}",
        "It sends one request at a time and is still waiting for a reply.",
    )


def request_headline(event: Event) -> str:
    """The headline of a request for which no topic has words."""
    command, to = payload(event.detail["command"]), event.detail["to"]
    asks = f"asks {to}:" if command.endswith("?") else f"asks {to} to run"
    if command.isidentifier():  # it may be a key, an item or a verb
        asks = f"sends {to} the request"
    return fit(HEADLINE, f"{event.node} {asks} `{command}`", f"{event.node} sends {to} a request")


def _bypasses_log(invoke: Event, reading: Reading) -> bool:
    """Whether a request arrives and leaves the log as it is, as a read does that the leader answers from its store."""
    for number in range(invoke.id + 1, len(reading.events)):
        event = reading.events[number]
        if event.kind == "deliver" and event.cause == invoke.id:
            return "log" not in changed_state(event)
    return False


def _invoke(event: Event, scene: Scene, reading: Reading) -> Said:
    headline, to = request_headline(event), event.detail["to"]
    server = scene.nodes.get(to)
    if server is not None and server.status == "paused":
        return say(headline, f"{to} is paused, so it cannot handle the request until it resumes.")
    why = scene.obstacle(event.node or "", to)
    if server is None or server.role is None or "shop" in server.shown_as:
        but = f", but {why.removeprefix(f'{event.node} ')}" if why else ""
        return say(headline, f"Now {event.node} waits for the reply{but}.")
    if why:
        return say(headline, f"{why}, so {event.node} will have to try another server.")
    if doubt := _doubt(server, scene):
        return say(headline, doubt)
    if server.role in CHAIN:
        return say(headline, f"{to} is {'in' if server.role == 'middle' else 'at'} the {server.role} of the chain.")
    if server.leads:
        appends = "log" in server.fields and not _bypasses_log(event, reading)
        first = "appends the command to its log first" if appends else "handles the request itself"
        return say(headline, f"{to} is {office(server)}, so it {first}.")
    leader, primary = server.fields.get("leader"), server.fields.get("primary")
    if isinstance(primary or leader, str) and (why := scene.obstacle(to, str(primary or leader))):
        believed = f"{primary} is the primary" if primary else f"{leader} is leader"
        return say(headline, f"{to} believes that {believed}, but {why}.")
    if primary == to:
        return say(headline, f"{to} cannot order requests until its view has begun.")
    if primary:
        return say(headline, f"{to} is not the primary, so it forwards the request to {primary}.")
    if "leader" not in server.fields:
        return say(headline, f"Now {event.node} waits for the reply.")
    return say(
        headline,
        f"{to} is not the leader and "
        + (f"believes that {leader} is." if leader else "does not know who is."),
    )


def _doubt(server: NodeScene, scene: Scene) -> str | None:
    """Says why a server's role is worth less than the server believes."""
    if server.role in CHAIN and is_unchained(server.id, scene):
        return f"{server.id} believes that it is the {server.role}, but the master has removed it."
    if not server.leads:
        return None
    if (newest := scene.leaders()[0]).era > server.era:
        return f"{server.id} believes it is {office(server)}, but {newest.id} has replaced it."
    if uses_majorities(scene) and not scene.reaches_majority(server.id):
        return f"{server.id} believes it is {office(server)}, but it cannot reach a majority."
    if rival := next((leader for leader in scene.leaders() if leader is not server and leader.era == server.era), None):
        return f"{server.id} and {rival.id} both believe they are {office(server)}."
    return None


Tell = Callable[[Event, Scene, Reading], Said | None]

TELL: dict[str, Tell] = {
    **{name: _from_table for name, verb in NODE_VERBS.items() if verb.shown.caption != ("", "")},
    "crash": _crash,
    "restart": _restart,
    "join": _join,
    "leave": _leave,
    "resume": _resume,
    "lose_disk": _lose_disk,
    "skew": _skew,
    "load_dice": _load_dice,
    "turn_traitor": _turn_traitor,
    "partition": _partition,
    "heal": _heal,
    "cut": _cut,
    "mend": _mend,
    "link": _link,
    "drop": _drop,
    "hold": _message,
    "release": _message,
    "delay": _message,
    "duplicate": _message,
    "deliver_now": _message,
    "delay_next": _delay_next,
    "request": _request,
    "invoke": _invoke,
}
