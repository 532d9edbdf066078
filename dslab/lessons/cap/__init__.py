"""CAP: two stores under one network partition. What runs is in `protocols/shop`."""

from dslab.check.exercises.repeats import repeatable
from dslab.widgets.checks.report import reporting

from . import judge

judge_decisions = reporting(repeatable(judge.judge_decisions))
