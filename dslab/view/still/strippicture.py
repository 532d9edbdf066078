"""A run of threads without a browser: its code, and its strip broken into lines that fit the page."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from dslab.sim.wording import listed
from dslab.view.description import describe
from dslab.view.strip import INSET
from dslab.view.svg import DANGER, INK, INK2, LINE, MARK, PAPER, WASH2, n, path, rect, text
from dslab.view.words import plain_text, shorten

MARGIN, LEFT, LANE, ROW, CHAR = 18, 130, 66, 24, 6.7
MOST_LINES, MOST_TOLD = 3, 12


def strip_picture(strip: dict[str, Any], width: int, title: str | None, also: Sequence[int]) -> tuple[str, float]:
    """The shapes and their height; the sentence is that of the first event in `also`, or of the end."""
    moments, key = strip["moments"], _key_step(strip, also)
    headline, reason = moments[key]["says"] if key or strip["over"] else (moments[0]["says"][0], "")
    shapes = [text(MARGIN, 30, headline, 15, INK, 650), text(MARGIN, 49, reason, 12, INK2),
              text(width - MARGIN, 30, shorten(title or "", 60), 12, INK2, anchor="end")]
    code, y = _code(strip, 76)
    pitch = max([72, *(len(words) * CHAR + 22 for moment in moments for words in moment["box"])])
    fit, steps = int((width - LEFT - MARGIN) // pitch) - 1, len(moments) - 1
    skipped = max(0, (key - 1) // fit + 1 - MOST_LINES)
    for first in range(0, max(steps, 1), fit)[skipped:skipped + MOST_LINES]:
        shown = range(first + 1, min(first + fit, steps) + 1)
        if shown:
            shapes += _lanes(strip, shown, pitch, y)
            y += 22 + LANE * len(strip["threads"])
        shapes += _memory(strip, shown or range(1), pitch, y)
        shapes.append(describe(_describe_step(strip, step) for step in shown or range(1)))
        y += ROW * len(strip["rows"]) + 16
    return "".join([*code, *shapes]), y


def strip_paragraph(strip: dict[str, Any], also: Sequence[int], note: str) -> str:
    """The same in words."""
    moments, key = strip["moments"], _key_step(strip, also)
    sentences = [f"Threads: {listed([thread['name'] for thread in strip['threads']])}."]
    sentences += [f"Step {step}: {moments[step]['action']}." for step in range(1, key + 1)[-MOST_TOLD:]]
    if moments[key]["says"][0] != moments[key]["action"]:
        sentences.append(f"{moments[key]['says'][0]}.")
    return plain_text(" ".join([*sentences, note]).strip())


def _describe_cell(name: str, value: str) -> str:
    return f"{name} is held by {value}" if name.startswith("lock ") and value != "free" else f"{name} is {value}"


def _describe_step(strip: dict[str, Any], step: int) -> str:
    now = strip["moments"][step]
    cells = zip(strip["rows"], now["memory"], strict=True)
    memory = ", ".join(_describe_cell(row["name"], value) for row, value in cells)
    action = plain_text(f"Step {step}: {now['action']}.") if step else "No step has been taken."
    return f"{action} Now {memory}." if memory else action


def _key_step(strip: dict[str, Any], also: Sequence[int]) -> int:
    return next((step for step, now in enumerate(strip["moments"]) if now["event"] in also), len(strip["moments"]) - 1)


def _mono(words: str, most: int) -> str:
    return "`" + shorten(words, most).replace("`", "'") + "`"


def _code(strip: dict[str, Any], y: float) -> tuple[list[str], float]:
    """Each program once, beside the threads that run it."""
    programs: dict[tuple[str, ...], list[str]] = {}
    for thread in strip["threads"]:
        programs.setdefault(tuple(thread["code"]), []).append(thread["name"])
    shapes = []
    for lines, names in programs.items():
        shapes.append(text(MARGIN, y, shorten(" ".join(names), 16), 12, INK, 650))
        shapes += [text(LEFT + CHAR * (len(line) - len(line.lstrip())), y + 15 * i, _mono(line.strip(), 100))
                   for i, line in enumerate(lines)]
        code = (f"Indent {len(line) - len(line.lstrip())}: {line}" for line in lines)
        shapes.append(describe([f"The code run by {listed(names)}:", *code]))
        y += 15 * len(lines) + 8
    return shapes, y


def _lanes(strip: dict[str, Any], shown: range, pitch: float, top: float) -> Iterator[str]:
    low, high = shown[0] - 1, shown[-1] + (shown.stop == len(strip["moments"]))

    def x(position: float) -> float:
        return LEFT + (min(max(position, low), high) - low) * pitch

    lanes = {thread["name"]: top + 38 + LANE * i for i, thread in enumerate(strip["threads"])}
    for name, y in lanes.items():
        yield text(MARGIN, y + 4, shorten(name, 14), 12, INK, 650) + path(f"M{LEFT} {n(y)}H{n(x(shown[-1]))}", MARK)
    for bar in strip["bars"]:
        left, right, y = x(bar["start"]), x(bar["end"]), lanes[bar["thread"]]
        if left < right and bar["kind"] == "wait":
            yield path(f"M{n(left)} {n(y)}H{n(right)}", INK, 3, "2 4") + text(left, y - 7, bar["text"], 10, INK2)
        elif left < right:
            yield rect(left, y + 21, right - left, 8, PAPER) + text(left, y + 41, bar["text"], 10, INK2)
            hatch = {at - at % 5 for start, end in bar["overlaps"] for at in range(int(x(start)) + 5, int(x(end)) - 4)}
            if hatch:
                yield path("".join(f"M{at} {n(y + 29)}l5 -8" for at in sorted(hatch)))
    for step in shown:
        now, middle = strip["moments"][step], x(step - 0.5)
        y = lanes[now["thread"]]
        yield text(middle, top + 12, str(step), 11, INK2, anchor="middle")
        yield rect(x(step - 1 + INSET), y - 16, pitch * (1 - 2 * INSET), 32, PAPER, rx=4)
        yield text(middle, y - 3, now["box"][0], anchor="middle")
        yield text(middle, y + 11, _mono(now["box"][1], 12), weight=650, anchor="middle")


def _memory(strip: dict[str, Any], shown: range, pitch: float, top: float) -> Iterator[str]:
    moments = strip["moments"]
    for i, row in enumerate(strip["rows"]):
        y = top + ROW * i
        yield text(MARGIN, y + 14, _mono(row["name"], 16), weight=650)
        for column, step in enumerate(shown):
            value = moments[step]["memory"][i]
            look = (WASH2, INK) if step and value != moments[step - 1]["memory"][i] else (PAPER, LINE)
            yield rect(LEFT + (column + INSET) * pitch, y, pitch * (1 - 2 * INSET), 20, *look)
            yield text(LEFT + (column + 0.5) * pitch, y + 14, _mono(value, 8), anchor="middle")
        if row["should"] and shown.stop == len(moments):
            yield text(LEFT + len(shown) * pitch, y + 14, f"should be {shorten(row['should'], 8)}", 11, DANGER)
