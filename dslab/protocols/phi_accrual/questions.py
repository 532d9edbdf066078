"""A question about a threshold on a network that loses heartbeats: `Prediction(**LOST_HEARTBEATS)`."""

from __future__ import annotations

LOST_HEARTBEATS = {
    "question": "The threshold is 3, and 1% of 600 heartbeats are lost. How many false alarms are there?",
    "options": [
        ("none", "None, because the detector learns from the gaps.",
         "It learns only a mean and a standard deviation, and a rare long gap barely changes either."),
        ("promised", "At most one, because 3 means a 1 in 1,000 chance.",
         "That figure holds only if the gaps follow a normal distribution, which a lost heartbeat does not fit."),
        ("lost", "About six, because each loss creates a long gap.",
         "A lost heartbeat doubles the length of a gap, which is almost impossible under the normal distribution."),
        ("half", "About 300, because half the gaps exceed the mean.",
         "The timeout is about three standard deviations above the mean, so ordinary gaps stay below it."),
    ],
    "right": "lost",
    "reveal": 1_100, "shuffle": True,
}
