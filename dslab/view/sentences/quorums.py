"""The words for replicas with versions: whom a read or a write asks, when enough have answered, what is repaired."""

from __future__ import annotations

from itertools import permutations
from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Said, counted, number_word, plain_value, say, shorten, without_none
from .replicas import separation, values_at
from .teller import Facts, Teller, turning

MOST_FOLLOWED = 6       # writes; after more, the situation no longer follows single values


class Quorums(Teller):
    """Tells changes of `versions` {key: [version, value]}, `siblings` {key: [[version, value], ...]}, `hints` {home:
    {key: ...}}, and of `reads` and `writes` {name: {"key", "version", "value", "asked", "answers", "acks", "need",
    "state", "repairs"}}; a version is [counter, writer] or a vector {node: counter}.
    """

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.latest: dict[str, dict[str, Any]] = {}     # the last of the "reads" and of the "writes" to begin
        self.writes_begun = 0
        self.has_failed = False
        self.versions: dict[str, Any] = {}              # the first version of each write, by its name
        self.retold: dict[int, Said] = {}               # turning points in other words than their captions

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        for name in ("reads", "writes"):
            if name in changed and (told := self._request(event, node, old, name)):
                return told
        for name, tell in (("siblings", self._siblings), ("versions", self._stores), ("hints", self._hints)):
            if name in changed and (told := tell(event, node, old)):
                return told
        return None

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        return self.retold.pop(event.id, None)

    # ---- how things stand

    def tell_situation(self) -> str | None:
        running = [name for name in self.nodes if self.scene.is_up(name)]
        if len(running) < len(self.nodes) or self.scene.groups or self.scene.cuts:
            for me, call in self._going(running, "writes") + self._going(running, "reads"):
                need = call.get("need")
                reached = sum(not self.scene.silence(me, name) for name in _names(call.get("asked")))
                if isinstance(need, int) and reached < need:
                    return (f"{me} needs {counted(need, 'replica')} of `{_short(call.get('key'))}` for a quorum, "
                            f"but reaches {f'only {number_word(reached)}' if reached else 'none'}.")
        if self.writes_begun > MOST_FOLLOWED or "writes" not in self.latest:
            return None if separation(self.scene, self.nodes) else self._sizes()
        if writes := [call for _, call in self._going(running, "writes")]:
            if writes[1:]:
                return "Several writes are under way at the same time."
            return f"The write of `{_short(writes[0].get('key'))}={_short(writes[0].get('value'))}` is not complete."
        key, replicas = str(self.latest["writes"].get("key")), _names(self.latest["writes"].get("asked"))
        values = {name: " + ".join(sorted(f"`{_short(value)}`" for _, value in self._copies(name, key))) or "missing"
                  for name in running if name in replicas}
        if not values:
            return None
        why = separation(self.scene, self.nodes)
        if self.has_failed:
            why = "A write was reported as failed."
        elif not why and len({*values.values()}) > 1:
            why = self._sizes()
        return f"`{_short(key)}` is {values_at(values)}. {why}".strip()

    def _going(self, servers: list[str], field: str) -> list[tuple[str, dict[str, Any]]]:
        return [(name, call) for name in servers for call in _records(self.scene.nodes[name].fields.get(field)).values()
                if call.get("state") == "going"]

    def _sizes(self) -> str:
        """Says whether every read quorum of a key's replicas meets every write quorum."""
        r, w = (self.latest.get(name, {}).get("need") for name in ("reads", "writes"))
        if not isinstance(r, int) or not isinstance(w, int):
            return ""
        n = len(_names(self.latest["writes"].get("asked")))
        if r + w <= n:
            return f"Quorums of R={r} and W={w} need not overlap."
        return "" if "hints" in self.scene.nodes[self.nodes[0]].fields else f"Quorums of R={r} and W={w} overlap."

    def _copies(self, replica: str, key: str) -> list[tuple[Any, Any]]:
        """Returns each (version, value) that a replica has of a key."""
        fields = self.scene.nodes[replica].fields
        if isinstance(siblings := _table(fields.get("siblings")).get(key), list):
            return [_pair(item) for item in siblings]
        version, value = _pair(_table(fields.get("versions")).get(key))
        return [] if value is None else [(version, value)]

    def _newer_copy(self, call: dict[str, Any], replicas: list[str]) -> tuple[str, str] | None:
        """Finds a running replica with a version that an operation's own does not cover, and its value."""
        for name in filter(self.scene.is_up, replicas):
            for version, value in self._copies(name, str(call.get("key"))):
                if _is_newer(version, call.get("version")):
                    return name, f"`{_short(value)}`"
        return None

    # ---- reads and writes, at whoever asks for a client

    def _request(self, event: Event, node: NodeScene, old: dict[str, Any], name: str) -> Said | None:
        now, before = _records(node.fields.get(name)), _records(old.get(name))
        new = [which for which in now if now[which] != before.get(which)]
        if not new:
            return None
        call, was = now[new[-1]], before.get(new[-1], {})
        if not was:
            self.latest[name] = call
        if name == "writes":
            self._note_write(event, new[-1], call, was)
        tell = self._read if name == "reads" else self._write
        if told := tell(event, node.id, call, was):
            if call.get("state") == "done" != was.get("state"):
                self.retold[event.id] = (self._read_turn(told, call, was) if name == "reads"
                                         else self._write_turn(told, call))
            return told
        added = [other for other in _names(call.get("asked")) if other not in _names(was.get("asked"))]
        if was and added:
            said = say(f"{node.id} asks {listed(added)}, too", "Too few replicas have answered in time.")
            return turning(said, "asks others", why=True, times=1)
        if event.kind == "timer":
            why = self.facts.unanswered(node.id, _names(call.get("asked")))
            answers = [_held(_pair(item)[1]) for item in _table(call.get("answers")).values()]
            if name == "reads" and call.get("version") is None and call.get("need") in range(1, len(answers) + 1):
                waits = say(f"{node.id} holds back its reply",
                            f"A quorum has answered, but it does not settle for {listed(sorted({*answers}))}.")
                self.retold[event.id] = turning(waits, "holds back", major=True, why=True)
            return say(f"{node.id} asks again for {_short(call.get('key'))}",
                       f"Some replicas have not answered yet{f', and {why}' if why else ''}.")
        return None

    def _note_write(self, event: Event, name: str, call: dict[str, Any], was: dict[str, Any]) -> None:
        if not was:
            self.writes_begun += 1
        self.has_failed = call.get("state") == "failed"
        version = call.get("version")
        if version and not was.get("version") and (first := self.versions.setdefault(name, version)) != version:
            said = say(f"{event.node} writes `{_short(call.get('value'))}` a second time",
                       f"The same request had version {version_words(first)}, and now gets {version_words(version)}.")
            self.retold[event.id] = turning(said, "writes twice", major=True, why=True)

    def _read_turn(self, said: Said, call: dict[str, Any], was: dict[str, Any]) -> Said:
        """Explains a read that has missed a value, or had a choice."""
        answers = {name: _held(_pair(item)[1]) for name, item in _table(call.get("answers")).items()}
        if newer := self._newer_copy(call, [name for name in _names(call.get("asked")) if name not in answers]):
            reason = f"It has not waited for {newer[0]}, which holds {newer[1]}."
        elif was.get("repairs"):
            return said
        elif len({*answers.values()}) > 1:
            reason = f"The answers differ: {listed([f'{value} from {name}' for name, value in answers.items()])}."
        elif isinstance(value := call.get("value"), list) and len(value) != 1:      # no sibling, or several
            return turning(said, "reads siblings", len(value), why=bool(value), times=2)
        else:
            return said
        return turning(say(said[0], (reason, said[1])), "chooses", call.get("value"), major=True, why=True, times=2)

    def _write_turn(self, said: Said, call: dict[str, Any]) -> Said:
        """Explains a write that is lost at once, or that rests on stand-ins or on a single replica."""
        acks, asked = _names(call.get("acks")), _names(call.get("asked"))
        newer = None if isinstance(call.get("version"), dict) else self._newer_copy(call, acks)
        if newer:
            said = say(said[0], f"But {newer[0]} keeps {newer[1]}, whose version is higher.")
        if newer or len(acks) == 1 or not {*acks} <= {*asked}:
            return turning(said, "weak write", bool(newer), major=True, why=True)
        return turning(say((f"{listed(acks)} acknowledge the write", said[0]), ""), "completes") if acks else said

    def _read(self, event: Event, me: str, call: dict[str, Any], was: dict[str, Any]) -> Said | None:
        key, answers = _short(call.get("key")), _table(call.get("answers"))
        need, value = call.get("need"), _held(call.get("value"))
        repairs = [name for name in _names(call.get("repairs")) if name not in _names(was.get("repairs"))]
        if call.get("state") != was.get("state") and call.get("state") == "done":
            takes = f"After {counted(len(answers), 'answer')}, it takes version {version_words(call.get('version'))}"
            if was.get("repairs"):
                takes = f"It chose version {version_words(call.get('version'))} earlier, and has written it back"
            others = [name for name in repairs if name != me]
            reason = (f"{takes} and sends it to {listed(others)}.", f"{takes}.") if others else f"{takes}."
            if call.get("value") in (None, []):
                return say(
                    f"{me} finds nothing for {key}", f"It has heard from {counted(len(answers), 'replica')}."
                )
            if value.endswith("siblings"):
                reason = "The writes were concurrent, so the client has to merge their values."
            return say((f"{me} reads {value} for {key}", f"{me} has read {key}"), reason)
        if call.get("state") != was.get("state") and call.get("state") == "failed":
            said = say(f"{me} gives up reading {key}", _have(answers, call, "answered"))
            return turning(said, "gives up", key, major=True, why=True, times=2)
        if repairs and call.get("state") == "going":
            said = say(f"{me} writes {value} back", "Before it replies, it waits for replicas to confirm this value.")
            self.retold[event.id] = turning(said, "writes back", value, major=True, why=True, times=1)
        if why := self.facts.unreached(me, repairs):
            return say(f"{me} tries to repair {listed(repairs)}", f"It sends {value}, but {why}.")
        if repairs:
            return say(f"{me} repairs {listed(repairs)}",
                       f"It sends {value} where that version may be missing.")
        if not was:
            return say(f"{me} asks {counted(len(_names(call.get('asked'))), 'replica')} for {key}", _waits(need))
        heard = [name for name in answers if name not in _table(was.get("answers"))]
        if heard:
            version, held = _pair(answers[heard[-1]])
            return say(
                (f"{heard[-1]} answers {me}: {_held(held)}", f"{heard[-1]} answers {me}"),
                (f"{_its(version)} {_have(answers, call, 'answered')}", _have(answers, call, "answered")),
            )
        if call.get("acks") != was.get("acks"):
            return say(
                f"{self.facts.sender(event) or 'A replica'} has stored what {me} sent it",
                f"It confirms {value} for {key}."
            )
        return None

    def _write(self, event: Event, me: str, call: dict[str, Any], was: dict[str, Any]) -> Said | None:
        key, value, need = _short(call.get("key")), _short(call.get("value")), call.get("need")
        what, acks = f"`{key}={value}`", _names(call.get("acks"))
        asked = _names(call.get("asked"))
        if call.get("state") != was.get("state") and call.get("state") == "done":
            rest = [name for name in asked if name not in acks]
            have = f"{counted(len(acks), 'replica has', 'replicas have').capitalize()} acknowledged it."
            if stand_ins := [name for name in acks if asked and name not in asked]:
                have = f"It counts {listed(stand_ins)} in place of a replica."
            still = f" {me} does not wait for {listed(rest)}." if rest else ""
            return say(f"{me} completes the write {what}", (have + still, have))
        if call.get("state") != was.get("state") and call.get("state") == "failed":
            said = say(f"{me} gives up writing {what}", f"{_have(acks, call, 'stored it')} The write is not undone.")
            return turning(said, "gives up", what, major=True, why=True, times=2)
        if call.get("version") is not None and was.get("version") is None:
            waits = f" and waits for {number_word(need)}" if isinstance(need, int) else ""
            said = say(
                (f"{me} gives {what} version {version_words(call['version'])}", f"{me} gives {what} a version"),
                f"It sends the write to {counted(len(asked), 'replica')}{waits}.",
            )
            return turning(said, "gives version", what, call["version"], times=2)
        if not was:
            return say(
                f"{me} starts the write {what}", "It first asks the replicas for their versions, to choose a newer one."
            )
        stored = [name for name in acks if name not in _names(was.get("acks"))]
        if stored:
            return say(f"{stored[-1]} acknowledges {what} to {me}", _have(acks, call, "acknowledged it"))
        answers = _table(call.get("answers"))
        heard = [name for name in answers if name not in _table(was.get("answers"))]
        if heard and was.get("version") is None:
            version, _ = _pair(answers[heard[-1]])
            return say(
                f"{heard[-1]} tells {me} its version of {key}",
                f"{_its(version)} The write needs a newer one.",
            )
        if heard:
            return say(
                f"{heard[-1]} tells {me} its version late",
                "The write already has its version, so this answer changes nothing.",
            )
        return None

    # ---- what replicas hold

    def _stores(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        now, before = _table(node.fields.get("versions")), _table(old.get("versions"))
        new = [key for key in now if now[key] != before.get(key)]
        if not new:
            return None
        key = new[-1]
        version, value = _pair(now[key])
        what = f"`{_short(key)}={_short(value)}`"
        held = f" The old value was `{_short(_pair(before[key])[1])}`." if key in before else ""
        reason = (_its(version) + held, _its(version))
        sender = self.facts.sender(event)
        if sender and self._repairs(sender, node.id, str(key), version):
            return turning(say(f"{sender}'s read repairs {node.id}: {what}", reason), "read repair", what, times=2)
        return say(f"{node.id} stores {what}", reason)

    def _repairs(self, reader: str, replica: str, key: str, version: Any) -> bool:
        """Whether a read at one node is repairing a replica."""
        calls = _records(self.scene.nodes[reader].fields.get("reads")).values()
        return any(str(call.get("key")) == key and call.get("version") == version
                   and replica in _names(call.get("repairs")) for call in calls)

    def _siblings(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        now, before = _table(node.fields.get("siblings")), _table(old.get("siblings"))
        new = [key for key in now if now[key] != before.get(key) and isinstance(now[key], list) and now[key]]
        if not new:
            return None
        key, held = new[-1], now[new[-1]]
        had = before.get(key) if isinstance(before.get(key), list) else []
        values = [f"`{_short(_pair(item)[1])}`" for item in held]
        if len(held) > 1 and len(held) > len(had or []):
            keeps = f"{node.id} keeps {number_word(len(held))} siblings of {_short(key)}"
            if any(_covers(_pair(one)[0], _pair(other)[0]) for one, other in permutations(held, 2)):
                said = say(keeps, "The vector of one covers that of another.")
                return turning(said, "siblings", len(held), major=True, why=True, times=2)
            said = say(keeps, (f"The writes of {listed(values)} were concurrent.", "The writes were concurrent."))
            return turning(said, "siblings", len(held), major=True, why=True, times=2)
        if len(held) == 1 and len(had or []) > 1:
            said = say(
                (f"{node.id}'s siblings of {_short(key)} become {values[0]}", f"{node.id}'s siblings become one"),
                "The new version replaces all of them.",
            )
            return turning(said, "resolves siblings", values, major=True)
        if had and len(held) == 1 and _loses(had[0], held[0]):
            drops = say(f"{node.id} overwrites `{_short(_pair(had[0])[1])}`",
                        f"It keeps only {values[0]}, and no sibling.")
            self.retold[event.id] = turning(drops, "overwrites", major=True, why=True)
        return say(
            (f"{node.id} stores {values[-1]} for {_short(key)}", f"{node.id} stores {_short(key)}"),
            _its(_pair(held[-1])[0]),
        )

    def _hints(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        now, before = _table(node.fields.get("hints")), _table(old.get("hints"))
        kept = [home for home in now if now[home] and now[home] != before.get(home)]
        if kept:
            keys = [
                key
                for key in _table(now[kept[-1]])
                if _table(now[kept[-1]])[key] != _table(before.get(kept[-1])).get(key)
            ]
            if keys:
                said = say(
                    f"{node.id} keeps {_short(keys[-1])} for {kept[-1]}",
                    f"{kept[-1]} has not answered. It will get this hint when it can be reached.",
                )
                return turning(said, "keeps hint", major=True, why=True)
        gone = [home for home in before if before[home] and not now.get(home)]
        if gone:
            said = say(
                f"{node.id} deletes its hint for {gone[-1]}", f"{gone[-1]} has now stored the value itself."
            )
            return turning(said, "hands hint over", major=True, why=True)
        return None


def version_words(version: Any) -> str:
    """A version as in code: [2, 'n1'], or {'n1': 2, 'n2': 1} for a vector."""
    if isinstance(version, dict):
        version = {name: count for name, count in sorted(version.items()) if name != "@"}
    return f"`{shorten(repr(version), 36)}`"


def _covers(one: Any, other: Any) -> bool:
    counts = [(_table(one).get(name, 0), count) for name, count in _table(other).items() if name != "@"]
    return bool(counts) and all(isinstance(a, int) and isinstance(b, int) and a >= b for a, b in counts)


def _loses(old: Any, new: Any) -> bool:
    """Whether a sibling that replaces another neither covers its vector nor includes its items."""
    (old_version, old_value), (version, value) = _pair(old), _pair(new)
    includes = isinstance(old_value, list) and {*_names(old_value)} <= {*_names(value)}
    return not includes and not _covers(version, old_version)


def _is_newer(version: Any, other: Any) -> bool:
    """Whether a version is higher than another, or a vector has a write that the other lacks."""
    if isinstance(version, dict):
        return not _covers(other, version)
    try:
        return bool(version > other)
    except TypeError:
        return False


def _its(version: Any) -> str:
    if version in (None, [0, ""], {}):
        return "It has no version yet."
    return f"Its version is {version_words(version)}."


def _records(value: Any) -> dict[str, dict[str, Any]]:
    return {name: call for name, call in _table(value).items() if isinstance(call, dict)}


def _table(value: Any) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}


def _names(value: Any) -> list[str]:
    return [str(name) for name in value] if isinstance(value, (list, dict)) else []


def _pair(item: Any) -> tuple[Any, Any]:
    return (item[0], item[1]) if isinstance(item, list) and len(item) == 2 else (None, item)


def _have(items: Any, call: dict[str, Any], done: str) -> str:
    """ "Two of three have answered, and it needs two." """
    need, asked = call.get("need"), len(_names(call.get("asked")))
    verb = "has" if len(items) == 1 else "have"
    number = number_word(len(items)).capitalize() if items else "None"
    have = f"{number} of {number_word(max(asked, len(items)))} {verb} {done}"
    return f"{have}, and it needs {number_word(need)}." if isinstance(need, int) else f"{have}."


def _waits(need: Any) -> str:
    if not isinstance(need, int):
        return "The newest of their answers counts."
    return (
        "The first answer counts."
        if need == 1
        else f"It waits for {number_word(need)} answers and takes the newest."
    )


def _held(value: Any) -> str:
    """A value, or how many siblings there are."""
    siblings = isinstance(value, list) and all(
        isinstance(i, list) and len(i) == 2 and isinstance(i[0], dict) for i in value
    )
    if not siblings:
        return "nothing" if value is None else f"`{_short(value)}`"
    return (
        f"`{_short(value[0][1])}`"
        if len(value) == 1
        else f"{number_word(len(value))} siblings"
        if value
        else "nothing"
    )


def _short(value: Any) -> str:
    return shorten(plain_value(without_none(value)), 14)
