"""Questions about the runs in shortcuts.py: `Prediction(**OLD_TAIL)`.

An option is (id, text, feedback) and, where it is a misconception, its catalogue name.
"""

from __future__ import annotations

OLD_TAIL = {
    "question": "x was 1 when the tail, n3, was cut off. The master has removed n3, and c1's write x=2 has been "
                "confirmed. Now c2 reads x at n3, which answers without asking anybody. What does c2 get?",
    "options": [
        ("two", "It gets 2, the last confirmed value.",
         "A confirmed write is on every server in the current chain, but n3 is not one of them and never got "
         "x=2.", "T4"),
        ("one", "It gets 1, which is a stale read.",
         "The master's message can't reach n3, so n3 still acts as the tail and answers with a stale value."),
        ("other", "It gets the name of the new tail.",
         "n3 would have to know that it has been replaced, but no message from the master reaches it.", "C3"),
    ],
    "right": "one",
    "reveal": 1_620, "shuffle": True,
}

BOTH_CRASH = {
    "question": "The write x=1 has been confirmed. Then the primary n1 and the backup n2 crash together, and v makes "
                "the idle server n3 the primary. c2 reads x at n3. What does it get?",
    "options": [
        ("kept", "1, because the write was confirmed.",
         "A confirmed write is only on the primary and its backup, so a failover to any other server loses it.", "T9"),
        ("role", "1, because a primary has all the data.",
         "A view gives a server a role but no data. Only n1 and n2 could send x to n3, and both have crashed.", "T5"),
        ("none", "None, because x is not set on n3.",
         "An idle server receives no writes, so n3 starts with an empty store and the confirmed write is lost."),
    ],
    "right": "none",
    "reveal": 2_020, "shuffle": True,
}
