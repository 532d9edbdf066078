"""Questions about runs in raft.cases, to be answered before these are played: `Prediction(**VOTER)`.

An option is (id, text, feedback) and, where it is a misconception, its catalogue name. They stand here,
not in the notebook, where the answer would be read before the question.
"""

from __future__ import annotations

VOTER = {
    "question": "n3 votes for n1 in term 1, then crashes and restarts immediately. Now n2 asks for its vote, also in "
                "term 1. What does n3 do?",
    "options": [
        ("yes", "It grants n2 its vote.",
         "Then n1 and n2 would both be leader in term 1. To prevent this, n3 saves its vote to disk before "
         "replying.", "C9"),
        ("no", "It rejects n2's request.",
         "n3 saved its vote to disk before replying to n1, so after the restart it still knows that it has voted."),
        ("wait", "It stays silent until term 2.",
         "n3 does not have to wait. Its term and vote are on disk, so it can reply at once.", "C9"),
    ],
    "right": "no",
    "reveal": 90, "shuffle": True,
}

TWO_LOGS = {
    "question": "The leader, n2, has crashed. n1's log has a=1 and b=2, both from term 1. n3's log has only the "
                "committed c=3, from term 2. n1 asks for votes first. What happens to c=3?",
    "options": [
        ("n1", "It is erased, because n1 has more entries.",
         "n1's log is longer, but the term of the last entry is compared first. As leader, n1 would erase the "
         "committed entry c=3.", "C7"),
        ("n3", "It is kept, because n3 becomes leader.",
         "n3's last entry has the newer term, so n3 refuses to vote for n1. This protects the committed entry c=3."),
        ("either", "It is erased, because n1 asks first.",
         "n1 does ask first, but n3 rejects the request because its own last entry has a newer term."),
        ("none", "It is kept, but nobody can be elected.",
         "Two out of three servers are a majority, so n1 and n3 can elect a leader without n2."),
    ],
    "right": "n3",
    "reveal": 519, "shuffle": True,
}

OLD_ENTRY = {
    "question": "n1 is leader in term 3. Its entry x=1 from term 1 is now in the logs of n1, n2 and n3. Is x=1 "
                "committed?",
    "options": [
        ("yes", "Yes, three of the five servers hold it.",
         "n5's last entry is from a newer term, so n2, n3 and n4 can still elect n5. Then y=2 replaces x=1.", "C14"),
        ("no", "No, a different entry can still replace it.",
         "n5's log ends with an entry from term 2, so n2, n3 and n4 can elect n5, which then replaces x=1 with y=2."),
        ("soon", "Not yet, but it will be once n1 gets the replies.",
         "The replies tell n1 only which servers hold x=1. n5 can still win an election and replace it.", "C14"),
    ],
    "right": "no",
    "reveal": 430, "shuffle": True,
}
