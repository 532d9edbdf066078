"""Checks the sentences about a time server and about Spanner's groups."""

from __future__ import annotations

import re
from collections.abc import Iterator

from .truth import Truth


def _has_majority(truth: Truth, replica: str) -> bool:
    group = {name for name in truth.servers if name[:2] == replica[:2]}
    return len(group.intersection(truth.reach(replica))) > len(group) / 2


def false_claims(truth: Truth, text: str) -> Iterator[str]:
    if found := re.search(r"The interval at \d+ ms is \[(\S+), (\S+)\].* lies (inside|outside)", text):
        inside = int(found[1]) * 1000 <= truth.event.time_us <= int(found[2]) * 1000
        if inside != (found[3] == "inside"):
            yield f"the true time is not {found[3]}"
    if "The query carries" in text and ("but" in text) == truth.delivers("client", "server"):
        yield "it is wrong about whether the query can arrive"
    if "It needs a majority of its group, but" in text and _has_majority(truth, truth.event.node):
        yield "it reaches a majority of its group"
    if found := re.search(r"Group (\w+) has no working majority|Neither group has", text):
        for replica in truth.servers:
            if replica.startswith(found[1] or "") and _has_majority(truth, replica):
                yield f"{replica} reaches a majority of its group"
