"""The right answers of both builds as a quiz's files, and a `load` that runs them in this process."""

import sys
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from types import ModuleType

from dslab import ClientReply, Node, message
from dslab.exams.quiz.questions import draw_questions
from dslab.programs.build import build as build_program
from dslab.protocols.kv_store import parse
from tests.builds import quorum_answers, raft_answers
from tests.programs.cell_text import read_cell

BUILDS = Path(raft_answers.__file__).parent
RAFT, STORE = "whole-raft", "whole-quorum"


def _files(text):
    program = read_cell(text)
    return {program.name if program else "answer.py": text}


RIGHT = {f"raft/{name}": (RAFT, _files(text)) for name, text in raft_answers.RIGHT.items()}
RIGHT |= {
    f"raft/{path.stem[5:]}": (RAFT, _files(path.read_text("utf-8"))) for path in sorted(BUILDS.glob("held_out/raft_*"))
}
RIGHT["store/model"] = STORE, _files(quorum_answers.model_answer())
RIGHT |= {
    f"store/{path.name[6:]}": (STORE, _files(path.read_text("utf-8"))) for path in sorted(BUILDS.glob("quorum/right_*"))
}


def is_program(files):
    return any(map(read_cell, files.values()))


@contextmanager
def load(build, files):
    """Runs the files in order, each as the module of its name. The last one has the server."""
    if is_program(files):
        yield build_program(read_cell(*files.values()))
        return
    try:
        for name, text in files.items():
            module = sys.modules[name[:-3]] = ModuleType(name[:-3])
            vars(module).update(ClientReply=ClientReply, Node=Node, message=message, parse=parse)
            exec(compile(text, name, "exec", dont_inherit=True), vars(module))
        yield module.MyRaft if build == RAFT else module.Store
    finally:
        for name in files:
            sys.modules.pop(name[:-3], None)


def drawn(build, files, seed="1"):
    return draw_questions(build, files, partial(load, build), seed)
