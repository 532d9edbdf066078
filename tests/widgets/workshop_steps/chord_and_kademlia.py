"""The steps of the workshop `chord-and-kademlia`."""

from tests.widgets.attempts import BY_HAND, PLAY, Step

DEAD_PREDECESSOR = "= chord.Server => = chord.variants.DeadPredecessor"
ADOPTS_UNSEEN = "= chord.Server => = chord.variants.AdoptsUnseen"
JOINS_WITH_ONE = "= chord.Server => = chord.variants.JoinsWithOne"

CASES = {
    "fingers-break": [Step("3_000 => 600", misses=["3_000 => 800", "3_000 => 100"])],
    "fingers-own": [Step(PLAY, misses=["100 crash c1"])],
    "chord-churn-play": [
        Step("start join n3", misses=["start join n2", "start join n3, 210 crash n3"]),
        Step("start join n3, stop leave n6", misses=["start join n3, stop crash n6"]),
        Step("start join n3, 2000 leave n6, stop crash n8", misses=["start join n3, 2000 leave n6, stop leave n8"]),
    ],
    "churn-break": [Step("= 200 => = 2000", "= 200 => = 1000", misses=["= 200 => = 800"])],
    "churn-own": [Step(PLAY, misses=["400 crash n2", "400 partition n2"])],
    "mends-break": [
        Step(DEAD_PREDECESSOR, misses=[ADOPTS_UNSEEN, JOINS_WITH_ONE]),
        BY_HAND,  # in this run, AdoptsUnseen does the same as the correct class
        Step(JOINS_WITH_ONE, misses=[ADOPTS_UNSEEN, DEAD_PREDECESSOR]),
    ],
    "chord-repairs-source": [Step(PLAY, misses=["start crash n1"])],
    "kademlia-play": [
        Step(PLAY, misses=["70 crash c1"]),
        Step("start crash n16", misses=["start crash n15", "90 crash n16"]),
    ],
    "kademlia-break": [
        Step('"n3" => "n5"', 'six = => crashes = ["n5","n6"]; six =', misses=['"n3" => "n6"']),
    ],
    "kademlia-own": [Step(PLAY, misses=["start crash n15"])],
}

GESTURES = {
    "fingers-break": ["edit 3_000 => 600; play"],
    "fingers-own": ["play"],
    "chord-churn-play": ["click TARGET; Join", "click TARGET; Leave", "click TARGET; Crash"],
    "churn-break": ["edit = 200 => = 2000; play"],
    "churn-own": ["play"],
    "mends-break": [f"edit {DEAD_PREDECESSOR}; play", f"edit {ADOPTS_UNSEEN}", f"edit {JOINS_WITH_ONE}; play"],
    "chord-repairs-source": ["play"],
    "kademlia-play": ["play", "Start over; click TARGET; Crash"],
    "kademlia-break": ['edit "n3" => "n5"; play'],
    "kademlia-own": ["play"],
}
