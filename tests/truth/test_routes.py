"""What a lab says of a student's Chord lookup is true, whatever that lookup does."""

import pytest

from dslab import at
from dslab.protocols.chord.steps import POSITIONS
from tests.lessons.own_code.chord_designs import RIGHT, WRONG, ring
from tests.truth.attested import Claims, check_tellers, play, sent
from tests.truth.replica_words import NAMES, is_obstacle, me, names, sent_so_far, told

TELLERS = ["sentences/routes.py"]
CLAIMS = Claims()
claim = CLAIMS.of
PLACES = {f"n{index + 1}": position for index, position in enumerate(POSITIONS[10])}
LOOKUP = [at(10, "crash", node="n7"), at(60, "request", command="#54", to="n2")]
LATE = [at(1, "delay_next", source="n7", target="n2", latency=150), LOOKUP[1], at(70, "request", command="#45")]


def key(t):
    return int(sent_so_far(t, "ClientRequest")[-1].fields["command"][1:])


def is_unanswered(t, name):
    """Tell whether an earlier step has sent a query to this server, and no reply with its number has arrived since."""
    queries = [m for m in sent_so_far(t, "FindSuccessor", me(t)) if m.target == name and m.sent_event < t.event.id]
    arrived = [m for m in t.trace.messages if m.fate == "delivered" and m.end_event <= t.event.id]
    replies = [m for m in arrived if (m.source, m.target) == (name, me(t)) and m.sent_event > queries[-1].sent_event]
    return all(m.fields["number"] != queries[-1].fields["number"] for m in replies)


@claim(r"(\w+) asks (\w+) for key (\S+)( again)?")
def _(t, asker, asked, text, again):
    query = sent(t, "FindSuccessor")[-1]
    is_sent = (query.source, query.target, str(query.fields["key"])) == (asker, asked.replace("itself", asker), text)
    receivers = [m.target for m in sent_so_far(t, "FindSuccessor", asker)]
    return is_sent and (not again or receivers.count(asked) > 1)


@claim(r"No reply has come from (\w+)(?: yet|, which (is \w+)|, which (\w+ cannot reach))")
def _(t, silent, status, cut):
    is_explained = not (status or cut) or is_obstacle(t, f"{silent} {status}" if status else f"{cut} {silent}")
    return is_unanswered(t, silent) and is_explained


def last_before_key(t, chooser, without=()):
    known = {*t.get(chooser, "successors"), *(name for _, name in t.get(chooser, "fingers"))} - set(without)
    return min(known, key=lambda name: (key(t) - 1 - PLACES[name]) % 64)


@claim(r"Of the servers that (\w+) knows, (\w+) is the last before the key")
def _(t, chooser, name):
    return last_before_key(t, chooser) == name


@claim(rf"With {NAMES} silent, (\w+) is the last server before the key that (\w+) knows")
def _(t, silent, name, chooser):
    asked = {m.target for m in sent_so_far(t, "FindSuccessor", me(t))}
    return names(silent) <= asked and last_before_key(t, chooser, names(silent)) == name


@claim(r"Lookup done: (\w+) owns key \d+|(\w+) is the first running server at or after the key")
def _(t, owner, first):
    return min(t.running(), key=lambda name: (PLACES[name] - key(t)) % 64) == (owner or first)


@claim(r"(?:Lookup done: (\w+) owns key (\d+)|\w+'s lookup of key (\d+) returns (\w+))")
def _(t, owner, owned, sought, named):
    return sent(t, "ClientReply")[0].fields["result"] == (owner or named) and int(owned or sought) == key(t)


@claim("But (.*)")
def _(t, why):
    return is_obstacle(t, why)


@pytest.mark.slow
def test_every_attested_sentence_is_true():
    runs = []
    for design in [*RIGHT.values(), *(design for _, design in WRONG.values())]:
        system = ring(design)
        runs += [play(system, *LOOKUP, until=600), play(system, *LATE, until=600)]
    for fault in (at(58, "crash", node="n10"), at(58, "partition", groups=[["n1", "n2"]]), at(58, "pause", node="n5")):
        runs.append(play(ring([]), *LOOKUP, fault, until=900))
    check_tellers(TELLERS, runs, CLAIMS)


def test_each_query_to_a_dead_server_gets_a_sentence():
    run = play(ring(WRONG["asks the dead again"][1]), *LOOKUP, until=450)
    repeats = [text for text, _ in told(run) if text.startswith("n2 asks n7 for key 54 again / No reply has come")]
    assert len(repeats) == 2 * 3  # as a caption, and in the story
