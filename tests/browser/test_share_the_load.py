"""A real balancer in its chart, on a bare page."""

from playwright.sync_api import Page, expect

from dslab import Prediction
from dslab.lessons.balancing import TAKING_TURNS, try_out, watch
from dslab.services.balancer.balancers import uses_haproxy
from tests.fixtures import balancing_questions

from . import charts, predictions


def test_predict_then_watch_clients_fail_at_a_paused_server(page: Page, monkeypatch):
    shown = []
    monkeypatch.setattr(watch, "display", shown.append)
    try_out(TAKING_TURNS, slow="s3", pause="s2", seconds=2, predict=Prediction(**balancing_questions.SLOW_SERVER))
    (chart,) = shown
    root = page.locator(".dslab-chart")
    charts.show(page, chart)
    expect(root).not_to_contain_text("failed")
    predictions.answer(page, "same")
    charts.settle(page)
    charts.seek(page, chart.drawing.until)
    expect(page.locator(".ds-reply").first).to_contain_text("only 20 per second")
    expect(page.locator(".ds-headline")).to_contain_text("of 180 requests failed")
    expect(root).to_contain_text("real HAProxy" if uses_haproxy() else "not HAProxy")
    sent = [server.sent for server in chart.data[0].moments[-1].servers]
    assert max(sent) - min(sent) <= 1 and sum(sent) == sum(answer.tries for answer in chart.data[0].answers)
    assert "HAProxy" not in repr(chart) and "failed" not in repr(chart)
