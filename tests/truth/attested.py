"""Checks what a lab says of nodes that may run any code.

Each attested sentence needs a claim: a pattern for the whole sentence, and a function that tells from the trace whether
it is true. A claim about what a node does reads only messages, through `got`, `sent` and `received`.
"""

import ast
import re
import sys
from collections import defaultdict
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple
from unittest.mock import patch

from dslab import DslabError, System, simulate
from dslab.sim import Trace
from dslab.sim.shown_as import attributes_of
from dslab.view import read, words
from dslab.view.captions import node_wording
from dslab.view.narrate import narrate_with_story
from dslab.view.words import Attested, Basis, Kind
from tests.faults.truth import Truth
from tests.places import ROOT

VIEW = ROOT / "dslab/view"
_END_OF_SENTENCE = re.compile(r"(?<=[.?]) ")


class Played(NamedTuple):
    """A system and one of its runs."""

    system: System
    trace: Trace


def play(system, *schedule, seed=1, until=2000):
    """Return a run, which may end in an error of a node's code."""
    try:
        return Played(system, simulate(system, seed=seed, schedule=schedule, until=until))
    except DslabError as error:
        return Played(system, error.trace)


def got(truth):
    """Return the message that the event delivers, or None."""
    return truth.trace.messages[truth.event.message] if truth.event.kind == "deliver" else None


def sent(truth, kind=None):
    """Return what the event has sent, at once or with the disk write that it waits for."""
    event = truth.event
    writes = [later for later in truth.trace.events[event.id :] if (later.kind, later.node) == ("write", event.node)]
    steps = {event.id, *(write.id for write in writes if write.cause <= event.id)}
    messages = [message for message in truth.trace.messages if message.sent_event in steps and message.copy_of is None]
    return [message for message in messages if kind in (None, message.type)]


def received(truth, node, kind):
    """Return the messages of one type that a node has handled so far."""
    arrived = [message for message in truth.trace.messages if message.fate == "delivered" and message.type == kind]
    return [message for message in arrived if message.target == node and message.end_event <= truth.event.id]


class Claims:
    """The claims of some tellers. Decorate each with `@claims.of(pattern)`.

    A pattern matches a whole headline, or one whole sentence of a reason or situation, without its markup and its full
    stop. The function gets the `Truth` and the pattern's groups. `truth.headline` is the headline above a reason.
    """

    def __init__(self):
        self._checks = []

    def of(self, pattern):
        def add(check):
            self._checks.append((re.compile(pattern), check))
            return check

        return add

    def objections(self, truth, sentence):
        """Yield what is wrong with one sentence."""
        matches = [(pattern.fullmatch(sentence), check) for pattern, check in self._checks]
        verdicts = [check(truth, *match.groups()) for match, check in matches if match]
        if not verdicts:
            yield f"no claim: {sentence}"
        elif not all(verdicts):
            yield f"false at event {truth.event.id}: {sentence}"


def _narration(run, reading, as_users):
    wording = node_wording(run.system)
    if as_users:
        wording.users_nodes |= frozenset(run.trace.servers)
    says, draft = narrate_with_story(reading, wording)
    assert draft.error is None or reading.events != read(run.trace).events, draft.error
    return says, draft


def _sentences(said):
    headline, reason = ("", said) if isinstance(said, str) else said
    sentences = [headline, *_END_OF_SENTENCE.split(reason)]
    return [words.plain_text(sentence).removesuffix(".") for sentence in sentences if sentence]


def false_claims(run, claims, as_users=True):
    """Return the attested sentences that are false or have no claim. With `as_users`, all servers count as a user's."""
    says, draft = _narration(run, read(run.trace), as_users)
    truth = Truth(run.trace)
    found = []
    situation = ""
    for event in truth.follow():
        situation = draft.situations.get(event.id, [situation])[0]
        told = [said for said in (says.get(event.id), draft.turns.get(event.id)) if said]
        attested = [said for said in told if said.basis is Basis.ATTESTED]
        if isinstance(situation, Attested):  # it must hold for as long as it stands
            attested.append(situation)
        for said in attested:
            truth.headline = "" if isinstance(said, str) else words.plain_text(said[0])
            found += [why for sentence in _sentences(said) for why in claims.objections(truth, sentence)]
    return found


