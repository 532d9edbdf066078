"""Makes the recordings that machines without three brokers play, from the notebook's own cells.

    python -m tests.lessons.kafka.record
"""

from __future__ import annotations

import io
import json
import re
from contextlib import redirect_stdout

from dslab import KafkaLab
from dslab.lessons.kafka import lessons
from dslab.lessons.kafka.experiment import RECORDED, title_of
from tests.lessons.kafka.applications import SOURCE

# each function that a cell gives to `show_on_brokers`, with every choice that the text suggests
CHOICES = {
    "late_request": [{"idempotence": False}, {"idempotence": True}],
    "slow_reply": [{"idempotence": False}, {"idempotence": True}],
    "crash_the_leader": [{"acks": "all"}, {"acks": 1}],
    "outdated_copy": [{"unclean": True}, {"unclean": False}],
    "crash_in_a_transaction": [{}],
}


def steps_of_the_notebook():
    found = {"crash_the_leader": lessons.crash_the_leader}  # the slides show it
    names = {"lessons": lessons, "send": lessons.send, "Prediction": dict}
    for cell in SOURCE.cells:
        if cell.kind == "code" and not cell.tags:
            exec(cell.text, names)
        elif cell.kind == "code" and "show_on_brokers(" in cell.text:
            exec(cell.text, names | {"show_on_brokers": lambda steps, **_: found.setdefault(steps.__name__, steps)})
    return found


def run(steps, choices):
    with redirect_stdout(io.StringIO()) as printed, KafkaLab(chart=False) as lab:
        assert len(lab.stage.members) == 3, "this needs three real brokers"
        steps(lab, **choices)
    return {"title": title_of(steps, choices), "printed": printed.getvalue(), "trace": json.loads(lab.trace.to_json())}


if __name__ == "__main__":
    for name, steps in steps_of_the_notebook().items():
        for choices in CHOICES[name]:
            made = run(steps, choices)
            file = RECORDED / (re.sub(r"\W", "-", made["title"]).lower() + ".json")
            file.write_text(json.dumps(made, separators=(",", ":")) + "\n", "utf-8")
            print(made["title"], made["printed"], sep="\n", flush=True)
