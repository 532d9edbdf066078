"""Frames arrive whole and in order, however their bytes are cut; what was read too early is not lost."""

from __future__ import annotations

import socket
import sys

import pytest

from dslab.grading.student_process.channel import Channel, ClosedError

pytestmark = pytest.mark.skipif(sys.platform == "win32", reason="the grader's channel needs the sockets of Unix")


@pytest.fixture
def ends():
    ours, theirs = socket.socketpair()
    channel = Channel(ours.detach())
    with theirs:
        yield channel, theirs
    channel.close()


def test_what_follows_a_frame_is_still_there(ends):
    """The grader must notice a process that speaks unasked, and a server's log follows its last frame."""
    channel, theirs = ends
    theirs.sendall(b"\0\0\0\3one\0\0\0\3twolog")
    assert channel.receive() == b"one" and channel.has_something()
    assert channel.receive() == b"two" and channel.has_something()
    theirs.sendall(b" and more")
    assert [channel.unread(2), channel.unread(100), channel.unread(100)] == [b"lo", b"g and more", b""]
    assert not channel.has_something()


def test_the_clock_is_looked_at_while_bytes_come_one_by_one(ends):
    channel, theirs = ends
    left = list(b"\0\0\0\3one")
    theirs.sendall(bytes([left.pop(0)]))
    assert channel.receive(lambda: theirs.sendall(bytes([left.pop(0)]))) == b"one" and not left


@pytest.mark.parametrize("sent", [b"", b"\0\0", b"\0\0\0\0", b"\0\0\0\3on", b"\xff\xff\xff\xff"])
def test_what_is_no_frame_ends_the_channel(ends, sent):
    channel, theirs = ends
    theirs.sendall(sent)
    theirs.close()
    with pytest.raises(ClosedError):
        channel.receive()
