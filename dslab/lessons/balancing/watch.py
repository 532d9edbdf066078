"""Shows a real balancer at work, from its own statistics and from what its clients get."""

from __future__ import annotations

from IPython.display import display

from dslab.lessons.balancing.figure import draw_balancer
from dslab.protocols.balancing.record import Moment, Served, ServerState
from dslab.services.balancer.balancers import uses_haproxy
from dslab.services.balancer.configuration import ConfigurationError, lines_of
from dslab.services.balancer.record import Plan, Record
from dslab.services.balancer.running import run_trials
from dslab.services.balancer.servers import SERVERS
from dslab.sim import DslabError
from dslab.widgets.charts.chart import Chart
from dslab.widgets.predict import Prediction

from .lesson import say_if_busy, say_which_balancer
from .served import answers, moments


def try_out(configuration: str, *, crash: str = "", pause: str = "", drain: str = "", slow: str = "",
            seconds: float = 4, predict: Prediction | None = None) -> None:
    """Sends 90 clients a second through a load balancer to the servers s1, s2 and s3, and shows a live chart.

    A client retries once if it has not received a successful reply within two seconds.

    Args:
        configuration: the text of an HAProxy configuration. If HAProxy is not installed, a stand-in balances the load
            according to this configuration.
        crash: the server that is killed after one second.
        pause: the server that freezes after one second.
        drain: the server that, after one second, asks the balancer through its /health page for no more requests.
        slow: the server that takes five times as long as the others to handle a request.
        seconds: how long new clients keep arriving.
        predict: a question to answer before the run is shown.
    """
    named = {"crash": crash, "pause": pause, "drain": drain, "slow": slow}
    faults = tuple((fault, name) for fault, name in named.items() if name)
    plan = Plan(configuration, faults, seconds=seconds, sample_every=0.1)
    _check(plan)
    if not uses_haproxy():      # the chart names the real one
        say_which_balancer()
    try:
        _watch(plan, predict)
    except ConfigurationError as error:
        print(f"The load balancer cannot use this configuration.\n{error}")


def _check(plan: Plan) -> None:
    if not isinstance(plan.configuration, str):
        raise DslabError("the configuration must be a string: enclose it in triple quotes")
    for fault, name in plan.faults:
        if name not in SERVERS:
            raise DslabError(f'there is no server {name!r}: write {fault}="s1", "s2" or "s3"')
    if len({name for _, name in plan.faults}) < len(plan.faults):
        raise DslabError("a server can have only one fault per run: choose a different server for the second fault")
    if not isinstance(plan.seconds, int | float) or not 2 <= plan.seconds <= 30:
        raise DslabError(f"`seconds` must be between 2 and 30, not {plan.seconds!r}")


def _watch(plan: Plan, predict: Prediction | None) -> None:
    """The chart appears when the balancer runs. What is saved of it holds no measurement and names no program."""
    rules = [line.words for line in lines_of(plan.configuration) if line.words[0] == "balance"]
    title, by = " ".join(rules[-1]) if rules else "Your configuration", "HAProxy" if uses_haproxy() else "stand-in"
    idle = tuple(ServerState(name, fault="slow" if ("slow", name) in plan.faults else "") for name in SERVERS)
    before = [Served(title, [Moment(0, idle)])]
    chart = Chart(lambda: before, draw_balancer, predict=predict, saved=before)

    def show(records: list[Record]) -> None:
        if chart.data is before:
            display(chart)
        chart.push([Served(title, moments(record), answers(record), by=by) for record in records])

    try:
        show(records := run_trials([plan], show))
    finally:
        chart.push(chart.data, live=False)
    say_if_busy(records[0].stall)
