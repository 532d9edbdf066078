"""The steps of the workshop `build-raft`."""

from tests.widgets.attempts import PLAY, Step

CASES = {
    "elect-own": [
        Step(PLAY, misses=["1 crash n1, 1 crash n2, 1 crash n3"]),
        Step(
            "stop crash n1",
            "600 crash n1",
            misses=["600 crash n2", "10 crash n1", "185 crash n1", "stop crash n1, stop crash n2, stop crash n3"],
        ),
    ],
}

GESTURES = {
    "elect-own": ["play", "click n1 as click it; Crash"],
}
