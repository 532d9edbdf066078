"""The steps of the workshop `build-raft`."""

from tests.widgets.attempts import BY_HAND, PLAY, Step

SERVERS = ["n1", "n2", "n3", "n4", "n5"]
WRITE = "400 request x=1 c1 n1"
CRASHES = ", ".join(f"500 crash {server}" for server in SERVERS)
RESTARTS = ", ".join(f"600 restart {server}" for server in SERVERS)
READ = "700 request x c1 n1"
SKIP_CHECK = "return super() => return not m.entries or super()"

CASES = {
    "elect-break": [
        Step("= 300 => = 150", "= 300 => = 155", misses=["= 300 => = 200", "300 partition n3", "100 crash n1"]),
    ],
    "elect-own": [
        Step(PLAY, misses=["1 crash n1, 1 crash n2, 1 crash n3"]),
        Step(
            "stop crash n1",
            "600 crash n1",
            misses=["600 crash n2", "10 crash n1", "185 crash n1", "stop crash n1, stop crash n2, stop crash n3"],
        ),
    ],
    "copy-break": [
        Step(PLAY, misses=["start crash n3"]),
        Step(SKIP_CHECK, misses=["return super() => return bool(m.entries) and super()"]),
    ],
    "copy-own": [Step(PLAY, misses=["100 crash n1"]), Step(PLAY, misses=["300 crash c1"])],
    "answer-break": [Step("start heal", misses=["start crash n1, start heal"])],
    "answer-own": [Step(PLAY, misses=["140 crash n3"])],
    "restart-break": [Step('["n3"] => ["n1","n2"]', misses=['["n3"] => ["n1"]', '["n3"] => ["n2","n3"]'])],
    "restart-own": [
        Step(PLAY, misses=["1 crash n1, 1 crash n2, 1 crash n3"]),
        Step(WRITE, misses=["400 request x c1 n1"]),
        Step(f"{WRITE}, {CRASHES}", misses=[CRASHES, f"{WRITE}, 500 crash n1, 500 crash n2, 500 crash n3"]),
        Step(f"{WRITE}, {CRASHES}, {RESTARTS}", misses=[f"{WRITE}, {CRASHES}, 600 restart n1"]),
        Step(f"{WRITE}, {CRASHES}, {RESTARTS}, {READ}", misses=[f"{WRITE}, {READ}", f"{WRITE}, {CRASHES}, {RESTARTS}"]),
        BY_HAND,
    ],
}

GESTURES = {
    "elect-break": ["edit = 300 => = 150; play"],
    "elect-own": ["play", "click n1 as click it; Crash"],
    "copy-break": ["play", f"edit {SKIP_CHECK}; play"],
    "copy-own": ["play", "play"],
    "answer-break": ["Heal"],
    "answer-own": ["play"],
    "restart-break": ['edit ["n3"] => ["n1", "n2"]; play'],
    "restart-own": [
        "play",
        "Request; Send",
        "; ".join(["click TARGET as each server; Crash"] * len(SERVERS)),
        "; ".join(["click TARGET as each server; Restart"] * len(SERVERS)),
        "Request; set Command to x; Send",
        BY_HAND,
    ],
}
