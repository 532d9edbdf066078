"""The checks of a whole quorum store, which is a Node class or a program of `programs/`. They see only its clients.

    system.py       the servers and their clients
    director.py     plays a run, and chooses each action by what it has seen
    scenes.py       what it plays: one attack each
    steps.py        the runs of the visible steps
    findings.py     what is wrong with a run
    targets.py      the limits for messages and latency
    judge.py        the verdict, with a short run
"""

from dslab.widgets.checks.report import reporting

from . import judge, scenes, steps, targets
from .steps import Run, Step
from .system import cluster

judge_step = reporting(judge.judge_step)

__all__ = ["Run", "Step", "cluster", "judge_step", "scenes", "steps", "targets"]