def attesting_places(path):
    """Return the first and last line of each call of `attest` or `Attested` in a file."""
    calls = [node for node in ast.walk(ast.parse(path.read_bytes())) if isinstance(node, ast.Call)]
    names = ("attest", "Attested")
    return [(call.lineno, call.end_lineno) for call in calls if getattr(call.func, "id", "") in names]


@contextmanager
def _noting_places(lines):
    """Note by file the lines that make an attested sentence."""
    say = words.say

    def note(frame):
        lines[Path(frame.f_code.co_filename)].add(frame.f_lineno)

    def noted_say(*arguments):
        if sys._getframe(1).f_code is words.attest.__code__:
            note(sys._getframe(2))
        return say(*arguments)

    def noted_init(self, text):
        note(sys._getframe(1))

    with patch.object(words, "say", noted_say), patch.object(Attested, "__init__", noted_init):
        yield


def check_tellers(files, runs, claims):
    """Assert that every attested sentence in these runs is true, and that they reach each one in these files.

    Args:
        files: relative to dslab/view.
    """
    lines = defaultdict(set)
    with _noting_places(lines):
        wrong = [why for run in runs for why in false_claims(run, claims)]
    assert sorted(set(wrong)) == []
    unreached = [
        f"{file}:{first}"
        for file in files
        for first, last in attesting_places(VIEW / file)
        if lines[VIEW / file].isdisjoint(range(first, last + 1))
    ]
    assert unreached == []


def _all_sentences(run, reading, as_users):
    """Return, by event, the sentences that do more than repeat the trace. A situation counts wherever it stands."""
    says, draft = _narration(run, reading, as_users)
    found = defaultdict(set)
    for event, said in [*says.items(), *draft.turns.items()]:
        if said.basis is not Basis.BARE and said.kind not in (Kind.ARRIVAL, Kind.TIMER):
            found[event].update(_sentences(said))
    situation = ""
    for event in reading.events:
        situation = draft.situations.get(event.id, [situation])[0]
        found[event.id].update(_sentences(situation))
    return found


def changed_by_hiding(run, true=(), also=()):
    """Return each sentence that appears when one attribute is hidden, unless a pattern in `true` matches all of it.

    The run is the same, so such a sentence has probably taken the missing value for 0, "nothing" or "never". The
    servers count once as the course's, and once as a user's. `also` names attributes that a teller reads although no
    word declares them.
    """
    reading = read(run.trace)
    recorded = {change[0] for event in reading.events for change in event.patch}
    declared = {name for node in run.trace.servers for name in attributes_of(run.trace.shown_as[node])}
    # A word without attributes, such as "transfer", leaves it to its teller which of the recorded ones to read.
    names = recorded & declared or {name for name in recorded if not name.startswith("@")}
    known = _all_sentences(run, reading, as_users=False)
    for event, sentences in _all_sentences(run, reading, as_users=True).items():
        known[event] |= sentences
    changed = set()
    for name in {*names, *also}:
        patches = ([change for change in event.patch if change[0] != name] for event in reading.events)
        events = [event._replace(patch=patch) for event, patch in zip(reading.events, patches, strict=True)]
        for as_users in (False, True):
            for event, sentences in _all_sentences(run, reading._replace(events=events), as_users).items():
                changed |= {(name, sentence) for sentence in sentences - known[event]}
    unlisted = [(name, text) for name, text in changed if not any(re.fullmatch(pattern, text) for pattern in true)]
    return sorted(f"without {name}: {text}" for name, text in unlisted)
