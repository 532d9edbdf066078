"""Questions to answer before a run is shown, as in `Prediction(**CRASHED_OWNER)`."""

from __future__ import annotations

_AT_THE_END = 60_000  # ms; a real run has no fixed length

CRASHED_OWNER = {
    "question": "c1 holds the lock, and c2 is waiting. Now c1's process is killed. When does c2 get the lock?",
    "options": [
        ("at-once", "At once, because c1's connection closes.",
         "It does close at once, but c1 might reconnect, so ZooKeeper keeps its session and its node.", "L3"),
        ("session", "After a few seconds, because c1 stays silent.",
         "ZooKeeper can't tell a crash from a broken connection, so it ends the session only after a timeout."),
        ("never", "Never, because c1 can't delete its node now.",
         "That is true of an ordinary node, but this one is ephemeral, so ZooKeeper deletes it when c1's session "
         "ends."),
    ],
    "right": "session",
    "reveal": _AT_THE_END, "shuffle": True,
}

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

TWO_SERVERS = {
    "question": "c1 changes the price from 10 to 12, and ZooKeeper confirms it. Immediately afterwards, c2 reads the "
                "price from the slow follower. What does c2 get?",
    "options": [
        ("new", "12, at once.",
         "The change was confirmed once a majority had it, but c2's server was not part of that majority.", "L1"),
        ("late", "12, after a wait.",
         "A follower doesn't consult the leader before a read, so it doesn't know of anything to wait for.", "L1"),
        ("old", "10, at once.",
         "Each server answers reads from its own replica, which is fast but may return stale data."),
        ("error", "An error.",
         "The slow follower is still connected to the leader, so it keeps answering its clients."),
    ],
    "right": "old",
    "reveal": _AT_THE_END, "shuffle": True,
}

TWO_CRASHES = {
    "question": "For five seconds, only one server is running. c1's timeout is four seconds. What happens to /lock?",
    "options": [
        ("leader", "It is lost with the first leader.", "A quorum has stored the session and its node."),
        ("expired", "The last server deletes it after the timeout.", "Only a leader ends sessions, and there is none."),
        ("kept", "It still belongs to c1 when the service is back.", "The new leader restarts c1's timeout."),
    ],
    "right": "kept",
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
    "reveal": 640, "shuffle": True,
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
