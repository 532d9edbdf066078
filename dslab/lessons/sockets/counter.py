"""The ready pieces of the counter server: framing, and a counter that recognises retries."""

from __future__ import annotations

import re
import time

START = 10
_ADD = re.compile(rb"(\S+)\s+(\d{1,18})\s+add\s+([-+]?\d{1,18})")


def split_lines(kept: bytes, arrived: bytes) -> tuple[list[bytes], bytes]:
    """Appends the bytes that have `arrived` to those `kept` from the last call, and splits them into lines.

    It returns the complete lines, without their line breaks, and the bytes to keep for the next call.
    """
    if not isinstance(kept, bytes | bytearray) or not isinstance(arrived, bytes | bytearray):
        raise TypeError(f"split_lines expects two bytes arguments, but got {type(kept).__name__} and "
                        f"{type(arrived).__name__}")
    stream = bytes(kept + arrived)
    end = stream.rfind(b"\n") + 1
    return re.findall(rb"(.*)\n", stream[:end]), stream[end:]


class SharedCounter:
    """A counter that starts at 10, and answers a repeated request with the reply that it gave the first time.

    It has no lock to protect it from threads that call `run` at the same time.
    """

    def __init__(self) -> None:
        self.value = START
        self.replies: dict[tuple[bytes, int], bytes] = {}

    def run(self, line: bytes) -> bytes:
        """Executes the request `line`, and returns the reply as bytes without a line break.

        `b"get"` returns the counter's value. `b"anna 1 add 5"` is request number 1 of the client anna, which adds 5 and
        returns the new value.

        Raises:
            ValueError: the line is not a request.
        """
        if not isinstance(line, bytes | bytearray):
            raise TypeError(f"run expects one line as bytes, but got {type(line).__name__}")
        if line.strip() == b"get":
            return b"%d" % self.value
        found = _ADD.fullmatch(bytes(line).strip())
        if found is None:
            raise ValueError(f"{bytes(line[:40])!r} is not a request")
        key = found[1], int(found[2])
        if key not in self.replies:
            total = self.value + int(found[3])
            time.sleep(0.001)  # another thread runs between read and write, as it would while a disk is busy
            self.value = total
            self.replies[key] = b"%d" % total
        return self.replies[key]
