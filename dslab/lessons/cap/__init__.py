"""CAP: two stores under one network partition. What runs is in `protocols/shop`."""

from dslab.widgets.checks.report import reporting

from . import judge

judge_decisions = reporting(judge.judge_decisions)
