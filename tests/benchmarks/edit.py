"""The CPU time of an edit on lanes against that of a click, in Python, in each lab of the course that has lanes.

Both delay the same message by about as much, take turns, and are undone. The click catches it in flight, and the
edit puts its arrow down. Lifting the arrow is a gesture of its own, and has its own ratio. The page draws the same
lanes after either. An edit should cost at most 1.3 times a click. Reported, not asserted.

Run: python -m tests.benchmarks.edit
"""

from functools import partial
from statistics import median

from tests.benchmarks.turns import timed
from tests.faults.edits import send
from tests.faults.labs import cells, open_labs

ROUNDS = 5


def seconds_of(lab, do, **command):
    seconds, reply = timed(partial(send, lab, do, **command))
    assert reply["ok"], reply
    if do != "lift":
        send(lab, "undo")
    return seconds


def compare(lab, message):
    """Returns the median seconds of a click, a lift and an edit."""
    rounds = []
    for turn in range(ROUNDS):
        by = 50 + 2 * turn  # always another run, since a lab keeps its runs
        lab._runs.forget()
        lab._publish()
        arguments = {"message": message.id, "by": by + 1}
        click = seconds_of(lab, "act", verb="delay", args=arguments, at_us=message.sent_us, seen_us=message.due_us)
        lift = seconds_of(lab, "lift", message=message.id)
        rounds.append((click, lift, seconds_of(lab, "edit", arrive=message.id, us=message.due_us + 1000 * by)))
    return [median(times) for times in zip(*rounds)]


def main():
    results = {}
    for cell in cells():
        for lab, _ in open_labs(cell):
            arrived = [m for m in lab.trace().messages if m.fate == "delivered" and m.end_us > m.sent_us]
            if arrived and lab.spec["picture"] == "Lanes" and "delay" in lab.spec["verbs"]:
                results[cell.name] = compare(lab, arrived[0])  # the first, so that all other actions must follow
            lab.close()
    ratios = {name: edit / click for name, (click, _, edit) in results.items()}
    clicks, lifts, edits = (sum(times) for times in zip(*results.values()))
    print(f"{len(ratios)} labs: an edit takes {1000 * median(times[2] for times in results.values()):.0f} ms")
    print(f"edit / click: median {median(ratios.values()):.2f}, all labs together {edits / clicks:.2f}")
    print(f"lift / click: all labs together {lifts / clicks:.2f}")
    for name in sorted(ratios, key=ratios.get)[-5:]:
        print(f"{name}: {ratios[name]:.2f}")


if __name__ == "__main__":
    main()
