"""The picture of a load balancer agrees with its data, at every time and width."""

import random
import re
from xml.etree import ElementTree

import pytest

from dslab.lessons.balancing.figure import draw_balancer
from dslab.protocols.balancing.record import Answer, Moment, Served, ServerState, Waiting, percentile
from dslab.view.charts.drawing import still
from dslab.view.charts.picture import chart_picture


def made_up(servers=3, by="", seed=1, **more):
    """The last server is slow and fills up. s1 crashes at 1 s, and is marked down at 1.5 s."""
    dice = random.Random(seed)

    def state(number, step):
        if number == 1:
            return ServerState("s1", (), 0, min(step, 15), "crashed" * (step >= 10), "down" if step >= 15 else "up")
        held = 2 * step if number == servers else dice.randrange(4)
        waiting = [] if by else [Waiting(dice.choice([1, 1, 2]), at < held - 55) for at in range(held)]
        return ServerState(f"s{number}", waiting, held if by else 1, 3 * step, "slow" * (number == servers), "up")

    moments = [Moment(100 * step, [state(at + 1, step) for at in range(servers)]) for step in range(31)]
    answers = [Answer(15 * at, dice.lognormvariate(4, 1), 1 + (at % 20 == 0), at % 50 == 0) for at in range(1, 201)]
    return Served("Round robin", moments, answers, by=by, **more)


def texts(drawing, at):
    return "|".join(ElementTree.fromstring(still(drawing, at)).itertext())


@pytest.mark.parametrize("by", ["", "HAProxy"])
@pytest.mark.parametrize("width", [280, 846])
def test_discs_and_the_rest_add_up_to_the_number_in_words(width, by):
    run = made_up(by=by)
    drawing = draw_balancer([run], width, False)
    for at, servers in run.moments[::3]:
        words = texts(drawing, at)
        discs = len(re.findall(r' r="(6|5\.5)"', still(drawing, at))) - len(re.findall("retried|given up", words))
        held = sum(len(one.waiting) + (one.working if one.working > 1 else 0) for one in servers)
        assert discs + sum(map(int, re.findall(r"\+(\d+)", words))) == held
        assert sum(map(int, re.findall(r"(\d+) (?:waiting|active)", words))) == held


def test_it_tells_the_truth_from_what_the_balancer_believes_and_counts_the_clients():
    drawing = draw_balancer([made_up(by="stand-in")], 846, False, bound=60_000)
    assert [drawing.caption(at).headline for at in (1000, 1500, 3000)] == [
        "s1 crashes", "The balancer marks s1 as down", "4 of 200 requests failed"]
    assert "crashed" in texts(drawing, 1400) and "marked down" not in texts(drawing, 1400)
    assert {"4 failed", "10 retried", "196 answers", "stand-in, not HAProxy"} <= set(texts(drawing, 3000).split("|"))
    assert [chip.holds for chip in drawing.caption(3000).chips] == [False]


def test_a_run_that_ends_with_empty_queues_still_shows_where_they_were():
    run = made_up()
    idle = Moment(4000, [ServerState(one.name) for one in run.moments[0].servers])
    drawing = draw_balancer([run._replace(moments=[*run.moments, idle])], 846, False)
    assert "peaked at 60" in texts(drawing, 4000) and "peaked at" not in texts(drawing, 3999)


def test_while_asking_nothing_depends_on_what_follows():
    run = made_up(note="all is lost")
    assert draw_balancer([run], 846, True, bound=9) == draw_balancer([Served(run.title, run.moments[:1])], 846, True)


@pytest.mark.parametrize("run", [
    made_up(8, balancers=9), Served("<&\0", []), Served("x", [Moment(0, [])], [Answer(5, 0, failed=True)]),
    Served("x", [Moment(3, [ServerState("<b>")])], [Answer(5, 0), Answer(9, 1e7)])])
def test_any_run_gives_a_picture_that_fits(run):
    for runs in ([run], [run, run]):
        drawing = draw_balancer(runs, 846, False)
        assert drawing.height <= 400
        assert not re.search(r"\b(inf|nan)\b", "".join(ElementTree.fromstring(chart_picture(drawing)).itertext()))


def test_a_percentile_is_the_nearest_rank_among_the_successful_requests():
    answers = [Answer(0, took, failed=took > 200) for took in range(210, 0, -1)]
    assert [percentile(answers, percent) for percent in (0, 50, 99, 100)] == [1, 100, 198, 200]
