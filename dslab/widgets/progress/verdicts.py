"""The cards below a check: right, wrong, and without a verdict."""

from __future__ import annotations

import re
from collections.abc import Sequence
from html import escape

from dslab.check.exercises.attribute_advice import LISTING
from dslab.check.exercises.feedback import WIDTH, CheckFailed
from dslab.check.exercises.pointer import Pointer
from dslab.sim.feedback import ADVICE, QUESTION, Verbatim, feedback_lines, question_first

from .pieces import card, with_code, words

_SIGN = ('<svg class="dc-sign {}" viewBox="0 0 32 32" width="32" height="32" aria-hidden="true">'
         '<circle cx="16" cy="16" r="15"/><path pathLength="1" d="{}"/></svg>')
_TICK = _SIGN.format("dc-tick", "M9.5 16.5 14 21l8.5-10")
_CROSS = _SIGN.format("dc-cross", "M11 11l10 10M21 11 11 21")
_DASH = _SIGN.format("dc-dash", "M10 16h12")
_HIDE_FAILURE = "<style>.jp-OutputArea:has(.dc-mended) .dslab-card:has(.dc-cross) { display: none; }</style>"
_ROW = re.compile(r" +([A-Za-z][\w ]{0,23}): +(\S.*)")
_ACTIONS = re.compile(r"(The (shortest )?|Its )schedule ")
_PLACE = re.compile(r" +\S+, lines? \d")      # a function of a hint or of a stack
_ORDINALS = ("a second", "a third")


def right_card(head: str, tried: str, rest: str = "", judged: str = "") -> str:
    """A tick and two lines of text; `rest` is HTML that stands below them, and `judged` the answer's code."""
    below = f'<div class="dc-line dc-foot">{rest}</div>' if rest else ""
    return _result(f'<div class="dc-line">{_TICK}{words(head, tried)}</div>{below}{_judged(judged)}')


def step_card(head: str, tried: str, judged: str = "") -> str:
    """One line for a check that has passed, where the exercise has more."""
    return _result(f'<div class="dc-line dc-slim">{_TICK}<div class="dc-words"><strong>{escape(head)}</strong> '
                   f'<span class="dc-quiet">{with_code(tried)}</span></div></div>{_judged(judged)}')


def open_card(head: str, advice: str, hints: Sequence[str] = (), stops: bool = False, offer: str = "") -> str:
    """For a check that has judged nothing; `stops` says that an exception follows, and `offer` follows the hints."""
    return _result(f'<div class="dc-line{" dc-stops" * stops}">{_DASH}{words(head, advice)}</div>'
                   + _hints(hints, ("a", "another"), offer))


def stopped_card(head: str, advice: str) -> str:
    """For a cell that is no check, and could not run. An exception follows."""
    return card("Advice", f'<div class="dc-line dc-stops">{_DASH}{words(head, advice)}</div>')


def failure_card(failed: CheckFailed, hints: Sequence[str] = (), judged: str = "", offer: str = "") -> str:
    """Returns the card of a failed check: the finding, the student's lines, the facts, and then all that is folded.

    Args:
        offer: HTML that appears once the student has opened the last hint.
    """
    hints = [failed.question, *hints] if failed.question else hints
    if not failed.has_opening:
        return wrong_card(failed.report(), hints, judged, lead=f"{failed.name}: ", offer=offer)
    report = "".join(map(_facts, _blocks(failed.report().removeprefix(f"{failed.name}: "))))
    return _result(_wrong_head(failed.observed) + (_quotations(failed.pointer) if failed.pointer else "")
                   + _facts([line for line in feedback_lines(*failed.facts()) if line])
                   + _hints(hints, ("a", "another"), offer) + _fold("Show the full report", report) + _judged(judged))


def _wrong_head(story: str) -> str:
    story = re.sub(r"^(the|your|line|puzzle|it|an?) ", lambda word: word[0].capitalize(), story)
    # The names that an object has get a line of their own, so that the suggestion before them stands out.
    return (f'<div class="dc-line dc-stops">{_CROSS}<div class="dc-words"><b>Not right yet.</b>'
            f'<div>{with_code(LISTING.sub("", story))}</div></div></div>{_facts(LISTING.findall(story))}')


def _quotations(pointer: Pointer) -> str:
    items = []
    for line, is_marked in pointer.in_order():
        place = f' <span class="dc-quiet">(in {escape(line.file)})</span>' if line.file else ""
        values = escape(", ".join(line.values))
        opening, label = ('<li class="dc-suspect">', "Marked line") if is_marked else ("<li>", "Line")
        items.append(f'{opening}<span class="dc-quiet"><span class="dc-spoken">{label} </span>{line.number} </span>'
                     f'<div><code>{escape(line.code)}</code>{place} <samp>{values}</samp></div></li>')
    return (f'<ul class="dc-quoted" aria-label="Your code">{"".join(items)}</ul>'
            f'<div class="dc-facts dc-reason"><div>{with_code(pointer.reason)}</div></div>')


