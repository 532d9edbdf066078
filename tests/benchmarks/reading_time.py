"""Measures whether the stories of the notebooks' labs can be read while they play, and how long they play.

    python -m tests.benchmarks.reading_time [LABS.jsonl]

Opening the labs takes a minute. With a file name they are kept, and `node tests/benchmarks/reading_time.js LABS.jsonl`
measures them again. After the name, `--labs` lists each lab, and `--story NAME` prints the headings of some.

Each lab plays through the widget's own session, playback and `storyAt`, at 50 frames a simulated second. It has the
speed that its cell sets, and no prediction, guide or kernel. It plays from where it opens to the end of what is
computed. Where a violation stops it, play is pressed again at once. Labs with nothing left to play are left out.

- A sentence is readable if it stays in sight without a break for 1.5 s, or a third of a second for each word if that
  is longer. What is in sight at the end stays, and so is readable.
- Every turn after the opening counts, shown or not. Its headline is in sight as the heading or in the list, and its
  reason only as the heading. `whole_headings` is stricter: it asks for the time of both together, as the heading.
- A situation counts if it is shown, even if only at a violation's stop. Those left blank are counted beside them.
- The median heading leaves out the first and the last of each run, which stay as long as the reader likes.
- A heading is older than the picture if a turn of a later instant has happened, and still waits to be told.
- "Two sides" has the gestures of its steps as a schedule.
- Each lab's first crash, cut and request are also played as if the reader had just made them. The first effect is the
  first event of a later instant that has a caption or a turn, or loses a message. Python's time is not included.

The figures are those of the pace alone, and a reader may see less:

- Nothing is drawn. "In sight" is what `storyAt` returns, so a mistake in it or in lab/telling.js goes unnoticed.
- No style applies. A question, a broken property, an inspection or a small window can hide the list, the reason, the
  situation and even the heading. The list also cuts long headlines short.
- Until a prediction's outcome, a real lab shows neither reasons nor situations, and has another pace.
"""

import base64
import json
import subprocess
import sys
import tempfile
from pathlib import Path

from dslab import Lab, at
from dslab.protocols import raft
from tests.faults.labs import cells, open_labs

TWO_SIDES = [
    at(400, "partition", groups=[["n1", "n2"]]),
    at(552, "request", command="x=1", to="n4", client="c1"),
    at(600, "request", command="x=2", to="n1", client="c2"),
    at(1300, "heal"),
]


def named_labs():
    yield "Two sides", Lab(raft.cluster(5, clients=2), seed=7, schedule=TWO_SIDES, start=400, until=2000)
    for cell in cells():
        for lab, _ in open_labs(cell):
            yield f"{cell.name}: {lab.spec['title'] or lab.spec['system']}", lab


def model_state(lab):
    """Returns what a saved page knows of a lab."""
    lab.export_html()  # describes a long run too
    chunks = {name: base64.b64encode(chunk).decode() for name, chunk in lab._runs.whole(lab._shown_tree()).items()}
    return {"spec": lab.spec, "branches": lab.branches, "cursor": lab.cursor, "chunks": chunks}


def main():
    with tempfile.TemporaryDirectory() as folder:
        path = Path(sys.argv[1]) if len(sys.argv) > 1 else Path(folder, "labs.jsonl")
        with path.open("w", encoding="utf-8") as file:
            for name, lab in named_labs():
                print(json.dumps({"name": name, "state": model_state(lab)}), file=file)
        subprocess.run(["node", Path(__file__).with_suffix(".js"), path, *sys.argv[2:]], check=True)


if __name__ == "__main__":
    main()
