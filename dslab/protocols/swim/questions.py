"""A question about a link that works in one direction: `Prediction(**ONE_WAY)`."""

from __future__ import annotations

ONE_WAY = {
    "question": "All servers are running, but every message from n2 to n1 is lost. Who suspects whom?",
    "options": [
        ("nobody", "Nobody suspects anybody, because no server has crashed.",
         "A server can't see a crash. It sees only that no ack arrives, and a broken link has the same effect.", "T1"),
        ("one", "n1 suspects n2, and that is all.",
         "n2's pings also need the link from n2 to n1, so n1 never answers them, and n2 suspects n1 too."),
        ("both", "n1 and n2 suspect each other.",
         "A ping and its ack need both directions. n1 never gets n2's acks, and n2's pings never reach n1."),
        ("all", "n1 and n3 both suspect n2.",
         "n3 still gets its acks from n2. A server that n1 can't hear may be working fine for everybody else.", "T3"),
    ],
    "right": "both",
    "reveal": 410, "shuffle": True,
}
