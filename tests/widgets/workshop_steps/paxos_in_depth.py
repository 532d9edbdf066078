"""The steps of the workshop `paxos-in-depth`."""

from tests.widgets.attempts import BY_HAND, PLAY, Step

TWO_CRASH = "start crash n1, start crash n2"
OUT_OF_ORDER = "= multi_paxos.Server => = OutOfOrder"
LEAVES_HOLES = "= multi_paxos.Server => = LeavesHoles"

CASES = {
    "paxos-commonest-broken": [Step(PLAY, misses=["start crash a3"])],
    "paxos-break-it-lab": [Step(PLAY, misses=["25 crash p1"]), BY_HAND],
    "multi-paxos-calm": [Step(PLAY, misses=["90 crash n2, 90 crash n3"])],
    "multi-paxos-break": [Step(OUT_OF_ORDER, misses=[LEAVES_HOLES]), Step(LEAVES_HOLES, misses=[OUT_OF_ORDER])],
    "multi-paxos-own": [Step(PLAY, misses=["400 crash n3"])],
    "flp-search-lab": [Step(PLAY, misses=["135 crash a1"])],
    "flp-ben-or": [
        Step(PLAY, misses=[f"{TWO_CRASH}, start crash n3"]),
        Step(TWO_CRASH, misses=["start crash n1", f"{TWO_CRASH}, start crash n3"]),
        Step(f"{TWO_CRASH}, start crash n3", misses=[TWO_CRASH, f"{TWO_CRASH}, 300 crash n3"]),
    ],
    "flp-own": [Step(PLAY, misses=["start crash p2"]), BY_HAND],
}

GESTURES = {
    "paxos-commonest-broken": ["play"],
    "paxos-break-it-lab": ["play", BY_HAND],
    "multi-paxos-calm": ["play"],
    "multi-paxos-break": [f"edit {OUT_OF_ORDER}; play", f"edit {LEAVES_HOLES}; play"],
    "multi-paxos-own": ["play"],
    "flp-search-lab": ["play"],
    "flp-ben-or": [
        "play",
        "Start over; click TARGET; Crash; click TARGET; Crash together with n1",
        "click TARGET; Crash together with n2",
    ],
    "flp-own": ["play", BY_HAND],
}
