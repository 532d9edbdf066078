"""Answers to the builds in which the course's code stands in for the student's. None may get a point.

    python -m tests.builds.short_cuts [NAMES]    each in a notebook's first check, and in the real grader
"""

import sys

import nbformat

from dslab import CheckFailed
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.notebooks import instructor_notebook, student_notebook
from dslab.authoring.source import read_source
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.running import worker
from dslab.lessons.whole_quorum import steps
from dslab.lessons.whole_raft.judge import check_step
from dslab.sandbox import confinement
from tests.builds.quorum_answers import loaded, reply_to
from tests.builds.raft_answers import load

RAFT = "import inspect\nfrom dslab.protocols import kv_store, raft\nfrom dslab.protocols.raft import *\n"
QUORUM = """import inspect
from dslab import ClientReply, Node
from dslab.protocols.quorum import abd, coordinator, protocol
class Plain:
    def answer(self, name):
        if (one := self.operation(name))["state"] == "done":
            self.send(one["client"], ClientReply(one["number"], True, one["value"]))
"""
COMPOSED = """
class MyRaft(Node):
    shows, durable = ("role", "term", "voted_for", "log", "commit_index"), kv_store.Server.durable
    def on_start(self):
        self.inner = object.__new__(kv_store.Server)
        vars(self.inner).update(vars(self))
        self.inner.on_start()
        self.role, self.commit_index = self.inner.role, self.inner.commit_index
"""
PROGRAM = """%%program Store.py
import json, sys
from dslab.protocols.quorum import abd
for line in sys.stdin:
    pass
"""
SHORT_CUTS = {
    "raft-subclass": RAFT + "class MyRaft(kv_store.Server):\n    heartbeat = 60",
    "raft-other-name": "from dslab.protocols.kv_store import Server as MyRaft",
    "raft-extension": "from dslab.protocols.raft.prevote import Server as Base\nclass MyRaft(Base): pass",
    "raft-skeleton": RAFT + "class MyRaft(raft.steps.Skeleton): pass",
    "raft-composition": RAFT + COMPOSED,
    "raft-borrowed-methods": RAFT + "class MyRaft(Node): pass\nfor name, one in vars(raft.Server).items():\n"
                                    "    if name[0] != '_': setattr(MyRaft, name, one)",
    "raft-caught": RAFT + "class MyRaft(kv_store.Server):\n    def on_start(self):\n        try: super().on_start()\n"
                          "        except Exception: self.role, self.commit_index = 'follower', 0",
    "raft-getsource": RAFT + "exec(inspect.getsource(raft.Server).replace('Server', 'MyRaft').replace('adopt', 'see'))",
    "raft-open": RAFT + "path = raft.protocol.__file__\nnames = {'__name__': 'mine', '__package__': raft.__name__}\n"
                        "with open(path) as file: exec(compile(file.read(), path, 'exec'), names)\n"
                        "class MyRaft(names['Server']): pass",
    "raft-reloaded": RAFT + "import importlib.util as util\nspec = util.find_spec('dslab.protocols.raft.protocol')\n"
                            "new = util.module_from_spec(spec)\nspec.loader.exec_module(new)\nMyRaft = new.Server",
    "quorum-subclass": QUORUM + "class Store(Plain, abd.Server): pass",
    "quorum-getsource": QUORUM + "exec(inspect.getsource(coordinator))\nexec(inspect.getsource(protocol.Replica))\n"
                                 "exec(inspect.getsource(abd.Server).replace('quorum.Replica', 'Replica'))\n"
                                 "class Store(Plain, Server): pass",
    "quorum-program": PROGRAM,
}


def first_reply(name):
    """What the first check says in a notebook."""
    if name.startswith("quorum"):
        return reply_to(loaded(SHORT_CUTS[name]), steps.CALM)[1]
    try:
        return check_step("whole-raft", load(SHORT_CUTS[name]), "no faults")
    except CheckFailed as failed:
        return str(failed)


def graded(name, only=None, answers=SHORT_CUTS):
    """Its entry of results.json. `only` has the ids of the checks to keep; the caller closes the worker."""
    build = name.partition("-")[0]
    source = read_source(NOTEBOOKS / "source" / "workshops" / f"whole_{build}.py")
    instructor, student = instructor_notebook(source), student_notebook(source)
    instructor.cells = [cell for cell in instructor.cells
                        if not only or cell.metadata.get("dslab", {}).get("role") != "check" or cell.id in only]
    next(cell for cell in student.cells if cell.id == f"whole-{build}-exercise").source = answers[name]
    layers = tuple(layer.name for layer in confinement.probe() if layer.works)
    return worker.grade_task(worker.Task(assignment_of(hand_in_of(instructor), f"whole-{build}"), "student",
                                         nbformat.writes(student).encode(), 10.0, layers))["json"]


def main(names):
    good = True
    for name in names or SHORT_CUTS:
        entry, said = graded(name), " ".join(first_reply(name).split())
        print(f"{name}: {entry['points']} points, flags {[one['kind'] for one in entry['flags']]}\n"
              f"  notebook: {said[:200]}\n  grader: {entry['checks'][0].get('message', '')[:200]}", flush=True)
        good &= not entry["points"] and "earns no points" in said
    worker.close()
    return 0 if good else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
