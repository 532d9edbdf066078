"""Questions of the workshops on quorums and histories: `Prediction(**AGREED)`.

An option is (id, text, feedback) and, where it is a misconception, its catalogue name.
"""

from __future__ import annotations

AGREED = {                                               # steps_cases.AGREED on steps.repaired(5, clients=3)
    "question": "N=5, R=2 and W=4. The write x=1 has reached only n1 and n2. c2 reads at n1, and the two answers that "
                "n1 needs are both 1. When may n1 reply to c2?",
    "options": [
        ("now", "At once, because the answers agree.",
         "Three replicas still have 0, so a later read could hear from two of them and return 0.", "S6"),
        ("three", "When three replicas have 1.",
         "Three are a majority, but a read needs only two answers, which could come from the other two "
         "replicas."),
        ("four", "When four replicas have 1.",
         "Then only one replica can still have 0, so any two answers to a later read include the new value."),
    ],
    "right": "four",
    "reveal": 605, "shuffle": True,
}

ASKED_AGAIN = {                                          # steps_cases.ASKED_AGAIN on abd with variants.EveryTryIsNew
    "question": "n1 stores x=1 but crashes before replying to c1. c2 reads 1 and writes x=2. Then n1 restarts, and c1 "
                "retries its write. What does a read return after that?",
    "options": [
        ("two", "2, because it has the newer version.",
         "n1 has forgotten which version it assigned to c1's write, so it chooses a new one that is higher than that "
         "of x=2.", "F4"),
        ("one", "1, which is not linearizable.",
         "The retry gets a new version. Clients have now read 1, 2 and 1, so one write has taken effect twice."),
        ("fine", "1, which is still linearizable.",
         "c2 read 1 before writing 2, so c1's write had already taken effect, and it can't do so a second time."),
    ],
    "right": "one",
    "reveal": 495, "shuffle": True,
}

FAR_BEHIND = {                                           # workshop_cases.FAR_BEHIND on quorum.cluster(3, R=1, W=1)
    "question": "R=W=1, and x was 0. c1 has written 1, 2, 3 and 4 at n1 and received all four replies. No message is "
                "lost. Now c2 reads at n3. What is the oldest value it can get?",
    "options": [
        ("four", "4, because all the writes have finished.",
         "With W=1, a write finishes as soon as one replica has it, so n3 may not have heard of it."),
        ("three", "3, because only the last write can be late.",
         "n1 does not wait for n3 before accepting the next write. Here, all four are still in transit."),
        ("zero", "0, because all four writes can be late.",
         "No write waits for n3, so n3 can be any number of writes behind."),
    ],
    "right": "zero",
    "reveal": 300, "shuffle": True,
}

OVERTAKEN_WRITE = {                                      # workshop_cases.OVERTAKEN_WRITE on abd.cluster(3, clients=3)
    "question": "c1 starts writing x=1. While c1 is waiting, c2 writes x=2 and gets its reply. Then c1 gets its reply, "
                "and afterwards c3 reads 1. Is this history linearizable?",
    "options": [
        ("start", "No, x=2 began later, so it must win.",
         "A write may take effect at any moment between its request and its reply. For x=1, that can be after "
         "x=2.", "S3"),
        ("end", "Yes, and 1 was the only correct answer.",
         "The write x=1 ended last, but it could have taken effect first, so 2 would also be a correct answer.", "S3"),
        ("both", "Yes, and 2 would also be correct.",
         "The two writes overlap, so they may take effect in either order."),
    ],
    "right": "both",
    "reveal": 265, "shuffle": True,
}

NO_REPLY = {                                             # workshop_cases.NO_REPLY on abd.cluster(3, clients=3)
    "question": "x was 0. c1 tries to write x=1 but never gets a reply. c2 reads 0, and later c3 reads 1. What does a "
                "checker report if it leaves out c1's write?",
    "options": [
        ("fine", "No fault, and that is correct.",
         "Without c1's write, nothing explains the 1 that c3 read, so this checker can't find an order.", "S4"),
        ("alarm", "A fault, although the store is correct.",
         "The write took effect between the two reads, and only its reply was lost. The checker needs the write to "
         "explain the 1."),
        ("fault", "A fault, and the store really has one.",
         "A write without a reply may take effect at any time after its request, and here it did so between the two "
         "reads.", "S4"),
    ],
    "right": "alarm",
    "reveal": 325, "shuffle": True,
}

AFTER_THE_RESTART = {   # CRASH_IN_A_WRITE on quorum.steps.restarted(3, clients=3, latency=10)
    "question": "Only n1 saved x=2 before it crashed. c1 got no reply, and c2 then read 1. Now n1 has restarted, "
                "and c3 reads there before c1 retries. What does c3 get?",
    "options": [
        ("unanswered", "It gets 1, because the write got no reply.",
         "A write without a reply can still take effect. n1 finds x=2 on its disk, and that is the newest "
         "value.", "S7"),
        ("majority", "It gets 1, because two replicas have 1.",
         "A read does not count matching answers. It takes the newest value, even if only one replica has it."),
        ("two", "It gets 2, because n1 has saved it.",
         "n1 finds x=2 on its disk. Since that is the newest value, n1 copies it to a majority and then answers c3."),
    ],
    "right": "two",
    "reveal": 410, "shuffle": True,
}
