"""The result as one object, which `--json` prints, and the report that is worded from it."""

from __future__ import annotations

import argparse
import json
import re
from typing import Any

from dslab.sim import Trace
from dslab.sim.wording import count

from . import measures
from .flags import command_line
from .trial import Trial

MOST_FAULTS = 6         # that the report lists
_CONTROLS = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]")


def printable(text: str) -> str:
    """A program's text without the characters that steer a terminal."""
    return _CONTROLS.sub("\N{REPLACEMENT CHARACTER}", text)


def not_run(why: str) -> dict[str, Any]:
    """The result if nothing was started."""
    return {"verdict": "error", "why": why, "digest": None, "requests": 0, "answered": 0}


def outline(flags: argparse.Namespace, trial: Trial) -> dict[str, Any]:
    """What a run was, and what came of it."""
    seed, ms, faults = trial.inputs
    return {"verdict": trial.verdict, "why": trial.first[1] if trial.broken else trial.why,
            "digest": None if trial.trace is None else trial.trace.digest(),
            **measures.answers(trial.history), "seed": seed, "time_limit": ms / 1000, "faults": list(map(str, faults)),
            "command": command_line(flags, seed, ms, faults)}


def result(flags: argparse.Namespace, trial: Trial) -> dict[str, Any]:
    """The outline with all figures."""
    found = outline(flags, trial) | {
        "workload": flags.workload, "servers": flags.node_count, "clients": flags.clients,
        "time": None if trial.system is None else "real" if trial.real_time else "virtual",
        "operations": {name: measures.answers(some) for name, some in measures.by_operation(trial.history).items()},
        "messages": None if trial.trace is None else measures.messages(trial.trace, measures.operations(trial.history))}
    if flags.workload in ("broadcast", "g-set"):
        found["stable_latency_ms"] = measures.quantiles(measures.stable_latencies(trial.history))
    return found


def _faults(faults: list[str]) -> str:
    more = f" and {len(faults) - MOST_FAULTS} more" * (len(faults) > MOST_FAULTS)
    return "  ".join(faults[:MOST_FAULTS]) + more if faults else "none"


def _row(name: str, counts: dict[str, Any] | None, times: dict[str, float] | None) -> str:
    left = " " * 30
    if counts:      # rounded down, so that only all is 100%
        share = 1000 * counts["answered"] // counts["requests"] / 10
        left = f"{counts['requests']:>9,}{counts['answered']:>10,}{share:>10.1f}%"
    return f"{name:<23}{left}" + "".join(f"{times[key]:>9,.1f}" if times else f"{'-':>9}" for key in measures.QUANTILES)


def _figures(found: dict[str, Any]) -> list[str]:
    lines = [f"{'':<53}{'latency in ms':>36}",
             f"{'operation':<23}{'requests':>9}{'answered':>10}{'available':>11}"
             + "".join(f"{key:>9}" for key in measures.QUANTILES)]
    rows = found["operations"] | ({"all": found} if len(found["operations"]) > 1 else {})
    lines += [_row(name, one, one["latency_ms"]) for name, one in rows.items()]
    if "stable_latency_ms" in found:
        lines.append(_row("stable latency", None, found["stable_latency_ms"]))
    sent = found["messages"]
    kinds = ", ".join(f"{name} {number:,}" for name, number in list(sent["servers_by_type"].items())[:4])
    return [*lines, "", f"messages   {sent['all_per_operation']:,.2f} per operation, {sent['all']:,} in total",
            f"           {sent['servers_per_operation']:,.2f} per operation between servers"
            + f" ({kinds})" * bool(kinds)]


def text(found: dict[str, Any]) -> str:
    """The report. The verdict comes last, where the eye is when the command ends."""
    lines = []
    if found["digest"]:
        seeds = f", one of {found['seeds_tried']:,} tried" * (found["seeds_tried"] > 1)
        lines += [f"{found['workload']}: {count(found['servers'], 'server')}, {count(found['clients'], 'client')}, "
                  f"{found['time_limit']:g} s of {found['time']} time, seed {found['seed']}{seeds}", ""]
        lines += _figures(found) if found["requests"] else []
        lines += [f"faults     {_faults(found['faults'])}", f"digest     {found['digest']}", ""]
    lines += [f"Note: {note}" for note in found["notes"]] + [""] * bool(found["notes"])
    all_seeds = f"with all {found['seeds_tried']:,} seeds; " * (found["verdict"] == "ok" and found["seeds_tried"] > 1)
    lines.append(f"{found['verdict']}: {all_seeds}{found['why']}")
    if short := found["shortened"]:
        faults = count(len(short["faults"]), "fault") if short["faults"] else "no faults"
        lines += ["", f"A shorter run also fails. It lasts {short['time_limit']:g} s, with "
                      f"{count(short['requests'], 'request')} and {faults}:", f"  {short['why']}"]
    if found["verdict"] != "ok" and found["digest"] and found["time"] == "virtual":
        lines += ["To reproduce it:", f"  {(short or found)['command']}"]
    if found["page"]:
        lines += ["To watch it, open this page in a browser:", f"  {found['page']}"]
    return printable("\n".join(lines))


def log(flags: argparse.Namespace, trace: Trace) -> list[str]:
    """What the flags ask to see of a run: what the servers logged, and the messages, in order."""
    lines: list[tuple[Any, ...]] = []         # the event, the place in it, the time, the node and the text
    for m in trace.messages if flags.log_net_send or flags.log_net_recv else ():
        what = f"{m.type} {json.dumps(m.fields)}"
        if flags.log_net_recv and m.fate == "delivered":
            lines.append((m.end_event, 0, m.end_us, m.target, f"receives from {m.source}: {what}"))
        if flags.log_net_send:
            lines.append((m.sent_event or 0, 2, m.sent_us, m.source, f"sends to {m.target}: {what}"))
    for event, world in zip(trace.events, trace.states(), strict=True) if flags.log_stderr else ():
        if event.node and event.kind in ("start", "restart", "deliver", "timer"):
            lines += [(event.id, 1, event.time_us, event.node, line)
                      for line in vars(world.nodes[event.node]).get("logged", ())]
    return [f"{time_us / 1000:10.3f} ms  {node}  {printable(line)}\n"
            for _, _, time_us, node, line in sorted(lines, key=lambda one: one[:2])]
