"""Retries, backoff and retry storms. What runs is in `protocols/retries`."""

from dslab.check.exercises.repeats import repeatable
from dslab.widgets.checks.report import reporting

from . import judge

judge_retries = reporting(repeatable(judge.judge_retries, modules=["random"]))
