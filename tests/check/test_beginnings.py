"""`check` agrees with brute force on files whose registers are read as nil, and begin empty or at 0."""

import json
from itertools import permutations, product
from random import Random

import pytest

from dslab.commands.check import main

VALUES = (None, 0, 1)


def random_calls(random, with_transactions):
    """Returns up to five calls as (process, start, end, parts). A call without an answer has no end."""
    calls, free_at = [], {}
    for _ in range(random.randint(2, 5)):
        process = random.choice([name for name in range(5) if free_at.get(name, 0) is not None][:2])
        start = free_at.get(process, 0) + random.random()
        free_at[process] = None if random.random() < 0.1 else start + random.random()
        kinds = ("read", "read", "write") if with_transactions else ("read", "read", "write", "cas")
        parts = []
        for key in random.sample("xy", random.randint(1, 2) if with_transactions else 1):
            do = random.choice(kinds)
            parts.append((do, key, random.choices(VALUES, k=2) if do == "cas" else random.choice(VALUES)))
        calls.append((process, start, free_at[process], parts))
    return calls


def events_of(calls, with_transactions):
    timed = []
    for process, start, end, parts in calls:
        asked = [[do, key, None if do == "read" else value] for do, key, value in parts]
        for time, kind, told in ((start, "invoke", asked), (end, "ok", [list(part) for part in parts])):
            fields = {"f": "txn", "value": told} if with_transactions else dict(zip(("f", "key", "value"), told[0]))
            if time is not None:
                timed.append((time, {"process": process, "type": kind, **fields}))
    return [event for _, event in sorted(timed, key=lambda pair: pair[0])]


def as_edn(value):
    if isinstance(value, dict):
        return "{" + " ".join(f":{name} {as_edn(item)}" for name, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + " ".join(map(as_edn, value)) + "]"
    return "nil" if value is None else f":{value}" if isinstance(value, str) else str(value)


def is_legal(order, state, reads_nil):
    for _, _, end, parts in order:
        for do, key, value in parts:
            if do == "read" and end is not None and (reads_nil or value is not None) and state[key] != value:
                return False
            if do == "cas" and state[key] != value[0]:
                return False
            if do != "read":
                state[key] = value[1] if do == "cas" else value
    return True


def keeps_order(order, consistency):
    for place, (process, start, _, _) in enumerate(order):
        for later_process, later_start, later_end, _ in order[place + 1 :]:
            if consistency == "linearizable" and later_end is not None and later_end < start:
                return False
            if later_process == process and later_start < start:
                return False
    return True


def brute_force(calls, consistency, reads_nil=True):
    """Tries each beginning, each choice of the unanswered calls, and each order."""
    for taken in product(*([[call], []] if call[2] is None else [[call]] for call in calls)):
        for order in permutations(call for choice in taken for call in choice):
            beginnings = product((None, 0), repeat=2) if keeps_order(order, consistency) else ()
            if any(is_legal(order, {"x": x, "y": y}, reads_nil) for x, y in beginnings):
                return True
    return False


def check(capsys, file, model, *flags):
    main([model, str(file), "--json", *flags])
    return json.loads(capsys.readouterr().out)


@pytest.mark.parametrize("write_event", [json.dumps, as_edn], ids=["json", "edn"])
@pytest.mark.parametrize(
    ("model", "consistency"),
    [("register", "linearizable"), ("register", "sequential"), ("multi-register", "linearizable")],
)
def test_the_verdict_is_that_of_brute_force(capsys, tmp_path, model, consistency, write_event):
    random, file, outcomes = Random(f"{model} {consistency} {write_event.__name__}"), tmp_path / "history", set()
    for _ in range(150):
        calls = random_calls(random, model == "multi-register")
        if all(end is None for _, _, end, _ in calls):
            continue
        file.write_text("\n".join(map(write_event, events_of(calls, model == "multi-register"))))
        found = check(capsys, file, model, "--consistency", consistency)
        is_ok = brute_force(calls, consistency)
        knossos_differs = not is_ok and brute_force(calls, consistency, reads_nil=False)
        assert found["verdict"] == ("ok" if is_ok else "violation"), file.read_text()
        assert ("Knossos" in found["why"]) == knossos_differs, file.read_text()
        outcomes.add((is_ok, knossos_differs))
    assert len(outcomes) == 3


@pytest.mark.parametrize("consistency", ["linearizable", "sequential", "causal", "read your writes"])
@pytest.mark.parametrize("written", [0, 1])
def test_a_lost_write_is_a_violation_and_is_told_as_the_file_has_it(capsys, tmp_path, consistency, written):
    calls = [(0, 1, 2, [("read", "x", 0)]), (0, 3, 4, [("write", "x", written)]), (0, 5, 6, [("read", "x", None)])]
    file = tmp_path / "history.edn"
    file.write_text("\n".join(map(as_edn, events_of(calls, with_transactions=False))))
    found = check(capsys, file, "register", "--consistency", consistency)
    assert found["verdict"] == "violation"
    assert "_Named" not in json.dumps(found)
