"""The words for what a schedule does to a run: faults, their ends, and client requests.

These sentences are never withheld, so each must be true of any code. One that says what a node will do, or why, first
asks `runs_course_code`. One that names a role or a term first asks `uses_topics_words`.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from itertools import islice
from typing import Any

from dslab.sim import Event
from dslab.sim.schedule import to_us
from dslab.sim.topology import link_words
from dslab.sim.verbs import NODE_VERBS
from dslab.sim.wording import listed

from ..gloss import short_name
from ..scene import LEADING, STANDING, NodeScene, Scene, changed_state, ignored
from ..words import HEADLINE, Kind, Said, counted, fit, in_words, number_word, payload, say, shorten
from .chains import CHAIN, is_unchained
from .teller import Facts, is_majority, term_words, voters_word


def tell_action(facts: Facts, event: Event) -> Said | None:
    """Tells an event that a schedule caused, or returns None if another event tells it better."""
    scene = facts.scene
    why = ignored(event)
    if why and event.kind == "timeout" and _has_won_already(event, facts):
        return None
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
    return tell(event, scene, facts) if tell else None


def _has_won_already(timeout: Event, facts: Facts) -> bool:
    """Whether a schedule has hurried an election in case it is needed, but its server is leader by now."""
    return facts.scene.nodes[str(timeout.node)].leads and any(
        action.get("timer") == "election" and to_us(action["at"]) == timeout.time_us
        for action in facts.reading.trace.schedule
    )


def filled(text: str, event: Event) -> str:
    """Fills in a text from the table of verbs with the node and the details of an event."""
    return text.format_map({"node": event.node, **(event.detail or {})})


def _from_table(event: Event, scene: Scene, facts: Facts) -> Said:
    verb = NODE_VERBS[event.kind]
    headline, reason = verb.shown.caption or (verb.happens, "")
    return say(filled(headline, event), filled(reason, event))


def uses_majorities(scene: Scene) -> bool:
    """Whether the servers have a leader that needs a majority: they show votes, a replicated log or ballots."""
    shown = (scene.nodes[server].fields for server in scene.servers)
    return any("role" in fields and not fields.keys().isdisjoint(("votes", "log", "ballot")) for fields in shown)


def runs_course_code(facts: Facts) -> bool:
    """Whether no server runs a user's code, so that a sentence may say what the protocol does next."""
    return facts.wording.users_nodes.isdisjoint(facts.scene.servers)


def uses_topics_words(facts: Facts) -> bool:
    """Whether no server has a user's caption, so that a sentence may speak of leaders and terms."""
    return facts.wording.own_words.isdisjoint(facts.scene.servers)


def office(leader: NodeScene) -> str:
    """What a leading server is in its own lesson's word: "leader", but "the primary"."""
    return "leader" if leader.role == "leader" else f"the {leader.role}"


def _crash(event: Event, scene: Scene, facts: Facts) -> Said:
    node = scene.nodes[event.node or ""]
    if node.id in scene.clients and node.id not in facts.wording.users_nodes:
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
            return say(_leader_crashes(node, facts)[-2:],
                       "The other servers are not told. They simply stop hearing from it.")
        return say(f"{node.id} crashes", "It loses its timers and everything it has not saved to disk.")
    return _voter_crashes(node, scene, facts)


def _leader_crashes(node: NodeScene, facts: Facts) -> tuple[str, ...]:
    """Returns the headlines for the crash of a server that leads, from long to short."""
    crashes = f"{node.id} crashes"
    if uses_topics_words(facts):
        term = f" in {term_words(node)}" if node.term else ""
        return f"{node.id}, the {node.role}{term}, crashes", f"{node.id}, the {node.role}, crashes", crashes
    caption = facts.wording.own_caption(node)
    return (f"{node.id} ({caption}) crashes", crashes) if caption else (crashes,)


