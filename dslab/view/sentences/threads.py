"""Threads on shared memory: what each step does, why a thread cannot go on, and how an order ends."""

from __future__ import annotations

from typing import Any

from dslab.sim.wording import listed

from ..interleaving import Interleaving, Moment
from ..words import Said, as_written, number_word, say, shorten


def tell_step(run: Interleaving, step: int) -> Said:
    """The headline and the reason after a step; step 0 is the start."""
    now = run.moments[step]
    if trouble := _trouble(run, step):
        return trouble
    if step == 0:
        count = len(run.functions)
        return say(f"{number_word(count).capitalize()} {'thread is' if count == 1 else 'threads are'} ready",
                   "A triangle marks the line that each thread runs next.")
    if step == len(run.moments) - 1 and (ending := _ending(run)):
        return ending
    if run.refused.get(step) in run.functions:
        return say(action(run, step), f"{hindrance(run.moments[step - 1], run.refused[step])}, so {now.thread} ran.")
    lost = _overwrites(run, step) or _overwrites(run, step + 1, soon=True)
    return lost or say(action(run, step), _effect(run, step))


def action(run: Interleaving, step: int) -> str:
    """What a step does: "t1 writes 1 to x"."""
    before, now = run.moments[step - 1], run.moments[step]
    verb, name, *values = now.did
    if verb == "read":
        return f"{now.thread} reads {_code(before.cells[name])} from {_code(name)}"
    if verb == "write":
        return f"{now.thread} writes {_code(values[0])} to {_code(name)}"
    if verb == "compute":
        return f"{now.thread} computes {_code(values[0] if values else run.line_of(step))}"
    if verb in ("acquire", "release"):
        return f"{now.thread} {'acquires' if verb == 'acquire' else 'releases'} the lock {_code(name)}"
    if before.cells == now.cells:
        return f"{now.thread} tests {_code(name)} and finds {_code(now.cells[name])}"
    return f"{now.thread} tests {_code(name)} and sets it to {_code(now.cells[name])}"


def hindrance(moment: Moment, thread: str) -> str:
    """Why a thread cannot take a step; "" if it can."""
    state, lock = moment.threads[thread], moment.awaited(thread)
    if lock is not None:
        holder = moment.locks[lock]
        return f"{thread} waits for the lock {_code(lock)}, which {'it' if holder == thread else holder} holds"
    return "" if state["next"] else f"{thread} has {'failed' if state['failed'] else 'finished'}"


def result(run: Interleaving) -> str:
    """How an order ends, in a few words; orders are grouped by them."""
    last = run.moments[-1]
    if failed := [name for name in run.functions if last.threads[name]["failed"]]:
        return f"{listed(failed)} failed"
    if any(len(run.inside(step)) > 1 for step in range(len(run.moments))):
        return f"together in {_code(run.alone)}"
    if not last.over:
        return "not ended"
    if last.waiting:
        return "deadlock"
    if run.alone and not run.ends:
        return "one at a time"
    if len(run.ends) > 2 and not run.wrong_cells():
        return "all ended"
    return _values(run) or "all ended"


def _code(value: Any) -> str:
    return f"`{shorten(as_written(value), 24)}`"


def _values(run: Interleaving) -> str:
    cells = run.moments[-1].cells
    return ", ".join(f"`{as_written(cell)} = {as_written(cells[cell])}`" for cell in run.ends or cells)


def _trouble(run: Interleaving, step: int) -> Said | None:
    now, inside = run.moments[step], run.inside(step)
    for name in [now.thread] if step else run.functions:
        if failed := now.threads[name]["failed"]:
            return Said((f"{name} stops with an error", f"It {failed.rstrip('.')}."))  # an error is never cut short
    if len(inside) > 1 and (step == 0 or len(inside) > len(run.inside(step - 1))):
        return say((f"{listed(inside)} are in {_code(run.alone)} at once", f"{len(inside)} threads are inside at once"),
                   "Only one thread should be there at a time.")
    if not (now.over and now.waiting):
        return None
    if len(now.waiting) == 1:
        return say(f"{now.waiting[0]} waits forever", f"{hindrance(now, now.waiting[0])}.")
    waits = [f"{name} waits for {now.locks[now.awaited(name) or '']}" for name in now.waiting]
    return say("No thread can continue", (f"{listed(waits)}.", "Each is waiting for a lock that is never released."))


