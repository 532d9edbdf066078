"""A failover, broken with the mouse."""

from playwright.sync_api import Page, expect

from dslab import Lab, Prediction, failover, show_detector

from . import acts, beside_python, charts, predictions


def test_pause_the_primary_until_two_servers_answer(page: Page):
    lab = Lab(failover.cluster(), schedule=failover.cases.ORDERS, start=failover.cases.CONFIRMED, beside="has")
    beside_python.show(page, lab)

    def act(verb: str, status: str) -> None:
        acts.act(page, "n1", verb)
        beside_python.answer(page, lab)
        expect(page.locator(".dslab-node[data-node=n1]")).to_have_attribute("data-status", status)

    def step_until(node: str, orders: str) -> None:
        label = page.locator(f".dslab-node[data-node={node}][aria-label*='has {orders}']")
        for _ in range(20):
            before = page.locator(".dslab-lab").get_attribute("data-event")
            page.locator("[data-control=step]").click()
            expect(page.locator(".dslab-lab")).not_to_have_attribute("data-event", before)
            if label.count():
                break
        expect(label).to_be_visible()

    act("pause", "paused")
    step_until("n2", "ad")
    act("resume", "up")
    step_until("n1", "abc")
    expect(page.locator(".dslab-lab")).to_contain_text("n1 and n2 both answer clients as the primary")


def test_predict_then_drag_the_timeout(page: Page):
    chart = show_detector(failover.recordings.five_minutes(), predict=Prediction(**failover.questions.SHORTER))
    charts.show(page, chart)
    predictions.answer(page, "better")
    charts.settle(page)
    charts.seek(page, chart.data.end)
    expect(page.locator(".ds-reply").first).to_contain_text("48 times")
    charts.drag(page, "dial", 900)
    expect(page.locator(".dslab-chart")).to_contain_text("n2 raised no false alarm")
    page.get_by_role("switch", name="n1 only pauses").click()
    expect(page.locator(".dslab-chart")).to_contain_text("n1 was only paused")
