"""What students predict about a broadcast: `LATE_CRASH`, a crash after four copies."""

LATE_CRASH = {
    "question": "n1 crashes after its fourth send, before any copy arrives. The network loses nothing. Who delivers?",
    "options": [("four", "All four receivers. The copies still arrive.",
                 "This network carries everything that was sent."),
                ("none", "No receiver. The method did not finish.", "Each send takes effect on its own.", "F13"),
                ("few", "Only some receivers. It depends on the delays.", "Even a slow copy eventually arrives.")],
    "right": "four", "reveal": 20, "shuffle": True,
}
