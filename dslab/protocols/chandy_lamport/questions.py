"""What students predict about a snapshot: arguments of `Prediction`."""

from __future__ import annotations

from typing import Any

WHICH_BALANCES: dict[str, Any] = {
    "question": "n1 starts the snapshot and then pays 10 to n3. Next, before any marker arrives, n2 pays 20 to n1. "
                "Which balances do n1, n2 and n3 record?",
    "options": [
        ("start", "100, 100 and 100.",
         "These were the balances when n1 started, but n2 pays before it records.", "F16"),
        ("end", "110, 80 and 110.", "These are the final balances, but n1 records immediately, and only once.", "F16"),
        ("overtaken", "100, 80 and 110.", "The 10 travels behind n1's marker, so n3 records before it arrives."),
        ("cut", "100, 80 and 100.", "Only n2 pays before it records. n1 records the missing 20 as money in transit."),
    ],
    "right": "cut", "reveal": 300, "shuffle": True,
}
