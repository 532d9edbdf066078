"""Identifies the same task on different students' papers, although most templates shuffle their parts.

A template draws one part for each of its two misconceptions, and one that tests neither. Every stored key records which
is which, so that identifies a task. The tables list the templates for which it is not enough.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from string import ascii_lowercase
from typing import Any

Data = Mapping[str, Any]

# These never shuffle their parts, so the position identifies a task.
FIXED_ORDER = {
    "availability/peers",
    "availability/tiers",
    "clock_offsets/bounds",
    "clock_offsets/errors",
    "commit_wait/reads",
    "commit_wait/votes",
    "detectors/two_modes",
    "detectors/warm_standby",
    "liars/offers",
    "logical_clocks/windows",
    "lost_updates/visitors",
    "rpc/transparency",
    "timestamp_order/one_server",
}
# These test one misconception with several kinds of prompt. The first phrase that a prompt contains names its kind.
PHRASES = {
    "crashed_senders/announcer": ("never", "printed", "yet"),
    "deferred_replies/four_locks": ("deferring", "wait"),
    "ensembles/holders": ("reads", "lock"),
    "ensembles/joining": ("`sync`", "`get_children`", "reply"),
    "offsets/moment": ("never", "twice"),
    "partition_keys/early_and_late": ("largest", "smallest", "offset", "How many"),
    "partitions/parcels": ("`reached", "`redirect", "`track", "`where"),
    "repeated_work/appends": ("copies", "position"),
    "retries/tickets": ("largest", "smallest"),
}
# These never ask one kind twice, so the kind alone identifies a task.
DISTINCT_KINDS = {"partition_keys/early_and_late"}


def is_shuffled(template: str, parts: int) -> bool:
    """Returns whether a task of this template can have different letters on different papers."""
    return parts > 1 and template not in FIXED_ORDER


def _identities(question: Data) -> list[tuple[object, str]]:
    """Returns each part's kind and the misconception that it tests, or nothing if the parts cannot be told apart."""
    template, solution = question["template"], question["solution"]
    if not is_shuffled(template, len(question["parts"])):
        return [(place, "") for place in range(len(question["parts"]))]
    identities: list[tuple[object, str]] = []
    for place, part in enumerate(question["parts"]):
        kind = next((phrase for phrase in PHRASES.get(template, [""]) if phrase in part["prompt"]), None)
        key = solution["parts"][place]["key"]
        best = [answer for answer in key if len(answer) == len(key[0])]  # a longer right answer loses points
        tested = [
            mistake["names"][0]
            for mistake in solution["mistakes"]
            if len(mistake["names"]) == 1 and mistake["answers"][place] not in best
        ]
        identity = (kind, "" if template in DISTINCT_KINDS else ", ".join(tested))
        if kind is None or identity in identities:
            return []
        identities.append(identity)
    return identities


class Tasks:
    """Letters a sitting's tasks in order of appearance, so they match the examiner's copy and survive late students."""

    def __init__(self, exams: Iterable[Data]) -> None:
        self._known: dict[str, dict[tuple[object, str], dict[str, str]]] = defaultdict(dict)
        for exam in exams:
            for question in exam["questions"]:
                known = self._known[question["template"]]
                for identity, part in zip(_identities(question), question["parts"], strict=False):
                    task = {"letter": ascii_lowercase[len(known)], "prompt": part["prompt"], "tests": identity[1]}
                    known.setdefault(identity, task)

    def of(self, question: Data) -> list[dict[str, str]]:
        """Returns the task of each part, or nothing if they cannot be identified."""
        known = self._known.get(question["template"])
        return [known[identity] for identity in _identities(question)] if known else []
