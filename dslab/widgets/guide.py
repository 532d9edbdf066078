"""A guide: a lab that asks for one thing at a time, and shows each control only when it is needed.

A guide is a list of steps, and a step is a dict; protocols/raft/guides.py has an example.

    says        a sentence about the picture
    task        what the reader is to do
    until       the condition that ends the step; the last step has none
    when        the condition under which `says` is true; always, if left out
    verb        an action such as "crash": while `when` holds, a server's menu offers it, and its consequence plays
    shows       what appears with this step, and stays: "play", "timers", "messages", "timeline"
    note        a line that explains the picture, in place of the one about timers
    loop        how many milliseconds the picture replays while it has no play button; the run itself stands still
    hint        a word of the glossary that lights up if the reader does nothing for ten seconds
    otherwise   for a reader who strays: dicts with `when` and `says`, and perhaps their own `task` and `verb`

Conditions and sentences speak of the moment on show. They use names, each of which stands for some servers:

    leader, down    those that lead, and those that have crashed
    chosen          the one that the reader has clicked
    first           the one that the reader's first action hit, in any branch
    n1, n2, ...     that server
    an attribute    the running servers on which this attribute of `shows` is true

A condition is "A", "no A", "A is B" or "A is not B", or several of these with "and" between them. `says` may hold
names in braces, and is used only while each of them stands for exactly one server. `says` and `task` may hold the
numbers {servers} and {majority}. Where no sentence fits, the lab shows its own, with the play button and the time line.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from dslab.sim import DslabError
from dslab.view.captions import Wording
from dslab.view.scene import Reading, Scene, scene_at
from dslab.view.still.guidepicture import first_step_picture
from dslab.view.still.storyboard import Storyboard
from dslab.view.words import number_word

Steps = Sequence[Mapping[str, Any]]
Clause = tuple[bool, str, str | None]  # "A is not B" is (False, A, B), and "A" is (True, A, None)

NAMES = ("leader", "down", "chosen", "first")
CONTROLS = ("play", "timers", "messages", "timeline")
VERBS = ("crash", "restart", "pause", "resume")
_CASE = ("says", "task", "when", "verb")
_STEP = (*_CASE, "until", "shows", "note", "loop", "hint", "otherwise")
_KINDS = {"shows": "list", "otherwise": "list", "loop": "number"}  # all other keys take a string
_TYPES = {"list": (list, tuple), "number": (int, float), "string": (str,)}
_CLAUSE = re.compile(r"no (\S+)|(\S+)(?: is (not )?(\S+))?")
_BRACES = re.compile(r"\{([^{}]*)\}")
# If the first step is true from time t on, a lab opens near this many times t. That leaves room to go back.
_LATER = 2.5


class GuideError(DslabError):
    """A guide is not what it must be."""


class Guide:
    """The steps of a guide, checked against the lab that has this `spec` and this run.

    Attributes:
        steps: the steps as the browser needs them.
        start_us: the moment at which the lab opens; `start` of the lab, if that was given.
        picture: the first step, for places without a kernel.

    Raises:
        GuideError: names the step, and says what to write instead.
    """

    def __init__(self, steps: Steps, spec: Mapping[str, Any], reading: Reading) -> None:
        if not isinstance(steps, (list, tuple)) or len(steps) < 2:
            raise GuideError("a guide must be a list of two or more steps, as in raft.guides.FIRST_MINUTE")
        if spec["predict"]:
            raise GuideError("a lab cannot have both a guide and a prediction; create two labs")
        if "threads" in spec["words"]:
            raise GuideError("a guide needs servers to click, and a lab of threads has none; leave out the guide")
        servers = spec["servers"]
        self._spec = spec
        self._names = dict.fromkeys([*NAMES, *servers, *(a for one in servers for a in spec["shows"].get(one, ()))])
        self._numbers = {"servers": number_word(len(servers)), "majority": number_word(len(servers) // 2 + 1)}
        self.steps = [self._step(step, f"step {k} of the guide", k == len(steps)) for k, step in enumerate(steps, 1)]
        first = self.steps[0]["cases"][0]
        self.start_us, event = _opening(first, reading, spec["start_us"])
        scene = scene_at(reading, event)
        says = _BRACES.sub(lambda found: _servers(found[1], scene)[0], first["says"])
        declared = Wording(spec["captions"], {})
        self.picture: Storyboard = first_step_picture(scene, says, first["task"], len(steps) - 1, declared)

    def _step(self, step: Any, where: str, last: bool) -> dict[str, Any]:
        _check_keys(step, where, _STEP, ("says", "task") if last else ("says", "task", "until"))
        if last and "until" in step:
            raise GuideError(f"{where} is the last one and never ends; leave out its 'until', or add a closing step")
        for control in step.get("shows", ()):
            _check_choice(control, CONTROLS, f"{where} cannot show")
        if "hint" in step:
            words = [word for word, entry in self._spec["glossary"].items() if "means" in entry]
            _check_choice(step["hint"], words, f"{where} cannot highlight the word")
        cases = [self._case(step, where)]
        for k, case in enumerate(step.get("otherwise", ()), 1):
            inner = f"item {k} of 'otherwise' in {where}"
            _check_keys(case, inner, _CASE, ("when", "says"))
            cases.append(self._case({"task": step["task"], **case}, inner))
        until = None if last else self._condition(step["until"], where)
        return {"cases": cases, "until": until, "shows": list(step.get("shows", ())), "hint": step.get("hint"),
                "note": step.get("note"), "loop": max(0, step.get("loop", 0))}

    def _case(self, case: Mapping[str, Any], where: str) -> dict[str, Any]:
        if "verb" in case:
            allowed = [verb for verb in VERBS if verb in self._spec["verbs"]]
            _check_choice(case["verb"], allowed, f"{where} cannot offer the verb")
        return {
            "when": self._condition(case["when"], where) if "when" in case else [],
            "says": self._sentence(case["says"], self._names, f"'says' in {where}"),
            "task": self._sentence(case["task"], (), f"'task' in {where}"),
            "verb": case.get("verb"),
        }

    def _sentence(self, text: str, names: Collection[str], where: str) -> str:
        """The text with its numbers filled in."""
        def fill(found: re.Match[str]) -> str:
            _check_choice(found[1], [*self._numbers, *names], f"{where} cannot use the name")
            word = self._numbers.get(found[1], found[0])
            return word if text[: found.start()].rstrip()[-1:] not in ".?!" else word[0].upper() + word[1:]

        return _BRACES.sub(fill, text)

    def _condition(self, text: str, where: str) -> list[Clause]:
        clauses: list[Clause] = []
        for words in text.split(" and "):
            found = _CLAUSE.fullmatch(words.strip())
            if not found:
                raise GuideError(f"{where} has the condition {words!r}; write 'A', 'no A', 'A is B' or 'A is not B'")
            absent, name, negated, other = found.groups()
            for used in filter(None, (absent, name, other)):
                _check_choice(used, self._names, f"a condition in {where} cannot use the name")
            clauses.append((not (absent or negated), absent or name, other))
        return clauses


def _check_choice(value: Any, known: Collection[str], fault: str) -> None:
    if value not in known:
        raise GuideError(f"{fault} {value!r}; " + (f"choose from {', '.join(known)}" if known else "this lab has none"))


def _check_keys(given: Any, where: str, known: Sequence[str], needed: Sequence[str]) -> None:
    if not isinstance(given, Mapping):
        raise GuideError(f"{where} must be a dict with the keys {', '.join(map(repr, needed))}, not {given!r}")
    for key, value in given.items():
        _check_choice(key, known, f"{where} has the unknown key")
        kind = _KINDS.get(key, "string")
        if not isinstance(value, _TYPES[kind]):
            raise GuideError(f"{key!r} in {where} must be a {kind}, not {value!r}")
    for key in needed:
        if not given.get(key):
            raise GuideError(f"{where} has no {key!r}; it needs {', '.join(map(repr, needed))}")


def _servers(name: str, scene: Scene) -> list[str]:
    """What a name stands for before the reader has done anything; from then on, see static/guide/steps.js."""
    nodes = [scene.nodes[server] for server in scene.servers]
    if name in NAMES:
        return [node.id for node in nodes if {"leader": node.leads, "down": node.status == "crashed"}.get(name)]
    return [node.id for node in nodes if node.id == name or (node.status != "crashed" and node.state.get(name))]


def _fits(case: Mapping[str, Any], scene: Scene) -> bool:
    holds = all(bool({*_servers(a, scene)} & {*_servers(b or a, scene)}) == wanted for wanted, a, b in case["when"])
    return holds and all(len(_servers(name, scene)) == 1 for name in _BRACES.findall(case["says"]))


def _opening(case: Mapping[str, Any], reading: Reading, start_us: int) -> tuple[int, int]:
    """Time and event at which this case is true: in the middle of a long pause, so that little is in flight."""
    scene = scene_at(reading, -1)
    times = [event.time_us for event in reading.events] + [reading.trace.until_us + 1]
    pauses = []
    for k, event in enumerate(reading.events):
        scene.apply(event)
        begin, end = times[k : k + 2]
        if begin < end and (not start_us or begin <= start_us < end) and _fits(case, scene):
            if start_us or not begin:
                return start_us, k
            pauses.append((begin, end, k))
    if start_us:
        raise GuideError(f"step 1 of the guide does not apply at {start_us / 1000:g} ms; leave out the lab's 'start'")
    if not pauses:
        raise GuideError("step 1 of the guide never applies in this run; change its 'when', or make the run longer")
    latest = int(_LATER * pauses[0][0])
    early = [(begin, min(end, latest), k) for begin, end, k in pauses if begin < latest]
    longest = max(end - begin for begin, end, _ in early)
    begin, end, k = [pause for pause in early if pause[1] - pause[0] >= longest / 2][-1]
    return (begin + end) // 2, k
