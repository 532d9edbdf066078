"""Gives a student an echo server in one of five languages, as the text of a cell."""

from __future__ import annotations

from pathlib import Path

from dslab.sim import DslabError

LANGUAGES = {"python": "py", "go": "go", "javascript": "js", "java": "java", "rust": "rs"}
EXERCISES = {"ids": "unique-ids", "gossip": "broadcast-anyway", "Store": "whole-quorum"}    # by their program


def starter_cell(language: str, name: str = "echo") -> str:
    """The text that `starter` prints."""
    suffix = LANGUAGES.get(str(language).lower(), str(language).lower())
    if suffix not in LANGUAGES.values():
        raise DslabError(f"there is no starter for {language!r}; choose from {', '.join(LANGUAGES)}")
    comment = "#" if suffix == "py" else "//"
    mark = f"{comment} ---- exercise: {EXERCISES.get(name)} (write your answer in this cell) ----\n"
    text = (Path(__file__).parent / "starters" / f"{suffix}.txt").read_text("utf-8")
    return f"%%program {name}.{suffix}\n{mark if name in EXERCISES else ''}{text}"


def starter(language: str, name: str = "echo") -> None:
    """Prints a cell to copy: a server that answers `init`, `topology` and `echo`, and has a timer.

    Args:
        language: "python", "go", "javascript", "java" or "rust".
        name: the name of the new program, such as "gossip".
    """
    print(starter_cell(language, name), end="")
