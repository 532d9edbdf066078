"""Reads an answer as it was meant: "20 ms" as 20, "15-18" as four numbers, and "adbc" as four letters.

The same text can mean different things in different blanks, so each is read beside a sample of what its blank expects,
and beside the blank's prompt, which names the unit. Whatever is not understood is returned as it is.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Collection, Mapping
from contextlib import suppress
from typing import Any

from dslab.problems.limits import MOST_PARTS

_WORDS = {"true": True, "yes": True, "false": False, "no": False, "none": None}
_NOTHING = r"nothing|none|nobody|no one|neither|empty"
_COUNTS = ["zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"]
_NUMBER = r"[-+]?(?:\d{1,3}(?:,\d{3})+|\d*\.?\d+)"
_LABELS = r"step|day|term|index|offset|token|partition|version"  # words that stand before a number
_SEPARATORS = r",? (?:and then|and|then|&) |->|→|;"
# A prompt's unit is the first of these that it mentions, because "per second" also contains "second".
_UNITS = {
    "per second": r"per second|/ ?s(?:ec|econd)?\b",
    "in per cent": r"per ?cent|%",
    "in ms": r"\b(?:ms|milliseconds?)\b",
    "in seconds": r"\bseconds\b|(?<=nearest )second|^(?:s|secs?|second)$",
    "in euros": r"\beur(?:os?)?\b|€",
}


def plain(value: Any) -> Any:
    """Remove differences of spelling: 0.5 and "1/2" become equal, as do "Yes." and True, or a list and a tuple."""
    if hasattr(value, "tolist"):  # NumPy's numbers and arrays
        value = value.tolist()
    if isinstance(value, Mapping):
        return frozenset((plain(key), plain(item)) for key, item in value.items())
    if isinstance(value, set | frozenset):
        return frozenset(map(plain, value))
    if isinstance(value, list | tuple | range):
        return tuple(map(plain, value))
    if isinstance(value, bool) or value is None:
        return value
    text = re.sub(r"[\s`]", "", str(value)).casefold().replace("−", "-").removesuffix(".")
    text = re.sub(r"(?<=[a-z]{3})_(?=[a-z]{3})", "", text)  # It is a space in NOT_FOUND, but a gap in "x_yx".
    with suppress(ValueError, ZeroDivisionError):
        numerator, _, denominator = text.partition("/")
        return float(numerator) / float(denominator or 1)
    return _WORDS.get(text, text)


def is_list(value: Any) -> bool:
    """Whether a value is a list, a set or the like, but neither text nor a dictionary."""
    return isinstance(value, Collection) and not isinstance(value, str | bytes | Mapping)


def is_number(value: Any) -> bool:
    """Whether a value is a number, perhaps in quotes. True is none."""
    return isinstance(plain(value), float)


def unit_in(text: str) -> str:
    """Return the unit that a text names, such as "in ms", or "" if it names none."""
    return next((unit for unit, pattern in _UNITS.items() if re.search(pattern, text)), "")


def items_in(answer: Any) -> Any:
    """Read "n1, n2" as two items, and a single value as one."""
    if isinstance(answer, str):
        text = answer.strip("[](){}. ")
        return [item.strip("'\" ") for item in (text.split(",") if "," in text else text.split()) if item]
    if answer is None:
        return []
    return answer if isinstance(answer, Collection) else [answer]


def spoken_items_in(answer: Any) -> Any:
    """Read "n1 and n2" as two items, "only n1" as one, and "nothing" as none."""
    if not isinstance(answer, str):
        return items_in(answer)
    text = re.sub(r"(?i)^(?:only|just|both) | only$", "", answer.strip("[](){}. "))
    return [] if re.fullmatch(_NOTHING, text, re.IGNORECASE) else items_in(re.sub(f"(?i){_SEPARATORS}", ",", text))


def gist(option: Any) -> Any:
    """Reduce an option of a choice to what it means, so that "keep commit" equals "keep the commit"."""
    text = re.sub(r"\b(?:the|only|just|option)\b|[()]", "", str(option).casefold()).strip(". ")
    text = re.sub(r"^an? (?=\w{4})", "", text).replace("isation", "ization")
    return None if re.fullmatch(rf"{_NOTHING}|null(?: request)?|no.?op", text) else plain(text)


def read_like(answer: Any, sample: Any, prompt: str) -> Any:
    """Return an answer in the form of a sample, as far as it clearly has that meaning."""
    if hasattr(answer, "tolist"):
        answer = answer.tolist()
    if isinstance(answer, str) and answer.startswith(("[", "(", "{")):
        with suppress(ValueError, SyntaxError, TypeError):
            answer = ast.literal_eval(answer.removesuffix("."))
    if isinstance(sample, Mapping):
        if not isinstance(answer, Mapping) or not sample:
            return answer
        key_like, item_like = next(iter(sample.items()))
        return {read_like(key, key_like, prompt): read_like(item, item_like, prompt) for key, item in answer.items()}
    if is_list(sample):
        return answer if isinstance(answer, Mapping) else _read_list(answer, sample, prompt)
    if is_list(answer) and len(answer) == 1:
        [answer] = answer
    if is_number(sample) and re.search(r"how many|number of", prompt) and gist(answer) is None:
        return 0  # "None" is a count, but it is not the index 0 or the time 0.
    return _read_number(answer, plain(sample), prompt) if isinstance(answer, str) and is_number(sample) else answer


def _read_list(answer: Any, sample: Collection[Any], prompt: str) -> Any:
    has_numbers = bool(sample) and all(map(is_number, sample))
    if has_numbers and isinstance(answer, str):
        answer = re.sub(r"(?<=\d)(?:-| - | ?(?:–|\.\.+|to) ?)(?=\d)", "-", answer)
    letters = {plain(item) for item in sample if isinstance(item, str) and len(item) == 1 and item.isalpha()}
    items: list[Any] = []
    for item in spoken_items_in(answer):
        text = item if isinstance(item, str) else ""
        if has_numbers and (numbers := _range_in(text)):
            is_interval = len(sample) == 2 and isinstance(sample, list | tuple)
            items += [numbers[0], numbers[-1]] if is_interval else numbers
        elif letters and text.isalpha() and (text.isupper() or set(text.casefold()) <= letters):
            items += text
        else:
            items.append(item)
        if len(items) > MOST_PARTS:
            return answer
    if sample:
        items = [_read_item(item, next(iter(sample)), prompt) for item in items]
    return frozenset(map(_hashable, items)) if isinstance(answer, set | frozenset) else items


def _range_in(text: str) -> range | None:
    """Read "15-18" as the numbers from 15 to 18."""
    ends = re.fullmatch(r"(\d{1,4})-(\d{1,4})", text)
    if not ends:
        return None
    first, last = map(int, ends.groups())
    return range(first, last + 1) if first < last else None


def _read_item(item: Any, sample: Any, prompt: str) -> Any:
    """Read an item of a list. A single number is never taken for an inner list, such as a pair."""
    meant = read_like(item, sample, prompt)
    return item if is_list(meant) and len(meant) == 1 and not is_list(item) else meant


def _hashable(item: Any) -> Any:
    return tuple(map(_hashable, item)) if isinstance(item, list) else item


def _read_number(answer: str, sample: float, prompt: str) -> Any:
    """Read a number with the prompt's own unit, with the noun that the prompt counts, or after a label like "step"."""
    prompt = prompt.casefold()
    text = answer.casefold().replace("−", "-").strip().removesuffix(".")
    text = re.sub(r"[a-z]+", lambda word: str(_COUNTS.index(word[0])) if word[0] in _COUNTS else word[0], text)
    labels = ["only", *re.findall(_LABELS, prompt)]
    labels += [f"{variable} ?=" for variable in re.findall(r"\b[b-z]\b", prompt)]
    if "version" in prompt:
        labels.append("v")
    any_label = "|".join(labels)
    found = re.fullmatch(rf"(?:{any_label})? ?(?P<currency>€?)(?P<digits>{_NUMBER}) ?(?P<words>\D*)", text)
    if not found:
        return plain(answer) if is_number(answer) else answer
    digits = found["digits"].replace(",", "")
    words = found["currency"] + found["words"]
    number = float(digits) if "." in digits else int(digits)
    unit = unit_in(words)
    if unit == "in per cent" and not unit_in(prompt) and 0 < sample < 1:
        number /= 100
    elif unit and unit != unit_in(prompt):
        return answer
    rest = re.sub(_UNITS.get(unit, ""), "", words).strip()
    counted = re.search(r"(?<=nearest )\w+|(?<!\d )\b[a-z-]{3,}s\b", prompt)
    is_counted_noun = counted is not None and rest.removesuffix("s") == counted[0].removesuffix("s")
    return number if not rest or is_counted_noun else answer


def with_example(prompt: str, sample: Any) -> str:
    """Add an example to the prompt of a list. It depends only on the kind of the items, so it gives nothing away."""
    if not is_list(sample) or re.search(r"[\[{]", prompt):
        return prompt
    if quoted := re.search(r'"[^"]+"', prompt):
        return f"{prompt}, as in [{quoted[0]}, ...]"
    items = list(sample) or [""]
    is_record = is_number(items[0]) != is_number(items[-1])  # such as [3, "n1"]
    if is_record:
        first, _ = _examples_of(items[0])
        _, second = _examples_of(items[-1])
    else:
        first, second = _examples_of(min(items, key=repr))  # a set's own order differs from run to run
    return f"{prompt}, like [{first}, {second}]"


def _examples_of(item: Any) -> tuple[str, str]:
    """Return the code for two arbitrary items of the same kind."""
    if is_list(item):
        return "[56, 78]", "[65, 87]"
    if isinstance(item, bool):
        return "True", "False"
    if is_number(item):
        return "56", "78"
    if name := re.fullmatch(r"([a-z]+)\d+", str(item)):
        return f'"{name[1]}8"', f'"{name[1]}9"'
    return ('"X"', '"Y"') if len(str(item)) == 1 else ('"word"', '"word"')
