"""Servers in any language: starters, and the checks for unique ids and for broadcast. What runs is in `programs/`."""

from dslab.widgets.checks.report import reporting

from . import judge, questions, trials
from .starting import starter

judge_program = reporting(judge.judge_program)

__all__ = ["judge_program", "questions", "starter", "trials"]
