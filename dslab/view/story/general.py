"""The turning points and situations of any protocol: faults, requests, and the steps of classes without a topic."""

from __future__ import annotations

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import changed_state
from ..sentences.faults import TELL, stopped_servers
from ..sentences.teller import Facts, TurningPoint, turning
from ..words import Said

LONG_WAIT_US = 250_000
FAULTS = frozenset(TELL) - {"request", "invoke", "drop"}     # and their repairs


def general_turn(facts: Facts, event: Event, said: Said, has_topic: bool) -> TurningPoint | None:
    """Returns the turning point that a caption is in any protocol, or None if it is routine."""
    if event.kind in FAULTS or (event.kind, event.detail) == ("drop", "action"):
        return turning(said, "fault", event.id, major=True)
    if event.kind in ("start", "invoke", "complete", "drop"):
        return turning(said, event.kind, event.id)
    if event.kind in ("deliver", "timer") and not has_topic and (changed := changed_state(event)):
        cause = event.detail if event.message is None else facts.reading.messages[event.message].type
        return turning(said, f"{cause} changes {changed}", event.node, why=True, times=2)
    return None


def standing_faults(facts: Facts) -> str:
    """Says which servers do not run, and whether the network is whole."""
    scene = facts.scene
    stopped = stopped_servers(scene)
    sentences = [f"{stopped}."] if stopped else []
    if scene.groups and len(scene.sides()) > 1:
        sentences.append("The network is split.")
    return " ".join(sentences)


def waiting_clients(clients: list[str]) -> str:
    """Says who has waited long for a reply."""
    if len(clients) < 2:
        return f"{clients[0]} still waits for its reply." if clients else ""
    return f"{listed(clients) if len(clients) <= 3 else f'{len(clients)} clients'} still wait for replies."
