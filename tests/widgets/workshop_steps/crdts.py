"""The steps of the workshop `crdts`."""

from tests.widgets.attempts import BY_HAND, PLAY, Step

PERFECT_NETWORK = "DELIVERED_TWICE => TWO_COUNT"
SENDS_TAGS = "ByPosition => ByTag"
REMOVES_MILK = "start request remove milk c1 n1"

CASES = {
    "merging-predict-twice": [
        Step(PLAY, misses=[PERFECT_NETWORK]),
        Step(PERFECT_NETWORK, misses=[f"{PERFECT_NETWORK}, 65 drop n1 n2"]),
    ],
    "merging-play": [Step(PLAY, misses=["start crash n2"])],
    "merging-own": [
        Step(PLAY, misses=["50 crash n2"]),
        Step("65 drop n1 n2", misses=["65 delay n1 n2 20", "28 drop n1 c1"]),
    ],
    "list-break": [Step(REMOVES_MILK, misses=["start request remove tea c1 n1", f"start crash n2, {REMOVES_MILK}"])],
    "merging-predict-or-set": [Step(PLAY, misses=["start partition n1"])],
    "list-own": [
        Step(REMOVES_MILK, misses=["start request add milk c1 n1"]),
        Step(f"{REMOVES_MILK}, stop heal", misses=[REMOVES_MILK, "start heal"]),
    ],
    "merging-rights-play": [
        Step(PLAY, misses=["start drop n1 n2"]),
        Step("start drop n1 n2", misses=["155 drop n1 n2", "105 drop c1 n1"]),
    ],
    "merging-predict-operation": [Step(PLAY, misses=["25 drop n1 n2"])],
    "merging-predict-early": [Step(PLAY, misses=["25 deliver n1 n3"])],
    "text-compare": [
        Step(PLAY, misses=[SENDS_TAGS]),
        Step(SENDS_TAGS, misses=['"insert 0 s" => "insert 0 b"']),
        BY_HAND,
        BY_HAND,
    ],
    "text-offline": [Step(PLAY, misses=["150 partition n1"]), BY_HAND],
}

GESTURES = {
    "merging-predict-twice": ["play", f"edit {PERFECT_NETWORK}; play"],
    "merging-play": ["play"],
    "merging-own": ["play", "watch; click TARGET as the first arrow from n1 to n2; Drop; play"],
    "list-break": ["Request; Send"],
    "merging-predict-or-set": ["play"],
    "list-own": ["Request; Send", "Heal"],
    "merging-rights-play": ["play", "Start over; click TARGET as the message; Drop"],
    "merging-predict-operation": ["play"],
    "merging-predict-early": ["play"],
    "text-compare": ["play", f"edit {SENDS_TAGS}; play", BY_HAND, BY_HAND],
    "text-offline": ["play", BY_HAND],
}
