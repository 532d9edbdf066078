"""The watchdog's locks must not hang a forked process."""

import os
import signal

import pytest

from dslab.sim import watchdog


@pytest.mark.skipif(not hasattr(os, "fork"), reason="this system cannot fork")
@pytest.mark.filterwarnings("ignore:.*multi-threaded:DeprecationWarning")
def test_a_child_that_is_forked_while_the_locks_are_held_can_watch_a_run():
    with watchdog._lock, watchdog._wake._cond:
        if not (child := os.fork()):
            try:
                signal.signal(signal.SIGALRM, signal.SIG_DFL)
                signal.alarm(20)  # ends a deadlock
                with watchdog.watched(None):
                    os._exit(0)
            finally:
                os._exit(1)
    assert os.waitpid(child, 0)[1] == 0
