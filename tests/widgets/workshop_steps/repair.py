"""The steps of the workshop `repair`."""

from tests.widgets.attempts import PLAY, Step

CASES = {
    "repair-own": [Step(PLAY, misses=["start crash n2"])],
    "repair-play": [
        Step(PLAY, misses=["60 heal"]),
        Step(
            "stop request tea=3 c1 n1",
            "1000 request tea=3 c1 n3",
            misses=["1000 request milk=3 c1 n1", "start request tea=3 c1 n1"],
        ),
    ],
    "deleted-break": [
        Step(PLAY, misses=["keep=1_000 => keep=100_000"]),
        Step("= 500 => = 1_500", "= 500 => = 1_100", misses=["= 500 => = 1_000"]),
    ],
    "deleted-own": [Step(PLAY, misses=["delete_steps.replicas(MyStore) => cases.groceries(cases.Erasing)"])],
    "rumour-break": [
        Step(PLAY, misses=["= 250 => = 50"]),
        Step("= 250 => = 50", "= 250 => = 99", misses=["= 250 => = 105"]),
    ],
    "rumour-own": [
        Step(PLAY, misses=["50 crash n1"]),
        Step("k = 1 => k = 3", misses=["k = 1 => k = 2"]),
    ],
}

GESTURES = {
    "repair-own": ["play"],
    "repair-play": ["play", "Request; Send"],
    "deleted-break": ["play", "edit = 500 => = 1_500; play"],
    "deleted-own": ["play"],
    "rumour-break": ["play", "edit = 250 => = 50; play"],
    "rumour-own": ["play", "edit k = 1 => k = 3; play"],
}
