"""Handshakes under attack. What runs is in `protocols/needham_schroeder`; the search is in `check/attacker`."""

from dslab.widgets.checks.report import reporting

from . import judge

judge_handshake = reporting(judge.judge_handshake)
