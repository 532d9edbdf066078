"""The steps of the workshop `your-own-protocol`."""

from tests.widgets.attempts import PLAY, Step

CASES = {
    "cache-search": [Step(PLAY, misses=["start crash cache"])],
}

GESTURES = {
    "cache-search": ["play"],
}
