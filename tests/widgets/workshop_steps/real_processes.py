"""The steps of the workshop `real-processes`."""

from tests.widgets.attempts import Step

CASES = {
    "real-break": [Step("= 20 => = 100", "= 20 => = 150", misses=["= 20 => = 75"])],
}

GESTURES = {
    "real-break": ["edit = 20 => = 100; play"],
}
