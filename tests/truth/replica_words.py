"""Reads the values in the sentences about replicas, and the messages of a run so far, for their claims."""

import re

from dslab.view import read
from dslab.view.captions import node_wording
from dslab.view.narrate import narrate_with_story
from dslab.view.words import plain_text
from tests.truth.attested import sent

NAMES = r"(\w+(?:(?:, | and | or )\w+)*)"
_NUMBERS = ["no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"]


def told(run):
    """Return the text and the basis of each caption, turning point and situation."""
    says, draft = narrate_with_story(read(run.trace), node_wording(run.system))
    assert draft.error is None
    sentences = [*says.values(), *(turn.told for turn in draft.turns.values())]
    situations = [(plain_text(" ".join(texts)), None) for texts in draft.situations.values()]
    return [(plain_text(" / ".join(said)), said.basis) for said in sentences] + situations


def words(run):
    return "\n".join(text for text, _ in told(run))


def names(text):
    return set(re.split(", | and | or ", text))


def number(word):
    return int(word) if word.isdigit() else _NUMBERS.index(word.lower().replace("none", "no"))


def me(truth):
    return truth.event.node


def sent_so_far(truth, kind, source=None):
    """Return the messages of one type that have left, or that wait for a disk write which has begun."""
    events = truth.trace.events

    def step(message):
        sending = events[message.sent_event]
        return sending.cause if sending.kind == "write" else sending.id

    found = [m for m in truth.trace.messages if m.type == kind and m.copy_of is None and source in (None, m.source)]
    return [m for m in found if step(m) <= truth.event.id]


def targets(truth, kind):
    return {message.target for message in sent(truth, kind)}


def before(truth, name, attribute):
    """Return what a node showed before this event."""
    value = None
    for event in truth.trace.events[: truth.event.id]:
        for change in event.patch if event.node == name else ():
            if change[0] == attribute and len(change) == 2:
                value = change[1]
            elif change[0] == attribute:
                value = [*value[: change[1]], *change[3], *value[change[1] + change[2] :]]
    return value


def is_obstacle(truth, text, speaker=None):
    """Check a clause such as "n3 is down" or "it cannot reach n2 or n3"."""
    if cut := re.fullmatch(rf"(\w+) cannot reach {NAMES}", text):
        source = speaker if cut[1] == "it" else cut[1]
        return all(not truth.delivers(source, target) for target in names(cut[2]))
    stopped = re.fullmatch(rf"{NAMES} (?:is|are) (?:down|paused|offline)", text)
    return bool(stopped) and not any(map(truth.up, names(stopped[1])))
