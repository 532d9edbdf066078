"""Questions about `estimating(12)` under `cases.SLOW_QUERIES`: arguments of `Prediction`."""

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
