"""The two steps that limit what a right store may cost. The task states their runs and their numbers."""

from __future__ import annotations

from collections import Counter

from dslab.sim import Trace

from .director import Director
from .findings import MOST_LISTED, Finding, told
from .steps import Run, Step

MESSAGES_EACH, IDLE_MS = 20, 2_000
SLOWEST_MS, FAR_MS = 80, 200


def _one_by_one(d: Director) -> None:
    d.tell("The servers receive ten writes and ten reads, one after the other. Then they are left idle for two "
           "seconds.", "")
    key = d.key()
    for turn in range(19):                                 # the run has begun with a write
        d.wait((d.write if turn % 2 else d.read)(d.servers[turn % 5], key))
        d.sleep(7)
    d.sleep(IDLE_MS - 7 - 2 * d.pace)                      # every scene is followed by a pause


def _count_messages(trace: Trace) -> str | Finding:
    kinds = Counter(m.type for m in trace.messages if m.source != m.target and {m.source, m.target} <= {*trace.servers})
    sent = kinds.total()
    said = f"The servers send each other {sent:,} messages, which is {sent / len(trace.history):g} per request."
    if sent <= MESSAGES_EACH * len(trace.history):
        return said
    return Finding("messages", trace.until_us / 1000, f"{said} The target is {MESSAGES_EACH}.",
                   tuple(f"{kind}: {number:,}" for kind, number in kinds.most_common(MOST_LISTED)),
                   "Which messages tell their receiver nothing new? When does a server resend one?", 0)


def _one_is_far(d: Director) -> None:
    a, b, far = d.servers
    d.tell(f"Messages to and from {far} take {FAR_MS} ms. Four clients at a time use different keys through {a} or "
           f"{b}.", "")
    d.change([*d.links([far]), *d.links(None, [far])], latency=FAR_MS)
    keys = [d.key() for _ in range(4)]
    for writes, server in [(True, a), (False, b), (True, b), (False, a)] * 2:
        d.wait(*[d.write(server, key) if writes else d.read(server, key) for key in keys])
        d.sleep(7)


def _time_requests(trace: Trace) -> str | Finding:
    slowest = max(trace.history[1:], key=lambda entry: entry["completed_us"] - entry["invoked_us"])
    ms = (slowest["completed_us"] - slowest["invoked_us"]) / 1000
    said = f"The slowest request takes {ms:g} ms."
    if ms <= SLOWEST_MS:
        return said
    return Finding("latency", slowest["completed_us"] / 1000, f"{said} The target is {SLOWEST_MS} ms.",
                   (told(trace, slowest),), "What does this request wait for, apart from two rounds with a majority?",
                   slowest["invoked_us"] / 1000)


FEW_MESSAGES = Step("Few messages", [Run(5, 10, [_one_by_one])], virtual=True, measure=_count_messages)
LOW_LATENCY = Step("Low latency", [Run(3, 11, [_one_is_far])], virtual=True, measure=_time_requests)
