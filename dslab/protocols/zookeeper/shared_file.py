"""The file that the lock protects. It knows nothing of ZooKeeper, and only compares fencing tokens."""

from __future__ import annotations

from typing import Any, ClassVar

from dslab.sim import Node, message

FILE = "file"


@message
class Append:
    """{source} sends line {number} of its job to the file."""

    client: str
    job: int
    number: int
    token: int | None
    label = ("line, token {token}", "line {number}")
    tint = "{client}"


@message
class Appended:
    """The file tells {target} whether it has stored line {number}: {stored}."""

    job: int
    number: int
    stored: bool
    label = ("{stored?}", "refused")


@message
class Line:
    """A line that the file has stored or refused."""

    client: str
    text: str
    token: int | None
    stored: bool
    job: int


class SharedFile(Node):
    """Stores each line once, unless it has seen a higher token."""

    lines: list[Line]
    highest: int | None
    durable: ClassVar[dict[str, Any]] = {"lines": [], "highest": None}
    shows = ("lines", "highest")
    shown_as = ("shared_file", "zab")
    caption = ("highest token {highest}", "last: {lines.-1.client}", "empty")
    reaches_all = True  # as clients do, unless a partition names it

    def on_start(self) -> None:
        self.known = {(line.client, line.job, line.text): line.stored for line in self.lines}

    def on_append(self, sender: str, m: Append) -> None:
        text = f"line {m.number}"
        key = sender, m.job, text
        if key not in self.known:
            if m.token is not None:
                self.highest = max(m.token, self.highest or 0)
            self.known[key] = m.token in (None, self.highest)
            self.lines.append(Line(sender, text, m.token, self.known[key], m.job))
        self.send(sender, Appended(m.job, m.number, self.known[key]))
