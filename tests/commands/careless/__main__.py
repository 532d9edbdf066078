"""`python -m tests.commands.careless --histories 200` plays careless lecturers, and prints the counts as JSON.

habits.py has what they do, history.py what counts as a fault, and terminal.py what is left out for speed.
Faults go to standard error with their seeds. `--first SEED --histories 1 --log` tells one whole history.
"""

import argparse
import json
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path

from tests.commands.careless.course import small_course
from tests.commands.careless.history import FAULTS, History

parser = argparse.ArgumentParser(prog="python -m tests.commands.careless", description=__doc__)
parser.add_argument("--histories", type=int, default=200, metavar="N")
parser.add_argument("--first", type=int, default=0, metavar="SEED")
parser.add_argument("--checkout", type=Path, default=Path(), metavar="PATH", help="whose dslab is tried")
parser.add_argument("--whole-package", action="store_true", help="give out the subpackages too, which is slow")
parser.add_argument("--log", action="store_true", help="print each step, and what the commands said")


def main(options):
    counts, faulty = Counter(), Counter(dict.fromkeys(FAULTS, 0))
    with (
        tempfile.TemporaryDirectory() as work,
        small_course(options.checkout, Path(work), options.whole_package) as course,
    ):
        for seed in range(options.first, options.first + options.histories):
            history = History(course, seed).play()
            counts.update(history.counts)
            faulty.update({kind for kind, _ in history.faults})
            for line in history.log if options.log else dict.fromkeys(text for _, text in history.faults):
                print(f"{seed}: {line}", file=sys.stderr)
    seconds = {name: round(spent, 1) for name, spent in {**course.seconds, "lecturer": time.process_time()}.items()}
    report = {"histories": options.histories, "histories with a fault": faulty, **dict(sorted(counts.items()))}
    print(json.dumps(report | {"CPU seconds": seconds}, indent=1))
    return int(any(faulty.values()))


if __name__ == "__main__":
    sys.exit(main(parser.parse_args()))
