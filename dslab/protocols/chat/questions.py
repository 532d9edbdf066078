"""What students predict about the chat: arguments of `Prediction`."""

from __future__ import annotations

from typing import Any

# For cluster(ByTime) with cases.SLOW_CLOCK.
SLOW_CLOCK: dict[str, Any] = {
    "question": "Ben's clock is 200 ms behind the others. Ada writes “Lunch?”, and 90 ms later Ben answers “Yes!”. Who "
                "ends up seeing “Yes!” above “Lunch?”?",
    "options": [
        ("nobody", "Nobody. Ben wrote his answer after the question.",
         "Ben wrote later, but his clock gave the answer an earlier time, which is what the peers sort by.", "F11"),
        ("ben", "Only Ben. The other two clocks are right.",
         "The time from Ben's clock travels with his answer, so Ada and Cem sort by it too."),
        ("others", "Only Ada and Cem. Ben saw the question first.",
         "Ben also sorts by the times in the messages, and the question carries the time from Ada's clock."),
        ("all", "All three. They sort in the same way.",
         "Ben's slow clock dates his answer 110 ms before Ada's question, so every window is wrong."),
    ],
    "right": "all",
    "reveal": 240, "shuffle": True,
}
