"""Shows on standard error how far a run is, and warns of a storm of messages."""

from __future__ import annotations

import sys
import threading
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress

from dslab.sim import Trace

TERMINAL_SECONDS, LOG_SECONDS = 0.5, 10                    # between two lines
# A storm is so many messages in a row, at this rate a second for each server, and so many for each request.
STORM_MESSAGES, STORM_RATE, STORM_FACTOR = 10_000, 500, 200


def show(text: str) -> None:
    """Writes one line on a terminal, which the next one replaces."""
    if sys.stderr.isatty():
        sys.stderr.write(f"\r\x1b[K{text}\r")
        sys.stderr.flush()


def warn(text: str) -> None:
    """Writes a line that stays."""
    show("")
    print(f"Warning: {text}", file=sys.stderr, flush=True)


@contextmanager
def showing(status: Callable[[], str]) -> Iterator[None]:
    """Shows the status again and again. A thread does it, because one step of a program or a judge can take long."""
    done, terminal = threading.Event(), sys.stderr.isatty()

    def repeat() -> None:
        with suppress(OSError):
            while not done.wait(TERMINAL_SECONDS if terminal else LOG_SECONDS):
                if terminal:
                    show(status())
                else:
                    sys.stderr.write(f"{status()}\n")

    thread = threading.Thread(target=repeat, daemon=True)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()


def storm(trace: Trace, messages: int, requests: int, servers: int) -> str:
    """Describes the latest messages of a run if they are a storm. `requests` were made in the same time."""
    span_us = trace.until_us - trace.messages[-messages].sent_us
    if messages < STORM_FACTOR * requests or messages * 10**6 < STORM_RATE * servers * span_us:
        return ""
    [(kind, count)] = Counter(m.type for m in trace.messages[-messages:]).most_common(1)
    return (f"There is a message storm at {trace.until_us / 10**6:,.1f} s: {messages:,} messages within "
            f"{span_us / 1000:,.0f} ms, {count:,} of them of type {kind}. Does a server reply to replies, retry "
            "without waiting, or forward messages that it has already seen?")
