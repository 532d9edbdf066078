"""The steps of the workshop `sharded-bank`."""

from tests.widgets.attempts import PLAY, Step

CASES = {
    "bank-watch": [
        Step(PLAY, misses=["100 crash B"]),
        Step("25 drop A B", misses=["50 drop B A", "25 delay A B 100"]),
    ],
    "bank-break": [Step("25 drop A B", misses=["50 drop B A", "525 drop A B"])],
    "bank-own": [
        Step("10 request pay x1 y1 30 c1 A", misses=["10 request read x1 y1 c1 A"]),
        Step("10 request move x B c1 A", misses=["10 request move x C c1 A"]),
    ],
}

GESTURES = {
    "bank-watch": ["play", "Start over; click TARGET as the first message from A to B; Drop"],
    "bank-break": ["click A>B as one message; Drop"],
    "bank-own": ["Request; Send", "Request; set Command to move x B; Send"],
}
