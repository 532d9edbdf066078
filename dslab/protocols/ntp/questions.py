"""Questions about `estimating(12)` under `cases.SLOW_QUERIES`: `Prediction(**MORE_SAMPLES)`."""

MORE_SAMPLES = {
    "question": "The clock offset is 300 ms. Latencies vary: on average, a query takes 80 ms and a reply 20 ms. As the "
                "client averages more and more estimates, which value does the average approach?",
    "options": [
        ("exact", "300 ms, because the errors cancel out.",
         "Only the random part cancels out. Queries are slower than replies in every sample."),
        ("half", "330 ms, because half of the difference remains.",
         "The formula assumes 50 ms each way. A query takes 30 ms longer, so the server's clock seems further ahead."),
        ("whole", "360 ms, because the whole difference remains.",
         "An error does remain, but because the formula divides by 2, it is half of the 60 ms."),
        ("none", "No value, because the latencies keep changing.",
         "Individual estimates keep changing, but their average does settle, at the wrong value."),
    ],
    "right": "half", "reveal": 2_250, "shuffle": True,
}

SURE_LIMIT = {
    "question": "On average, a query takes 80 ms and a reply 20 ms, but the client does not know this. Both clocks run "
                "at the true rate, without jumps. What bound on an estimate's error can the client be sure of?",
    "options": [("spread", "The spread of its estimates.",
                 "They are all too high, which their spread can't reveal."),
                ("half", "Half of that sample's round-trip delay.",
                 "At worst, one direction accounted for the whole delay."),
                ("none", "None, without measuring each direction.", "Each direction takes at most the measured sum.")],
    "right": "half", "reveal": 2_250, "shuffle": True,
}
