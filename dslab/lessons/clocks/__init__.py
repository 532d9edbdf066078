"""Logical clocks. What runs is in `protocols/vector_clocks`."""

from dslab.check.exercises.repeats import repeatable
from dslab.widgets.checks.report import reporting

from . import judge

judge_numbers = reporting(repeatable(judge.judge_numbers, answers=2))
