"""A sequence in words: a caption for each step, a paragraph, and a table of all steps."""

from __future__ import annotations

import re
from collections.abc import Collection

from dslab.sim.conversation import Check, Conversation, Send, Step
from dslab.sim.knowledge import Knowledge
from dslab.sim.wording import listed
from dslab.view.charts.drawing import Caption, Chip
from dslab.view.words import fit

LONGEST_HEADLINE = 60
_VERBS = {"": "sends", "replayed": "replays", "forwarded": "forwards", "altered": "alters"}
_RESULTS = {"passed": "runs a check", "refused": "refuses", "missing": "skips a check"}


def _the(name: str, article: str = "the") -> str:
    """ "the browser", but "Ann", "shop.test" and "your client"."""
    if re.match("(the|your|an?|another) ", name):
        return name[0].upper() + name[1:] if article == "The" else name
    return f"{article} {name}" if re.fullmatch("[a-z][A-Za-z ]+", name) else name


def _who(conversation: Conversation, names: Collection[str]) -> str:
    return listed([_the(lane.name) for lane in conversation.lanes if lane.name in names] or ["nobody"])


def _fact(step: Step) -> str:
    if isinstance(step, Send):
        source, target = _the(step.source, "The"), _the(step.target)
        if step.count > 1:
            return f"{source} and {target} exchange {step.count} messages"
        acts = f"{source} {_VERBS[step.how]}"
        return fit(LONGEST_HEADLINE, f"{acts} “{step.text}”", f"{acts} a message")
    if isinstance(step, Check):
        acts = f"{_the(step.lane, 'The')} {_RESULTS[step.result]}"
        return fit(LONGEST_HEADLINE, f"{acts}: {step.text}", acts)
    return f"At {_the(step.lane)}: {step.text}"


def _route(step: Send) -> str:
    missed = f" and never reaches {_the(step.meant_for)}" if step.meant_for not in ("", step.target) else ""
    return f"It goes to {_the(step.target)}{missed}."


def _reason(conversation: Conversation, step: Step, before: Knowledge, after: Knowledge) -> str:
    sentences = [_route(step)] if isinstance(step, Send) and step.count == 1 else []
    for name in conversation.attackers:
        if new := [f"“{one.name}”" for one in conversation.fields
                   if name in after.readers[one.name] - before.readers[one.name]]:
            sentences.append(f"{_the(name, 'The')} can now read {listed(new)}.")
    return " ".join(sentences)


def captions(conversation: Conversation, states: list[Knowledge], asking: bool) -> list[Caption]:
    """One for the start and one for each step. A step's own words come first."""
    said = [Caption("Nothing has been sent yet")]
    for number, step in enumerate(conversation.steps, 1):
        reason = step.reason
        if not reason and not step.headline:
            reason = _reason(conversation, step, states[number - 1], states[number])
        said.append(Caption(step.headline or _fact(step), "" if asking else reason, number))
    return [*said[:-1], said[-1]._replace(chips=[Chip(*chip) for chip in conversation.chips])]


def _cells(step: Step) -> tuple[str, str]:
    if not isinstance(step, Send):
        return step.lane, f"{_RESULTS[step.result]}: {step.text}" if isinstance(step, Check) else step.text
    details = ", ".join(filter(None, [
        step.key and f"encrypted, key: {step.key}", step.how,
        step.meant_for and f"meant for {_the(step.meant_for)}",
        f"{step.count} messages" if step.count > 1 else ""]))
    return f"{step.source} to {step.target}", f"{step.text} ({details})" if details else step.text


def table(conversation: Conversation, end: Knowledge) -> list[tuple[object, ...]]:
    """Every step, uncut."""
    return [("Step", "Who", "What", "Who can eventually read it"),
            *((number, *_cells(step), _who(conversation, end.opened[number]) if number in end.opened else "")
              for number, step in enumerate(conversation.steps, 1))]


def summary(conversation: Conversation, end: Knowledge, asking: bool) -> str:
    """Who can read and write each field at `end`; or the steps, while a question hides the table of them."""
    sentences = [f"The picture shows messages between {listed([_the(lane.name) for lane in conversation.lanes])}."]
    if asking:
        sentences += ["Step {}, {}: {}.".format(number, *_cells(step))
                      for number, step in enumerate(conversation.steps, 1)]
    for one in conversation.fields:
        written = f", and written by {_who(conversation, end.writers[one.name])}" if conversation.writing else ""
        sentences.append(f"“{one.name}” can be read by {_who(conversation, end.readers[one.name])}{written}.")
        for verb, rings in [("read", end.exposed), ("write", end.forgeable)][:1 + conversation.writing]:
            if lanes := [lane for name, lane in rings if name == one.name]:
                sentences.append(f"But {_who(conversation, lanes)} should not be able to {verb} it.")
    return " ".join([*sentences, conversation.note]).strip()
