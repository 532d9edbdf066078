"""What has happened in a run so far, for the claims of several topics. They share no code with the tellers."""

import re

from dslab.view.sentences import topics
from tests.truth.attested import false_claims

STOPPED = r"\w+ is (?:down|paused|offline)"
OBSTACLE = rf"{STOPPED}|\w+ cannot reach \w+"
_STATUSES = {"down": "crashed", "paused": "paused", "offline": "absent", "running": "up"}


def is_so(truth, clause):
    """Check a clause such as "n1 is down" or "it cannot reach n2", where "it" is the event's node."""
    if found := re.fullmatch(r"(\w+) cannot reach (\w+)", clause):
        return truth.cut(truth.event.node if found[1] == "it" else found[1], found[2])
    names, status = re.fullmatch(r"(.+) (?:is|are) (\w+)", clause).groups()
    return all(truth.nodes[name].status == _STATUSES[status] for name in named(names))


def named(names):
    """Return the items of "a, b and c" or "a, b or c"."""
    return re.split(r", | and | or ", names)


def are_named(names, words):
    """Whether these words list exactly these servers, or count them."""
    return words == f"{len(set(names))} servers" or set(named(words)) == set(names)


def is_how_often(count, words):
    return {"once": count == 1, "twice": count == 2, "several times": count > 2}[words]


def sent_so_far(truth, kind, source=None):
    messages = [m for m in truth.trace.messages if m.type == kind and m.sent_event <= truth.event.id]
    return [m for m in messages if source in (None, m.source)]


def arrived(truth, kind):
    messages = sent_so_far(truth, kind)
    return [m for m in messages if m.fate == "delivered" and m.end_event <= truth.event.id]


def events_so_far(truth, kind, node=None):
    events = truth.trace.events[: truth.event.id + 1]
    return [event for event in events if event.kind == kind and node in (None, event.node)]


def value_after(truth, number, node, name):
    """Return what an attribute was after the event with this number."""
    value = None
    for event in truth.trace.events[: number + 1]:
        for change in event.patch if event.node == node else ():
            if change[0] == name and len(change) == 2:
                value = change[1]
            elif change[0] == name:
                _, start, removed, items = change
                value = [*value[:start], *items, *value[start + removed :]]
    return value


def before(truth, name, node=None):
    """Return what an attribute was before the event. By default, it is one of the event's node."""
    return value_after(truth, truth.event.id - 1, node or truth.event.node, name)


def now(truth, name, node=None):
    return value_after(truth, truth.event.id, node or truth.event.node, name)


def false_of_the_courses_nodes(runs, claims):
    """Return the false claims if only the nodes that really run a test's code count as a user's.

    Some attested sentences have a further clause about a node that runs the course's code.
    """
    return sorted({why for run in runs for why in false_claims(run, claims, as_users=False)})


def ask_only(monkeypatch, *tellers):
    """Leave out the tellers of other topics that a run's nodes declare, which have tests of their own."""
    monkeypatch.setattr(topics, "TOPICS", {teller: topics.TOPICS[teller] for teller in tellers})
