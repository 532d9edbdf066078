"""Who made a hand-in and when, as far as the platform's name for it and the files beside it tell."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from itertools import takewhile
from typing import Any

from dslab.marks.platforms.canvas_names import parses
from dslab.marks.platforms.times import time_of

_LONGEST = 600  # characters of a name that are looked at
# How each platform begins the name of a student's folder or file. Of two that fit as many names, the first is taken.
_NAMES = {
    "moodle": r"(?P<name>[^/]*?)(?:_(?P<number>\d+))?_assignsubmission_",  # the default group has no number
    "blackboard": r"[^/_]*_(?P<name>[^/]+?)_[^\W\d_]+_(?P<time>\d{4}(?:-\d\d){5})",  # "attempt", in any language
    "brightspace": r"(?P<number>\d+-\d+) - (?P<name>[^/]+?) - (?P<time>[^/]*?\d{4}[^/]*?)(?= - |/|$)",
}
_PATTERNS = {platform: re.compile(f"(?:^|/)(?P<prefix>{pattern})") for platform, pattern in _NAMES.items()}
_PLATFORMS = (*_NAMES, "canvas")
_ATTEMPT = re.compile(r" \(attempt [a-z]+\)$")


@dataclass(frozen=True)
class Origin:
    """Where a hand-in comes from.

    Attributes:
        platform: "" for a folder that was made by hand.
        student: the same for all files and attempts of one student or group.
        names: what the student may be called in a gradebook, the likeliest first.
        number: the platform's own, for the student or the group.
        prefix: the part of the name that the platform wrote.
        late: the platform has marked it as late.
    """

    platform: str
    student: str
    names: tuple[str, ...] = ()
    number: str = ""
    prefix: str = ""
    time: datetime | None = None
    late: bool = False

    @property
    def canvas_file_number(self) -> int:
        """678 for a name that begins with "annaek_12345_678_". Canvas numbers the files as they arrive."""
        return int(self.prefix.split("_")[-2])


def later_name(name: str, code: str) -> str:
    """Return the name of an attempt that came under the same name as another one."""
    return f"{name} (attempt {code})"


def platforms_name(name: str) -> str:
    """Return a hand-in's name as it is in the download or the folder."""
    return _ATTEMPT.sub("", name)


def origins(hand_ins: Sequence[Mapping[str, Any]]) -> dict[str, Origin]:
    """The origin of each hand-in of results.json, by its name.

    A class comes from one platform, so a student can't pass for somebody else by the name of a file.
    """
    users = {one["name"]: one.get("canvas_user") for one in hand_ins if "submitters" not in one}
    matches = {platform: {name: found for name in users if (found := _parse(platform, name, users[name]))}
               for platform in _PLATFORMS}
    platform = max(matches, key=lambda one: len(matches[one]))
    named = matches[platform]
    if 2 * len(named) <= sum({"on_paper", "typed"}.isdisjoint(one) for one in hand_ins):  # folders made by hand
        named = {name: found for name, found in named.items() if found.start() == 0}
    parts = {name: found.groupdict("") for name, found in named.items()}
    for name in parts:
        if platform == "canvas" and users[name] == "":  # several students fit, so the lecturer must decide
            parts[name]["number"] = ""
    called = _called(platform, [one["name"] for one in parts.values()])
    return {one["name"]: _named(platform, parts[one["name"]], called) if one["name"] in parts else _described(one)
            for one in hand_ins}


def _parse(platform: str, name: str, canvas_user: str | None = None) -> re.Match[str] | None:
    if platform != "canvas":
        return _PATTERNS[platform].search(name[:_LONGEST])
    return max(parses(name[:_LONGEST]), key=lambda match: match["number"] == canvas_user, default=None)


def split_upload(name: str) -> tuple[tuple[str, ...], str]:
    """Splits a platform's name for a file into what all files of that upload share, and the student's name for it."""
    for platform in _PLATFORMS:
        if found := _parse(platform, name):
            shared = [found.groupdict("").get(part, "") for part in ("name", "number", "time")]
            separator = {"moodle": "file_", "blackboard": "_", "brightspace": " - "}.get(platform, "")
            return (platform, *shared), name[found.end():].removeprefix(separator)
    return (), name


def _called(platform: str, written: Sequence[str]) -> dict[str, tuple[str, ...]]:
    """What each student may be called, where the platform has put something before the name."""
    def endings(text: str, sign: str) -> tuple[str, ...]:
        pieces = text.split(sign)
        return tuple(sign.join(pieces[first:]) for first in range(len(pieces)))

    if platform == "blackboard":  # the rest of the title, which all share; both it and a login may have underscores
        prefix = takewhile(lambda letters: len(set(letters)) == 1, zip(*written))
        shared = sum(letters[0] == "_" for letters in prefix)
        return {name: endings(name, "_")[: shared + 1] for name in written}
    if platform == "moodle" and all("-" in name for name in written):  # groups before version 4.1: "Team 1-Anna Ek"
        return {name: endings(name, "-") for name in written}
    return {name: (name,) for name in written}


def _named(platform: str, parts: Mapping[str, str], called: Mapping[str, tuple[str, ...]]) -> Origin:
    name, number, time = parts["name"], parts.get("number", ""), parts.get("time", "")
    if platform == "blackboard":
        time = "{}-{}-{} {}:{}:{}".format(*time.split("-"))
    elif platform == "brightspace":  # "Dec 5, 2025 1000 AM"
        time = re.sub(r"(?<=\s)(\d{1,2})[h_]?(\d\d)(?=(\s*[AP]M)?$)", r"\1:\2", time)
    late = bool(parts.get("late"))
    return Origin(platform, number or name, called[name], number, parts["prefix"], time_of(time), late)


def _described(hand_in: Mapping[str, Any]) -> Origin:
    """The origin of a hand-in whose name no platform has made."""
    name, time = hand_in["name"], time_of(hand_in.get("handed_in", ""))
    if "submitters" in hand_in:
        return Origin("gradescope", repr(sorted(hand_in["submitters"])), time=time)
    if "nbgrader_folder" in hand_in:
        login = hand_in["nbgrader_folder"].partition("/")[0]
        return Origin("nbgrader", login, (login,), prefix=hand_in["nbgrader_folder"], time=time)
    return Origin("", platforms_name(name))