def _ending(run: Interleaving) -> Said | None:
    step, last = len(run.moments) - 1, run.moments[-1]
    if run.idle_since is not None:
        left = [name for name in run.functions if last.threads[name]["next"]]
        since = f"step {run.idle_since}" if run.idle_since else "the start"
        return say(f"{listed(left)} {'has' if len(left) == 1 else 'have'} still not finished",
                   f"Memory has not changed since {since}. Later steps are not shown.")
    if not last.over or any(state["failed"] for state in last.threads.values()):
        return None
    final = f"In the last step, {action(run, step)}."
    if wrong := run.wrong_cells():
        cell = wrong[0]
        lost = (f"In step {k}, {said[0]}." for k in range(step, 0, -1)
                if run.moments[k].did[1] == cell and (said := _overwrites(run, k)))
        return say(f"{_code(cell)} ends up as {_code(last.cells[cell])}, not {_code(run.ends[cell])}",
                   next(lost, final))
    ended = "All threads finished"
    return say((f"{ended} with {_values(run)}", ended) if run.ends else ended, _builds_on(run, step) or final)


def _builds_on(run: Interleaving, step: int) -> str:
    """Says why a write loses nothing, if its thread had read what another thread wrote."""
    read = run.read_before(step) if step else None
    if read is None or _overwrites(run, step):
        return ""
    write = run.moments[step]
    reader = write.thread
    cell = write.did[1]
    writers = [moment.thread for moment in run.moments[1:read] if tuple(moment.did[:2]) == ("write", cell)]
    if not writers or writers[-1] == reader:
        return ""
    return f"{reader} read {_code(cell)} only after {writers[-1]} had written it."


def _overwrites(run: Interleaving, step: int, soon: bool = False) -> Said | None:
    """Words for a write to a cell that another thread has changed since this one read it."""
    moments = run.moments
    read = run.read_before(step) if step < len(moments) else None
    if read is None:
        return None
    me, (_, cell, value) = moments[step].thread, moments[step].did
    changes = [k for k in range(read + 1, step) if moments[k].cells[cell] != moments[k - 1].cells[cell]]
    if not changes or moments[step - 1].cells[cell] == moments[read].cells[cell]:
        return None
    other, seen, theirs = moments[changes[-1]].thread, moments[read].cells[cell], moments[step - 1].cells[cell]
    if type(seen) is type(theirs) is int and run.read_before(changes[-1]):
        what = "addition" if theirs > seen else "update"
        headline = f"{me} {'is about to wipe' if soon else 'wipes'} out {other}'s {what}"
    else:
        headline = f"{me} has not seen {other}'s write" if soon else f"{me} overwrites {other}'s write"
    why = f"It read {_code(seen)} from {_code(cell)} before {other} wrote {_code(theirs)}"
    return say(headline, (f"{why}, and {'will now write' if soon else 'now writes'} {_code(value)}.", f"{why}."))


def _effect(run: Interleaving, step: int) -> str:
    before, now = run.moments[step - 1], run.moments[step]
    me, (verb, name, *_) = now.thread, now.did
    if stopped := [thread for thread in now.waiting if thread not in before.waiting]:
        return f"Now {hindrance(now, stopped[0])}."
    if freed := [thread for thread in before.waiting if thread not in now.waiting]:
        return f"Now {' or '.join(freed)} can acquire it."
    if (me in run.inside(step)) != (me in run.inside(step - 1)):
        return f"It {'enters' if me in run.inside(step) else 'leaves'} {_code(run.alone)}."
    if not now.threads[me]["next"]:
        return f"That was {me}'s last step."
    if verb == "write":
        return f"Before this step, {_code(name)} was {_code(before.cells[name])}."
    return {
        "read": "It continues with this value, even if memory changes later.",
        "compute": f"Only {me} knows the result. Memory does not change.",
        "acquire": f"No other thread can acquire it until {me} releases it.",
        "release": "The lock is free again.",
    }.get(verb, "Test-and-set is a single step, so no other thread can run in between.")