def _voter_crashes(node: NodeScene, scene: Scene, facts: Facts) -> Said:
    left, total, crashes = len(scene.running()), len(scene.voters), f"{node.id} crashes"
    share = f"{left} of {total} {voters_word(total, scene)}"
    if not is_majority(left, scene):
        return say(crashes, f"That leaves {share} running, which is not a majority.")
    if not any(map(scene.reaches_majority, scene.servers)):
        return say(crashes, f"{share} are still running, but none can reach a majority.")
    majority_runs = f"{share} are still running, which is a majority."
    has_led = node.role in ("leader", "primary")
    headline = _leader_crashes(node, facts) if has_led else crashes
    if not uses_topics_words(facts):
        return say(headline, majority_runs)
    if has_led and (other := next((leader for leader in scene.leaders() if leader.status == "up"), None)):
        if other.era > node.era:
            return say(crashes, f"It believed it was {office(node)}, but {other.id} had already replaced it.")
        return say(headline, f"{other.id} still believes it is {office(other)}.")
    reason = majority_runs
    if has_led:
        reason = "No server is sending heartbeats now, so a follower's timer will expire."
    elif node.role in STANDING:
        headline = f"{crashes} during its election"
        reason = "Another server can start an election when its timer expires."
    return say(headline, reason if runs_course_code(facts) else majority_runs)


def _restart(event: Event, scene: Scene, facts: Facts) -> Said:
    node = scene.nodes[event.node or ""]
    is_courses = node.id not in facts.wording.users_nodes
    if not event.detail.get("disk", True):
        if is_courses and uses_topics_words(facts) and node.fields.keys() >= {"term", "voted_for", "log"}:
            return say(
                f"{node.id} restarts with an empty disk",
                "It has forgotten its term, its vote and its log, so it may vote twice.",
            )
        return say(f"{node.id} restarts with an empty disk", "Everything that it had saved is gone.")
    if node.role and node.term and uses_topics_words(facts):
        kept = f" and {counted(len(node.log), 'entry', 'entries')}" if "log" in node.fields else ""
        if node.base:
            kept = f", a snapshot{kept}" if node.log else " and a snapshot"
        if is_courses:
            return say(f"{node.id} restarts", f"It recovers {term_words(node)}{kept} from its disk.")
        # A user's `on_start` may have set these values, so they need not come from the disk.
        return say(f"{node.id} restarts", f"It starts again with {term_words(node)}{kept}.")
    return say(f"{node.id} restarts", "It keeps only what it had saved to disk.")


def _join(event: Event, scene: Scene, facts: Facts) -> Said:
    contact = event.detail.get("to") if isinstance(event.detail, dict) else None
    is_courses = event.node not in facts.wording.users_nodes
    if contact is None and not (is_courses and "hash_ring" in scene.nodes[event.node or ""].shown_as):
        return say(f"{event.node} joins", "It starts with an empty disk.")
    if contact is None:
        return say(f"{event.node} joins", "It does not know any other server, so it starts on its own.")
    if why := scene.silence(event.node or "", contact):
        return say(f"{event.node} tries to join through {contact}", f"But {why}.")
    if not (is_courses and "hash_ring" in scene.nodes[contact].shown_as):
        return say(f"{event.node} joins through {contact}", "It starts with an empty disk.")
    return say(f"{event.node} joins through {contact}", f"Initially, {contact} is the only server that it knows.")


def _leave(event: Event, scene: Scene, facts: Facts) -> Said:
    if not any(m.source == event.node and m.sent_us == event.time_us for m in facts.reading.messages):
        return say(f"{event.node} leaves", "It does not tell the others, so to them this looks like a crash.")
    return say(f"{event.node} leaves", "Unlike a server that crashes, it can send its last messages first.")


def _resume(event: Event, scene: Scene, facts: Facts) -> Said:
    node = scene.nodes[event.node or ""]
    if node.leads and uses_topics_words(facts) and (newest := scene.leaders()[0]).era > node.era:
        if node.id in facts.wording.users_nodes:  # it may have heard of the other, and not have stepped down
            reason = f"It still believes it is {office(node)}, but {newest.id} has replaced it."
            return say(f"{node.id} resumes", reason)
        return say(
            f"{node.id} resumes",
            f"It has not heard of the new {node.role} yet, so it believes it is still {office(node)}.",
        )
    return say(f"{node.id} resumes", "It now handles any messages that arrived during the pause.")


