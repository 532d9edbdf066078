"""The steps of the workshop `write-a-checker`."""

from tests.widgets.attempts import PLAY, Step

CASES = {
    "histories-predict-wanders": [Step(PLAY, misses=["start crash n3"])],
}

GESTURES = {
    "histories-predict-wanders": ["play"],
}
