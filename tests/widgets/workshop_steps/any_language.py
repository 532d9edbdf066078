"""The steps of the workshop `any-language`."""

from tests.widgets.attempts import BY_HAND, LEAVES_EARLY, PLAY, Step

CASES = {
    "programs-play": [
        Step(PLAY, misses=[LEAVES_EARLY]),
        Step("start crash n0", misses=["start crash n1"]),
        BY_HAND,
    ],
    "programs-own": [
        Step("start crash n1, start restart n1", misses=["start crash n1", "start crash n0, start restart n0"]),
    ],
    "gossip-break": [
        Step(PLAY, misses=["start drop n1 n2"]),
        Step("start drop n1 n2", "start drop n1 n0", misses=["start drop n1 c2", "start delay n1 n2 100"]),
    ],
    "gossip-own": [
        Step("start partition n2", misses=["start partition n0"]),
        Step("start partition n2, stop heal", misses=["start partition n2"]),
        Step("start crash n0, start restart n0", misses=["start crash n0", "start crash n1, start restart n1"]),
    ],
}

GESTURES = {
    "programs-play": ["play", "Start over; click TARGET; Crash", BY_HAND],
    "programs-own": ["click TARGET; Crash and restart"],
    "gossip-break": ["play", "Start over; click TARGET as from n1 to n2; Drop"],
    "gossip-own": ["click TARGET; Cut off", "Heal", "Start over; click TARGET; Crash and restart"],
}
