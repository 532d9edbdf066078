"""The notebook's call that repeats a lab's faults on a real cluster. Each system's `Twin` knows how."""

from __future__ import annotations

import pkgutil
import sys
from collections.abc import Callable

from IPython.display import display

from dslab.check.grading_mode import is_grading
from dslab.sim import DslabError
from dslab.sim.schedule import call
from dslab.widgets.lab import Lab
from dslab.widgets.note import changing_note, show_measured
from dslab.widgets.notebook.shell import notebook_shell, request_of_person

from .chart import show_recording
from .twin import Comparison, Twin

_TWINS = {  # by the package of the model; imported late, because each needs its system's client library
    "dslab.protocols.zookeeper": "dslab.lessons.zookeeper.twin.run:ZooKeeperTwin",
    "dslab.protocols.kafka": "dslab.lessons.kafka.twin:KafkaTwin",
}


def repeat_for_real(lab: Lab) -> None:
    """Repeats the run of the simulated `lab` on real ZooKeeper or Kafka servers, and shows both outcomes.

    The actions of the lab's current branch happen in the same order, and each affects the real server that has the same
    role, such as the leader. A new lab shows the real run with the names of the simulated servers. To stop early,
    interrupt the kernel.

    You can repeat requests, crashes, restarts, pauses and partitions, but not one-way cuts or actions on individual
    messages, timers, clocks or disks. If an action can't be repeated, or ZooKeeper or Kafka is missing, a note says so
    and nothing starts.

    Before each action, the function waits for the real cluster to reach the state that the model was in, and reports
    it if the cluster does not get there. It checks only the properties that can be observed from outside the servers.

    With ZooKeeper, one real second corresponds to 100 simulated ms. The outcomes can differ for these reasons:

    - If a fault lasts about as long as a timeout, the timeout may expire in only one of the two runs.
    - If several clients try to create `/lock` at the same time, a different client may win.
    - Real servers notice a crash at once, because the connections close, but they take seconds to restart.

    With Kafka, the outcomes can differ in these cases:

    - An action happens during an election, or just after a paused broker resumes.
    - An order is sent more than half a second after a follower is paused. The real follower does not receive that
      order, whereas a paused follower in the model always receives one more.
    - A majority of the brokers returns after an outage. The real controllers then sometimes replace a leader that the
      model keeps.

    The function does nothing while a notebook is built or graded.

    Raises:
        DslabError: `lab` is not a Lab of the simulated ZooKeeper or Kafka.
    """
    in_notebook = notebook_shell() is not None
    if is_grading() or (in_notebook and request_of_person() is None):
        return
    twin_class = _twin_class(lab)
    say: Callable[[str], None] = changing_note("") if in_notebook else print
    if sys.platform == "emscripten":
        return say("Real servers need Java, so run this cell on your own computer, on Binder or on a JupyterHub.")
    if lab._is_predicting():
        return say("Make your prediction in the lab first, then run this cell again.")
    twin: Twin = pkgutil.resolve_name(twin_class)(lab._runs.system, lab.trace())
    try:
        if refusal := _refusal(twin):
            return say(refusal)
        comparison = twin.compare(say)
    except KeyboardInterrupt:
        say("You stopped the real run, so there is nothing to compare. Your lab is unchanged.")
        if not in_notebook:
            raise
    except (DslabError, OSError) as error:
        say(f"The real run failed, so there is nothing to compare: {error}")
    else:
        say(_verdict(twin, comparison))
        show_measured(_table(twin.title, comparison))
        if in_notebook:
            display(show_recording(comparison.trace))


def _twin_class(lab: Lab) -> str:
    if isinstance(lab, Lab) and not lab.spec["recorded"]:
        for package, twin_class in _TWINS.items():
            if all(node.__module__.startswith(package) for node in lab._runs.system.classes.values()):
                return twin_class
    raise DslabError(
        f"repeat_for_real needs a Lab that runs the course's unmodified ZooKeeper or Kafka model, not {lab!r:.60}; "
        "rerun that lab's cell and then this one"
    )


def _refusal(twin: Twin) -> str:
    """Say why the real run does not start; empty if it can."""
    actions, cannot = twin.model.schedule, f"This run cannot be repeated on the real {twin.title}"
    if why := twin.why_not_system():
        return f"{cannot}: {why.rstrip('.')}."
    if refused := [f"  {call(action)}: {why}." for action in actions if (why := twin.why_not(action))]:
        return "\n".join([f"{cannot}. Undo these actions in the lab and run this cell again:", *refused])
    if not any(action["do"] in ("crash", "pause", "partition") for action in actions):
        return "There are no faults in the lab yet. Crash, pause or cut off a node there, then run this cell again."
    if why := twin.why_missing():
        return f"This cell needs the real {twin.title}. {why.rstrip('.')}."
    return ""


def _verdict(twin: Twin, comparison: Comparison) -> str:
    departures = [*comparison.departures[:1], *comparison.swaps]
    if comparison.differences:
        opening = f"The real {twin.title} and the model had different outcomes. The table marks the differences."
        return " ".join([opening, *departures, twin.caveat, "Play the real run to see what happened."])
    opening = f"The real {twin.title} had the same outcome as the model."
    return " ".join([opening, "However, it got there in a different way.", *departures]) if departures else opening


def _table(title: str, comparison: Comparison) -> list[list[str]]:
    rows = [["the whole run", "model", f"real {title}", ""]]
    for question, answer in comparison.model.items():
        mark = "differs" if question in comparison.differences else ""
        rows.append([question, answer, comparison.real[question], mark])
    return rows
