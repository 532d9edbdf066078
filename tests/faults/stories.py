"""Prints the stories of the notebooks' labs, as a reader gets them while they play.

    python -m tests.faults.stories two-sides paxos       # regular expressions for the names NOTEBOOK/CELL

A line with ! is a major turning point, one with - a minor one, and one with = the situation.
A lab that opens in the middle of its run begins with the turning points that are in sight then.
"""

import argparse
import re
from random import Random

from .labs import cells, open_labs
from .sweep import with_gestures, without_markup

IN_SIGHT = 4  # the heading and the list; see storyAt in static/time/story.js


def earlier_lines(turns, events):
    """Yields the turns that are in sight after these events. Only the heading has its reason."""
    in_sight = [turn for turn in turns if turn["event"] < len(events)][-IN_SIGHT:]
    for turn in in_sight:
        reason = turn["reason"] if turn is in_sight[-1] else ""
        text = without_markup(filter(None, (turn["headline"], reason)))
        time = f"{events[turn['event']].time_us / 1000:7.0f}"
        yield f"{time} {'!' if turn['major'] else '-'} (before the opening) {text}"


def story_lines(lab, branch, captions=False):
    """Yields a branch's story from where the lab opens. With `captions`, also what only stepping tells."""
    run = lab._runs.of(branch)
    run.looked_at = True
    description, _ = lab._runs.describe(branch, {})
    turns = {turn["event"]: turn for turn in description["story"]["turns"]}
    situations = dict(description["story"]["situations"])
    situation = shown = ""
    events, start_us = run.reading.events, lab.spec["start_us"]
    first = sum(event.time_us <= start_us for event in events) if start_us else 0
    yield from earlier_lines(turns.values(), events[:first])
    for event in events:
        time = f"{max(event.time_us, start_us) / 1000:7.0f}"
        if event.id >= first and (turn := turns.get(event.id)):
            text = without_markup(filter(None, (turn["headline"], turn["reason"])))
            yield f"{time} {'!' if turn['major'] else '-'} {text}"
        elif event.id >= first and captions and event.id in run.says:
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
