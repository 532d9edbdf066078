"""The exercise: read the text from the table of a replicated growable array.

An answer is called with a list of rows (tag, follows, letter, hidden), in the order in which the letters have arrived.
A tag is (number, replica), and the start is None.
"""

from __future__ import annotations

from collections.abc import Callable
from random import Random
from typing import Any

from dslab.sim import System
from dslab.sim.specification import Specification

from . import shared_text

RIGHT = "Laptops that have the same letters show the same text, regardless of the order in which the letters arrived."
Row = tuple[Any, Any, str, bool]
_TAGS = shared_text.Tags()


def _tag(key: str) -> tuple[int, str] | None:
    number, _, replica = key.partition(".")
    return (int(number), replica) if key else None


def rows(state: dict[str, Any]) -> list[Row]:
    """The state of an editor as the table that an answer gets."""
    return [(_tag(key), _tag(follows), letter, hidden) for key, (follows, letter, hidden) in state.items()]


def _merged(text: str, *typed: tuple[str, list[tuple[int, str]]]) -> dict[str, Any]:
    """The state after concurrent edits (position, letter) of several replicas have arrived; no letter is a delete."""
    first = merged = _TAGS.holding(text)
    for replica, edits in typed:
        own = first
        for number, (position, letter) in enumerate(edits, len(text) + 1):
            do, argument = ("insert", [position, letter]) if letter else ("delete", position)
            if (effect := _TAGS.prepare(own, do, argument, [number, replica])) is not None:
                own, merged = _TAGS.apply(own, effect), _TAGS.apply(merged, effect)
    return dict(merged)


def _situation(story: str, state: dict[str, Any], *questions: tuple[Any, str]) -> tuple[Any, ...]:
    return story, (rows(state),), _TAGS.value(state), questions


_TIE = "Both letters follow the same letter, and their tags have the same number. Which tag is higher?"
_WHOLE = "Suppose that two letters follow the same letter. What must appear in the text before the second of them?"

SITUATIONS = (
    _situation('Ana has typed "at".', _merged("at"),
               ("ta", "Does a letter appear before or after the one it follows?")),
    _situation('Ana has inserted an h after the c of "cat".', _merged("cat", ("n1", [(1, "h")])),
               ("cath", "The a and the h both follow the c. Which of them comes first?"),
               ("caht", _WHOLE), ("ch", "How many letters follow the c?"), ("cat", "How many letters follow the c?")),
    _situation('Ben has deleted the a of "cat", while Ana has inserted an r after it.',
               _merged("cat", ("n2", [(1, "")]), ("n1", [(2, "r")])),
               ("c", "The a is hidden. What becomes of the letters that follow it?"),
               ("cart", "Should a reader see a hidden letter?")),
    _situation("Ana has inserted an h before \"at\", and Ben a c. Ana's edit arrived first.",
               _merged("at", ("n1", [(0, "h")]), ("n2", [(0, "c")])), ("hcat", _TIE)),
    _situation("Ana has inserted an h before \"at\", and Ben a c. Ben's edit arrived first.",
               _merged("at", ("n2", [(0, "c")]), ("n1", [(0, "h")])), ("hcat", _TIE)),
    _situation('After the a, Ana has typed "ll", while Ben has typed "nd".',
               _merged("a", ("n1", [(1, "l"), (2, "l")]), ("n2", [(1, "n"), (2, "d")])),
               ("anldl", _WHOLE), ("anlld", _WHOLE)),
    _situation('Ana has inserted an r after the b of "beakfasts".', _merged("beakfasts", ("n1", [(1, "r")])),
               ("beakfastsr", "Which is higher, a tag with the number 10 or one with the number 2?")),
    _situation('Ben has inserted an h before "at". Ana has added an s at the end, and then a c at the start.',
               _merged("at", ("n2", [(0, "h")]), ("n1", [(2, "s"), (0, "c")])),
               ("hcats", "Which part of a tag counts first, the number or the name?")),
    _situation("Nobody has typed anything yet.", {}),
    _situation('Ana has typed " Zoë 0 ", with a space at each end.', _merged(" Zoë 0 "),
               *((wrong, "Ana typed these spaces. Where does your function lose them?")
                 for wrong in ("Zoë 0", "Zoë0"))),
)


def _draw_table(random: Random) -> tuple[list[Row]]:
    """Lets up to three laptops type, each of which sometimes catches up with the others."""
    seen: dict[str, list[tuple[int, str]]] = {"n1": [], "n2": [], "n3": []}
    table: list[Row] = []
    for _ in range(random.randint(1, 14)):
        laptop = random.choice(list(seen))
        if random.random() < 0.6:
            seen[laptop] = [tag for tag, *_ in table]
        highest = max((number for number, _ in seen[laptop]), default=0)
        tag = highest + 1, laptop
        follows = random.choice([None, *seen[laptop], *seen[laptop][-2:]])
        is_hidden = random.random() < 0.25
        table.append((tag, follows, random.choice("abcdefgh"), is_hidden))
        seen[laptop].append(tag)
    return (table,)


def _key(tag: tuple[int, str] | None) -> str:
    return f"{tag[0]}.{tag[1]}" if tag else ""


def _text(table: list[Row]) -> str:
    return _TAGS.value({_key(tag): [_key(follows), letter, hidden] for tag, follows, letter, hidden in table})


def _harm(table: list[Row], found: str) -> str:
    return "This laptop shows a different text than a laptop that has the same letters and follows the rule."


SPECIFICATION = Specification(_draw_table, _text, draws=80, harm=_harm)


def editors(answer: Callable[[list[Row]], Any], text: str = "cat") -> System:
    """Returns a system of two replicas of a shared text, which call your function to turn their state into a string.

    Args:
        answer: called with a list of one row per letter, and must return the visible text. A row holds the letter's
            tag, the tag of the letter that it follows, the letter itself, and whether the letter is hidden (deleted).
        text: the initial text of both replicas.
    """

    class Read(shared_text.Tags):
        """A text that the answer reads."""

        def value(self, state: dict[str, Any]) -> str:
            return str(answer(rows(state)))

    class Editor(shared_text.ByTag):
        """An editor of this text."""

        payload = Read()

        def take(self, state: Any) -> None:
            if self.log:
                super().take(state)
            else:                                        # no edit yet, so that a lab can start with an open exercise
                self.state, self.value = state, text

    system = shared_text.editors(Editor, text, gossip=(200, 200))
    system.imports = "from dslab.protocols.crdt import text_steps"
    return system.replace(code=f"text_steps.editors({answer.__name__}, {text!r})")
