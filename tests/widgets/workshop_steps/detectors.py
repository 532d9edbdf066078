"""The steps of the workshop `detectors`."""

from tests.widgets.attempts import PLAY, Step

CUT_ONE_HELPER = '"n1")] => "n1"),("n3","n1")]'
CUT_BOTH_HELPERS = '"n1")] => "n1"),("n3","n1"),("n4","n1")]'
CUT_ELSEWHERE = '"n1")] => "n1"),("n1","n3"),("n2","n4")]'

CASES = {
    "swim-break": [
        Step(PLAY, misses=[CUT_BOTH_HELPERS]),
        Step(CUT_BOTH_HELPERS, CUT_ELSEWHERE, misses=[CUT_ONE_HELPER]),
    ],
    "swim-own": [
        Step(PLAY, misses=["loss=0.05 => loss=0"]),
        Step("helpers=2 => helpers=0", misses=["helpers=2 => helpers=1"]),
    ],
}

GESTURES = {
    "swim-break": ["play", f"edit {CUT_BOTH_HELPERS}; play"],
    "swim-own": ["play", "edit helpers=2 => helpers=0; play"],
}
