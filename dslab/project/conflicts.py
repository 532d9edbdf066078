"""Finds the answers that a wrong answer conflicts with, and the requests for its key. It reads only the trace."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from functools import partial

from dslab.project.briefs import Brief, Operation, told
from dslab.project.guarantees import Broken, is_last
from dslab.project.keyed import Keyed
from dslab.project.runs import Run
from dslab.sim import Trace
from dslab.sim.trace import MessageRecord
from dslab.sim.wording import listed

MOST_ANSWERS, LONGEST_ANSWER = 4, 200  # that are shown; characters
MOST_REQUESTS, MOST_TRIES = 8, 6  # that are shown for one key; for one request


def conflicting_answers(run: Run, brief: Brief, guarantee: str, broken: Broken) -> list[Operation]:
    """Returns the answers without which the judge would not object, with the one that it objects to at the end.

    It takes away one answer after another, as if the reply had been lost. An error or a silence has no answers.
    """
    if broken.event is None:
        return []
    history = run.trace.history
    answers = {operation["completed"]: operation for operation in history if operation["completed"] is not None}
    wrong = answers[broken.event]
    if isinstance(brief, Keyed) and not brief.untrue(wrong, history):
        objection = brief.objection_to(wrong, guarantee, history, partial(is_last, run))
    else:
        objection = partial(_objection, brief, wrong, guarantee, history)
    original = objection(set(answers))
    prefixes = ({event for event in answers if event <= end} for end in sorted(answers) if end >= broken.event)
    kept = next(prefix for prefix in prefixes if objection(prefix) == original)
    for event in sorted(kept - {broken.event}):
        if objection(kept - {event}) == original:
            kept.remove(event)
    return [*(answers[event] for event in sorted(kept - {broken.event})), wrong]


def _objection(brief: Brief, wrong: Operation, guarantee: str, history: Sequence[Operation], kept: set[int]) -> str:
    """What the judge says about an answer if only the answers of these events have arrived."""
    if guarantee == "true answers":
        lost = {"completed": None, "result": None}
        return brief.untrue(wrong, [other if other["completed"] in kept else {**other, **lost} for other in history])
    earlier = [
        other
        for other in history
        if other["completed"] in kept
        and other["completed"] < wrong["invoked"]
        and (guarantee != "session" or other["client"] == wrong["client"])
    ]
    return brief.missed(wrong, sorted(earlier, key=lambda other: other["completed"]), history)


def reply_to(operation: Operation, trace: Trace) -> MessageRecord:
    """Returns the message that answered an operation; of a doubled message, the original."""
    delivery = trace.events[trace.events[operation["completed"]].cause or 0]
    reply: MessageRecord = trace.messages[delivery.message or 0]
    while reply.copy_of is not None:
        reply = trace.messages[reply.copy_of]
    return reply


def _words(why: str) -> list[str]:
    return [word.strip('",.') for word in why.split()]


def offending_key(trace: Trace, broken: Broken) -> tuple[str, list[Operation]]:
    """Returns the key that a wrong answer is about and the requests for it until then, or "" and none.

    A key is the second word of a command, as "s1" in "buy s1".
    """
    requests: dict[str, list[Operation]] = {}
    for operation in trace.history:
        words = str(operation["command"]).split()
        if len(words) > 1 and operation["invoked"] < (broken.event or 0):
            requests.setdefault(words[1], []).append(operation)
    # A lecturer's key may look like a time or a count, so first try the places where verdicts name theirs.
    named = re.findall(r'(?:"\S+|\b(?:for|of|gives|lacks)) (\S+)', broken.why)
    key = next((word for word in _words(" ".join([*named, broken.why])) if word in requests), "")
    return key, requests.get(key, [])


def _describe_requests(trace: Trace, broken: Broken) -> Iterator[str]:
    """Yields a heading, and each request for the offending key with its retries."""
    key, requests = offending_key(trace, broken)
    if not requests:
        return
    end = broken.event or 0
    tries = defaultdict(list)
    for sent in trace.messages:
        if sent.source in trace.clients and sent.copy_of is None and (sent.sent_event or 0) < end:
            fate = " (lost)" if sent.fate == "dropped" else ""
            tries[sent.source, sent.fields.get("number")].append(f"{sent.target} at {sent.sent_us // 1000} ms{fate}")
    part = f"last {MOST_REQUESTS} of {len(requests)} " if len(requests) > MOST_REQUESTS else ""
    yield f"The {part}requests for {key} up to that point:"
    for request in requests[-MOST_REQUESTS:]:
        outcome = "was still unanswered"
        if request["completed"] is not None and request["completed"] <= end:
            outcome = f"got {_abbreviate(request['result'], broken.why)} at {request['completed_us'] // 1000} ms"
        targets = tries[request["client"], request["number"]]
        if len(targets) > MOST_TRIES:
            targets[1 : 2 - MOST_TRIES] = [f"... ({len(targets)} attempts in all)"]
        route = f" It was sent to {listed(targets)}." if targets else ""
        yield f"  {told(request)} {outcome}.{route}"


def _abbreviate(result: object, why: str) -> str:
    """Of a long answer, keeps the keys or items that the verdict names, or else both ends."""
    text, words = repr(result), _words(why)
    if len(text) > LONGEST_ANSWER // 4 and isinstance(result, dict | list):
        named = [key for key in result if key in words]
        part = {key: result[key] for key in named} if isinstance(result, dict) else named
        text = f"{part} and more" if 0 < len(named) < len(result) else text
    half = LONGEST_ANSWER // 2
    return text if len(text) <= LONGEST_ANSWER else f"{text[:half]} ... {text[-half:]}"


def describe_lost_files(run: Run, broken: Broken) -> str:
    """Names the first program that crashed with nothing synced before a wrong answer, or returns ""."""
    unsynced = {node for node, cls in run.system.classes.items() if "program" in cls.shown_as}
    for event in run.trace.events[: broken.event or 0]:
        if event.kind == "write":
            unsynced.discard(event.node)
        elif event.kind == "crash" and event.node in unsynced:
            return f"{event.node} crashed at {event.time_us // 1000} ms before any fsync, so it lost all its files."
    return ""


def describe_conflict(run: Run, brief: Brief, guarantee: str, broken: Broken) -> str:
    """Returns the conflicting answers and the requests for their key, or "" if no answer is wrong."""
    if not (answers := conflicting_answers(run, brief, guarantee, broken)):
        return ""
    lines = ["These answers can't all be right:" if len(answers) > 1 else "This answer is wrong:"]
    if len(answers) > MOST_ANSWERS:
        lines = [f"{len(answers)} answers can't all be right. These are the last {MOST_ANSWERS}:"]
    for answer in answers[-MOST_ANSWERS:]:
        reply, result = reply_to(answer, run.trace), _abbreviate(answer["result"], broken.why)
        lines.append(
            f"  {told(answer)} got {result} from {reply.source} (sent at {reply.sent_us // 1000} ms, "
            f"received at {answer['completed_us'] // 1000} ms)."
        )
    return "\n".join([*lines, *_describe_requests(run.trace, broken), *describe_lost_files(run, broken).splitlines()])
