"""Failure detectors. What runs is in `protocols/failover` and `protocols/phi_accrual`.

A detector is a `Rule` of protocols/failover/heartbeats.py, and recordings.py there has the heartbeats.
"""

from dslab.check.exercises.repeats import repeatable
from dslab.widgets.checks.report import reporting

from . import phi, timeouts

judge_timeouts = reporting(repeatable(timeouts.judge_timeouts))
judge_phi = reporting(phi.judge_phi)
