"""Questions about servers that join a Chord ring: `Prediction(**NEW_NEIGHBOUR)`.

An option is (id, text, feedback) and, where it is a misconception, its catalogue name.
"""

from __future__ import annotations

NEW_NEIGHBOUR = {
    "question": "n2 is at position 14, and its predecessor n5 is at 45. The new server n6 joins at 60 and tells n2: "
                "“I may be your predecessor.” What does n2 do?",
    "options": [
        ("nearer", "It keeps n5, because 45 is nearer to 14.",
         "Distances are measured clockwise. It is 33 steps from 45 to 14, but only 18 from 60."),
        ("takes", "It takes n6, because 60 is between 45 and 14.",
         "After 63, the ring wraps around to 0, so the path from 45 to 14 passes 60."),
        ("larger", "It keeps n5, because 60 is larger than 45 and 14.",
         "A ring has no largest position. Going clockwise from 45, you pass 60 before you reach 14.", "S13"),
    ],
    "right": "takes",
    "reveal": 370, "shuffle": True,
}

DEAD_BETWEEN = {
    "question": "n2 has joined between n1 and n3, and n3 has adopted it as predecessor. Now n2 crashes. n1 and n3 "
                "follow the rules of 2001, and no message between them is lost. What happens?",
    "options": [
        ("soon", "They soon form a correct ring of two.",
         "n3 would have to replace its predecessor, but it accepts only a nearer one, and n2 is nearer than n1."),
        ("stays", "n1 gives up on n2 once and keeps n3.",
         "n1 does return to n3, but n3 again names n2 as its predecessor, and n1 believes it."),
        ("again", "n1 keeps going back to n2, over and over.",
         "n3 never finds out that n2 has crashed. Each time n1 returns to n3, it hears about n2 and adopts it as "
         "successor."),
    ],
    "right": "again",
    "reveal": 3_500, "shuffle": True,
}
