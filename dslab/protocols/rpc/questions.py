"""Questions about slow requests, to be answered before the run is played: `Prediction(**CALLS_AGAIN)`."""

CALLS_AGAIN = {
    "question": "The call “print A” ends with DEADLINE_EXCEEDED, and no page has been printed yet. The caller calls "
                "“print A” again and gets OK. Nothing crashes. How many pages are printed in total?",
    "options": [
        ("cancelled", "One, because the deadline has stopped the first call.",
         "The deadline only ended the wait. The first request was still in transit, and it ran later.", "F3"),
        ("duplicate", "One, because the server recognises the retry.",
         "The second call is not a retry. The stub gave it a new id, so the server ran both requests.", "F5"),
        ("either", "One or two, because the first call may still run.",
         "Here the first request arrives late, so there are two pages. If it had been lost, there would be one."),
        ("both", "Two, because both requests have been sent.",
         "In this run there are two, but if the first request had been lost, the caller would have seen the same "
         "thing.", "F2"),
    ],
    "right": "either", "reveal": 720, "shuffle": True,
}

LATE_COPY = {
    "question": "The request “print A” is slow, but its retry gets OK. Then the server crashes and restarts, and the "
                "slow request arrives. How many pages are printed in total?",
    "options": [("known", "One. The server still knows the id.",
                 "One page is printed, because the late copy's id is still on disk."),
                ("forgotten", "Two. The crash has erased the id.", "The id was on disk before the reply was sent."),
                ("new", "Two. The retry had an id of its own.",
                 "A retry keeps its id. Only a new call gets a new one.")],
    "right": "known", "reveal": 900, "shuffle": True,
}
