"""A question about a slow disk, to be answered before the run is played: `Prediction(**SLOW_DISK)`."""

from __future__ import annotations

SLOW_DISK = {
    "question": "The disk is slow for two seconds and then as fast as before. When does the service return to normal?",
    "options": [
        ("at-once", "As soon as the disk is fast again.",
         "By then, more than 100 requests are queued, so a new one waits for longer than its timeout."),
        ("soon", "A few seconds later, when the queue is empty.",
         "That would happen without retries. With them, requests arrive faster than the server can handle "
         "them.", "T15"),
        ("minute", "After about a minute, when the retries are over.",
         "Each client gives up after three tries, but new users keep coming, and their clients retry too."),
        ("never", "Never, if users keep coming at this rate.",
         "Every reply comes too late, so 60 users per second generate 180 requests. The server can handle only 100."),
    ],
    "right": "never",
    "reveal": 16_000, "shuffle": True,
}
