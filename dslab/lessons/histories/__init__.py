"""Histories that students write and judge, and a linearizability checker of their own."""

from dslab.check.exercises.repeats import repeatable
from dslab.widgets.checks.report import reporting

from . import own_checker, puzzle_series

judge_order = reporting(repeatable(own_checker.judge_order))
judge_shortcut = reporting(repeatable(own_checker.judge_shortcut))
judge_puzzles = reporting(puzzle_series.judge_puzzles)
