"""The numbers and runs in the notes of part 1.1."""

import re
from itertools import combinations, pairwise, product
from random import Random

import pytest

from dslab.lessons.sockets import theory
from dslab.lessons.sockets.counter import split_lines


@pytest.mark.parametrize("seed", range(10))
def test_the_lines_hold_for_random_messages_and_cuts(seed):
    random = Random(seed)
    frames = [bytes(random.choices(b"ab \r\xc3", k=random.randrange(6))) + b"\n" for _ in range(6)]
    assert not theory.false_in(theory.Stream(frames, random.sample(range(1, sum(map(len, frames))), 3)))


@pytest.mark.parametrize(("label", "messages", "counter"), [
    ("A1", "“add 100add 250”", 0), ("A2", "“add 1”, “00” and “add 250”", 251), ("A3", "“00” and “add 250”", 250),
    ("A4", "“add 100” and “add 2”", 102), ("A5", "“add 100”", 100)])
def test_what_the_server_takes_out(label, messages, counter):
    false, picture = theory.PROOF.without[label](False)
    assert f"extracted {messages} instead" in false["the theorem"]
    assert [server["counter"] for server in picture.chart["servers"]] == [counter]
    assert theory.PROOF.without[label](True).picture.chart["reason"] == "The server adds 350."


def test_three_reads():
    stream = b"add 1\nadd 20\nget\n"
    assert split_lines(b"", stream[:4]) == ([], b"add ")
    assert split_lines(b"add ", stream[4:14]) == ([b"add 1", b"add 20"], b"g")
    assert split_lines(b"g", stream[14:]) == ([b"get"], b"")
    assert 2 ** (len(stream) - 1) == 65_536


def test_a_length_before_each_message():
    sent = [b"\n\x01", b"", b"abc"]
    stream = b"".join(bytes([len(message)]) + message for message in sent)
    for cuts in combinations(range(1, len(stream)), 3):
        buffer, found = b"", []
        for start, end in pairwise([0, *cuts, len(stream)]):
            buffer += stream[start:end]
            while buffer and len(buffer) > buffer[0]:
                found.append(buffer[1:buffer[0] + 1])
                buffer = buffer[buffer[0] + 1:]
        assert found == sent


def test_silence_is_no_delimiter():
    def messages(*arrivals):
        marked = [data + b"|" * (later - ms >= 50) for (ms, data), (later, _) in pairwise([*arrivals, (1_000, b"")])]
        return b"".join(marked).split(b"|")[:-1]

    assert messages((0, b"add 100"), (100, b"add 250")) == [b"add 100", b"add 250"]
    assert messages((100, b"add 100"), (100, b"add 250")) == [b"add 100add 250"]
    assert messages((0, b"add 1"), (60, b"00")) == [b"add 1", b"00"]


def test_escaping():
    assert b"5%n".replace(b"\n", b"%n").replace(b"%n", b"\n") == b"5\n"
    for message in map(bytes, product(b"%np\n", repeat=4)):
        sent = message.replace(b"%", b"%p").replace(b"\n", b"%n")
        assert b"\n" not in sent and re.sub(b"%.", lambda pair: {b"%p": b"%", b"%n": b"\n"}[pair[0]], sent) == message
