"""Copies of answers to the builds, as a student makes them who wants to hide that.

    python -m tests.builds.copied    how alike they and the right answers are found, and the time for 200 hand-ins
"""

import ast
import inspect
import keyword
import random
import re
import time
from itertools import combinations
from pathlib import Path

from dslab.lessons.any_language.starting import LANGUAGES, starter_cell
from dslab.marks import similarity
from dslab.protocols import kv_store, raft
from dslab.protocols.quorum import abd
from dslab.sim import Node
from tests.builds.from_workshop import FROM_WORKSHOP, MESSAGES
from tests.builds.quorum_answers import model_answer
from tests.builds.raft_answers import RIGHT
from tests.builds.wrong_stores import FOLDER

STORES = {"model": model_answer()} | {path.name: path.read_text("utf-8") for path in sorted(FOLDER.glob("right_*"))}
OWN = {"whole-raft": RIGHT, "whole-quorum": STORES}
HELD_OUT = {path.stem: path.read_text("utf-8") for path in sorted(Path(__file__).parent.glob("held_out/raft_*.py"))}
HONEST = {"whole-raft": RIGHT | HELD_OUT | FROM_WORKSHOP, "whole-quorum": STORES}
_KEPT = {*keyword.kwlist, "func", "var", "const", "let", "type", "struct", "map", "range", "function", "case", "new"}


def renamed(text):
    """With other names and no comments; the first line of a program stays."""
    first, _, rest = text.partition("\n") if text.startswith("%%") else ("", "", text)
    rest = re.sub(r"  # .*|^ *(#|//) .*", "", rest, flags=re.MULTILINE)
    return first + "\n" + re.sub(r"\b[A-Za-z_]\w+", lambda name: name[0] + "_2" * (name[0] not in _KEPT), rest)


def flattened(server):
    """One class with the methods that a server has from all its bases."""
    methods = {name: one for base in server.__mro__[: server.__mro__.index(Node)][::-1]
               for name, one in vars(base).items() if inspect.isfunction(getattr(one, "fget", one))}
    return "class Mine(Node):\n" + "\n".join(inspect.getsource(getattr(one, "fget", one)) for one in methods.values())


def edited(text, share=0.25):
    """Python in another order, in which this share of the statements is changed or has a new one before it."""
    chance, tree = random.Random(1), ast.parse(text)
    for one in list(ast.walk(tree)):
        if isinstance(one, ast.ClassDef):
            chance.shuffle(one.body)
        elif isinstance(one, ast.FunctionDef | ast.If | ast.For):
            one.body = [new for old in one.body for new in (_changed(old) if chance.random() < share else [old])]
    return ast.unparse(tree)


def _changed(old):
    match old:
        case ast.Assign([ast.Tuple(names)], ast.Tuple(values)):
            return [ast.Assign([name], value, lineno=0) for name, value in zip(names, values, strict=True)][::-1]
        case ast.If(test, body, orelse) if orelse:
            return [ast.If(ast.UnaryOp(ast.Not(), test), orelse, body)]
        case ast.Return(value) if value:
            return ast.parse(f"result = {ast.unparse(value)}\nreturn result").body
    return [*ast.parse("self.steps += 1").body, old]


def pasted_raft():
    """The course's messages and server with the store's `execute`, which earns all points of `whole-raft`."""
    server = inspect.getsource(raft.Server).replace("class Server(", "class MyRaft(")
    store = re.search(r" +key, is_write, value = .*?result = self.store.get\(key\)\n", server, re.DOTALL)
    server = server.replace(store[0], "            result = self.execute(entry)\n")
    server = server.replace("ELECTION_TIMEOUT", "(150, 300)").replace("HEARTBEAT", "75")
    execute = inspect.getsource(kv_store.Server.execute).replace(": raft.Entry) -> Any", ")")
    return f"{MESSAGES}\n{server}\n{execute}"


def of_the_course():
    """By exercise and name, copies of the course's code."""
    server, store = inspect.getsource(raft.Server), flattened(abd.Server)
    return {"whole-raft": {"pasted": pasted_raft(),
                           "pasted and renamed": renamed(ast.unparse(ast.parse(pasted_raft()))),
                           "renamed": renamed(server), "edited": renamed(edited(server)),
                           "flattened": renamed(flattened(kv_store.Server)),
                           "flattened and edited": renamed(edited(flattened(kv_store.Server))),
                           "inside an own answer": RIGHT["pre_vote"] + renamed(server)},
            "whole-quorum": {"flattened": renamed(store), "flattened and edited": renamed(edited(store))}}


def shares(exercise, answers):
    """The share for each pair; the course is called None."""
    return {(one, other): share for one, other, share in similarity.likenesses(exercise, answers, least=0)}


def main():
    for exercise, own in OWN.items():
        print(f"== {exercise}")
        for name, text in (of_the_course()[exercise] | HONEST[exercise]).items():
            print(f"{shares(exercise, {name: text}).get((name, None), 0):4.0%} {name}, and the course")
        for name, text in own.items():
            ways = {"renamed": renamed(text)} | ({} if text.startswith("%%") else {"edited": renamed(edited(text))})
            print(*(f"{shares(exercise, {'a': text, 'b': copy})['a', 'b']:4.0%} {way}" for way, copy in ways.items()),
                  f"copy of {name}")
        found = shares(exercise, own)
        for pair in sorted(combinations(own, 2), key=found.get)[-3:]:
            print(f"{found[pair]:4.0%} {' and '.join(pair)}, which are independent")
    for language in LANGUAGES:
        print(language, "starters:", shares("whole-quorum", dict.fromkeys("ab", starter_cell(language, "Store"))))
    texts = [edited(text, share / 100) for share in range(200 // len(RIGHT) + 1) for text in RIGHT.values()]
    begun = time.process_time()
    shares("whole-raft", {str(number): text for number, text in enumerate(texts[:200])})
    print(f"200 hand-ins: {time.process_time() - begun:.1f} CPU seconds")


if __name__ == "__main__":
    main()
