"""Prints the stories of the notebooks' labs, as a reader gets them while they play.

    python -m tests.faults.stories two-sides paxos       # regular expressions for the names NOTEBOOK/CELL

A line with ! is a major turning point, one with - a minor one, and one with = the situation.
"""

import argparse
import re
from random import Random

from .labs import cells, open_labs
from .sweep import with_gestures, without_markup


def story_lines(lab, branch, captions=False):
    """Yields a branch's story from where the lab opens. With `captions`, also what only stepping tells."""
    run = lab._runs.of(branch)
    run.looked_at = True
    description, _ = lab._runs.describe(branch, {})
    turns = {turn["event"]: turn for turn in description["story"]["turns"]}
    situations = dict(description["story"]["situations"])
    situation = shown = ""
    events, start_us = run.reading.events, lab.spec["start_us"]
    for event in events:
        time = f"{max(event.time_us, start_us) / 1000:7.0f}"
        if event.time_us >= start_us and (turn := turns.get(event.id)):
            text = without_markup(filter(None, (turn["headline"], turn["reason"])))
            yield f"{time} {'!' if turn['major'] else '-'} {text}"
        elif event.time_us >= start_us and captions and event.id in run.says:
            yield f"{time}         ({without_markup(run.says[event.id])})"
        situation = situations.get(event.id, situation)
        ends_instant = event is events[-1] or events[event.id + 1].time_us > max(event.time_us, start_us)
        if ends_instant and situation != shown:
            shown = situation
            yield f"{time} = {without_markup([situation])}"
    if ending := description.get("dead_end"):
        yield f"    end = {without_markup(ending)}"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="+")
    parser.add_argument("--captions", action="store_true", help="also print the routine events")
    parser.add_argument("--gestures", type=int, metavar="SEED", help="add random gestures")
    options = parser.parse_args()
    for cell in cells():
        if not any(re.search(name, cell.name) for name in options.names):
            continue
        for lab, _ in open_labs(cell):
            branch = lab._tree[lab.branch]
            if options.gestures is not None:
                branch, _ = with_gestures(lab, Random(options.gestures))
            print(f"\n# {cell.name}", *story_lines(lab, branch, options.captions), sep="\n")
            lab.close()


if __name__ == "__main__":
    main()
