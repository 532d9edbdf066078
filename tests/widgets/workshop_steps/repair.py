"""The steps of the workshop `repair`."""

from tests.widgets.attempts import PLAY, Step

CASES = {
    "repair-play": [
        Step(PLAY, misses=["60 heal"]),
        Step(
            "stop request tea=3 c1 n1",
            "1000 request tea=3 c1 n3",
            misses=["1000 request milk=3 c1 n1", "start request tea=3 c1 n1"],
        ),
    ],
}

GESTURES = {
    "repair-play": ["play", "Request; Send"],
}
