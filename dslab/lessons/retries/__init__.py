"""Retries, backoff and retry storms. What runs is in `protocols/retries`."""

from dslab.widgets.checks.report import reporting

from . import judge

judge_retries = reporting(judge.judge_retries)
