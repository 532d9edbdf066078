"""Writes the help that Shift-Tab shows for a lab's actions, such as `lab.crash`."""

from __future__ import annotations

import textwrap

from dslab.sim.verbs import VERB_TABLE

# "verb.name" explains an argument that means something special for that verb.
_ARGUMENTS = {
    "node": 'the name of the node, such as "n1".',
    "source": 'the name of the sender, such as "n1".',
    "target": 'the name of the receiver, such as "n2".',
    "message": "the message's number, which is its `id` in `lab.trace().messages`.",
    "type": 'the name of a message class, such as "Vote". By default, messages of every type count.',
    "rank": "which of the matching messages is meant: 1 is the next, 2 the one after it, and so on.",
    "delay_next.hold": "if True, the message survives a cut or partition that begins while it is on its way. Later "
    "messages may overtake it, even on a FIFO link.",
    "duplicate_next.hold": "if True, the copy survives a cut or partition that begins while it is on its way.",
    "disk": "if False, the node starts with an empty disk, and so loses its durable attributes too.",
    "join.to": "the name of the server that the new server contacts first.",
    "offset": "how many ms the clock is ahead of the true time. A negative number puts it behind.",
    "rate": "the clock's speed, where 1.0 is the true speed.",
    "timer": 'the name of the timer, such as "election".',
    "outcomes": "the index of the outcome of each draw. For example, [1, 0] makes `self.random.choice` pick the "
    "second item and then the first.",
    "behaviour": '"silent" withholds messages, "delay" sends them late, "corrupt" falsifies them for every receiver, '
    'and "equivocate" falsifies them only for the nodes in `to`.',
    "fields": 'the false values that "corrupt" and "equivocate" send, such as {"term": 9}.',
    "turn_traitor.to": 'the receivers that are affected, such as ["n3"]. By default, all are. "equivocate" '
    'requires this argument, and "corrupt" does not accept it.',
    "turn_traitor.by": 'how many ms late "delay" sends each message.',
    "groups": 'a list of groups, such as [["n1", "n2"], ["n3"]]. Clients that you do not list can reach every group.',
    "in_flight": 'what happens to messages that are already on their way between groups: "lost" drops them, and '
    '"held" delivers them after the network heals.',
    "link.source": 'the name of the sender, such as "n1", or "*" for every node.',
    "link.target": 'the name of the receiver, such as "n2", or "*" for every node.',
    "link.latency": "how many ms a message takes, as a number or a range [lowest, highest]. None changes nothing.",
    "loss": "the probability that a message is lost. None changes nothing.",
    "duplicate": "the probability that a message arrives twice. None changes nothing.",
    "fifo": "whether messages arrive in the order in which they were sent. None changes nothing.",
    "early": "if True, the change also applies to messages that are sent at exactly the time `at`.",
    "delay.by": "how many ms later the message arrives.",
    "command": 'what the client asks for, such as "x=1" in a key-value store.',
    "request.to": "the name of the server that the client asks first.",
    "client": "the name of the client that sends the command.",
    "delay_next.latency": "how many ms the message takes to arrive.",
    "duplicate_next.latency": "how many ms the copy takes to arrive. By default, it arrives with the original.",
    "messages": "how many more messages the node sends before it crashes.",
    "at": "when the action happens, in simulated ms. By default, it happens at the time that the lab is showing.",
}
_CLOSING = """
If you have already watched the run beyond the time `at`, or the run has a later action, the lab
keeps that run and continues in a new branch. The branch may lack later actions that you added after
the lab was displayed; `lab.code()` shows which actions it has.

Raises:
    ScheduleError: an argument is invalid, or this lab does not allow the action.
"""


def help_for(verb: str) -> str:
    """Return the docstring of the method for `verb`, which explains each of its arguments."""
    lines = [VERB_TABLE[verb].does, "", "Args:"]
    for name in (*VERB_TABLE[verb].arguments, "at"):
        meaning = _ARGUMENTS.get(f"{verb}.{name}") or _ARGUMENTS[name]
        lines.append(textwrap.fill(f"{name}: {meaning}", 100, initial_indent=" " * 4, subsequent_indent=" " * 8))
    return "\n".join([*lines, _CLOSING])
