"""The exercise: the rule by which the view service gives out the roles. `judge_calls` takes SITUATIONS."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import permutations, product
from typing import Any

from dslab.sim import simulate

from . import protocol, shortcuts

Rule = Callable[[str, str | None, bool, list[str]], tuple[str, str | None]]

RIGHT = "Your view service replaces a server whenever it can, and never chooses a primary that may lack a write."


def _small_views() -> Iterator[tuple[Any, ...]]:
    """Yields each list of running servers out of four, with and without a backup and a confirmation."""
    for size in range(5):
        for running in permutations(("n1", "n2", "n3", "n4"), size):
            for backup, confirmed in product(("n2", None), (True, False)):
                ranked = [server for server in dict.fromkeys(("n3", backup, *running)) if server in running]
                has_all_writes = "n3" in running or (confirmed and backup in running)
                roles = (*ranked, None)[:2] if has_all_writes else ("n3", backup)
                yield "n3 is the primary of the current view.", ("n3", backup, confirmed, list(running)), roles


SITUATIONS = (
    ("All three servers are running.", ("n1", "n2", True, ["n1", "n2", "n3"]), ("n1", "n2"),
     {("n1", "n3"): "n2 has all the data. Is there a reason to replace it?"}),
    ("The backup is silent.", ("n1", "n2", True, ["n1", "n3"]), ("n1", "n3"),
     {("n1", "n2"): "The primary replies only when its backup has run the request. How long will it wait for n2?",
      ("n1", None): "Only n1 has the data now. Which server could become a second replica?",
      ("n1", "n1"): "Can the primary be its own backup?"}),
    ("The primary is silent. It had confirmed the view.", ("n1", "n2", True, ["n2", "n3"]), ("n2", "n3"),
     {("n1", "n2"): "n2 has every confirmed write. Why should the clients wait for n1?",
      ("n2", None): "Only n2 has the data now. Which server could become a second replica?",
      ("n2", "n2"): "Can the new primary be its own backup?",
      ("n2", "n1"): "Can a silent server receive the data?",
      ("n3", "n2"): "Which writes has the idle server n3 received?"}),
    ("n3 has just become the backup. The primary fell silent before it confirmed the view.",
     ("n1", "n3", False, ["n3"]), ("n1", "n3"),
     {("n3", None): "The state transfer may not have happened. What would a client read at n3?"}),
    ("The primary and the backup are both silent.", ("n1", "n2", True, ["n3"]), ("n1", "n2"),
     {("n3", None): "Which writes has the idle server n3 received?",
      ("n2", "n3"): "n2 is silent too. Can it answer a client or send its data to n3?",
      ("n1", "n3"): "n2 may restart with all the data. Could it still take over after this change?"}),
    ("The backup is silent, and no server is idle.", ("n1", "n2", True, ["n1"]), ("n1", None),
     {("n1", "n2"): "The primary replies only when its backup has run the request. How long will it wait for n2?",
      IndexError: "Which backup do you return if no server is idle?"}),
    ("The new backup fell silent during the state transfer.", ("n1", "n2", False, ["n1", "n3"]), ("n1", "n3"),
     {("n1", "n2"): "n1 cannot finish its transfer to n2. Will it ever confirm this view?"}),
    ("n2 has been running without a backup. Now n1 has restarted, with old data.",
     ("n2", None, True, ["n1", "n2"]), ("n2", "n1"),
     {("n2", None): "Only n2 has the data. Which server could become a second replica?",
      ("n1", "n2"): "Which writes has n1 missed?"}),
    ("The primary had no backup, and now it is silent.", ("n2", None, True, ["n1", "n3"]), ("n2", None),
     {("n1", "n3"): "Which writes has the idle server n1 received?",
      ("n2", "n1"): "From which server would n1 get the data?",
      (None, "n1"): "Is there a backup that could take over?"}),
    ("The primary is silent, and only its backup is left.", ("n3", "n1", True, ["n1"]), ("n1", None),
     {("n3", "n1"): "n1 has every confirmed write. Why should the clients wait for n3?",
      IndexError: "Which backup do you return if no server is idle?"}),
    *_small_views(),
)


def service_with(rule: Rule) -> type[protocol.ViewService]:
    """Returns a view service class that calls your `rule` to choose the roles in every view after the first.

    `rule(primary, backup, confirmed, running)` gets the names of the current primary and backup, whether the primary
    has confirmed the view, and a list of the servers that are not silent. Your rule must return the next (primary,
    backup).
    """

    class OwnService(protocol.ViewService):
        """Announces a new view whenever the rule changes a role."""

        def next_view(self) -> None:
            number, primary, backup = self.view
            if number == 0:
                super().next_view()
                return
            roles = rule(primary, backup, self.at_work == number, [one for one in self.peers if self.alive(one)])
            if tuple(roles) != (primary, backup):
                self.view = [number + 1, *roles]

    return OwnService


def last_read(service: type[protocol.ViewService], primary_at: float) -> str:
    """Simulates a run in which x=1 is written and two servers crash, and returns what a later read of x gets.

    The result is one of the strings "1", "None" and "no reply".

    Args:
        service: the class that the view service runs.
        primary_at: the time in ms at which the primary crashes. The backup crashes at 800 ms.
    """
    system = protocol.cluster(3, service=service, clients=2, latency=10, disk=0)
    read = simulate(system, seed=1, schedule=shortcuts.two_crashes(primary_at), until=2_200).history[-1]
    return "no reply" if read["completed_us"] is None else str(read["result"])
