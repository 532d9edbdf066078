"""Decides whether unanswered requests count against a system."""

from __future__ import annotations


def judge_silence(silence: str) -> bool:
    """Returns whether this silence in a run without faults counts as a failure."""
    return bool(silence)
