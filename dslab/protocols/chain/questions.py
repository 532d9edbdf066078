"""A question about the run in chain.cases, in the form of raft.questions."""

ON_ITS_WAY = {
    "question": "x is 1, and the write x=2 is travelling down the chain n1, n2, n3. The tail, n3, answers c2's read "
                "while only n1 and n2 have the new value. What does c2 get?",
    "options": [
        ("two", "It gets 2, which is linearizable.",
         "A chain does not count replicas. The tail answers with its own value, which is still 1."),
        ("one-right", "It gets 1, which is linearizable.",
         "The write is not complete until it reaches the tail. The two operations overlap, so the read may "
         "take effect first."),
        ("one-stale", "It gets 1, which is not linearizable.",
         "The write began first but is not yet complete, and overlapping operations may take effect in either "
         "order.", "S3"),
    ],
    "right": "one-right",
    "reveal": 633, "shuffle": True,
}
