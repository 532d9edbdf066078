"""Charts play on a simulated clock, and the test times the sentences that the page shows."""

import pytest
from playwright.sync_api import expect

from dslab.view.charts.drawing import Caption, Drawing, moving
from dslab.widgets.charts.chart import Chart

from .charts import seek, show
from .course_charts import CHARTS

FRAME_MS = 50
REPLAY = """(frameMs) => {
  const root = document.querySelector(".dslab-chart"), real = window.requestAnimationFrame, headings = [];
  let now = 0, due = [];
  performance.now = () => now;
  window.requestAnimationFrame = (callback) => due.push(callback);
  root.querySelector(".ds-play").click();
  while (root.dataset.playing === "true" && now < 600_000) {
    const [headline, reason] = [...root.querySelector(".ds-say").children].map((el) => el.textContent);
    const last = headings.at(-1);
    if (headline !== last?.headline || reason !== last.reason) headings.push({ headline, reason, ms: 0 });
    headings.at(-1).ms += frameMs;
    now += frameMs;
    for (const callback of due.splice(0)) callback(now);
  }
  delete performance.now;
  window.requestAnimationFrame = real;
  return headings;
}"""


def replay(page, chart):
    """Returns each heading but the last, which stays, with the time for which it was shown."""
    show(page, chart)
    seek(page, chart.drawing.until)
    return page.evaluate(REPLAY, FRAME_MS)[: len(chart.drawing.captions) - 1]


def reading_ms(text):
    return max(1500, len(text.split()) * 1000 // 3)


@pytest.mark.parametrize(
    ("kind", "motion"), [("leases", "no-preference"), ("cut", "reduce"), ("handshake", "no-preference")]
)
def test_every_sentence_stays_until_it_is_read(page, kind, motion):
    page.emulate_media(reduced_motion=motion)
    headings = replay(page, chart := CHARTS[kind]())
    assert len(headings) == len(chart.drawing.captions) - 1
    assert [said for said in headings if said["ms"] < reading_ms(f"{said['headline']} {said['reason']}")] == []


def test_a_crash_of_two_milliseconds_is_read_and_listed_while_repeats_pass_quickly(page):
    errors = []
    page.emulate_media(reduced_motion="no-preference")
    page.on("pageerror", lambda error: errors.append(error))
    captions = [
        *(Caption(f"p1 sends `{order}`", "It goes to the topic orders.", order - 1) for order in (1, 2, 3)),
        Caption("b3 is paused", "It copies nothing and answers nobody at all.", 3000),
        Caption("b1 crashes", "Its process is killed. What is on its disk stays there.", 4069),
        Caption("b3 goes on", at=4071),
    ]
    chart = Chart(lambda: None, lambda *_: Drawing(99, [], captions, "", until=8000, seconds=8))
    lasted = {said["headline"]: said["ms"] for said in replay(page, chart)}
    assert lasted["b1 crashes"] >= 4000 and lasted["b3 is paused"] >= 3000
    assert 500 <= lasted["p1 sends 2"] < 1000
    for at in (4070, 4100):
        seek(page, at)
        expect(page.get_by_role("option")).to_have_count(3)
    page.get_by_role("option", name="b1 crashes").click()
    expect(page.locator(".ds-headline")).to_have_text("b1 crashes")
    page.evaluate(REPLAY, FRAME_MS)  # with the pointer on the list
    assert not errors


@pytest.mark.parametrize(("marks", "ms"), [([], 1500), ([moving(0, 20_000, 100, 0)], 20_000)])
def test_play_hurries_through_a_wait_unless_the_figure_moves(page, marks, ms):
    drawing = Drawing(99, marks, [Caption("It waits"), Caption("It ends", at=20_000)], "", until=20_000, seconds=20)
    (wait,) = replay(page, Chart(lambda: None, lambda *_: drawing))
    assert wait["ms"] == pytest.approx(ms, abs=FRAME_MS)


def test_a_headline_that_stays_is_told_once(page):
    captions = [Caption(headline, at=at) for at, headline in enumerate(["Whole", "Whole", "Cut", "Cut"])]
    show(page, Chart(lambda: None, lambda *_: Drawing(99, [], captions, "", until=3)))
    seek(page, 3)
    expect(page.get_by_role("option")).to_have_text(["0.000 Whole"])
