"""The steps of the workshop `quorum-store`."""

from tests.widgets.attempts import BY_HAND, PLAY, Step

# The model's attack, moved to after the time at which the lab's cell ends its run.
LATE_ATTACK = '*my_actions] => *[action | {"at": action["at"] + 600} for action in my_actions]]'
# A right answer that never skips the write-back.
ALWAYS_WRITES_BACK = "Lab(quorum => Repairing.found = Repairing.put; Lab(quorum"

CASES = {
    "quorum-predict-unknown": [Step(PLAY, misses=["960 crash c3"])],
    "versions-break": [Step("= 100 => = 210", misses=["= 100 => = 200"])],
    "versions-own": [Step(PLAY, misses=["start crash c2"])],
    "quorum-predict-half-written": [Step(PLAY, misses=["320 partition n3"])],
    "quorum-break-it-lab": [Step(PLAY, misses=["35 partition n1"])],
    "goes-back-own": [Step(PLAY, LATE_ATTACK, misses=["*my_actions] => *my_actions[:-1]]"])],
    "quorum-play-abd": [Step(PLAY, misses=["start crash c3"])],
    "write-back-break": [
        Step(
            '["n5"] => ["n4","n5"]',
            '["n5"] => ["n2","n3"]',
            misses=['["n5"] => ["n4"]', '["n5"] => ["n1","n5"]', '["n5"] => ["n3","n4","n5"]'],
        ),
    ],
    "write-back-own": [Step(PLAY, ALWAYS_WRITES_BACK, misses=["320 crash n1, 320 crash n2"])],
    "quorum-store.restart-break": [
        Step(PLAY, misses=["220 crash n1, 220 crash n2"]),
        Step('["n3"] => ["n1","n3"]', misses=['["n3"] => ["n2","n3"]', '["n3"] => ["n1","n2","n3"]']),
    ],
    "quorum-store.restart-own": [
        Step(PLAY, misses=["storm.schedule => storm.schedule[:20], 300 heal"]),
        Step("stop crash n1, 1000 restart n1", misses=["stop crash n1"]),
        BY_HAND,
    ],
}

GESTURES = {
    "quorum-predict-unknown": ["Play"],
    "versions-break": ["edit = 100 => = 250; play"],
    "versions-own": ["play"],
    "quorum-predict-half-written": ["Play"],
    "quorum-break-it-lab": ["play"],
    "goes-back-own": ["play"],
    "quorum-play-abd": ["play"],
    "write-back-break": ['edit ["n5"] => ["n4", "n5"]; play'],
    "write-back-own": ["play"],
    "quorum-store.restart-break": ["play", 'edit ["n3"] => ["n1", "n3"]; play'],
    "quorum-store.restart-own": ["play", "click n1 as a replica; Crash; click n1 as it; Restart", BY_HAND],
}
