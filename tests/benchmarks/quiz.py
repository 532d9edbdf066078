"""What `exam quiz` costs: python -m tests.benchmarks.quiz [--students N] [ANSWER ...]

The figures are CPU seconds of the whole command in a process of its own, including its workers, the fork server and
every sandboxed process. Each answer is the only hand-in of a class of one. The two classes consist of copies of a store
without replication, which is cheap enough for the cost of matching and writing to show. Students share no work.
"""

import argparse
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from tests.builds.raft_answers import RIGHT
from tests.exams.quiz.classes import QUORUM, RAFT, SEED, arguments, exams, hand_in, parts

CHEAP = """from dslab import ClientReply, Node
class Store(Node):
    durable = {"values": {}}
    def on_client_request(self, sender, m):
        key, _, value = m.command.partition("=")
        if value:
            self.values[key] = int(value)
        self.send(sender, ClientReply(m.number, True, self.values.get(key)))
"""


def cpu_seconds(answer, build, students=1):
    with tempfile.TemporaryDirectory() as folder:
        home, logins = Path(folder), [f"s{number}" for number in range(students)]
        hand_in(home / "in", dict.fromkeys(logins, answer), build)
        before = sum(os.times()[2:4])
        command = [sys.executable, "-m", "dslab", *arguments(home, logins, "--seed", SEED)]
        subprocess.run(command, check=True, capture_output=True)
        assert len(found := exams(home)) == students
        assert answer is CHEAP or all(all(parts(exam)) for exam in found.values()), "a sheet is not full"
        return round(sum(os.times()[2:4]) - before, 1)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("answers", nargs="*", default=list(RIGHT), help="designs of Raft in tests/builds")
    parser.add_argument("--students", type=int, default=3, help="in the smaller class")
    options = parser.parse_args()
    small, large = (cpu_seconds(CHEAP, QUORUM, options.students * factor) for factor in (1, 10))
    rafts = {name: cpu_seconds(RIGHT[name], RAFT) for name in options.answers}
    print(json.dumps({"raft": rafts, "class": small, "ten times the class": large, "ratio": round(large / small, 1)}))
