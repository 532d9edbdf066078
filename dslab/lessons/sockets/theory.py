"""The proof about framing in part 1.1: for each assumption, a stream that is sent and read without it."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from dslab.sim.proof import Proof, Shown
from dslab.sim.wording import listed

from .connections import deliver
from .counter import split_lines
from .framing import Framing
from .stream import StreamChart
from .stream_data import Chart, _amount, _quoted

END = b"\n"


class Stream(NamedTuple):
    """The frames that a client sends, the places at which reads end, and how the server finds messages."""

    frames: Sequence[bytes] = (b"add 100\n", b"add 250\n")
    cuts: Sequence[int] = (5,)
    framing: Framing = split_lines


def _forgets(kept: bytes, arrived: bytes) -> tuple[list[bytes], bytes]:
    return split_lines(b"", arrived)


def _does_not_wait(kept: bytes, arrived: bytes) -> tuple[list[bytes], bytes]:
    messages, rest = split_lines(kept, arrived)
    return [*messages, rest] if rest else messages, b""


def _one_for_each_read(kept: bytes, arrived: bytes) -> tuple[list[bytes], bytes]:
    first = split_lines(kept, arrived)[0][:1]
    return first, (kept + arrived).removeprefix(_framed(first))


def _framed(messages: Sequence[bytes]) -> bytes:
    return b"".join(message + END for message in messages)


def _named(messages: Sequence[bytes]) -> str:
    return listed(list(map(_quoted, messages))) if messages else "nothing"


def _failures(stream: Stream) -> Iterator[tuple[str, str]]:
    """Each line of the proof whenever it is false: before the first read, and after every read."""
    for frame in stream.frames:
        if not frame.endswith(END):
            yield "step 1", f"the frame {_quoted(frame)} does not end with a delimiter"
        elif frame.count(END) > 1:
            yield "step 1", f"the frame {_quoted(frame)} has a delimiter before its end"
    read, kept = b"", b""
    found: list[bytes] = []
    for number, arrived in enumerate(deliver(stream.frames, stream.cuts), start=1):
        messages, kept = stream.framing(kept, arrived)
        read, found = read + arrived, found + messages
        if _framed(found) + kept != read:
            yield "step 2", (f"the server has read {_quoted(read)}, but its messages and its buffer add up to "
                             f"{_quoted(_framed(found) + kept)}")
        if END in kept:
            yield "step 3", f"after read {number}, the buffer {_quoted(kept)} still contains a delimiter"
        complete = [frame.removesuffix(END) for count, frame in enumerate(stream.frames, start=1)
                    if sum(map(len, stream.frames[:count])) <= len(read)]
        if found != complete:
            yield "the theorem", (f"after read {number}, the server has extracted {_named(found)} instead of "
                                  f"{_named(complete)}")


def false_in(stream: Stream) -> dict[str, str]:
    """What first goes wrong with each line of the proof that this stream makes false."""
    false: dict[str, str] = {}
    for label, text in _failures(stream):
        false.setdefault(label, text)
    return false


class _OneServer(StreamChart):
    """Shows only the server that uses framing, and does not call it the student's."""

    def _chart(self, cuts: Sequence[int], choice: str | None) -> Chart:
        chart = super()._chart(cuts, choice)
        server = {**chart["servers"][-1], "name": "The server", "about": "looks for delimiters"}
        meant = {f"adds {_amount(frame.replace(END, b''))}" for frame in self._messages}  # one message in each frame
        server["reads"] = [[("wrong", f"{said} by mistake") if mark == "right" and said not in meant else (mark, said)
                            for mark, said in read] for read in server["reads"]]
        return {**chart, "servers": [server], "reason": f"The server adds {server['counter']}."}


def _without(broken: Stream) -> Callable[[bool], Shown]:
    def run(keep: bool) -> Shown:
        stream = Stream(cuts=broken.cuts) if keep else broken
        return Shown(false_in(stream), _OneServer(stream.frames, stream.cuts, stream.framing, None))
    return run


PROOF = Proof(
    None,
    {},
    {"A1": _without(Stream([b"add 100", b"add 250\n"])),
     "A2": _without(Stream([b"add 1\n00\n", b"add 250\n"])),
     "A3": _without(Stream(framing=_forgets)),
     "A4": _without(Stream(cuts=[13], framing=_does_not_wait)),
     "A5": _without(Stream(framing=_one_for_each_read))},
    part="1.1",
)
