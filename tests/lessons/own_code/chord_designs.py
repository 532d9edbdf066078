"""Right and wrong answers to `chord-lookup`. A design is a whole class, or a list of edits to the model answer."""

import linecache
import re

from tests.places import ROOT

LESSON = ROOT / "notebooks/source/03_storage/placement/lesson.py"
REPLIES, LOOKUPS, PROGRESS = "Replies follow the tables", "Lookups follow the rules", "Requests are answered"

AWAITED = "if m.number == self.number and self.route[-1:] == [sender]:"
ON_HOP, ON_OWNER = "\n            self.route.append", "\n            self.route = []"
GIVE_UP = "self.silent.append(self.route.pop())"
TIMER = 'self.set_timer("reply", after=100)'
STOP_TIMER = 'self.cancel_timer("reply")'
KNOWN = "self.successors + [name for _, name in self.fingers]"
BETWEEN = "self.between(self.position_of(name), self.position_of(closest), m.key)"
BEGIN = "self.silent = []\n        self.query()"
ANSWER = "        known = "


def on_hop(condition):
    return [(AWAITED + ON_HOP, f"if {condition}:{ON_HOP}")]


def on_owner(condition):
    return [(AWAITED + ON_OWNER, f"if {condition}:{ON_OWNER}")]


WRONG = {
    "does nothing": (PROGRESS, [(BEGIN, "pass")]),
    "no timer": (PROGRESS, [(TIMER, "pass")]),
    "asks the dead again": (PROGRESS, [(GIVE_UP, "pass")]),
    "goes back without avoiding": (PROGRESS, [(GIVE_UP, "self.route.pop()")]),
    "remembers one silent server": (LOOKUPS, [(GIVE_UP, "self.silent = [self.route.pop()]")]),
    "no timer on the way back": (
        PROGRESS,
        [(GIVE_UP + "\n        self.query()", GIVE_UP + '\n        self.query()\n        self.cancel_timer("reply")')],
    ),
    "avoids only fingers": (REPLIES, [("name not in m.avoid", "name not in m.avoid or name in self.successors")]),
    "avoids only successors": (
        REPLIES,
        [("name not in m.avoid", "name not in m.avoid or name not in self.successors")],
    ),
    "names an avoided owner": (REPLIES, [("remaining[0] if", "known[0] if")]),
    "successors only": (REPLIES, [(KNOWN, "self.successors")]),
    "fingers only": (REPLIES, [(KNOWN, "[name for _, name in self.fingers]")]),
    "no wrap": (REPLIES, [(BETWEEN, "self.position_of(closest) < self.position_of(name) < m.key")]),
    "hops onto the key": (REPLIES, [(BETWEEN, BETWEEN.replace("m.key", "(m.key + 1) % 64"))]),
    "last in the list": (REPLIES, [("self.position_of(closest)", "self.position")]),
    "refers to itself forever": (REPLIES, [("if closest != self.id", "if True")]),
    "asks itself forever": ("messages to itself", [("self.route.append(m.node)", "pass")]),
    "names a pair": (REPLIES, [("AskNext(m.number, closest)", "AskNext(m.number, [0, closest])")]),
    "replies with its own number": (REPLIES, [("AskNext(m.number", "AskNext(self.number")]),
    "deletes a silent finger": (
        "no setter",
        [(GIVE_UP, GIVE_UP + "\n        self.fingers = [f for f in self.fingers if f[1] not in self.silent]")],
    ),
    "avoids forever": (LOOKUPS, [("self.silent = []", 'self.silent = getattr(self, "silent", [])')]),
    "believes any reply": (LOOKUPS, [(AWAITED, "if self.route:")]),
    "checks only the sender": (LOOKUPS, [(AWAITED, "if self.route[-1:] == [sender]:")]),
    "follows an old hop": (LOOKUPS, on_hop("self.route[-1:] == [sender]")),
    "believes an old owner": (LOOKUPS, on_owner("self.route[-1:] == [sender]")),
    "keeps its number": (LOOKUPS, [("self.number += 1", "pass")]),
    "goes on after the end": (LOOKUPS, on_hop("m.number == self.number")),
    "finishes twice": ("no lookup is in progress", on_owner("m.number == self.number")),
    "timer runs on": ("IndexError", [('self.cancel_timer("reply")', "pass")]),
    "too patient": (PROGRESS, [("after=100", "after=1000")]),
    "an old hop stops the timer": (PROGRESS, on_hop(f"{STOP_TIMER} or {AWAITED[3:-1]}")),
    "an old owner stops the timer": (PROGRESS, on_owner(f"{STOP_TIMER} or {AWAITED[3:-1]}")),
    "forgives a late server": (
        LOOKUPS,
        [(AWAITED, "self.silent = [name for name in self.silent if name != sender]\n        " + AWAITED)],
    ),
    "owns its predecessor's position": (
        REPLIES,
        [
            (
                ANSWER,
                "        if m.key == self.position_of(self.predecessor):\n"
                "            return self.send(sender, SuccessorIs(m.number, self.id))\n" + ANSWER,
            )
        ],
    ),
    "shares its list": (
        "all nodes share",
        [("Server):", "Server):\n    silent = []"), ("self.silent = []", "self.silent.clear()")],
    ),
    "impatient": (LOOKUPS, [("after=100", "after=98")]),
    "one timer per lookup": (LOOKUPS, [(TIMER, f'self.is_timer_set("reply") or {TIMER}')]),
    "gives up": (LOOKUPS, [(GIVE_UP, "return self.finish(self.route[-1])")]),
    "returns the sender": (LOOKUPS, [("self.finish(m.node)", "self.finish(sender)")]),
    "returns a position": ("not the name of a server", [("finish(m.node)", "finish(self.position_of(m.node))")]),
    "begins at its successor": (LOOKUPS, [("[self.id]", "[self.id, self.successors[0]]")]),
    "asks for another key": (LOOKUPS, [("self.key = key", "self.key = str(key)")]),
}

