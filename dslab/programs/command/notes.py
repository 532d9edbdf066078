"""Words what a reader should know before believing a verdict."""

from __future__ import annotations

import argparse
import re
from collections.abc import Iterator

from dslab.check.consistency.history import LEGAL
from dslab.sim.wording import Coded

from ..support import why_not_virtual
from ..workloads import answered
from .nemesis import restarts
from .trial import Trial, server_of

MOST_FILES = 3
ZERO_VALUES = ("0", "0.0", "-1", '""', "false", "[]", "{}")


def on_run(flags: argparse.Namespace, trial: Trial) -> Iterator[str]:
    """Yields the notes on the run whose figures are reported."""
    if trial.real_time and trial.trace:
        why = "you passed --time real" if flags.time == "real" else why_not_virtual()
        yield f"The run used real time ({why}), so it cannot be reproduced or shortened."
    if flags.workload == "lin-kv":
        swaps = [entry for entry in trial.history if entry["command"].startswith("cas")]
        if swaps and not answered(swaps) and answered(trial.history):
            yield ("No cas request was answered, so only reads and writes were judged. Pass --no-cas to omit cas "
                   "requests.")
    for consequence, (example, count) in trial.notices.oddities.items():
        yield f"{example}. {consequence}" + (f" There were {count:,} such messages." if count > 1 else "")
    for path, server in list(trial.notices.outside.items())[:MOST_FILES]:
        yield (f"{server} wrote to {path}, outside its working folder. Such a file survives every kill and persists "
               'into the next run, and the grader does not allow it. Use a relative path, such as "log".')
    if trial.storm:
        yield trial.storm
    if trial.verdict == LEGAL:
        yield from _untested(flags, trial)
    if trial.trace and trial.broken and trial.trace.until_us <= 1000 * trial.inputs.ms:
        yield f"The run was stopped after {trial.trace.until_us / 10**6:g} s, once its verdict was certain."


def _untested(flags: argparse.Namespace, trial: Trial) -> Iterator[str]:
    for server, times in restarts(trial.inputs.faults).items():
        if not any(entry["invoked_us"] >= 1000 * times[-1] and server_of(flags, entry) == server and answered([entry])
                   for entry in trial.history):
            yield (f"{server} did not reply to any client after its restart at {times[-1]:,} ms, so it may have lost "
                   "data without this being detected.")
    if flags.workload.startswith("txn") and not any(_sees_another(entry["result"]) for entry in trial.history
                                                    if answered([entry])):
        yield "No read saw another transaction's write. A server that stores nothing would pass this run too."


def _sees_another(transaction: list[list[object]]) -> bool:
    own = [(key, value) for do, key, value in transaction if do != "r"]
    return any(value is not None and (key, value) not in own for do, key, seen in transaction if do == "r"
               for value in (seen if isinstance(seen, list) else [seen]))


def on_failure(flags: argparse.Namespace, trial: Trial) -> Iterator[str]:
    """Yields advice on the shortest failing run."""
    sentence = trial.first[1] if trial.broken else trial.why
    why = sentence if isinstance(sentence, Coded) else Coded(sentence)
    if why.code == "duplicate-element":
        yield "Maelstrom allows a read to return an element twice. dslab does not, because the elements form a set."
    if why.code == "garbage-read" and why.subject in ZERO_VALUES:
        yield ("Reply with null for a key that has no value; a Go map returns 0 by default. Maelstrom is more lenient "
               "and may accept a value that was never written.")
    if trial.broken and not trial.notices.outside and any(
            fault.kind == "kill" and 1000 * fault.start <= trial.time_us for fault in trial.inputs.faults):
        yield "A kill simulates a power failure: a server keeps only what it has saved in a file with fsync."
    if why.code == "exit-during-setup" and why.subject == "init" and not answered(trial.history):
        if re.search(r"(env: |its first line names ).*\\r", trial.why):
            yield "The script has Windows line endings (CRLF). Save it with Unix line endings (LF)."
        elif re.search(r"go\.mod|main module|Cargo\.toml|package\.json", trial.why):
            yield "Each server starts in an empty folder. Pass your source folder instead, as in `--bin .`."
        elif re.search(r"(?i)no such file|not found|cannot find|could not find|no module|unable to access", trial.why):
            yield ('Each server starts in an empty folder. Refer to a file as ./name in an argument, and as "$(dirname '
                   '"$0")/name" in a script.')
