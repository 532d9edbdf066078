"""The words for replicas with versions: whom a read or a write asks, when enough have answered, what is repaired."""

from __future__ import annotations

from itertools import permutations
from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Said, counted, number_word, plain_value, say, shorten, without_none
from .teller import Teller


class Quorums(Teller):
    """Tells changes of `versions` {key: [version, value]}, `siblings` {key: [[version, value], ...]}, `hints` {home:
    {key: ...}}, and of `reads` and `writes` {name: {"key", "version", "value", "asked", "answers", "acks", "need",
    "state", "repairs"}}; a version is [counter, writer] or a vector {node: counter}.
    """

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        for name in ("reads", "writes"):
            if name in changed and (told := self._request(event, node, old, name)):
                return told
        for name, tell in (("siblings", self._siblings), ("versions", self._stores), ("hints", self._hints)):
            if name in changed and (told := tell(event, node, old)):
                return told
        return None

    # ---- reads and writes, at whoever asks for a client

    def _request(self, event: Event, node: NodeScene, old: dict[str, Any], name: str) -> Said | None:
        now, before = _records(node.fields.get(name)), _records(old.get(name))
        new = [which for which in now if now[which] != before.get(which)]
        if not new:
            return None
        call, was = now[new[-1]], before.get(new[-1], {})
        tell = self._read if name == "reads" else self._write
        if told := tell(event, node.id, call, was):
            return told
        added = [other for other in _names(call.get("asked")) if other not in _names(was.get("asked"))]
        if was and added:
            return say(f"{node.id} asks {listed(added)}, too", "Too few replicas have answered in time.")
        if event.kind == "timer":
            why = self.facts.unanswered(node.id, _names(call.get("asked")))
            return say(f"{node.id} asks again for {_short(call.get('key'))}",
                       f"Some replicas have not answered yet{f', and {why}' if why else ''}.")
        return None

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
            return say(f"{me} gives up reading {key}", _have(answers, call, "answered"))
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
            return say(f"{me} gives up writing {what}", f"{_have(acks, call, 'stored it')} The write is not undone.")
        if call.get("version") is not None and was.get("version") is None:
            waits = f" and waits for {number_word(need)}" if isinstance(need, int) else ""
            return say(
                (f"{me} gives {what} version {version_words(call['version'])}", f"{me} gives {what} a version"),
                f"It sends the write to {counted(len(asked), 'replica')}{waits}.",
            )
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
            return say(f"{sender}'s read repairs {node.id}: {what}", reason)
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
                return say(keeps, "The vector of one covers that of another.")
            return say(keeps, (f"The writes of {listed(values)} were concurrent.", "The writes were concurrent."))
        if len(held) == 1 and len(had or []) > 1:
            return say(
                (f"{node.id}'s siblings of {_short(key)} become {values[0]}", f"{node.id}'s siblings become one"),
                "The new version replaces all of them.",
            )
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
                return say(
                    f"{node.id} keeps {_short(keys[-1])} for {kept[-1]}",
                    f"{kept[-1]} has not answered. It will get this hint when it can be reached.",
                )
        gone = [home for home in before if before[home] and not now.get(home)]
        if gone:
            return say(
                f"{node.id} deletes its hint for {gone[-1]}", f"{gone[-1]} has now stored the value itself."
            )
        return None


def version_words(version: Any) -> str:
    """A version as in code: [2, 'n1'], or {'n1': 2, 'n2': 1} for a vector."""
    if isinstance(version, dict):
        version = {name: count for name, count in sorted(version.items()) if name != "@"}
    return f"`{shorten(repr(version), 36)}`"


def _covers(one: Any, other: Any) -> bool:
    counts = [(_table(one).get(name, 0), count) for name, count in _table(other).items() if name != "@"]
    return bool(counts) and all(isinstance(a, int) and isinstance(b, int) and a >= b for a, b in counts)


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
