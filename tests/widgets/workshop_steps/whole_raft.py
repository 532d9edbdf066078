"""The steps of the workshop `whole-raft`."""

from tests.widgets.attempts import PLAY, Step

CASES = {
    "build-predict": [Step(PLAY, misses=["450 crash n3"])],
    "build-own": [
        Step("400 request x=1 c1 n3", misses=["400 request x=2 c1 n3"]),
        Step("400 request x=1 c1 n3, stop crash n3", misses=["400 request x=1 c1 n3, stop crash n1", "400 crash n3"]),
    ],
}

GESTURES = {
    "build-predict": ["play"],
    "build-own": ["play; watch until 400; Request; Send", "click n3 as the leader; Crash"],
}
