"""The process that makes and shortens some of one team's safety runs.

It talks to its parent in pickles. That is safe because, where there is a sandbox, the team's code is not in it.
"""

from __future__ import annotations

import _thread
import os
import pickle
import signal
import threading
from contextlib import suppress
from queue import SimpleQueue
from typing import Any

from dslab.project.bounds import bounded
from dslab.project.safety.host import STOPPED, Host
from dslab.project.safety.search import FailingRun, SafetySearch
from dslab.project.team import ProjectError, Team
from dslab.sim import Node

Task = int | FailingRun  # the number of a run to make, or a run to shorten
Outcome = tuple[dict[str, FailingRun], float, bool, str]  # failing runs, seconds that count, whether undecided, flood
_CLEANUP_SECONDS = 3


def perform(host: Host, team: Team, seed: str, task: Task, await_customers: bool = True) -> Outcome:
    """Makes a run, or shortens one. It stays long if it hangs, or if shortening takes too much time.

    Args:
        await_customers: if a safe run ends while a customer waits, find out whether that request is ever answered.
    """
    search = SafetySearch(Node, team.brief, host.run, team.stated)
    if isinstance(task, int):
        for _ in range(2):  # the machine may have killed a process, so a stopped run counts only if it stops again
            host.seconds = 0
            with bounded():
                failing = search.run(seed, task)
            if not any(run.broken.why.startswith(STOPPED) for run in failing.values()):
                break
        if failing:
            return failing, host.seconds, False, ""
        seconds = host.seconds
        if await_customers and task in search.waiting:
            host.seconds = 0
            with suppress(ProjectError), bounded():
                failing = search.await_customers(task, search.waiting[task])
            if task in search.undecided:  # a slow recovery is free, but a flood or a hang must not hold up the class
                seconds += host.seconds
        return failing, seconds, task in search.undecided, search.floods.get(task, "")
    if not task.broken.why.startswith(STOPPED):
        host.seconds = 0
        with suppress(ProjectError), bounded():
            task = search.shorten(task)
    return {task.guarantee: task}, 0, False, ""


def _listen(descriptor: int, requests: SimpleQueue[Any]) -> None:
    """Passes requests on. When the parent closes the pipe or is killed, it ends this process, also in mid-run."""
    with suppress(EOFError, OSError, pickle.UnpicklingError), os.fdopen(descriptor, "rb") as pipe:
        while True:
            requests.put(pickle.load(pipe))
    _thread.interrupt_main()
    requests.put(None)
    threading.Event().wait(_CLEANUP_SECONDS)
    os._exit(0)


def _serve() -> None:
    requests: SimpleQueue[Any] = SimpleQueue()
    incoming, outgoing, nothing = os.dup(0), os.dup(1), os.open(os.devnull, os.O_RDWR)
    for stream in (0, 1):  # without a sandbox, a team's `print` would reach the pipe
        os.dup2(nothing, stream)
    signal.signal(signal.SIGINT, signal.default_int_handler)  # a job in the background ignores it
    threading.Thread(target=_listen, args=[incoming, requests], daemon=True).start()
    team, seed, sandbox = requests.get()
    with Host(team, sandbox) as host, os.fdopen(outgoing, "wb") as replies:
        for task, await_customers in iter(requests.get, None):
            try:
                reply = pickle.dumps(perform(host, team, seed, task, await_customers))
            except Exception as error:
                reply = pickle.dumps(error)
            replies.write(reply)
            replies.flush()


if __name__ == "__main__":
    with suppress(KeyboardInterrupt, BrokenPipeError):
        _serve()
