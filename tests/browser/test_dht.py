"""The lesson's distributed hash table, played with the mouse alone."""

from __future__ import annotations

import math

import pytest
from playwright.sync_api import Page, expect

from dslab import Lab, at
from dslab.protocols import chord

from .acts import act
from .beside_python import answer, show
from .course_labs import course_labs
from .tabs import open_details, use_control
from .test_following import add_steps

pytestmark = pytest.mark.notebook("03-storage")


@pytest.fixture
def lab(page: Page) -> Lab:
    opened = dict(course_labs("chord-dht"))["chord-dht"]
    page.set_viewport_size({"width": 1366, "height": 650})
    show(page, opened)
    return opened


def press(page: Page, lab: Lab, name: str) -> None:
    page.get_by_role("button", name=name, exact=True).click()
    answer(page, lab)


def skip_ahead(page: Page, lab: Lab, ms: int) -> None:
    """Goes to the end of the run and plays on, until so much time has passed."""
    root = page.locator(".dslab-lab")
    goal = int(root.get_attribute("data-time-us")) + 1000 * ms
    for _ in range(10):
        use_control(page, "end")
        if int(root.get_attribute("data-time-us")) >= goal:
            return
        page.locator(".ds-play").click()
        answer(page, lab)
    raise AssertionError("the run does not get longer")


def holders(page: Page, key: str) -> list[str]:
    return page.locator(f"svg [data-key={key}] [data-holder]").evaluate_all("pips => pips.map(p => p.dataset.holder)")


def point_of(page: Page, position: float, scale: float = 1, ring: str = "n1") -> tuple[float, float]:
    box, angle = page.locator(f"[data-servers~={ring}] .ds-ring-line").bounding_box(), math.tau * position / 64
    radius = box["width"] / 2
    return box["x"] + radius * (1 + scale * math.sin(angle)), box["y"] + radius * (1 - scale * math.cos(angle))


def test_put_crash_get_join_cut_and_heal(page: Page, lab: Lab):
    status, replies = page.locator(".ds-dht-status"), page.locator(".ds-dht-replies")
    page.add_style_tag(content=".ds-dht .ds-inset-scroll { max-height: 80px; }")
    add_steps(page, {"Put.": "answered()", "Crash, and get.": "did('crash') then answered()"})
    press(page, lab, "Put")
    expect(replies).to_contain_text("put song=1 done", timeout=60_000)
    assert holders(page, "song") == ["n5", "n6"]

    act(page, "n5", "crash")
    answer(page, lab)
    expect(page.locator(".ds-successor.is-wrong")).to_have_attribute("data-to", "n5")
    expect(page.locator("[data-arc=n5]")).to_have_count(0)
    expect(page.locator(".ds-task")).to_contain_text("Step 2 of 2")
    press(page, lab, "Get")
    expect(page.locator(".ds-task")).to_contain_text("Step 2 done", timeout=60_000)
    expect(replies).to_contain_text("get song → 1", timeout=60_000)
    expect(page.locator(".ds-hopn.is-silent")).to_have_count(1)
    skip_ahead(page, lab, 2_500)
    assert holders(page, "song") == ["n6", "n7"]

    assert holders(page, "blues") == ["n7", "n1"]
    expect(page.locator(".ds-dht-keys")).to_be_hidden()
    open_details(page)
    press(page, lab, "Add a server")
    skip_ahead(page, lab, 2_500)
    assert holders(page, "blues") == ["n8", "n7"]
    expect(page.locator("tr[data-key=blues]")).to_be_in_viewport(ratio=0.9)

    press(page, lab, "Partition")
    page.mouse.move(*point_of(page, 17, 1.1))
    page.mouse.down()
    page.mouse.move(*point_of(page, 47, 1.1), steps=2)
    page.mouse.up()
    answer(page, lab)
    islands = page.locator(".ds-ring-picture .ds-land:not(.ds-tint-0)")
    expect(islands).to_have_count(2)
    skip_ahead(page, lab, 5_000)
    expect(status).to_have_text("There are 2 separate rings.")
    expect(page.locator(".ds-ring-picture [data-key=song]")).to_have_count(2)
    for owner in "n1", "n3":
        page.mouse.click(*point_of(page, 0, ring=owner))
        answer(page, lab)
        skip_ahead(page, lab, 200)
        expect(replies).to_contain_text(f"look up 0 → {owner}")

    press(page, lab, "Heal")
    expect(islands).to_have_count(0)
    skip_ahead(page, lab, 5_000)
    expect(status).to_have_text("The ring is intact.")
    expect(page.locator(".ds-one-ring")).to_have_count(1)
    expect(page.locator(".ds-successor:not(.is-wrong)")).to_have_count(7)
    assert holders(page, "song") == ["n6", "n8"]


