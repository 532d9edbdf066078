"""Programs in any language. Only their messages and their logged lines are known, and both are anybody's text."""

from __future__ import annotations

from dslab.sim import Event

from ..scene import NodeScene, changed_state
from ..words import REASON, Said, as_written, counted, say, shorten
from .plain import tell_plainly
from .teller import SoleTeller


class Programs(SoleTeller):
    """Tells the servers that have the word "program"."""

    knows_protocol = False

    def tell_step(self, event: Event, node: NodeScene) -> Said:
        headline, reason = tell_plainly(self.facts, event, node) or ("", "")      # only a timer can be without words
        if event.kind == "timer":
            headline = f"{node.id} wakes up"
        if isinstance(lines := node.state.get("logged"), (list, tuple)) and lines:
            more = f" and {counted(len(lines) - 1, 'more line')}" * (len(lines) > 1)
            reason = f"It logs `{shorten(as_written(lines[0]), REASON - len(more) - 9)}`{more}."
        elif event.kind == "timer" and set(changed_state(event)) <= {"logged"}:
            reason = "The time that its program was waiting for has arrived."
        return say(headline, reason)
