"""Questions about runs in anti_entropy.cases, in the form of raft.questions."""

# ---- ONE_KEY with two_trees()

HASHES = {
    "question": "Each tree has 16 leaves and 31 hashes. The replicas differ in one key. How many hashes does n1 ask "
                "for to find out which leaf differs?",
    "options": [
        ("five", "5 hashes.",
         "Five hashes differ, one per level, but n1 can't know which child differs, so it asks for both."),
        ("nine", "9 hashes.",
         "n1 asks for the root and then for two children on each of the four levels below it."),
        ("sixteen", "16 hashes.",
         "n1 does not need every leaf. When two hashes are equal, it skips all the leaves below them."),
    ],
    "right": "nine",
    "reveal": 150, "shuffle": True,
}

# ---- NEWS with peers(1) and the seed 1

WHO_HEARS = {
    "question": "n1 has an update. Each peer stops spreading it after one call to a peer that already knew. No message "
                "is lost, and no peer crashes. Will all ten hear it?",
    "options": [
        ("all", "Yes, it reaches everybody or nobody.",
         "Every message arrives, but three peers are never called. The others don't know this when they stop."),
        ("some", "Maybe, if the right peers are called.",
         "A peer hears the update only if somebody happens to call it. In this run, three of the ten never hear it."),
        ("never", "No, the last one is always missed.",
         "Three peers are missed in this run, but with other random choices the update can reach all ten."),
    ],
    "right": "some",
    "reveal": 900, "shuffle": True,
}

DELETED = {
    "question": "All three servers hold the key tea. c1 deletes it at n1, which removes the entry. The servers "
                "regularly compare their entries and keep the newer ones. Which servers end up with tea?",
    "options": [
        ("nobody", "None of them.",
         "The servers exchange only entries, and since n1 has none for tea, it can't tell the others about the "
         "deletion."),
        ("two", "Only n2 and n3.",
         "n1 now looks like a server that has never heard of tea, so it gets the entry back from n2."),
        ("all", "All three.",
         "n1 has no entry for tea, so it copies n2's. To prevent this, a deletion must leave behind a newer entry, "
         "called a tombstone."),
    ],
    "right": "all",
    "reveal": 727, "shuffle": True,
}
