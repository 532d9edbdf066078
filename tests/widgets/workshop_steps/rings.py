"""The steps of the workshop `rings`."""

from tests.widgets.attempts import PLAY, Step

CASES = {
    "rack-break": [Step("= 40 => = 61", "= 40 => = 95", misses=["= 40 => = 60", "= 40 => = 96"])],
    "rack-own": [Step(PLAY, misses=["110 crash n4"])],
    "placement-table": [Step("start request a=1 c1 n1", misses=["start request a c1 n1"])],
    # This lab opens on its outcome, which the test allows only after a gesture. The heal changes nothing.
    "shares-break": [Step("= 16 => = 4, start heal", misses=["= 16 => = 8, start heal"])],
}

GESTURES = {
    "rack-break": ["edit = 40 => = 80; play"],
    "rack-own": ["play"],
    "placement-table": ["Request; Send"],
    "shares-break": ["edit = 16 => = 4"],
}
