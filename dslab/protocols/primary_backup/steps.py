"""The exercise: the rule by which the view service gives out the roles. Its check tries SITUATIONS first."""

from __future__ import annotations

from collections.abc import Callable
from random import Random
from typing import Any

from dslab.sim import simulate
from dslab.sim.specification import Specification

from . import protocol, shortcuts

Rule = Callable[[str, str | None, bool, list[str]], tuple[str, str | None]]

RIGHT = "Your view service replaces a server whenever it can, and never chooses a primary that may lack a write."


def _draw_view(random: Random) -> tuple[str, str | None, bool, list[str]]:
    servers = random.sample(["n1", "n2", "n3", "n4", "n10"], random.randint(2, 5))
    primary, backup = random.sample(servers, 2)
    running = [server for server in servers if random.random() < 0.65]
    has_backup = random.random() < 0.75
    is_confirmed = random.random() < 0.6
    return primary, backup if has_backup else None, is_confirmed, running


def _next_roles(primary: str, backup: str | None, confirmed: bool, running: list[str]) -> tuple[str | None, ...]:
    can_take_over = confirmed and backup in running
    if primary not in running and not can_take_over:
        return primary, backup
    ranked = [server for server in dict.fromkeys((primary, backup, *running)) if server in running]
    return (*ranked, None)[:2]


def _story(primary: str, backup: str | None, confirmed: bool, running: list[str]) -> str:
    return f"{primary} is the primary of the current view, and it is {'running' if primary in running else 'silent'}."


def _harm(primary: str, backup: str | None, confirmed: bool, running: list[str], roles: tuple[Any, ...]) -> str:
    new_primary, new_backup = roles
    up_to_date = (primary, backup) if confirmed else (primary,)
    if new_primary in running and new_primary not in up_to_date:
        return f"{new_primary} may lack confirmed writes, which would be lost if it became the primary."
    if new_primary in running and new_backup is not None and new_backup not in running:
        return f"The primary waits for its backup before each reply, but {new_backup} is silent."
    if new_primary == primary and primary not in running and confirmed and backup in running:
        return f"The clients wait for the silent {primary}, although {backup} has every confirmed write."
    return ""


SPECIFICATION = Specification(_draw_view, _next_roles, draws=150, story=_story, harm=_harm)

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
