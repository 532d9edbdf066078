"""Whether ZooKeeper or Kafka can run on this machine. The first question fetches its jars."""

from __future__ import annotations

from dslab.services import confined
from dslab.services.java.installed import NotFetchedError, NotInstalledError, find, provide
from dslab.services.java.jars import bar_in_terminal
from dslab.services.kafka.memory import BROKER_BYTES
from dslab.widgets.note import progress_bar
from dslab.widgets.notebook.shell import notebook_shell

CLUSTER_BYTES = {"zookeeper": 250_000_000, "kafka": 3 * BROKER_BYTES}  # of three members and their clients

_given_up: dict[str, str] = {}  # why a download has failed; it is not tried again in every cell


def why_missing(system: str) -> str:
    """Why "zookeeper" or "kafka" can't run here, and how to get it; empty if it can."""
    try:
        if system not in _given_up and not confined.required():
            provide(system, progress_bar if notebook_shell() else bar_in_terminal)
        find(system)
    except NotFetchedError as error:
        return _given_up.setdefault(system, str(error))
    except NotInstalledError as error:
        return str(error)
    return ""
