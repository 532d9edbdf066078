"""The turning points of any protocol: faults, requests, lost messages, and the steps of classes without a topic."""

from __future__ import annotations

from dslab.sim import Event, MessageRecord
from dslab.sim.topology import link_words
from dslab.sim.verbs import VERB_OF_EVENT
from dslab.sim.wording import listed

from ..captions import Wording
from ..gloss import short_name
from ..scene import changed_state
from ..sentences.faults import TELL, link_changes
from ..sentences.teller import Facts, TurningPoint, turning
from ..words import HEADLINE, Kind, Said, as_written, fit, number_word, say

GENERAL, STEP = "(general)", "(step)"  # series that `Chapters` rations by rules of its own
ON_MESSAGES = frozenset({"hold", "release", "delay", "duplicate", "deliver_now", "delay_next"})
FAULTS = frozenset(TELL) - ON_MESSAGES - {"request", "invoke", "drop"}  # and their repairs
MINOR = frozenset(kind for kind, verb in VERB_OF_EVENT.items() if verb.shown.weight == "minor")
SET_UP_US = 1_000  # faults until then set the stage, and play does not linger at them
MOST_CAPTIONS = 5  # in a chapter, for one kind of step
TIME_PASSES = say("Time passes", "", Kind.UNEXPLAINED)
PLURALS = {kind: verb.shown.together for kind, verb in VERB_OF_EVENT.items() if verb.shown.together}


def is_intervention(event: Event) -> bool:
    """Whether an event is a fault, a repair, or something that a schedule does to a message."""
    return event.kind in FAULTS or event.kind in ON_MESSAGES or (event.kind == "drop" and event.detail == "action")


def general_turn(facts: Facts, event: Event, said: Said, has_topic: bool) -> TurningPoint | None:
    """Returns the turning point that a caption is in any protocol, or None if it is routine."""
    if event.kind in ("deliver", "timer"):
        return None if has_topic else _step(facts, event, said)
    if event.kind == "deliver_now":  # the delivery itself comes next
        return None
    if is_intervention(event):
        why = event.kind == "turn_traitor" or (event.kind == "crash" and bool(event.detail))
        return turning(said, GENERAL, major=event.time_us > SET_UP_US and event.kind not in MINOR, why=why)
    if event.kind == "drop":
        return turning(said, "lost on its link", facts.reading.messages[event.message or 0].type, times=2)
    return turning(said, GENERAL) if event.kind in ("start", "invoke", "complete") else None


def _step(facts: Facts, event: Event, said: Said) -> TurningPoint | None:
    changed = changed_state(event)
    if event.message is None:
        return turning(said, STEP, event.detail, changed, why=True)
    record = facts.reading.messages[event.message]
    if not changed and (record.source == event.node or record.source in facts.scene.clients):
        sent = facts.sent_in.get(event.id)
        if not sent or sent[0].target == record.source:
            return None
    return turning(said, STEP, record.type, changed, why=bool(changed))


def caption_turn(facts: Facts, event: Event, step: TurningPoint, wording: Wording) -> TurningPoint:
    """Makes a changed caption the headline of a step, as in "n2: inside". The old headline becomes the reason."""
    node = facts.scene.nodes[str(event.node)]
    before, now = (wording.parts(node.id, state) or [] for state in (facts.state_before.get(node.id, {}), node.state))
    if not now or now == before:
        return step
    fresh = [part for part in now if part not in before] or now
    headlines = tuple(f"{node.id}: {as_written(', '.join(parts))}" for parts in (now, fresh))
    reasons = [f"{step[0]}. {sends}" for sends in facts.sends(event, node.id)]
    said = say(headlines, (*reasons, f"{step[0]}."))
    return turning(said, f"caption {step.news}", said[0], why=True, times=MOST_CAPTIONS)


def tell_step(facts: Facts, event: Event, step: TurningPoint) -> Said:
    """Adds what a step sends. That it sends nothing, or no reply, is often why a run is stuck."""
    change = step.told[1] if changed_state(event) else ""
    sent, sender = facts.sent_in.get(event.id) or facts.sent_once_saved(event), facts.sender(event)
    targets: dict[str, dict[str, None]] = {}
    for record in sent:
        what = "a reply" if record.type == "ClientReply" else f"`{record.type}`"
        targets.setdefault(what, {})["itself" if record.target == event.node else record.target] = None
    sends = listed([f"{what} to {listed(list(names))}" for what, names in targets.items()]) or "nothing"
    said, choices = step.told, [f"sends {sends}."]
    if sender in facts.scene.clients and facts.reading.messages[event.message or 0].type == "ClientRequest":
        said = say(f"{event.node} receives {sender}'s request", "", Kind.ARRIVAL)
        if sent and all(record.target != sender for record in sent):
            choices = [
                f"sends {sends}, but does not reply yet.",
                f"sends `{sent[0].type}`, but does not reply yet.",
            ]
    subjects = (f"{change} The node", f"{change} It") if change else ("It",)
    reasons = [f"{subject} {choice}" for choice in choices for subject in subjects]
    return said.with_reason((*reasons, step.told[1]))


