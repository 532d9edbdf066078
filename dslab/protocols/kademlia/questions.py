"""A question about the run in kademlia.cases, in the form of raft.questions."""

NEAREST = {
    "question": "n1 to n6 are at positions 1, 4, 7, 10, 12 and 15. In Kademlia, the distance between two numbers is "
                "their exclusive or (XOR). Which server is nearest to key 8?",
    "options": [
        ("n3", "n3, at position 7.",
         "In binary, 7 is 0111 and 8 is 1000. They differ in every bit, so their distance is 15, the largest "
         "possible."),
        ("n4", "n4, at position 10.",
         "In binary, 10 is 1010 and 8 is 1000. Their XOR is 0010, so the distance is 2."),
        ("n5", "n5, at position 12.",
         "In binary, 12 is 1100 and 8 is 1000, so their distance is 4. The distance from 10 to 8 is only 2."),
    ],
    "right": "n4",
    "reveal": 102, "shuffle": True,
}
