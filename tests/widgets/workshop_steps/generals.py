"""The steps of the workshop `generals`."""

from tests.widgets.attempts import PLAY, Step

SECOND_LIAR = '"n4"} => "n4","n2":"n4"}'

CASES = {
    "generals-predict": [Step(PLAY, misses=["55 crash n2"])],
    "generals-lieutenant": [Step(PLAY, misses=["55 crash n2"])],
    "generals-play-four": [
        Step(PLAY, misses=[SECOND_LIAR]),
        Step(SECOND_LIAR, '"n4"} => "n4","n2":"n3"}', misses=['"n4"} => "n4","n4":"n2"}']),
    ],
}

GESTURES = {
    "generals-predict": ["play"],
    "generals-lieutenant": ["play"],
    "generals-play-four": ["play", f"edit {SECOND_LIAR}; play"],
}
