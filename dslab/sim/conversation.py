"""Who said what to whom, and under which key: the plain data of a sequence chart. Steps are counted from 1."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from dataclasses import KW_ONLY, dataclass, field

from .errors import DslabError

MOST_LANES = 6


class ConversationError(DslabError):
    """A conversation names something that it does not have."""


@dataclass(frozen=True)
class Lane:
    """One party.

    Attributes:
        kind: "client", "server" or "attacker".
        short: one or two letters for its head; by default its first.
        taps: "reads" if it also records the messages between the others, "alters" if it can change them too.
    """

    name: str
    kind: str = "server"
    short: str = ""
    taps: str = ""


@dataclass(frozen=True)
class Key:
    """A key, or a pair of keys.

    Attributes:
        holders: the lanes that can decrypt and sign with it from the start.
        public: every lane can encrypt with it.
        made_from: a lane that has all these fields and keys can compute it.
    """

    name: str
    holders: Collection[str] = ()
    public: bool = False
    made_from: Collection[str] = ()


@dataclass(frozen=True)
class Field:
    """A part of messages that gets a row in the table.

    Attributes:
        secret_of: the only lanes that should be able to read it; None if it is no secret.
        written_by: the same for writing.
        signed_with: the key without which it cannot be written.
        known_to: the lanes that have it from the start.
    """

    name: str
    secret_of: Collection[str] | None = None
    written_by: Collection[str] | None = None
    signed_with: str = ""
    known_to: Collection[str] = ()


@dataclass(frozen=True, kw_only=True)
class _Captioned:
    headline: str = ""
    reason: str = ""
    # What was really sent or checked. Its keys and tokens are new in each run, so it does not tell two steps apart.
    evidence: str = field(default="", compare=False, repr=False)


@dataclass(frozen=True)
class Send(_Captioned):
    """A message, encrypted if it has a `key`.

    Attributes:
        how: "altered"; or "replayed" or "forwarded", for which the sender need not be able to read it.
        meant_for: the lane that it never reaches.
        count: how many messages this step stands for.
    """

    source: str
    target: str
    text: str
    key: str = ""
    fields: Collection[str] = ()
    how: str = ""
    meant_for: str = ""
    count: int = 1

    @property
    def copied(self) -> bool:
        """Whether its sender only passes it on."""
        return self.how in ("replayed", "forwarded")


@dataclass(frozen=True)
class Check(_Captioned):
    """A check with the result "passed" or "refused", or one that is "missing"."""

    lane: str
    text: str
    result: str = "passed"


@dataclass(frozen=True)
class Note(_Captioned):
    """Something that happens at one lane, which from now on has the keys and fields that it `learns`."""

    lane: str
    text: str
    learns: Collection[str] = ()
    danger: bool = False


Step = Send | Check | Note


@dataclass(frozen=True)
class Conversation:
    """A run between a few parties.

    Attributes:
        chips: (a property, whether it holds), shown at the last step.
        asks_at: the last step that an open prediction shows.
        opens_at: the step at which the chart opens otherwise; by default the last.
        note: stands under the table at the last step.
        writing: the table also says who can write each field.
    """

    lanes: Sequence[Lane]
    steps: Sequence[Step]
    keys: Sequence[Key] = ()
    fields: Sequence[Field] = ()
    _: KW_ONLY
    chips: Sequence[tuple[str, bool]] = ()
    asks_at: int = 0
    opens_at: int | None = None
    note: str = ""
    writing: bool = True

    def __post_init__(self) -> None:
        lanes, keys = [lane.name for lane in self.lanes], ["", *(key.name for key in self.keys)]
        if not 2 <= len(set(lanes)) == len(lanes) <= MOST_LANES:
            raise ConversationError(f"a conversation needs 2 to {MOST_LANES} lanes with different names, not {lanes}")
        for lane in self.lanes:
            _among(f"the lane {lane.name}", [lane.kind], ["client", "server", "attacker"])
            _among(f"the lane {lane.name}", [lane.taps], ["", "reads", "alters"])
        for key in self.keys:
            _among(f"the key {key.name}", key.holders, lanes)
        for one in self.fields:
            _among(f"the field {one.name!r}", [*(one.secret_of or ()), *(one.written_by or ()), *one.known_to], lanes)
            _among(f"the field {one.name!r}", [one.signed_with], keys)
        for number, step in enumerate(self.steps, 1):
            where = f"step {number}"
            if isinstance(step, Send):
                _among(where, [step.source], lanes)
                _among(where, [step.target, step.meant_for or step.target], lanes)
                _among(where, [step.key], keys)
                _among(where, [step.how], ["", "replayed", "forwarded", "altered"])
            else:
                _among(where, [step.lane], lanes)
            if isinstance(step, Check):
                _among(where, [step.result], ["passed", "refused", "missing"])

    @property
    def attackers(self) -> list[str]:
        """The names of the attackers' lanes."""
        return [lane.name for lane in self.lanes if lane.kind == "attacker"]


def _among(where: str, given: Iterable[str], known: Sequence[str]) -> None:
    for name in given:
        if name not in known:
            raise ConversationError(f"{where} refers to the unknown name {name!r}; use one of "
                                    f"{', '.join(map(repr, known))}")
