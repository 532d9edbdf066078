"""The steps of the workshop `paxos-in-depth`."""

from tests.widgets.attempts import PLAY, Step

TWO_CRASH = "start crash n1, start crash n2"

CASES = {
    "flp-ben-or": [
        Step(PLAY, misses=[f"{TWO_CRASH}, start crash n3"]),
        Step(TWO_CRASH, misses=["start crash n1", f"{TWO_CRASH}, start crash n3"]),
        Step(f"{TWO_CRASH}, start crash n3", misses=[TWO_CRASH, f"{TWO_CRASH}, 300 crash n3"]),
    ],
}

GESTURES = {
    "flp-ben-or": [
        "play",
        "Start over; click TARGET; Crash; click TARGET; Crash together with n1",
        "click TARGET; Crash together with n2",
    ],
}