RIGHT = {
    "model": [],
    "uses late replies": [(AWAITED, "if m.number == self.number and self.route:")],
    "extends a table's copy": [(KNOWN, "self.successors\n        known += dict(self.fingers).values()")],
    "numbers by key": [("self.number += 1", "self.number = key")],
    "patient": [("after=100", "after=900")],
    "sets": [("self.silent = []", "self.silent = set()"), ("silent.append", "silent.add")],
    "starts over": [(GIVE_UP, GIVE_UP + "\n        self.route = [self.id]")],
    "names itself": [
        (
            ANSWER,
            "        if self.between(m.key, self.position_of(self.predecessor), (self.position + 1) % 64):\n"
            "            return self.send(sender, SuccessorIs(m.number, self.id))\n" + ANSWER,
        )
    ],
    "calls its own handler": [
        (BEGIN, "self.silent = []\n        self.on_find_successor(self.id, FindSuccessor(self.number, key, []))")
    ],
    "resends": [
        (TIMER, TIMER + '\n        self.set_timer("resend", after=40)'),
        (
            "    def on_reply_timeout",
            "    def on_resend_timeout(self):\n        if self.route:\n"
            "            self.send(self.route[-1], FindSuccessor(self.number, self.key, tuple(self.silent)))\n\n"
            "    def on_reply_timeout",
        ),
    ],
    "no query to itself, one number and timer per query": """
class MyServer(own_chord.Server):
    def __init__(self):
        self.lookups = 0

    def choose(self, key, avoid):
        far = lambda name: (self.position_of(name) - self.position) % 64
        names = {*self.successors, *dict(self.fingers).values()} - set(avoid)
        before = [name for name in names if 0 < far(name) < ((key - self.position) % 64 or 64)]
        if before:
            return AskNext, max(before, key=far)
        return SuccessorIs, next(name for name in self.successors if name not in avoid)

    def on_find_successor(self, sender, m):
        kind, name = self.choose(m.key, m.avoid)
        self.send(sender, kind(m.number, name))

    def look_up(self, key):
        self.keys, self.dead = key, []
        self.go(*self.choose(key, []))

    def go(self, kind, name):
        self.lookups += 1
        if kind is SuccessorIs:
            return self.finish(name)
        self.send(name, FindSuccessor(self.lookups, self.keys, self.dead))
        self.set_timer(("wait", self.lookups, name), after=100)

    def on_ask_next(self, sender, m):
        if m.number == self.lookups:
            self.go(type(m), m.node)

    on_successor_is = on_ask_next

    def on_wait_timeout(self, number, name):
        if number == self.lookups:
            self.dead.append(name)
            self.go(*self.choose(self.keys, self.dead))
""",
}


def cell(name):
    """Return the code of a cell of the lesson, without the solution's markers."""
    code = re.search(rf'(?ms)^# %% name="{name}".*?\n(.*?)(?=^# %%)', LESSON.read_text())[1]
    return re.sub(r"(?m)^ *### .*\n", "", code)


def notebook(design):
    """Return the names of a notebook in which this design is the answer."""
    answer = design if isinstance(design, str) else cell("chord-lookup-exercise")
    for old, new in () if isinstance(design, str) else design:
        assert old in answer, old
        answer = answer.replace(old, new)
    names = {"__name__": "__main__"}
    for code in (cell("placement-setup"), answer):
        file = f"<cell-{abs(hash(code))}>"
        linecache.cache[file] = len(code), None, code.splitlines(keepends=True), file
        exec(compile(code, file, "exec"), names)
    return names


def ring(design):
    """Return the lab's ring of ten servers, which run this design."""
    names = notebook(design)
    return names["own_chord"].system(names["MyServer"])
