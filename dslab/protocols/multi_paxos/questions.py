"""A question about a hole in the log, in the form of raft.questions."""

# ---- multi_paxos.cases.HOLE

HOLE = {
    "question": "x=1 is chosen in slot 1, and z=3 in slot 3. Only n1 knew about y=2 for slot 2, and n1 has crashed. "
                "When may the new leader, n2, execute z=3?",
    "options": [
        ("now", "As soon as it knows that z=3 is chosen.",
         "A command can still be chosen for slot 2. If n2 skipped the slot, the servers could execute commands in "
         "different orders.", "C31"),
        ("retry", "Once c2 has resent y=2 for slot 2.",
         "c2 might never resend it, and then z=3 would wait forever. In this run, y=2 ends up in slot 4."),
        ("noop", "Once any command is chosen for slot 2.",
         "n2 fills slot 2 with a no-op, a command that does nothing, and then executes z=3. Later, y=2 gets slot 4."),
    ],
    "right": "noop",
    "reveal": 320, "shuffle": True,
}