def test_a_click_on_the_ring_looks_up_that_position(page: Page, lab: Lab):
    page.mouse.click(*point_of(page, 47))
    answer(page, lab)
    expect(page.locator(".ds-dht-replies")).to_contain_text("look up 47 → n7", timeout=60_000)


def test_a_reader_who_never_presses_next_keeps_one_branch_and_sees_the_present_step(page: Page, lab: Lab):
    add_steps(page, {"Who?": "wait 2020", "Which?": "did('join') then wait 90000", "Where?": "did('join') then end"})
    press(page, lab, "Play")
    expect(page.locator(".ds-task")).to_contain_text("Step 1 done")
    press(page, lab, "Add a server")
    expect(page.locator(".ds-task")).to_contain_text("Step 2 of 3")
    assert len(lab.branches) == 1


def test_a_request_to_a_hash_ring_is_drawn_from_its_client_and_back(page: Page):
    show(page, dict(course_labs("placement-own"))["placement-own"])
    page.get_by_role("button", name="Ring").click()
    drawn = set()
    for _ in range(6):
        page.locator("[data-control=step]").click()
        if page.locator(".ds-ring-client").count():
            drawn.update(page.locator(".ds-ring-message").evaluate_all("all => all.map(one => one.dataset.message)"))
    assert len(drawn) >= 3


def test_the_task_follows_a_reader_who_skips_a_step_and_returns_to_it(page: Page, lab: Lab):
    add_steps(page, {"Put?": "answered()", "Crash.": "did('crash')", "Add?": "did('join')"})
    expect(page.locator(".ds-task")).to_contain_text("Step 1 of 3")
    press(page, lab, "Add a server")
    expect(page.locator(".ds-task")).to_contain_text("Step 3 done")
    press(page, lab, "Put")
    expect(page.locator(".ds-task")).to_contain_text("Step 1 done", timeout=60_000)


@pytest.mark.parametrize("width", [760, 935, 1366])
def test_no_servers_menu_covers_the_ring(page: Page, width: int):
    page.set_viewport_size({"width": width, "height": 535})
    show(page, dict(course_labs("chord-play-lookup"))["chord-play-lookup"])
    for number in range(1, 11):
        page.locator(f".ds-ring-node[data-node=n{number}]").click()
        ring, menu = (page.locator(name).bounding_box() for name in (".ds-ring-line", ".ds-server-menu"))
        assert menu["x"] > ring["x"] + ring["width"] or menu["x"] + menu["width"] < ring["x"]
        page.keyboard.press("Escape")


@pytest.mark.parametrize("width", [760, 935, 1366])
def test_the_menu_and_the_request_form_leave_the_ring_in_view(page: Page, width: int):
    page.set_viewport_size({"width": width, "height": 535})
    show(page, dict(course_labs("chord-play-lookup"))["chord-play-lookup"])
    page.get_by_role("button", name="Menu", exact=True).click()
    ring, menu = (page.locator(name).bounding_box() for name in (".ds-ring-picture", ".ds-menu"))
    assert round(menu["x"]) >= int(ring["x"] + ring["width"])
    assert page.locator(".ds-menu").evaluate("menu => menu.scrollWidth <= menu.clientWidth")
    page.get_by_role("button", name="Request", exact=True).click()
    ring, form = (page.locator(name).bounding_box() for name in (".ds-ring-picture", "form.ds-act-bar"))
    assert form["y"] + form["height"] <= ring["y"]


@pytest.mark.parametrize(("key", "held_by"), [("blues", "n7n1"), ("polka", "not stored")])
def test_the_requested_key_stays_in_view_in_a_short_table(page: Page, lab: Lab, key: str, held_by: str):
    page.add_style_tag(content=".ds-dht .ds-inset-scroll { max-height: 45px; }")
    page.get_by_role("textbox", name="key").fill(key)
    press(page, lab, "Get")
    row = page.locator(f"tr[data-key={key}][aria-current]")
    expect(row).to_contain_text(held_by)
    for top in 0, 500:
        page.locator(".ds-dht .ds-inset-scroll").evaluate("(table, top) => { table.scrollTop = top; }", top)
        expect(row).to_be_in_viewport(ratio=0.9)


