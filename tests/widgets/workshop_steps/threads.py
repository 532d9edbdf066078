"""The steps of the workshop `threads`. An attempt chooses its order of steps by editing the cell's `in_order`."""

from tests.widgets.attempts import BY_HAND, Step

CASES = {
    "lock-play": [Step('"t0") => "t1")', misses=['"t0") => "t0","t1")']), BY_HAND],
    "forks-play": [Step('"p0") => "p1","p2","p3")', misses=['"p0") => "p1","p2","p0")']), BY_HAND],
}

GESTURES = {
    "lock-play": ["Step t0; Step t1", BY_HAND],
    "forks-play": ["Step p0; Step p1; Step p2; Step p3", BY_HAND],
}
