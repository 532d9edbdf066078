"""The steps of the workshop `networks`."""

from tests.widgets.attempts import PLAY, Step

CLOSE_A_CYCLE = "6) => 3)"


def crash_machines(names: str) -> str:
    """Returns the edit that crashes the machines with these letters."""
    return f'crash([ => crash(list("{names}") or ['


def place_servers(*pairs: str) -> str:
    """Returns the edit that puts each pair of servers, such as "n0 n6", on a machine of its own."""
    listed = ",".join(map(repr, pairs))
    return f"try: => machines = dict(zip('ABCDEF',map(str.split,[{listed}])))\ntry:"


SEPARATE_THE_LINKS = place_servers("n0 n6", "n1 n8", "n2 n7", "n3 n11", "n4 n10", "n5 n9")

CASES = {
    "tree-break": [
        Step(PLAY, misses=[CLOSE_A_CYCLE]),
        Step(CLOSE_A_CYCLE, misses=["= (2 => = (5"]),
    ],
    "tree-own": [
        Step(PLAY, misses=["10 drop n0 n1"]),
        Step("seed=1 => seed=3", misses=["seed=1 => seed=2"]),
        Step("10 drop n0 n1", "71 drop n2 n1", misses=["10 delay n0 n1 50"]),
    ],
    "split-break": [Step(crash_machines("CD"), misses=[crash_machines("AC"), crash_machines("ACD")])],
    "split-own": [
        Step(SEPARATE_THE_LINKS, misses=[place_servers("n0 n6", "n1 n8", "n2 n7", "n3 n10", "n4 n11", "n5 n9")]),
    ],
}

GESTURES = {
    "tree-break": ["play", f"edit {CLOSE_A_CYCLE}; play"],
    "tree-own": ["play", "edit seed=1 => seed=3; play", "go back to 3; click n0>n1 as a message; Drop"],
    "split-break": [f"edit {crash_machines('CD')}; play"],
    "split-own": [f"edit {SEPARATE_THE_LINKS}; play"],
}