def _lose_disk(event: Event, scene: Scene, facts: Facts) -> Said:
    node = scene.nodes[event.node or ""]
    if node.status == "crashed":
        return say(f"{node.id}'s disk is wiped", "All the saved data will be gone after the restart.")
    return say(
        f"{node.id}'s disk is wiped", "The data is still in memory, but a crash now would lose it."
    )


def _skew(event: Event, scene: Scene, facts: Facts) -> Said:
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


def _turn_traitor(event: Event, scene: Scene, facts: Facts) -> Said:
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


def _load_dice(event: Event, scene: Scene, facts: Facts) -> Said:
    outcomes = listed([str(outcome) for outcome in event.detail["outcomes"]])
    return say(
        (f"{event.node}'s next random choices are {outcomes}", f"{event.node}'s next random choices are fixed"),
        "The schedule fixes these outcomes. Later choices are random again.",
    )


def _partition(event: Event, scene: Scene, facts: Facts) -> Said:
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
    if leader is None or leader.status != "up" or not uses_topics_words(facts):
        return say(headline, (f"Only the side with {listed(big)} has a majority.", "Only one side has a majority."))
    if not scene.reaches_majority(leader.id):
        return say(headline, f"{leader.id} is still {office(leader)}, but it can no longer reach a majority.")
    if ahead := next((name for name in scene.reach(leader.id) if scene.nodes[name].era > leader.era), None):
        doubt = "a newer election has begun on its side" if runs_course_code(facts) else f"{ahead} has moved on"
        return say(headline, f"{leader.id} believes it is {office(leader)}, but {doubt}.")
    return say(headline, f"{leader.id} is {office(leader)} and can still reach a majority.")


def stopped_servers(scene: Scene) -> str:
    """Names the servers that do not run, as in "n2 and n3 are down". Absent ones count only if they have a vote."""
    voters = scene.voters if uses_majorities(scene) else []
    names = [name for name in scene.servers
             if not scene.is_up(name) and (scene.nodes[name].status != "absent" or name in voters)]
    if len(names) < 2:
        return str(scene.condition(names[0])) if names else ""
    who = listed(names) if len(names) <= 3 else f"{number_word(len(names))} servers"
    return f"{who} are {'down' if all(scene.nodes[name].status == 'crashed' for name in names) else 'not running'}"


def _heal(event: Event, scene: Scene, facts: Facts) -> Said:
    leaders = [leader for leader in scene.leaders() if leader.status == "up"]
    if uses_majorities(scene) and uses_topics_words(facts) and leaders and leaders[0].term > leaders[-1].term:
        new, old = leaders[0], leaders[-1]
        return say("The network heals",
                   f"{old.id} still believes it is {office(old)}, but {new.id} has replaced it in {term_words(new)}.")
    if stopped := stopped_servers(scene):
        return say("The network heals", f"All cut links are restored, but {stopped}.")
    return say("The network heals", "All cut links are restored.")


def _cut(event: Event, scene: Scene, facts: Facts) -> Said:
    source, target = event.detail["source"], event.detail["target"]
    headline = f"{source} can no longer reach {target}"
    if scene.is_cut(target, source):
        return say(headline, f"The link from {target} to {source} is cut too.")
    if why := scene.condition(source) or scene.condition(target):
        return say(headline, f"Only this direction is cut, but {why}.")
    return say(headline, f"Only this direction is cut: {target} can still reach {source}.")


def _mend(event: Event, scene: Scene, facts: Facts) -> Said:
    source, target = event.detail["source"], event.detail["target"]
    if scene.is_cut(source, target):
        return say(f"{source} still cannot reach {target}", "The partition between them is still there.")
    if why := scene.condition(source) or scene.condition(target):
        return say(f"The link from {source} to {target} works again", f"But {why}.")
    return say(
        f"{source} can reach {target} again", "New messages get through, but those already lost stay lost."
    )


def _link(event: Event, scene: Scene, facts: Facts) -> Said:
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


def _drop(event: Event, scene: Scene, facts: Facts) -> Said | None:
    record = facts.reading.messages[event.message or 0]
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


def _message(event: Event, scene: Scene, facts: Facts) -> Said:
    record = facts.reading.messages[event.detail["message"]]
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


