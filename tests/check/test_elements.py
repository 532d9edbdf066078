"""Queues, counters, unique ids and sets: the package agrees with the rule, and recorded workloads can be judged."""

import json
import sys
from pathlib import Path

import pytest

from dslab.commands.check import main

sys.path.insert(0, str(Path(__file__).parent))
import element_rules


@pytest.mark.parametrize("model", element_rules.RULES)
def test_agrees_with_the_rule_on_small_histories(model):
    wrong, seen = element_rules.differences(model, 1000)
    assert not wrong and min(seen.values()) > 20 and len(seen) == (2 if model == "unique-ids" else 3)


def recorded(*told):
    """One operation after another, as Jepsen writes them."""
    events = [{"process": n % 3, "type": kind, "f": do,
               "value": value if kind == "ok" or do in ("enqueue", "add") else None}
              for n, (do, value, *rest) in enumerate(told) for kind in ("invoke", *(rest or ["ok"]))]
    return "\n".join(map(json.dumps, events))


@pytest.mark.parametrize(("model", "told", "right", "why"), [
    ("total-queue", [("enqueue", 1), ("enqueue", 2), ("dequeue", 2), ("drain", [1])], "ok", "every enqueued element"),
    ("total-queue", [("enqueue", 1), ("enqueue", 2), ("drain", [2])], "violation", "1 was enqueued but never dequeued"),
    ("total-queue", [("enqueue", 1), ("dequeue", 1), ("dequeue", 1)], "ok", "1 of them too many times"),
    ("total-queue", [("enqueue", 1), ("dequeue", None)], "unknown",
     "1 of the elements never came out, but may still be in the queue"),
    ("total-queue", [("enqueue", 1), ("dequeue", None, "info"), ("drain", [])], "unknown", "unanswered request"),
    ("total-queue", [("dequeue", 5), ("enqueue", 5)], "violation", "5 was dequeued without having been enqueued"),
    ("fifo-queue", [("enqueue", 1), ("enqueue", 2), ("dequeue", 1), ("dequeue", 2), ("dequeue", None)], "ok", "order"),
    ("queue", [("enqueue", 1), ("enqueue", 2), ("dequeue", 2)], "violation", "dequeue: 2` cannot be placed"),
    ("counter", [("add", 1), ("add", 2), ("read", 3)], "ok", "order"),
    ("counter", [("add", 1), ("add", 2, "info"), ("read", 2)], "violation", "read: 2` cannot be placed"),
    ("unique-ids", [("generate", "a"), ("generate", "b")], "ok", "no id was issued twice"),
    ("unique-ids", [("generate", "a"), ("generate", "a")], "violation", "a was issued twice"),
    ("set-full", [("add", 1), ("read", []), ("read", [1])], "ok", "1 of 1 were missed by a stale read"),
    ("set-full", [("add", 1), ("read", [1]), ("read", [])], "violation", "1 was in the set but has been lost"),
    ("set-full", [("add", 1), ("read", [1, 1])], "violation", "1 appears twice"),
    ("set-full", [("add", 1)], "unknown", "no read took place after"),
    ("set", [("add", 1), ("read", []), ("read", [1])], "violation", "cannot be placed"),
])
def test_recorded_workloads(model, told, right, why, tmp_path, capsys):
    file = tmp_path / "history.jsonl"
    file.write_text(recorded(*told))
    status = main([model, str(file), "--json"])
    found = json.loads(capsys.readouterr().out)
    assert (found["verdict"], status) == (right, 0 if right == "ok" else 1) and why in found["why"]


@pytest.mark.parametrize(("model", "told", "says"), [
    ("total-queue", [("add", 1)], "line 1: a total-queue does not support 'add', only enqueue, dequeue, drain"),
    ("counter", [("add", "x")], "line 1: a counter's 'add' operation requires a number, not x"),
])
def test_what_they_do_not_know_is_refused(model, told, says, tmp_path, capsys):
    (tmp_path / "history.jsonl").write_text(recorded(*told))
    assert main([model, str(tmp_path / "history.jsonl")]) == 2 and says in capsys.readouterr().err
