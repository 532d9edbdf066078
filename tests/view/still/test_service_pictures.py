"""The saved pictures of ZooKeeper and Kafka show what the run came to."""

from dslab import Lab
from dslab.protocols.zookeeper import scenes
from dslab.view.scene import read, scene_at
from dslab.view.still.canvas import Box, Canvas
from dslab.view.still.services import draw_service, service_rows
from tests.browser.service_labs import cut_off_leader
from tests.protocols.kafka_outcomes import outcome_of


def last_rows(trace, asking=False):
    return dict(service_rows(scene_at(read(trace), len(trace) - 1), asking))


def test_lost_orders_have_a_row_unless_a_question_is_open():
    trace = cut_off_leader().trace()
    assert [text for text, _, _ in last_rows(trace)["lost"]] == list(outcome_of(trace).lost)
    assert "lost" not in last_rows(trace, asking=True)


def test_the_tree_names_the_owner_of_the_lock():
    assert "/lock (c2)" in last_rows(Lab(**scenes.crashed_holder()).trace())


def test_the_text_says_what_a_hollow_cell_means():
    canvas, red = Canvas(Box(0, 0, 126, 176)), ("c1", 0, False)
    rows = [("file", [("c2", 2, True), red]), ("b1", [("1", 1, True), ("2", 1, False)]), ("lost", [("3", 0, False)])]
    draw_service(canvas, rows, canvas.box)
    assert canvas.sentences == ["file: c2, c1 (rejected)", "b1: 1, 2 (above the high-water mark)", "lost: 3"]