def wrong_card(text: str, hints: Sequence[str] = (), judged: str = "", lead: str = "", offer: str = "") -> str:
    """The text of a failure, as `check/exercises/feedback.py` lays it out; a `lead` before its story is left out."""
    first, *blocks = _blocks(question_first(text))
    facts, asked, folded = [_facts(first[1:])], False, ""
    for block in blocks:
        if block[0].startswith(QUESTION):
            asked, question = True, " ".join(block).removeprefix(QUESTION)
            facts.append(f'<div class="dc-part dc-question">{with_code(question)}</div>')
        elif _ACTIONS.match(block[0]):
            folded += _fold("Show the actions of this run", _facts(block))
        else:
            facts.append(_facts(block))
    return _result(_wrong_head(first[0].removeprefix(lead)) + "".join(facts)
                   + _hints(hints, _ORDINALS if asked else ("a", "another"), offer) + folded + _judged(judged))


def advice_card(text: str, name: str, head: str = ADVICE) -> str:
    """For a failure that costs no points. It stands below the card of the right answer."""
    (story, *rows), *blocks = _blocks(text)
    story = story.removeprefix(f"{name}: ")
    facts = "".join(map(_facts, [rows, *blocks]))
    return card("Advice", f'<div class="dc-line">{_DASH}{words(head, story)}</div>{facts}')


def duplicate_card(note: str) -> str:
    """Says which of several cells counts. It stands above the verdict."""
    return card("Advice", f'<div class="dc-line">{_DASH}{words("More than one cell contains an answer.", note)}</div>')


def retry_card(head: str, advice: str, text: str, passed: bool = False) -> str:
    """For one scenario that was tried again. If it has passed, it hides the card of the old failure."""
    facts = "".join(_fold("Show the actions of this run", _facts(block)) if _ACTIONS.match(block[0]) else _facts(block)
                    for block in _blocks(text))
    opening = f'{_HIDE_FAILURE}<div class="dc-line dc-mended">{_TICK}' if passed else f'<div class="dc-line">{_DASH}'
    return card("Result of trying again", f"{opening}{words(head, advice)}</div>{facts}")


def _blocks(text: str) -> list[list[str]]:
    """Returns the lines of each paragraph. A list of actions is a paragraph of its own."""
    text = re.sub(rf"\n(?={_ACTIONS.pattern})", "\n\n", text.strip() or "-")
    return [_unfolded(block) for block in re.split(r"\n\s*\n", text)]


def _unfolded(block: str) -> list[str]:
    """The lines as they were before `folded` cut them: what hangs over is indented, and did not fit."""
    lines, before = [""], ""
    for line in block.split("\n"):
        hangs = _indent(line) == _indent(lines[-1]) + 2 and len(f"{before} {line.split()[0]}") > WIDTH
        is_row = _ROW.fullmatch(line) and not _continues(lines[-1], line)
        if lines[-1] and hangs and not (is_row or _PLACE.match(line)):
            lines[-1] += " " + line.strip()
        else:
            lines.append(line)
        before = line
    return lines[1:]


def _continues(start: str, line: str) -> bool:
    """Whether a line that looks like a row, such as "KeyError: 3", is really the rest of a sentence."""
    is_open = line.lstrip()[0].islower() or " stops with" in start or start.endswith(" raises") or start.count("`") % 2
    return bool(is_open) and not start.endswith((".", "?", "!", ":"))


def _indent(line: str) -> int:
    return len(line) - len(line.lstrip())


def _facts(lines: list[str]) -> str:
    """Rows with a label in two columns. Values of a call, tables and numbered actions keep their blanks."""
    is_call = any(line.lstrip().startswith("The call:") for line in lines)
    cells = []
    for line in lines:
        if row := _ROW.fullmatch(line):
            value = f'<samp>{escape(row[2])}</samp>' if is_call or isinstance(line, Verbatim) else with_code(row[2])
            cells.append(f'<span class="dc-quiet">{escape(row[1])}: </span><span>{value}</span>')
        elif isinstance(line, Verbatim) or re.search(r"\S  +\S|^ +\d+\. |^  \[|^ {6}|^ +[\w.<>]+, line \d", line):
            cells.append(f"<div><samp>{escape(line)}</samp></div>")
        else:
            cells.append(f"<div>{with_code(line.strip())}</div>")
    return f'<div class="dc-facts">{"".join(cells)}</div>' if cells else ""


def _hints(hints: Sequence[str], articles: Sequence[str], offer: str) -> str:
    """Each hint's fold lies inside the one before it, and the `offer` inside the last."""
    if not hints:
        return offer
    later = _hints(hints[1:], articles[1:] or ("another",), offer)
    return _fold(f"Show {articles[0]} hint", f"<p>{with_code(hints[0])}</p>{later}")


def _judged(code: str) -> str:
    """The course's extension of JupyterLab hides this, because it sees to it that the code on the screen is judged."""
    head = "This is the code that was checked. If your answer differs, run its cell and check again."
    return _fold(head, f"<pre>{escape(code)}</pre>", ' class="dc-part dc-judged" open') if code else ""


def _fold(summary: str, content: str, attributes: str = ' class="dc-part"') -> str:
    return f"<details{attributes}><summary>{summary}</summary>{content}</details>"


def _result(content: str) -> str:
    return card("Result of the check", content)
