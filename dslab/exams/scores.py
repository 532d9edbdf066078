"""Keeps a student's first tries at practice questions in a file beside the notebooks. No mark depends on it.

A line has a question's id, its topic and the per cent reached. Lines are only added, so two kernels can share the file.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from statistics import fmean

FILE = ".dslab-practice"
# As in static/scores.js:
RECENT_TRIES = 3
WEAK_BELOW = 80  # per cent


def read_tries(folder: Path) -> dict[str, tuple[str, int]]:
    """Return the topic and per cent of each question, the oldest first. Damaged lines are skipped."""
    try:
        text = (folder / FILE).read_text("utf-8-sig", "replace")
    except OSError:
        return {}
    lines = re.findall(r"(?m)^(\S+) (\w+) (100|\d\d?)%$", text)
    return {question: (topic, int(percent)) for question, topic, percent in lines}


def topic_scores(folder: Path) -> dict[str, float]:
    """Return the average per cent of the recent tries at each topic that has any."""
    tries: dict[str, list[int]] = {}
    for topic, percent in read_tries(folder).values():
        tries.setdefault(topic, []).append(percent)
    return {topic: fmean(percents[-RECENT_TRIES:]) for topic, percents in tries.items()}


def add_tries(folder: Path, tries: Mapping[str, tuple[str, int]]) -> None:
    """Add the tries at questions that the file lacks, or raise OSError."""
    known = read_tries(folder)
    lines = [f"\n{question} {topic} {percent}%" for question, (topic, percent) in tries.items()
             if question not in known]
    if lines:
        with (folder / FILE).open("a", encoding="utf-8") as file:
            file.writelines(lines)
