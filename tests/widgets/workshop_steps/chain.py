"""The steps of the workshop `chain`."""

from tests.widgets.attempts import PLAY, Step

CASES = {
    "chain-play": [
        Step(PLAY, misses=["start crash c2, 700 request x c1 n3"]),
        Step(PLAY, misses=["800 crash c1, 905 request x=4 c2 n1"]),
    ],
}

GESTURES = {
    "chain-play": ["play", "play"],
}
