"""Questions to answer before a run is shown, as in `Prediction(**HERD_WAKES)`."""

from __future__ import annotations

_AT_THE_END = 60_000  # ms; a real run has no fixed length

WAKE_UPS = {
    "question": "c1 holds the lock, and four other clients watch /lock. Each of them will get the lock once. "
                "How many wake-ups are there in total?",
    "options": [
        ("once", "4 wake-ups.",
         "ZooKeeper does not know who should be next, so it wakes every client that is watching the node.", "L4"),
        ("sum", "10 wake-ups.",
         "All waiting clients are woken each time: first 4, then 3, 2 and 1. All but one then set a new watch."),
        ("square", "20 wake-ups.",
         "A watch fires only once. A client that has had the lock doesn't set a new one, so it is not woken again."),
    ],
    "right": "sum",
    "reveal": _AT_THE_END, "shuffle": True,
}

# ---- for the scenes of the model

SESSION_RUNS_OUT = {
    "question": "c1 holds the lock, and c2 is waiting. Now c1 crashes. When does c2 get the lock?",
    "options": [
        ("at-once", "At once, because c1's connection is gone.",
         "c1 might reconnect, so ZooKeeper keeps its session and its node.", "L3"),
        ("session", "After a while, because c1 stays silent.",
         "ZooKeeper can't tell a crash from a broken connection, so it ends the session only after a timeout."),
        ("never", "Never, because c1 can't delete its node now.",
         "That is true of an ordinary node, but this one is ephemeral, so ZooKeeper deletes it when c1's session "
         "ends."),
    ],
    "right": "session",
    "reveal": 690, "shuffle": True,
}

HERD_WAKES = {**WAKE_UPS, "reveal": 1_200}

CUT_OFF_FOLLOWER = {
    "question": "c1 holds the lock, and c2 is waiting. Now c1 and its server, the follower z1, are cut off. What "
                "happens?",
    "options": [
        ("keeps", "c1 keeps the lock, and c2 keeps waiting.",
         "The leader no longer hears about c1's pings, so it ends c1's session."),
        ("stops", "c1 stops, and then c2 gets the lock.",
         "z1 still answers c1's pings, so c1 is not yet SUSPENDED when its session ends.", "T8"),
        ("both", "c2 gets the lock while c1 is still working.",
         "The leader ends c1's session while z1 is still answering c1's pings."),
    ],
    "right": "both",
    "reveal": 700, "shuffle": True,
}
