"""The schedules of the lesson, and a question about `database(NoWait)` with `HASTY_PARTY`: `Prediction(**BOSS)`."""

from __future__ import annotations

from dslab.sim import System
from dslab.sim.case import at
from dslab.sim.schedule import Action
from dslab.sim.staging import Staging

NEWEST_VALUE = "{versions.-1.-1.1}"
SERVER_CAPTION = (
    "{#waited=0?}{ledger.-1.step=decided?}waits for {ledger.-1.timestamp}",  # each group has one write in these runs
    "{ledger.-1.step=decided?}",  # or the old version would be news again just before the new one is applied
    NEWEST_VALUE + " at {versions.-1.-1.0}",
)


def party(boss_reads_at: float = 500) -> list[Action]:
    """Returns a schedule in which Ada (c1) hides her album and then posts a photo.

    Her boss (c2) reads both keys at `boss_reads_at` ms.
    """
    return [at(20, "request", command="album=private"), at(20, "request", command="photo=party"),
            at(boss_reads_at, "request", command="album photo", client="c2")]


def with_timestamps(database: System) -> System:
    """Makes a lab's lanes show each new version in the system `database` with its timestamp, and returns the system."""
    database.staging = Staging(
        order=("c1", "eu1", "c2", "us1"),
        tints={"Write": "{writes.-1}", "Value": "{value}", "eu1": NEWEST_VALUE, "us1": NEWEST_VALUE},
        values=("private", "party"),
        captions=dict.fromkeys(("eu1", "us1"), SERVER_CAPTION),
        hidden_notes=("gets timestamp", "timer: wait", "timer: log", "timer: election"),
    )
    return database


BOTH_KEYS = [at(30, "request", command="album=private photo=party")]
HASTY_PARTY = [at(0, "skew", node="eu1", offset=80), at(0, "skew", node="us1", offset=-80), *party(80)]
TWO_CLOCKS = [at(0, "skew", node="eu1", offset=40), at(0, "skew", node="us1", offset=-40), *party()]

BOSS = {
    "question": "Every clock stays within the error bound. The boss reads after Ada has received both replies. Can he "
                "find the party photo in a public album?",
    "options": [
        ("order", "No, because Ada made the album private first.",
         "That is the order in real time, but a read chooses versions by their timestamps."),
        ("bound", "No, because all clocks stay within the bound.",
         "Two clocks within the bound can differ by 200 ms, and Ada's two writes are only 20 ms apart.", "T19"),
        ("yes", "Yes, because only the timestamps matter.",
         "The boss reads at 180, after the photo (70) but before the album (210)."),
    ],
    "right": "yes",
    "reveal": 110, "shuffle": True,
}
