"""What the clients of the Spanner model may rely on."""

from __future__ import annotations

from functools import partial
from typing import Any

from dslab.sim import Event, Trace, title, violation
from dslab.sim.assumptions import Assumption
from dslab.sim.properties import Violation, World


def _keep_bound(epsilon: float, trace: Trace, skews: list[Event]) -> bool:
    for skew in skews:
        ends = [later.time_us for later in skews if later.node == skew.node and later.id > skew.id]
        drifted = (skew.detail["rate"] - 1) * (min(ends, default=trace.until_us) - skew.time_us) / 1000
        if max(abs(skew.detail["offset"]), abs(skew.detail["offset"] + drifted)) > epsilon:
            return False
    return True


def error_bound(epsilon: float) -> Assumption:
    """Returns what TrueTime assumes about every clock."""
    return Assumption(f"no clock is off by more than {epsilon} ms", ("skew",), partial(_keep_bound, epsilon))


def value_at(versions: list[list[Any]], timestamp: float) -> Any:
    """The value of the version with the highest timestamp up to this one; None if there is none."""
    return max((one for one in versions if one[0] <= timestamp), key=lambda one: one[0], default=[0, None])[1]


def ended(world: World) -> list[dict[str, Any]]:
    """The transactions whose clients have their results."""
    return [one for one in world.history if one["completed_us"] is not None]


@title("External consistency")
def externally_consistent(world: World) -> Violation | None:
    """A transaction that begins after a write has ended gets a higher timestamp than that write."""
    done = ended(world) if world.recorded else []
    for first in (one for one in done if "wrote" in one["result"]):
        for second in done:
            earlier, later = first["result"]["timestamp"], second["result"]["timestamp"]
            if first["completed"] <= second["invoked"] and later <= earlier:
                return violation(f'"{second["command"]}" began after "{first["command"]}" had ended, but its timestamp '
                                 f"{later} does not exceed {earlier}",
                                 nodes=sorted({first["client"], second["client"]}))
    return None


@title("Complete snapshots")
def complete_snapshots(world: World) -> Violation | None:
    """A read returns the newest write up to its timestamp, among all that ever commit."""
    known = world.memory.setdefault("versions", {})
    for key, versions in getattr(world.changed, "versions", {}).items():
        known.setdefault(key, []).extend([one for one in map(list, versions) if one not in known.get(key, ())])
    for entry in getattr(world.changed, "ledger", {}).values():
        for key, value in entry["writes"].items():
            if entry["step"] in ("decided", "applied") and [entry["timestamp"], value] not in known.get(key, ()):
                known.setdefault(key, []).append([entry["timestamp"], value])
    for one in ended(world):
        timestamp = one["result"]["timestamp"]
        for key, value in one["result"].get("read", {}).items():
            if value != (right := value_at(known.get(key, []), timestamp)):
                return violation(f"{one['client']} has read {key}={value} at timestamp {timestamp}, but the version "
                                 f"for that timestamp is {key}={right}", nodes=[one["client"]])
    return None


ALWAYS = (externally_consistent, complete_snapshots)