def test_a_clicked_hop_shows_its_reason_without_details(page: Page):
    lab = dict(course_labs("chord-play-lookup"))["chord-play-lookup"]
    page.set_viewport_size({"width": 935, "height": 650})
    show(page, lab)
    add_steps(page, {"Click a hop.": ""})
    use_control(page, "end")
    expect(page.locator(".ds-side")).to_be_hidden()
    heading, line = page.locator(".ds-say .ds-headline"), page.locator(".ds-say > p")
    for number, asked, finger in (1, "n7", "n2's finger 5"), (2, "n9", "n7's finger 3"):
        page.locator(".ds-hopn").nth(number - 1).click(force=True)  # its digit lies on top of it
        expect(heading).to_have_text(f"Hop {number}: {asked}")
        expect(line).to_contain_text(f"{finger} goes furthest without passing the key")
    use_control(page, "stepback")
    expect(heading).not_to_contain_text("Hop")


def open_calm_lookup(page: Page, *faults: dict) -> Lab:
    """Shows the end of the lesson's lookup of key 54, after these faults."""
    schedule = [*faults, *chord.steps.FAR.schedule]
    python = Lab(chord.steps.routed(10, period=500), schedule=schedule, until=700, start=58)
    page.set_viewport_size({"width": 935, "height": 650})
    show(page, python)
    add_steps(page, {"Click a hop.": ""})
    use_control(page, "end")
    return python


def test_the_route_and_its_tables_are_read_by_keyboard(page: Page):
    open_calm_lookup(page, at(0, "crash", node="n9"))
    steps = page.get_by_role("list", name="Steps of the lookup").get_by_role("button")
    assert steps.evaluate_all("buttons => buttons.map(button => button.ariaLabel)") == [
        "Hop 1: n2 to n7 at 42, finger 5",
        "Failed hop: n7 to n9 at 51, finger 3, silent",
        "Back: back to n7, to choose again",
        "Hop 2: n7 to n8 at 48, finger 2",
        "Owner: n8 to n10 at 56, 54 is in 49–56",
    ]
    steps.nth(3).press("Enter")
    rows = page.get_by_role("table", name="n7's finger table").get_by_role("row")
    expect(rows.nth(3)).to_have_accessible_name("2 42 + 4 = 46 n8 at 48 chosen")
    expect(rows.nth(4)).to_have_accessible_name("3 42 + 8 = 50 n9 at 51 silent")
    expect(rows.nth(5)).to_have_accessible_name("key 54")
    for key in "Tab", "Space":
        page.keyboard.press(key)
    expect(page.get_by_role("table", name="n8's successor list")).to_contain_text("n10 at 56")
    for key in "Tab", "Enter":
        page.keyboard.press(key)
    expect(page.locator(".ds-choice-table")).to_have_count(0)
    expect(steps.last).to_be_focused()


@pytest.mark.parametrize("hop", [1, 2, 3])
def test_a_chosen_hop_shows_its_whole_table_on_a_laptop(page: Page, hop: int):
    page.set_viewport_size({"width": 935, "height": 530})
    show(page, Lab(chord.steps.routed(10, period=500), schedule=chord.steps.FAR.schedule, until=200, start=200))
    page.get_by_role("list", name="Hops").get_by_role("button").nth(hop).click()
    expect(page.locator(".ds-lookup .ds-choice-table")).to_be_in_viewport(ratio=0.99)


def test_a_choice_at_the_bottom_of_the_ring_is_labelled_outside_it_and_has_a_legend(page: Page):
    schedule = [at(60, "request", command="#53", to="n5")]
    page.set_viewport_size({"width": 935, "height": 530})
    show(page, Lab(chord.steps.routed(10, period=500), schedule=schedule, until=200, start=200))
    page.get_by_role("list", name="Hops").get_by_role("button").nth(1).click()
    expect(page.locator(".ds-ring-legend > span")).to_have_text(["finger", "successor", "past the key"])
    label = page.locator(".ds-ring-picture text", has_text="at 32").bounding_box()
    _, ring_bottom = point_of(page, 32)
    assert label["y"] > ring_bottom


def test_a_lookups_result_stays_the_heading_until_the_reader_acts(page: Page):
    python = open_calm_lookup(page, at(0, "crash", node="n9"))
    heading = page.locator(".ds-say .ds-headline")
    expect(heading).to_have_text("Lookup done: n10 owns key 54")
    expect(page.locator(".ds-say > p")).to_contain_text("With n9 silent, the key lies between n8 and its next")
    act(page, "n4", "crash")
    answer(page, python)
    expect(heading).not_to_contain_text("Lookup done")
    expect(page.locator(".ds-route-card")).to_be_hidden()


def test_servers_keep_their_positions_in_a_partition(page: Page):
    open_calm_lookup(page, at(600, "partition", groups=[["n1", "n2", "n3", "n4", "n5"]]))
    expect(page.locator(".ds-stage.is-sliding")).to_have_count(0)
    labels = page.locator(".ds-ring-labels text").all_text_contents()
    assert sorted(map(int, labels)) == list(chord.steps.POSITIONS[10])
