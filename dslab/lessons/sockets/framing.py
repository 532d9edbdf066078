"""Judges a function that cuts a stream of bytes into lines: wherever reads end, it must find the same messages.

A server calls the function after each read, with the bytes that it kept last time and those that have just arrived.
Only the line break is special: an empty line is a message, and spaces and carriage returns belong to their message.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from itertools import chain, combinations, product
from random import Random
from typing import Any

from dslab.check.exercises.answers import not_answered, stub_used
from dslab.check.exercises.calling import Raised, call_answer, error_name
from dslab.check.exercises.feedback import wrong_answer
from dslab.check.exercises.outcome import CheckOutcome, right_answer
from dslab.check.exercises.printed import held_back
from dslab.check.exercises.situations import Situation
from dslab.check.exercises.wrong_calls import wrong_call

Framing = Callable[[bytes, bytes], Any]
Framed = tuple[list[bytes], bytes]  # the complete messages, and the bytes to keep

# Calls that are easy to read come first, so that a student sees one of them fail.
FIRST = ((b"", b"add 100\n"), (b"", b"add 1"), (b"add 1", b"00\n"), (b"", b"add 100\nadd 250\n"),
         (b"add 1", b"00\nadd"), (b"ad", b"d 1"), (b"", b"add 1\nadd 2\nadd 3\n"), (b"", b"add 5\nadd 5\n"))
STREAMS = (b"add 100\nadd 250\n", "Hello, Zoë!\n".encode())
AWKWARD = ((b"", b" a \n"), (b"", b"a\n b"), (b"a", b" "), (b"", b"\t\n"), (b"", b"a\rb\n"), (b"a\r", b"\n"))
WORDS = ("add", "get", "c1", "100", "7", "Zoë", "東京")


def judge_framing(name: str, answer: Framing, *, seeds: Iterable[int] = (), minutes: int = 10) -> CheckOutcome:
    """Checks that your function finds the messages of a stream, wherever a read begins and ends.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        answer: your function `answer(kept, arrived)`, which returns the complete messages and the bytes that follow
            them.
        seeds: the seeds of further calls with random streams.
        minutes: how many minutes the exercise is expected to take.

    Returns:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a result is wrong, or the function raises an exception or does not return. During grading, a
            missing answer fails too.
    """
    if not callable(answer):
        raise wrong_answer(name, "the answer must be a function: define it with `def`, using the name given in the "
                                 "cell.")
    small = dict.fromkeys(call for size in range(1, 5) for stream in product(b"a\n", repeat=size)
                          for call in every_call(bytes(stream)))
    try:
        _try_reads(name, answer, chain(FIRST, *map(every_call, STREAMS), small, AWKWARD, map(random_call, seeds)))
    except NotImplementedError as error:
        return not_answered(name, minutes, stub_used(error, answer))
    return right_answer(name, "Your function found the same messages no matter how the bytes arrived.", wrap=False)


def _try_reads(name: str, answer: Framing, reads: Iterable[tuple[bytes, bytes]]) -> None:
    with held_back() as printed:
        for kept, arrived in reads:
            printed.begin()
            found = call_answer(answer, (kept, arrived))
            if isinstance(found, Raised) and isinstance(found.error, NotImplementedError):
                raise found.error
            expected = re.findall(rb"(.*)\n", kept + arrived), _unfinished(kept + arrived)
            if framed(found) != expected:
                story = f"The server {f'has kept {kept!r}, and now it ' if kept else ''}reads {arrived!r}."
                question = _question(kept, expected, found)
                questions = [(Exception if isinstance(found, Raised) else found, question)] if question else []
                raise wrong_call(name, answer, Situation(story, (kept, arrived), expected, questions), found)


def every_call(stream: bytes) -> Iterator[tuple[bytes, bytes]]:
    """(kept, arrived) for every read that this stream can have."""
    for start, end in combinations(range(len(stream) + 1), 2):
        yield _unfinished(stream[:start]), stream[start:end]


def random_call(seed: int) -> tuple[bytes, bytes]:
    """(kept, arrived) for one read of a longer stream."""
    random = Random(f"framing/{seed}")
    stream = "".join(" ".join(random.choices(WORDS, k=random.randint(1, 5))) + "\n" for _ in range(8)).encode()
    start, end = sorted(random.sample(range(len(stream) + 1), 2))
    return _unfinished(stream[:start]), stream[start:end]


def framed(found: Any) -> Framed | None:
    """A function's result as a list of bytes, and bytes; None if it has another form."""
    if _is_pair(found) and all(isinstance(part, bytes | bytearray) for part in [*found[0], found[1]]):
        return list(map(bytes, found[0])), bytes(found[1])
    return None


def _unfinished(stream: bytes) -> bytes:
    return stream[stream.rfind(b"\n") + 1:]


def _is_pair(found: Any) -> bool:
    return isinstance(found, tuple | list) and len(found) == 2 and isinstance(found[0], tuple | list)


def _question(kept: bytes, expected: Framed, found: Any) -> str:
    """What leads on from a wrong result; "" where the general question of `judge_calls` does."""
    if isinstance(found, Raised):
        return _about_error(found.error)
    if result := framed(found):
        return _about_bytes(kept, expected, result)
    if not _is_pair(found):
        return "" if found is None else ("The server expects a list of messages followed by the bytes to keep. What "
                                         "does your function return?")
    if any(isinstance(part, str) for part in [*found[0], found[1]]):
        return 'Bytes are written with a b prefix, as in b"". Which of your results is a string instead?'
    return 'Each message must be bytes, and so must what you keep, even if it is only b"". Which of yours is not?'


def _about_error(error: BaseException) -> str:
    if error_name(error) == "UnicodeDecodeError":
        return "The letter ë takes two bytes, and a read can end between them. Can you do without `decode`?"
    if error_name(error) == "TypeError" and re.search(r"\bstr\b", str(error)):
        return r'"\n" is text, and b"\n" is bytes. Where does your function mix text and bytes?'
    return ""


def _about_bytes(kept: bytes, expected: Framed, found: Framed) -> str:
    messages, wanted = found[0], expected[0]
    if messages == wanted:
        return "The messages are correct. Which bytes belong to a message that is not complete yet?"
    if [message.removesuffix(b"\n") for message in messages] == wanted:
        return r"Is the \n part of the message, or does it only mark the end?"
    if [message for message in messages if message] == wanted:
        return "Where does the empty message come from?"
    if b"" in wanted and len(messages) < len(wanted):
        return r"Each \n ends a message, even one without bytes. What does your function do with such a message?"
    if b"\r" in b"".join(wanted):
        return r"Only \n ends a message. `splitlines` and `strip` also act on \r. What does your function do with it?"
    if [message.strip() for message in messages] == [message.strip() for message in wanted]:
        return "The spaces that a client sends belong to its message. Where does your function change them?"
    if len(messages) > len(wanted):
        return r"A message is complete only when its \n has arrived. Is that true of each of yours?"
    if found[1] == wanted[-1]:
        return r"This message's \n has arrived, but your function keeps the message. How can it detect the end?"
    if not messages and not kept:
        return r"A single byte, such as `arrived[0]`, is a number. How does your function look for the \n?"
    if len(messages) < len(wanted):
        return r"Each \n ends a message. How many of them are in this read?"
    if kept and not messages[0].startswith(kept):
        return "The bytes in `kept` came before this read. Where do they belong?"
    return "Where does your first wrong message begin and end?"
