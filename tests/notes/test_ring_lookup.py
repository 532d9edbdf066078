"""The numbers and runs in the lesson and the notes of part 3.4."""

from bisect import bisect_left
from math import log, log2
from random import Random
from statistics import mean

import pytest

from dslab import at, simulate
from dslab.protocols import chord
from dslab.protocols.consistent_hashing import placement
from tests.notes.played import broken, broken_without

PROOF, RING = chord.theory.PROOF, chord.steps.POSITIONS[10]


def owner(ring, position):
    return ring[bisect_left(ring, position) % len(ring)]


def route(ring, start, key, bits=6, base=2):
    """The servers that a lookup asks, from the definitions alone."""
    size, path = 2 ** bits, [start]
    while path[-1] != ring[bisect_left(ring, key) - 1]:
        here = path[-1]
        known = [owner(ring, (here + base ** i) % size) for i in range(bits) if base ** i < size]
        path.append(min(known, key=lambda there: (key - 1 - there) % size))
    return path


def looked_up(server, key, **options):
    """The finger tables by position, the positions that were asked, and the owner's position, on the simulator."""
    trace = simulate(chord.steps.routed(10, **options), seed=1, until=300,
                     schedule=[at(1, "request", command=f"#{key}", to=server)])
    state = trace.state_at(len(trace) - 1)
    place = {f"n{number}": position for number, position in enumerate(RING, 1)}
    lookup = state[server]["lookups"]["1"]
    fingers = {place[name]: [(start, place[to]) for start, to in state[name]["fingers"]] for name in place}
    return fingers, [place[name] for name in lookup["path"]], place[lookup["owner"]]


def test_the_lookup_of_the_lesson():
    fingers, path, found = looked_up("n2", 54)
    assert RING == (1, 8, 14, 21, 32, 38, 42, 48, 51, 56)
    assert fingers[8] == [(9, 14), (10, 14), (12, 14), (16, 21), (24, 32), (40, 42)]
    assert [start for start, _ in fingers[42]] == [43, 44, 46, 50, 58, 10]
    assert list(dict.fromkeys(to for _, to in fingers[42])) == [48, 51, 1, 14]
    assert (path, found) == (route(RING, 8, 54), 56) and [51 - here for here in path] == [43, 9, 0]
    assert round(log2(1_000_000)) == 20


@pytest.mark.parametrize(("label", "first"), [("M3", "step 4"), ("R4", "step 5")])
def test_a_slow_lookup_is_still_right(label, first):
    assert broken_without(PROOF, label) == [first, "step 6"]


@pytest.mark.parametrize("seed", range(1, 20))
def test_the_lines_hold_on_random_rings(seed):
    random = Random(seed)
    schedule = [at(1 + 200 * i, "request", command=f"#{random.randrange(64)}", to=f"n{random.randint(1, 10)}")
                for i in range(12)]
    case = chord.steps.FAR._replace(schedule=schedule, until=2_500)
    assert not broken(PROOF, case, positions=tuple(random.sample(range(64), 10)), list_length=1 + seed % 2)


def test_hops_on_a_large_ring():
    random = Random(1)
    ring = sorted(random.sample(range(2 ** 32), 1_024))
    hops = [len(route(ring, random.choice(ring), random.randrange(2 ** 32), 32)) - 1 for _ in range(300)]
    assert max(hops) <= 30 and mean(hops) == pytest.approx(log2(1_024) / 2, abs=0.5)


@pytest.mark.slow
@pytest.mark.parametrize("each", [1, 16])
def test_a_join_moves_a_sixth_on_average_and_only_to_the_new_server(each):
    moved = []
    for trial in range(300):
        names = [f"{trial}-{number}" for number in range(6)]
        old, new = placement.points(names[:5], each), placement.points(names, each)
        owners = [(placement.owner(old, key), placement.owner(new, key)) for key in range(0, 2 ** 32, 2 ** 27)]
        assert all(after in (before, names[5]) for before, after in owners)
        moved += [before != after for before, after in owners]
    assert mean(moved) == pytest.approx(1 / 6, abs=0.02)


def test_the_largest_share_with_one_point_each():
    random = Random(1)
    rings = [sorted(random.random() for _ in range(500)) for _ in range(40)]
    largest = mean(max((ring[i] - ring[i - 1]) % 1 for i in range(500)) for ring in rings)
    assert 500 * largest == pytest.approx(log(500), rel=0.15)


def test_problem_1():
    fingers, path, found = looked_up("n5", 20, list_length=1)
    assert fingers[32] == [(33, 38), (34, 38), (36, 38), (40, 42), (48, 48), (0, 1)]
    assert list(dict.fromkeys(to for _, to in fingers[1])) == [8, 14, 21, 38]
    assert (path, found) == ([32, 1, 14], 21) and [(14 - here) % 64 for here in path] == [46, 13, 0]
    assert [key for key in range(64) if owner(RING, key) != owner(sorted([*RING, 18]), key)] == [15, 16, 17, 18]


def test_remainders_in_problem_3():
    for n in range(1, 12):
        assert [h for h in range(n * (n + 1)) if h % n == h % (n + 1)] == list(range(n))


def test_loads_in_problem_2():
    def largest(ring):
        owners = [placement.owner(ring, key) for key in range(1, 2 ** 32, 2 ** 20)]
        return 10 * 60 * max(map(owners.count, set(owners))) / len(owners)

    equal = [[number * 2 ** 32 // 10, f"n{number}"] for number in range(10)]
    assert [round(largest(equal[gone:]), -1) for gone in range(3)] == [60, 120, 180]
    assert round(60 * 10 / 9) == 67 < largest(placement.points([name for _, name in equal[1:]], 1_000)) < 75


def test_fingers_at_powers_of_four_in_problem_5():
    full = list(range(64))
    assert [len(route(full, 0, 48, base=base)) - 1 for base in (4, 2)] == [8, 5]
    assert all(4 * (key - 1 - route(full, 0, key, base=4)[1]) < 3 * (key - 1) for key in range(2, 64))
