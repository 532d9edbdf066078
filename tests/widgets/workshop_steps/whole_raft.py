"""The steps of the workshop `whole-raft`."""

from tests.widgets.attempts import Step

CASES = {
    "build-own": [
        Step("400 request x=1 c1 n3", misses=["400 request x=2 c1 n3"]),
        Step("400 request x=1 c1 n3, stop crash n3", misses=["400 request x=1 c1 n3, stop crash n1", "400 crash n3"]),
    ],
}

GESTURES = {
    "build-own": ["play; watch until 400; Request; Send", "click n3 as the leader; Crash"],
}
