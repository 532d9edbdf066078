"""Tables with a row for each setting. Every entry is the result of a search."""

from __future__ import annotations

from contextlib import redirect_stdout
from dataclasses import dataclass
from html import escape
from io import StringIO

from dslab.sim import DslabError, Node, ScheduleError
from dslab.sim.wording import count

from .outcomes import examine, excuse, system_of
from .protocol import cluster
from .settings import SETTINGS
from .variants import Acknowledging, Waiting

AN_HOUR = 3_600_000
LONGEST_WAIT = 60_000      # well below settings.CALM, because no server may count on that moment
SURE = {"": "✓ right", "wrongly sure": "✗ may be wrong", "never sure": "✗ may wait forever"}
CELL = 'style="text-align:left;vertical-align:top"'


@dataclass(repr=False)
class Table:
    """The headings of the results, and the results for each setting."""

    headings: list[str]
    rows: dict[str, list[str]]

    def __repr__(self) -> str:
        rows = {"setting": self.headings, **self.rows}
        return "\n".join(f"{name:23}{''.join(f'{text:37}' for text in row)}".rstrip() for name, row in rows.items())

    def _repr_html_(self) -> str:
        head = "".join(f"<th {CELL}>{escape(text)}</th>" for text in ("setting", *self.headings))
        body = "".join(f"<tr><td {CELL}><b>{name}</b><br>{escape(SETTINGS[name].means)}</td>"
                       + "".join(f"<td {CELL}>{escape(text)}</td>" for text in row) + "</tr>"
                       for name, row in self.rows.items())
        return f"<table><thead><tr>{head}</tr></thead><tbody>{body}</tbody></table>"


def when_sure(wait: float = 50) -> Table:
    """Returns a table that shows, for each model of links and timing, whether a sender can be sure of delivery.

    The table compares three senders: one that waits `wait` ms after its broadcast, one that waits just as long but
    broadcasts an hour later, and one that waits for a reply from every other server.
    """
    if type(wait) not in (int, float) or not 0 <= wait <= LONGEST_WAIT:
        raise ScheduleError(f"wait must be a number of milliseconds from 0 to {LONGEST_WAIT:,}, not {wait!r}")
    systems = {f"n1 waits {wait:g} ms": cluster(server=Waiting, wait=wait),
               f"sends an hour later, waits {wait:g} ms": cluster(server=Waiting, wait=wait, announce_at=AN_HOUR),
               "n1 waits for four replies": cluster(server=Acknowledging)}
    return Table(list(systems), {name: [SURE[examine(system, name).flaw] for system in systems.values()]
                                 for name, setting in SETTINGS.items() if setting.about != "servers"})


def try_all_settings(server: type[Node]) -> Table | None:
    """Tests the broadcast of your `server` class under every system model, and returns a table of the results.

    Each row says whether, in every run, either all correct servers delivered the same message or none delivered any. If
    the class cannot run, the function prints the reason and returns None.
    """
    try:
        with redirect_stdout(StringIO()):       # what the class prints, it would print in hundreds of runs
            outcomes = {name: examine(system_of(server), name) for name in SETTINGS}
    except DslabError as error:
        print(excuse(error))
        return None
    return Table([f"{server.__name__}: is the same message delivered by all or none?"], {
        name: [f"✗ No. {outcome.story}" if outcome.flaw else f"✓ Yes, in {count(outcome.runs, 'run')}."]
        for name, outcome in outcomes.items()})
