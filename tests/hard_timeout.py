"""Ends a worker whose test outlives its timeout, and prints where each of its threads stands.

pytest-timeout raises one exception from a signal handler. That ends neither a call into C nor a clean-up that waits,
and then the run would hang without naming the test. faulthandler's thread needs no help from the interpreter.
"""

import faulthandler
import os

import pytest

GRACE_SECONDS = 120  # for the clean-up after the ordinary timeout


class HardTimeout:
    """A plugin for xdist's workers, whose controller reports the test at which one has ended."""

    def __init__(self, grace=GRACE_SECONDS):
        self.grace = grace
        self.seconds = None
        self.stderr = os.dup(2)  # during a test, pytest captures the original

    @pytest.hookimpl(tryfirst=True)
    def pytest_timeout_set_timer(self, settings):
        self.seconds = settings.timeout + self.grace
        self.start_timer()

    @pytest.hookimpl(trylast=True)
    def pytest_exception_interact(self):
        """Guard the teardown of a failed test too: pytest has just cancelled both timers."""
        if self.seconds:
            self.start_timer()

    def pytest_runtest_logfinish(self):
        self.seconds = None
        faulthandler.cancel_dump_traceback_later()

    def start_timer(self):
        faulthandler.dump_traceback_later(self.seconds, file=self.stderr, exit=True)
