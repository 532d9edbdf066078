"""Every right way to cut a stream into lines passes, and each wrong one gets a question that fits it."""

import io

import pytest

from dslab.check.exercises.feedback import CheckFailed
from dslab.lessons.sockets.framing import every_call, judge_framing
from dslab.sim.watchdog import HandlerTimeout


def by_reader(kept, arrived):
    lines = io.BytesIO(kept + arrived).readlines()
    rest = b"" if lines[-1].endswith(b"\n") else lines.pop()
    return [line[:-1] for line in lines], rest


def byte_by_byte(kept, arrived):
    lines = [bytearray(kept)]
    for byte in arrived:
        lines.append(bytearray()) if byte == 10 else lines[-1].append(byte)
    return [tuple(lines[:-1]), lines[-1]]


def from_the_end(kept, arrived):
    whole, end, rest = (kept + arrived).rpartition(b"\n")
    return whole.split(b"\n") if end else [], rest


def changed(change):
    return lambda kept, arrived: change(*by_reader(kept, arrived))


def raising(error):
    def answer(kept, arrived):
        raise error
    return answer


@pytest.mark.parametrize("answer", [by_reader, byte_by_byte, from_the_end])
def test_a_right_function_passes(answer):
    assert judge_framing("cut", answer, seeds=range(200)).startswith("cut: right.")


WRONG = [
    (lambda kept, arrived: ([arrived], b""), "only mark the end"),
    (lambda kept, arrived: (arrived.splitlines(), b""), "complete only when"),
    (lambda kept, arrived: (arrived.split(b"\n"), b""), "empty message"),
    (lambda kept, arrived: by_reader(b"", arrived), "Where do they belong"),
    (lambda kept, arrived: by_reader(arrived, kept), "Where do they belong"),
    (lambda kept, arrived: ([], kept + arrived), "look for the"),
    (lambda kept, arrived: arrived.split("\n"), "mix text and bytes"),
    (lambda kept, arrived: by_reader(kept, arrived.decode().encode()), "takes two bytes"),
    (changed(lambda lines, rest: (lines[:2], rest)), "How many of them"),
    (changed(lambda lines, rest: (sorted(set(lines)), rest)), "How many of them"),
    (changed(lambda lines, rest: (lines, rest.strip())), "not complete yet"),
    (changed(lambda lines, rest: ([line[:-1] for line in lines], rest)), "begin and end"),
    (changed(lambda lines, rest: (lines, rest.decode())), "is a string instead"),
    (changed(lambda lines, rest: (lines, rest or None)), "even if it is only"),
    (changed(lambda lines, rest: (rest, lines)), "a list of messages followed by"),
    (changed(lambda lines, rest: lines), "a list of messages followed by"),
    (changed(print), "reach a `return`"),
    (raising(HandlerTimeout()), "never ends"),
    (None, "must be a function"),
]


@pytest.mark.parametrize(("answer", "question"), WRONG)
def test_a_wrong_function_gets_its_question(answer, question):
    with pytest.raises(CheckFailed) as failed:
        judge_framing("cut", answer)
    assert question in " ".join(str(failed.value).split())


def test_seeds_catch_a_function_that_fits_only_the_visible_streams():
    answer = changed(lambda lines, rest: (lines[:4], rest))
    judge_framing("cut", answer)
    with pytest.raises(CheckFailed):
        judge_framing("cut", answer, seeds=range(50))


def test_every_read_of_a_stream_is_tried():
    assert list(every_call(b"a\nb")) == [
        (b"", b"a"), (b"", b"a\n"), (b"", b"a\nb"), (b"a", b"\n"), (b"a", b"\nb"), (b"", b"b")]


def test_a_stub_is_not_answered_yet():
    assert "not answered yet" in judge_framing("cut", raising(NotImplementedError()))
