"""The steps of the workshop `raft-in-practice`."""

from tests.widgets.attempts import BY_HAND, PLAY, Step

STOPS_CLOCK = "clock_stops = False => clock_stops = True"
FORGETS_SESSIONS = '"sessions"] => ]'
ASKS_FIRST = "ask_first = False => ask_first = True"
WRITES_AFTER_HEARTBEAT = "420 request x=1 c1 n1"

CASES = {
    "raft-break-it-lab": [
        Step("start request x=1 c1 n1", misses=["start request x c1 n1"]),
        Step(
            f"start crash n3, {WRITES_AFTER_HEARTBEAT}, 500 crash n1, 500 restart n3",
            misses=[f"{WRITES_AFTER_HEARTBEAT}, 500 crash n1"],
        ),
        BY_HAND,
    ],
    "reads-predict-old": [Step(PLAY, misses=["start crash c4"])],
    "reads-lease": [
        Step(PLAY, misses=[STOPS_CLOCK]),
        Step(STOPS_CLOCK, misses=[f"{STOPS_CLOCK}, start crash n1"]),
    ],
    "reads-play": [Step(PLAY, misses=["start crash n3"])],
    "members-joint": [Step(PLAY, misses=["start crash n2"])],
    "members-grows": [
        Step(PLAY, misses=["start crash n2, start crash n3"]),
        Step("stop crash n4, stop crash n5", "stop crash n1, 400 crash n2", misses=["stop crash n4"]),
        Step(
            "340 crash n4, 340 crash n5, stop request x=1 c1 n1",
            "340 crash n1, 340 crash n2, stop request x=1 c1 n1",
            misses=["340 crash n4, 340 request x=1 c1 n1", "start crash n4, 300 crash n5"],
        ),
    ],
    "snapshots-break": [
        Step(PLAY, misses=[FORGETS_SESSIONS]),
        Step(FORGETS_SESSIONS, misses=["400 request x=1 c2 n2"]),
    ],
    "returns-play": [
        Step(PLAY, misses=[ASKS_FIRST]),
        Step(ASKS_FIRST, misses=[f"{ASKS_FIRST}, start crash n1"]),
    ],
    "snapshots-behind": [Step(PLAY, misses=["400 crash n3"])],
}

GESTURES = {
    "raft-break-it-lab": [
        "Request; Send",
        "watch; Start over; Request; Send; click n3 as a server; Crash; watch until 500; "
        "click n1; Crash; click n3 as a server; Restart",
        BY_HAND,
    ],
    "reads-predict-old": ["play"],
    "reads-lease": ["play", f"edit {STOPS_CLOCK}; play"],
    "reads-play": ["play"],
    "members-joint": ["play"],
    "members-grows": ["play", "click n1 as any server; Crash; click n4 as a second server; Crash", "Request; Send"],
    "snapshots-break": ["play", f"edit {FORGETS_SESSIONS}; play"],
    "returns-play": ["play", f"edit {ASKS_FIRST}; play"],
    "snapshots-behind": ["play"],
}
