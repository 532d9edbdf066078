"""A question about TCP, to be answered before `show_reads` shows the reads: `Prediction(**TWO_SENDS)`."""

from __future__ import annotations

TWO_SENDS = {
    "question": "Both messages have arrived. What does the server's first recv(1024) return?",
    "options": [
        ("first", "The first message: `add 100`.",
         "`recv` returns the bytes that have arrived, and nothing in them says where the first message ends.", "F1"),
        ("list", "A list of the two messages.",
         "To build a list, `recv` would have to know where the first message ends, but all it gets is bytes."),
        ("joined", "Both in one piece: `add 100add 250`.",
         "`recv` returns the bytes that have arrived, and the server treats them as one message."),
        ("waits", "Nothing yet. It waits until it has 1024 bytes.",
         "1024 is only an upper limit, and `recv` returns as soon as there is something to read."),
    ],
    "right": "joined",
    "reveal": 0, "shuffle": True,
}
