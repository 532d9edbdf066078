"""A tally, and what a protocol's counter is given to make one."""

from typing import Any, Literal, NamedTuple

from dslab.sim import MessageRecord

from ..scene import NodeScene, Scene
from .replies import Replies

SINGULARS = {"copies": "copy", "replies": "reply"}

Fields = dict[str, Any]


class Refusal(NamedTuple):
    """A server that is against, and its reason in words that follow its name, such as "voted for n3"."""

    server: str
    reason: str


class Tally(NamedTuple):
    """The count for one decision of one server.

    Attributes:
        noun: what is counted, in the plural, such as "votes".
        about: the term, ballot, command or sequence number that is to be decided.
        counted: the servers that count in favour.
        need: how many of them it takes, or None if that is not known.
        status: whether the server still waits, has decided, or has given up.
        refusals: the servers that are against.
    """

    noun: str
    about: str
    counted: tuple[str, ...]
    need: int | None
    status: Literal["waiting", "reached", "lost"] = "waiting"
    refusals: tuple[Refusal, ...] = ()

    @property
    def text(self) -> str:
        """The count in words, as in "1 vote (n1), needs 2"."""
        count = len(self.counted)
        noun = SINGULARS.get(self.noun, self.noun.removesuffix("s")) if count == 1 else self.noun
        text = f"{count} {noun} ({', '.join(self.counted)})" if count else f"no {noun}"
        return f"{text}, needs {self.need}" if self.need and self.status == "waiting" else text

    def without_topics_words(self) -> "Tally":
        """Returns the tally of a server with its own words, which may have neither elections nor terms."""
        plain = self._replace(refusals=tuple(Refusal(refusal.server, "refused") for refusal in self.refusals))
        return plain._replace(noun="servers", about="its bid") if self.noun == "votes" else plain


class Change(NamedTuple):
    """An event of a server, which may change its tallies."""

    node: NodeScene
    old: Fields  # its fields before the event
    got: MessageRecord | None
    waited: Tally | None  # the tally for which it was waiting
    quorum: int | None  # the number that its own code waits for
    scene: Scene
    replies: Replies


def servers_in(names: object, scene: Scene) -> tuple[str, ...]:
    """Returns the distinct servers in a list, or the keys of a dict whose values are not False."""
    if isinstance(names, dict):
        names = [name for name, answer in names.items() if answer is not False]
    if not isinstance(names, list):
        return ()
    return tuple(dict.fromkeys(name for name in names if isinstance(name, str) and name in scene.nodes))