def _delay_next(event: Event, scene: Scene, facts: Facts) -> Said:
    source, target, latency = (event.detail[name] for name in ("source", "target", "latency"))
    return say(
        (f"{source}'s message to {target} takes {latency:g} ms", f"A message takes {latency:g} ms"),
        f"{target} cannot tell that the message is in transit.",
    )


def _request(event: Event, scene: Scene, facts: Facts) -> Said | None:
    if event.id + 1 < len(facts.reading.events) and facts.reading.events[event.id + 1].kind == "invoke":
        return None
    command = payload(event.detail["command"])
    if event.node in facts.wording.users_nodes:
        headlines = f"{event.node} is given the request `{command}`", f"{event.node} is given a request"
        return say(headlines, "It does not begin this operation yet.")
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


def _what_leader_does(invoke: Event, leader: NodeScene, facts: Facts) -> str | None:
    """Says what a leader does with a request. Of a user's leader, it says only what the run goes on to show."""
    later = islice(facts.reading.events, invoke.id + 1, None)
    arrival = next((event for event in later if event.kind == "deliver" and event.cause == invoke.id), None)
    if leader.id in facts.wording.users_nodes:
        new_entries = [entry for change in (arrival.patch if arrival else ()) if change[0] == "log" and len(change) == 4
                       for entry in change[3] if isinstance(entry, dict)]
        if all(entry.get("command") != invoke.detail["command"] for entry in new_entries):
            return None
    elif "log" not in leader.fields or (arrival and "log" not in changed_state(arrival)):  # a read may bypass the log
        return "handles the request itself"
    return "appends the command to its log first"


def _invoke(event: Event, scene: Scene, facts: Facts) -> Said:
    headline, to = request_headline(event), event.detail["to"]
    server = scene.nodes.get(to)
    is_users_client = event.node in facts.wording.users_nodes
    if is_users_client and all(record.target != to for record in facts.sent_in.get(event.id, ())):
        begins = f"{event.node} begins the operation `{payload(event.detail['command'])}`"
        return say((begins, f"{event.node} begins an operation"), facts.sends(event, str(event.node)) or "")
    if server is not None and server.status == "paused":
        return say(headline, f"{to} is paused, so it cannot handle the request until it resumes.")
    why = scene.obstacle(event.node or "", to)
    names_role = server is not None and server.role is not None and uses_topics_words(facts)
    if server is None or not names_role or "shop" in server.shown_as or (why and is_users_client):
        but = f", but {why.removeprefix(f'{event.node} ')}" if why else ""
        return say(headline, f"Now {event.node} waits for the reply{but}.")
    if why:
        return say(headline, f"{why}, so {event.node} will have to try another server.")
    if doubt := _doubt(server, scene):
        return say(headline, doubt)
    if server.role in CHAIN:
        return say(headline, f"{to} is {'in' if server.role == 'middle' else 'at'} the {server.role} of the chain.")
    waits = f"Now {event.node} waits for the reply."
    if not server.leads:
        return say(headline, _whom_it_follows(server, scene, to not in facts.wording.users_nodes) or waits)
    does = _what_leader_does(event, server, facts)
    return say(headline, f"{to} is {office(server)}, so it {does}." if does else f"{to} is {office(server)}. {waits}")


def _whom_it_follows(server: NodeScene, scene: Scene, is_courses: bool) -> str | None:
    """Says what a server that does not lead knows of the one that does."""
    me, leader, primary = server.id, server.fields.get("leader"), server.fields.get("primary")
    if isinstance(primary or leader, str) and (why := scene.obstacle(me, str(primary or leader))):
        believed = f"{primary} is the primary" if primary else f"{leader} is leader"
        return f"{me} believes that {believed}, but {why}."
    if primary == me:
        return f"{me} cannot order requests until its view has begun." if is_courses else None
    if primary and is_courses:
        return f"{me} is not the primary, so it forwards the request to {primary}."
    if primary:
        return f"{me} is not the primary and believes that {primary} is."
    if "leader" not in server.fields:
        return None
    if leader in scene.servers and leader != me:
        return f"{me} is not the leader and believes that {leader} is."
    return f"{me} is not the leader and does not know who is." if is_courses else f"{me} is not the leader."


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


Tell = Callable[[Event, Scene, Facts], Said | None]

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
