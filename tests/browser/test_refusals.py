"""A lab shows who has refused a vote, and why."""

from playwright.sync_api import Page, expect

from dslab import Lab, at, raft

from .lanes import seek
from .test_marks_at_rest import on_a_laptop


def test_three_refusals_keep_their_reason(page: Page) -> None:
    schedule = [
        at(400, "partition", groups=[["n1", "n2"]]),
        at(552, "request", command="x=1", to="n4", client="c1"),
        at(700, "crash", node="n1"),
        at(1300, "heal"),
    ]
    on_a_laptop(page, Lab(raft.cluster(5, clients=2), seed=7, until=1700, schedule=schedule, details=False))
    seek(page, 1_560_000)
    rows = page.locator(".ds-tally[data-of=n2] .ds-tally-refusal")
    expect(rows.first).to_contain_text("n3")
    assert " ".join(rows.all_text_contents()) == "no: n3 n4 n5 had a newer log"
