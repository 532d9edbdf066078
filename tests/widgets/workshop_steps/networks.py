"""The steps of the workshop `networks`."""

from tests.widgets.attempts import BY_HAND, Step

CASES = {
    "tree-own": [BY_HAND, Step("10 drop n0 n1", "71 drop n2 n1", misses=["10 delay n0 n1 50"])],
}

GESTURES = {
    "tree-own": ["play", "go back to 3; click n0>n1 as a message; Drop"],
}
