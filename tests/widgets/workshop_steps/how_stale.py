"""The steps of the workshop `how-stale`."""

from tests.widgets.attempts import BY_HAND, PLAY, Step

CASES = {
    "stand-in-strict": [Step(PLAY, misses=["300 heal"])],
    "sloppy-break-it-lab": [Step(PLAY, misses=["handoff.Sloppy => handoff.Handing", "300 heal"]), BY_HAND],
}

GESTURES = {
    "stand-in-strict": ["play"],
    "sloppy-break-it-lab": ["play", BY_HAND],
}
