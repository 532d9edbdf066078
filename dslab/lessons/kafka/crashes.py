"""Crashes a student's consumer at the two moments at which a simple consumer skips or repeats an order."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import closing
from typing import Any

from IPython.display import display

from dslab.lessons.clusters.chart import show_recording
from dslab.lessons.clusters.wrong import WrongError
from dslab.services.student.launch import LaunchError
from dslab.services.student.troubles import is_stub
from dslab.view.words import UNANSWERED
from dslab.widgets.note import show_measured

from .current import say_if_standin, shared_cluster
from .life import Crash
from .orders import PARTITIONS, SOURCE
from .stage import Stage
from .trial import Trial

ORDERS = 3  # of each product
CRASHES = {"tea": Crash("before"), "jam": Crash("after")}


def show_crashes(count_orders: Callable[..., Any]) -> None:
    """Crashes your `count_orders(consumer, db)` twice, and shows its counts and a chart of the run.

    Three orders for tea arrive, and your function crashes just before it stores the first count. Then three orders for
    jam arrive, and it crashes just after it stores the first count. It is restarted after each crash.
    """
    if is_stub(count_orders):
        print(UNANSWERED)
        return
    say_if_standin()
    try:
        with shared_cluster() as cluster, closing(Stage(cluster)) as stage:
            trial = Trial(stage, count_orders, SOURCE, PARTITIONS, has_database=True)
            for product, crash in CRASHES.items():
                trial.feed([(0, "ann", product)] * ORDERS)
                trial.live(crash)
                trial.live()
    except (WrongError, LaunchError):
        print("Your function does not run to its end. Run the checks above to find out why.")
        return
    rows = [["Crash", "Product", "Ordered", "Counted"]]
    for product, crash in CRASHES.items():
        counted = trial.database.get(product, 0)
        rows.append([f"{crash.when} the first count", product, str(ORDERS), str(counted)])
    show_measured(rows)
    display(show_recording(stage.trace()))
