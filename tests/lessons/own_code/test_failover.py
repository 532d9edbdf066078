"""The failover's property and class: wrong answers fail for the right reason, and unusual right ones pass."""

import pytest

from dslab import at, check_trace, failover, simulate, verify
from dslab.check.exercises.feedback import CheckFailed
from dslab.lessons.own_code import failover_server
from dslab.lessons.own_code.failover_property import PROPERTY
from tests.lessons.own_code.failover_answers import RIGHT, WRONG, model_property, server

pytestmark = pytest.mark.slow
PAUSE = [*failover.cases.ORDERS, at(failover.cases.COPIED, "pause", node="n1"), at(2_800, "resume", node="n1")]


def check(answer):
    return verify("failover-server", answer, failover_server.system, cases=failover_server.cases())


@pytest.mark.parametrize("design", RIGHT)
def test_a_right_server_passes(design, capsys):
    check(server(*RIGHT[design]))
    assert "failover-server: right" in capsys.readouterr().out


@pytest.mark.parametrize("design", WRONG)
def test_a_wrong_server_is_told_its_mistake(design):
    mistake, *edits = WRONG[design]
    with pytest.raises(CheckFailed) as failure:
        check(server(*edits))
    assert mistake in " ".join(str(failure.value).split())


def test_a_late_acknowledgement_has_a_case_that_does_not_depend_on_luck():
    [case] = [case for case in failover_server.cases() if case.name == "late-stored"]
    answer = server(*WRONG["confirms on any acknowledgement"][1:])
    with pytest.raises(CheckFailed, match="n1 confirms 'b'"):
        verify("failover-server", answer, failover_server.system, cases=[case])


def test_a_server_lists_only_what_the_task_or_the_answer_gives_it():
    trace = simulate(failover_server.system(server()), seed=1, until=100)
    listed = {name for name in trace.state_at(len(trace) - 1)["n2"] if name.startswith("self.")}
    assert listed == {"self.orders", "self.waiting"}


def test_a_property_that_overlooks_a_violation_is_not_asked_about_its_return():
    answer = model_property(("in takeovers", "in filter(None, takeovers)"))
    with pytest.raises(CheckFailed, match="Which line of your function"):
        PROPERTY.judge(answer)


def test_the_model_property_passes():
    assert PROPERTY._passes(model_property())


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ('server == "n1"', 'action == "confirms"'),
        ('server == "n1"', "False"),
        ("in confirmed_by_n1", "in confirmed_by_n1[:1]"),
        ("in confirmed_by_n1", "in confirmed_by_n1[-1:]"),
        ("in takeovers", "in takeovers or [[]]"),
        ("in takeovers", "in filter(None, takeovers)"),
        ("order not in stored", "len(confirmed_by_n1) > len(stored)"),
        ("order not in stored", "set(confirmed_by_n1) != set(stored)"),
        ("order not in stored", "order not in ''.join(stored)"),
        ("order not in stored", "order not in stored and ('n2', 'confirms', order) not in history"),
    ],
)
def test_a_wrong_property_fails(old, new):
    assert not PROPERTY._passes(model_property((old, new)))


def test_a_pause_gives_two_primaries_while_the_property_holds():
    shop = failover_server.cluster(server(), model_property())
    trace = simulate(shop, seed=1, schedule=PAUSE, until=4_000)
    [history] = PROPERTY.history_of(trace)
    assert history.index(("n2", "takes over", ["a", "b"])) < history.index(("n1", "confirms", "b"))
    assert [trace.state_at(len(trace) - 1)[node]["role"] for node in trace.servers] == ["primary", "primary"]
    assert [(verdict.title, verdict.status) for verdict in check_trace(trace)] == [("Your property", "held")]


@pytest.mark.parametrize("own_property", [model_property(), None])
def test_the_lab_notices_a_backup_that_acknowledges_after_its_takeover(own_property):
    shop = failover_server.cluster(server(*WRONG["acknowledges after the takeover"][1:]), own_property)
    [verdict] = check_trace(simulate(shop, seed=1, schedule=PAUSE, until=4_000))
    assert verdict.status == "violated"


@pytest.mark.parametrize("own_property", [model_property(), None])
def test_the_code_of_the_system_makes_it_again(own_property):
    names = {"ShopServer": server(), "backup_has_all": own_property}
    shop = failover_server.cluster(names["ShopServer"], own_property)
    exec(f"{shop.imports}\nagain = {shop.code}", names)
    assert (names["again"].classes, names["again"].always[0].title) == (shop.classes, shop.always[0].title)
