"""Logical clocks. What runs is in `protocols/vector_clocks`."""

from dslab.widgets.checks.report import reporting

from . import judge

judge_numbers = reporting(judge.judge_numbers)
