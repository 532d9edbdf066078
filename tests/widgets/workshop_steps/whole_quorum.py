"""The steps of the workshop `whole-quorum`."""

from tests.widgets.attempts import PLAY, Step

CASES = {
    "whole-quorum-own": [
        Step(PLAY, misses=["50 crash c1"]),
        Step(PLAY, misses=["520 crash n2"]),
        Step("105 drop n0 n1", "575 drop n2 n1", misses=["100 drop c1 n0"]),
        Step("600 crash n1, 650 restart n1", misses=["600 crash n1"]),
    ],
}

GESTURES = {
    "whole-quorum-own": [
        "play",
        "watch; play",
        "watch; click n2>n1:Save as a message between two servers; Drop",
        "click n1 as a server; Crash; click n1 as it; Restart",
    ],
}
