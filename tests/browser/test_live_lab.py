"""The lab of a real run in a page, while Python pushes more and more of a recording."""

from dslab import Prediction
from dslab.lessons.clusters.chart import KAFKA, ZOOKEEPER, LiveChart
from dslab.lessons.zookeeper.playground import Playground
from tests.fixtures.kafka_questions import LONELY_LEADER
from tests.lessons.replays import recording

from .assertions import expect
from .beside_python import answer, show
from .tabs import choose_item


def push(page, lab, name, events=None):
    lab.push(recording(name, events), live=events is not None)
    answer(page, lab)


def test_it_plays_by_itself_and_keeps_its_place_when_clients_join(page):
    show(page, lab := LiveChart(ZOOKEEPER))
    root = page.locator(".dslab-lab")
    push(page, lab, "five_clients", 14)
    expect(root).to_have_attribute("data-playing", "true")
    expect(root).to_contain_text("Stand-in, not ZooKeeper (running)")
    choose_item(root, "To end")
    time = root.get_attribute("data-time-us")
    push(page, lab, "five_clients")
    expect(root).to_contain_text("(recorded)")
    expect(root).to_have_attribute("data-time-us", time)
    choose_item(root, "To end")
    expect(root).to_contain_text("10 wake-ups")


def test_its_question_waits_at_the_moment_that_the_run_marks(page):
    show(page, lab := LiveChart(KAFKA, Prediction(**LONELY_LEADER)))
    push(page, lab, "lonely_leader", 8)
    push(page, lab, "lonely_leader")
    expect(page.locator(".ds-headline")).to_have_text("p1 gets an acknowledgement for 4")
    expect(page.get_by_role("radio").first).to_be_enabled()


def test_the_menu_of_a_client_steers_a_running_ensemble(page):
    show(page, lab := Playground(print))
    push(page, lab, "five_clients", 20)
    choose_item(page.locator(".dslab-lab"), "To end")
    page.locator('.ds-stage-area [data-node="c1"]').first.click()
    page.get_by_role("menuitem", name="Pause").click()
    answer(page, lab)
    assert lab._pressed.get_nowait() == {"at": 0, "do": "pause", "node": "c1"}
    expect(page.locator(".dslab-lab")).to_have_attribute("data-playing", "true")
