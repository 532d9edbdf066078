"""The properties that PBFT keeps for correct replicas and clients, and two signs of progress.

Source: Castro, Liskov, "Practical Byzantine Fault Tolerance", OSDI 1999, sections 3 and 4.5.1. They look at `slots`,
`view`, `replies` and a client's `accepted`, so they hold for every class that shows those.
"""

from __future__ import annotations

from dslab.sim import title, violation


@title("One request per number")
def same_order(world):
    """No two correct replicas execute different requests under the same sequence number."""
    return _conflict(world, ("executed",), lambda slot, sequence: sequence, "executed", "executed")


@title("Prepared agree")
def prepared_agree(world):
    """No two correct replicas are prepared for different requests under the same sequence number in the same view."""
    states = ("prepared", "committed", "executed")
    return _conflict(world, states, lambda slot, sequence: (slot.get("view"), sequence),
                     "are prepared for", "was prepared for")


@title("Only the primary proposes")
def primary_proposes(world):
    """If the primary of a view is correct, correct replicas accept only its proposals in that view."""
    replica = world.changed
    if replica is None or replica.traitor or not hasattr(replica, "slots"):
        return None
    for sequence, slot in replica.slots.items():
        if slot["digest"] is None or slot.get("view") != replica.view:
            continue
        if replica.id == replica.primary:
            world.memory[replica.view, sequence] = slot["digest"]
        elif not world.nodes[replica.primary].traitor and int(sequence) > world.nodes[replica.primary].low_mark:
            digest = world.memory.get((replica.view, sequence))
            if digest != slot["digest"]:
                return violation(f"{replica.id} accepts a request as number {sequence} in view {replica.view}, but its "
                                 f"primary {replica.primary} has not proposed it", nodes=[replica.id, replica.primary],
                                 index=int(sequence), expected=f"`{digest}`", found=f"`{slot['digest']}`")
    return None


@title("Same state")
def same_state(world):
    """Correct replicas that have executed the same number of requests have the same state."""
    replica = world.changed
    if replica is None or replica.traitor or not hasattr(replica, "last_executed"):
        return None
    if world.memory.get(replica.id) == replica.last_executed:
        return None
    world.memory[replica.id] = replica.last_executed
    first, store = world.memory.setdefault(("store", replica.last_executed), (replica.id, replica.store))
    if store != replica.store and not world.nodes[first].traitor:
        return violation(f"{first} and {replica.id} have different states after {replica.last_executed} requests",
                         nodes=[first, replica.id], index=replica.last_executed, expected=f"{store}",
                         found=f"{replica.store}")
    return None


@title("Answers are true")
def answers_are_true(world):
    """A client accepts a result only if a correct replica has sent it."""
    client = world.changed
    accepted = getattr(client, "accepted", None)
    if accepted is None or client.traitor or world.memory.get(client.id) == accepted:
        return None
    world.memory[client.id] = accepted
    number, result = accepted
    loyal = [replica for replica in world.servers if not replica.traitor and hasattr(replica, "replies")]
    true = [replica.replies.get(client.id) for replica in loyal]
    if any(reply is not None and reply[0] == number and reply[1] == result for reply in true):
        return None
    said = next((reply[1] for reply in true if reply is not None and reply[0] == number), "nothing yet")
    return violation(f"{client.id} accepts the result `{result}`, which no correct replica sent", nodes=[client.id],
                     expected=f"{said}", found=f"{result}")


@title("A request is executed")
def executes(world):
    """A correct replica executes a request."""
    return any(not s.traitor and slot["state"] == "executed" for s in world.servers
               for slot in getattr(s, "slots", {}).values())


@title("A client is answered")
def answers(world):
    """A client receives enough matching replies."""
    return any(getattr(client, "accepted", None) is not None for client in world.clients)


def _conflict(world, states, key_of, done, done_alone):
    """The first replica that did something to another digest than a correct replica before it."""
    replica = world.changed
    if replica is None or replica.traitor or not hasattr(replica, "slots"):
        return None
    for sequence, slot in replica.slots.items():
        if slot["state"] not in states:
            continue
        first, digest = world.memory.setdefault(key_of(slot, sequence), (replica.id, slot["digest"]))
        if digest != slot["digest"] and not world.nodes[first].traitor:
            who = f"{first} {done_alone}" if first == replica.id else f"{first} and {replica.id} {done}"
            return violation(f"{who} different requests under sequence number {sequence}",
                             nodes=[first, replica.id], index=int(sequence), expected=f"`{digest}`",
                             found=f"`{slot['digest']}`")
    return None


ALWAYS = (same_order, prepared_agree, primary_proposes, same_state, answers_are_true)
EVENTUALLY = (executes, answers)