def overtaken(step: TurningPoint, record: MessageRecord, by: MessageRecord) -> TurningPoint:
    """Tells the step of a message that arrives after a later one on its link."""
    cause = f"A later `{by.type}` from {by.source} overtook this message."
    said = step.with_reason((f"{cause} {step.told[1]}".rstrip(), cause))
    return turning(said, "overtaken", record.type, by.type, why=True, times=2)


def bare_caption(facts: Facts, event: Event) -> Said:
    """Tells an event that has no caption, without a reason."""
    if event.kind == "timer":
        return say((f"{event.node}'s {event.detail} timer expires", f"{event.node}'s timer expires"), "", Kind.TIMER)
    if event.kind == "drop":
        return lost_message(facts, event, major=False).with_reason("")
    if event.kind == "deliver":
        record = facts.reading.messages[event.message or 0]
        noun = {"ClientRequest": "request", "ClientReply": "reply", "Line": "message"}.get(record.type)
        message = f"{record.source}'s {noun}" if noun else short_name(record)
        headlines = f"{event.node} receives {message}", f"{event.node} hears from {facts.sender(event)}"
        return say(headlines, "", Kind.ARRIVAL)
    return say(f"{event.node} takes a step", "", Kind.UNEXPLAINED) if event.node else TIME_PASSES


def lost_message(facts: Facts, event: Event, major: bool) -> TurningPoint:
    """Tells a message that has met a cut link or a stopped node, for which there is no caption."""
    record = facts.reading.messages[event.message or 0]
    why = "The link was cut" if event.detail == "cut" else facts.scene.condition(record.target)
    said = say(
        (f"{short_name(record)} to {record.target} is lost", f"A message to {record.target} is lost"),
        f"{why}." if why else "",
    )
    return turning(said, "lost at a fault", record.type, major=major, why=True, times=2)


def together(events: list[Event]) -> Said | None:
    """Tells faults of one kind and one instant as one; None if each needs its own words."""
    kind = events[0].kind
    if kind in ("cut", "mend", "link"):
        return _links(events)
    nodes = list(dict.fromkeys(str(event.node) for event in events))
    if kind not in PLURALS or len(nodes) < 2:
        return None
    wiped = [str(event.node) for event in events if kind == "restart" and not event.detail.get("disk", True)]
    return say(
        (f"{listed(nodes)} {PLURALS[kind]}", f"{number_word(len(nodes)).capitalize()} nodes {PLURALS[kind]}"),
        (f"{listed(wiped)} {'have empty disks' if wiped[1:] else 'has an empty disk'}.", "Some disks are empty.")
        if wiped
        else "",
    )


def links_named(links: list[tuple[str, str]]) -> str:
    """Names several links at the start of a sentence, by their ends where that is short."""
    sources, targets = (list(dict.fromkeys(ends)) for ends in zip(*links, strict=True))
    if "*" in sources or "*" in targets:
        return "Several links"
    if len(links) == len(sources) * len(targets) <= 4:
        return f"Links from {listed(sources)} to {listed(targets)}"
    for hub in links[0] if len(links) <= 6 else ():
        if all(hub in link and link[::-1] in links for link in links):
            others = [name for name in sources if name != hub]
            return f"{hub}'s links with {listed(others)}" if others[1:] else f"Links between {listed(sources)}"
    return f"{number_word(len(links)).capitalize()} links"


def _links(events: list[Event]) -> Said | None:
    settings = {(event.detail["source"], event.detail["target"]): link_changes(event.detail) for event in events}
    if len(settings) < 2:
        return None
    links, changes = links_named(list(settings)), next(iter(settings.values()))
    if events[0].kind != "link":
        does = "are cut" if events[0].kind == "cut" else "are restored"
    elif changes and all(other == changes for other in settings.values()):
        does = f"now {link_changes(events[0].detail, plural=True)[0]}"
    else:
        names = {link: link_words(*link) if "*" in link else " → ".join(link) for link in settings}
        each = [f"{names[link]} {changed[0]}" for link, changed in settings.items() if changed]
        return say(
            (f"{links} get new settings", f"{links} are changed", "Several links get new settings"),
            (f"Now {listed(each)}.", "") if each else "",
        )
    headline = fit(HEADLINE, f"{links} {does}", f"{links} {does.removeprefix('now ')}", f"Several links {does}")
    if any(end == "*" or end in headline.split() for link in settings for end in link):
        return say(headline, "")
    return say(headline, (f"They go {listed([f'from {source} to {target}' for source, target in settings])}.", ""))
