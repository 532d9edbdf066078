"""Real brokers in JupyterLab: the lab shows a crash, and plays it again."""

import pytest

from .accessibility import axe_violations
from .assertions import expect
from .tabs import choose_item

CRASH = """\
from dslab import KafkaLab
from dslab.lessons.kafka.lessons import send
with KafkaLab() as lab:
    lab.create_topic("orders")
    send(lab.producer("p1"), 1, 2)
    c1 = lab.consumer("c1", "orders")
    c1.commit(c1.poll())
    lab.crash("b1")
    lab.print_topic("orders")"""


@pytest.mark.needs("kafka")
@pytest.mark.own_page
def test_a_leader_of_kafka_crashes_and_the_run_is_played_again(page, write_notebook, run_notebook, axe):
    write_notebook("cluster.ipynb", CRASH)
    assert [errors for _, _, errors in run_notebook("cluster.ipynb")] == [0]
    chart = page.locator(".dslab-lab")
    expect(chart.locator(".ds-source")).to_contain_text("(recorded)")
    choose_item(chart, "To end")
    expect(chart.locator(".ds-headline")).to_have_text("The run is over")
    for words in "Kafka 4.", "in sync", "becomes leader of orders 0":
        expect(chart).to_contain_text(words)
    chart.get_by_role("button", name="Step back").click()
    expect(chart.locator(".ds-headline")).not_to_have_text("The run is over")
    page.add_script_tag(path=axe)
    assert axe_violations(page, ".dslab-lab") == []
