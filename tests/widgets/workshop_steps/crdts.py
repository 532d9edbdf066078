"""The steps of the workshop `crdts`."""

from tests.widgets.attempts import PLAY, Step

CASES = {
    "merging-rights-play": [
        Step(PLAY, misses=["start drop n1 n2"]),
        Step("start drop n1 n2", misses=["155 drop n1 n2", "105 drop c1 n1"]),
    ],
}

GESTURES = {
    "merging-rights-play": ["play", "go back to 75; click n1>n2 as the message; Drop"],
}
