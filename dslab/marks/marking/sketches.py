"""Takes the pictures out of a written answer. Pages show them only in <img>, where an SVG runs and fetches nothing."""

from __future__ import annotations

import re
from base64 import b64decode, b64encode
from collections.abc import Callable
from functools import partial
from urllib.parse import unquote_to_bytes

from dslab.common.limits import ANSWER_SKETCH_BYTES, ANSWER_SKETCHES, MB
from dslab.marks.marking.answers import digest
from dslab.marks.results import DESIGN, Result, Sketch, by_hand

_PICTURE = re.compile(
    r"""```.*?``` | `[^`\n]*+`  # code stays as it is
    | !\[ (?>[^\[\]]|\[[^\[\]]*+\])*+ \]  # the caption, which may have brackets
      \(\s*+ (?: <([^<>]++)> | ((?>[^()"\s]++|\s(?!')|\([^()]*+\))++) ) \s*+ (?:"[^"\n]*+"|'[^'\n]*+')? \)
    | <img(?=\s) (?>(?>"[^"<]*+"|[^<>])*? \ssrc\s*+=\s*+)
      (?: "([^"<>]++)" | '([^'<>]++)' | ([^\s<>]++) ) (?>"[^"<]*+"|[^<>])*+ >
    | ^\[[^\[\]]++\]:\ *+<?((?:data:image/|attachment:)[^\s>]++)>?""",
    re.VERBOSE | re.DOTALL | re.MULTILINE | re.IGNORECASE,
)
_FORMATS = {"png": rb"\x89PNG", "jpeg": rb"\xff\xd8", "gif": b"GIF8", "webp": b"RIFF....WEBP", "svg+xml": b".*?<svg"}


class Sketches:
    """The pictures of one answer, which may have several cells."""

    def __init__(self) -> None:
        self.found: list[Sketch] = []
        self._room = ANSWER_SKETCH_BYTES

    def take(self, text: str, read: Callable[[str], bytes]) -> str:
        """Returns Markdown with a label in place of each picture. `read` gives a named one, or raises LookupError."""
        return _PICTURE.sub(partial(self._label, read), text)

    def _label(self, read: Callable[[str], bytes], match: re.Match[str]) -> str:
        address = next(filter(None, match.groups()), "").strip()
        if not address or address[:6].lower().startswith(("http:", "https:", "//")):
            return match[0]
        if len(self.found) == ANSWER_SKETCHES:
            return f"[Only {ANSWER_SKETCHES} sketches are shown]"
        try:
            self.found.append(self._checked(_decode(address) if address.startswith("data:") else read(address)))
        except (LookupError, ValueError):
            self.found.append({"uri": "", "problem": "it is missing or damaged, or the hand-in is too large"})
        return f"[Sketch {len(self.found)}]"

    def _checked(self, data: bytes) -> Sketch:
        if len(data) > self._room:
            return {"uri": "", "problem": f"the pictures in one answer are limited to {ANSWER_SKETCH_BYTES // MB} MB"}
        for name, start in _FORMATS.items():
            if re.match(start, data, re.DOTALL):
                self._room -= len(data)
                return {"uri": f"data:image/{name};base64,{b64encode(data).decode()}", "problem": ""}
        return {"uri": "", "problem": "it is not a PNG, JPEG, GIF, WebP or SVG picture"}


def _decode(uri: str) -> bytes:
    kind, _, content = uri.partition(",")
    data = unquote_to_bytes(content)
    return b64decode(data + b"==") if kind.endswith(";base64") else data


def add_sketches(result: Result, exercise: str, text: str, sketches: list[Sketch]) -> None:
    """Gives a result an answer's pictures, if it has any, and the text with their labels."""
    if not sketches:
        return
    result["answers"][exercise] = text
    result.setdefault("sketches", {})[exercise] = sketches
    fingerprint = digest([sketch["uri"] for sketch in sketches])
    for check in filter(by_hand, result["json"]["checks"]):
        if exercise in (DESIGN, check["exercise"]):
            check["sketches"] = fingerprint
