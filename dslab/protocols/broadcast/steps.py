"""The exercise: all correct servers deliver the message, or none does. `judge_search` calls `crashes`."""

from __future__ import annotations

from typing import Any

from dslab.sim.feedback import with_question
from dslab.sim.finding import Finding
from dslab.sim.trace import status_in

from .outcomes import Outcome, examine, system_of

QUESTIONS = {
    "endless": "How can a server tell that it has already done its part?",
    "not sent": "If your class has its own on_start, does it call super().on_start()?",
    "other value": "Which part of the message is the text, and what do you store and send?",
    "not received": "How can the message get from one server to another?",
    "not stored": "Where does your on_news store the text?",
}


def crashes(server: Any, seed: int = 1, **options: Any) -> Finding:
    """Tests the broadcast of the class `server` in runs where servers crash after sending only some of their messages.

    Returns a `Finding` that says whether, in every run, either all correct servers delivered the message or none did.

    `seed` determines the random choices in the runs, and `options` are passed to `broadcast.cluster`.
    """
    system = system_of(server, **options)
    outcome = examine(system, "crash", seed)
    if outcome.flaw:
        text = with_question(outcome.story, QUESTIONS.get(outcome.flaw) or _question(outcome))
    else:
        text = (f"The check tried {outcome.runs} runs. In each one, all correct servers delivered the message, or none "
                "did. Delivery no longer depends on the sender.")
    return Finding(bool(outcome.flaw), text, system, outcome.case(server.__name__), outcome.runs)


def _question(outcome: Outcome) -> str:
    """Asks about a survivor that has the message and one that lacks it."""
    trace = outcome.trace
    survivors = {name: state for name, state in trace.state_at(len(trace) - 1).items() if status_in(state) == "up"}
    knows = next((name for name, state in survivors.items() if state.get("news")), None)
    lacks = next((name for name, state in survivors.items() if not state.get("news")), None)
    if heard := next((m for m in trace.messages if m.target == lacks), None):
        sent = ", ".join(map(repr, heard.fields.values()))[:60]
        return f"{lacks} received {heard.type}({sent}) from {heard.source}. Why is its self.news None?"
    source = next((m.source for m in trace.messages if m.target == knows), None)
    if source and not any(m.source == knows for m in trace.messages):
        return f"{knows} received the message from {source} and sent nothing. When does your on_news send?"
    return f"{knows} has the message, but sent nothing to {lacks}. Can it rely on another server to do that?"
