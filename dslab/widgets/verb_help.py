"""Writes the help that Shift-Tab shows for a lab's actions, such as `lab.crash`."""

from __future__ import annotations

import textwrap

from dslab.sim.verbs import VERB_TABLE

# The arguments that several verbs share. A verb's own `help` comes first.
_ARGUMENTS = {
    "node": 'the name of the node, such as "n1".',
    "source": 'the name of the sender, such as "n1".',
    "target": 'the name of the receiver, such as "n2".',
    "message": "the message's number, which is its `id` in `lab.trace().messages`.",
    "type": 'the name of a message class, such as "Vote". By default, messages of every type count.',
    "rank": "which of the matching messages is meant: 1 is the next, 2 the one after it, and so on.",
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
        meaning = VERB_TABLE[verb].help.get(name) or _ARGUMENTS[name]
        lines.append(textwrap.fill(f"{name}: {meaning}", 100, initial_indent=" " * 4, subsequent_indent=" " * 8))
    return "\n".join([*lines, _CLOSING])
