"""Lanes as a lab's stage: gestures by mouse, touch and key, scrolling, predictions and the switch of pictures."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from dslab import Lab, Prediction, at, echo, paxos, raft, transfer

from .accessibility import axe_violations
from .acts import act, open_menu
from .back_row import unreadable
from .beside_python import answer, show
from .course_labs import edited_lab
from .lanes import lane_faults, messages_on_show, seek

SIZE = {"width": 934, "height": 650}
COMMIT_TO_N2, COMMIT_TO_N3 = 4, 5
PAINTED = "new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))"
AT_PRESENT = "el => el.scrollTop > 0 && el.scrollHeight - el.clientHeight - el.scrollTop < 2"


@pytest.fixture(autouse=True)
def still_page(page):
    """With reduced motion, a lab stays paused after an action."""
    errors = []
    page.on("pageerror", lambda error: errors.append(error.stack))
    page.set_viewport_size(SIZE)
    page.emulate_media(reduced_motion="reduce")
    yield
    assert errors == []


def bank(**options):
    """A transfer in which both decisions are on their way."""
    return Lab(transfer.bank(transfer.variants.Impatient), start=44, until=300, **options)


def duel():
    return Lab(paxos.cases.stage(), schedule=paxos.cases.duel(10).schedule, start=200, until=400, picture="Lanes")


def message(page, number):
    return page.locator(f".dslab-message[data-message='{number}']")


def actions(page, lab):
    answer(page, lab)
    return [{key: value for key, value in action.items() if key != "at"} for action in lab.trace().schedule]


def choose_picture(page, name):
    page.locator(".ds-menu-button").click()
    page.get_by_role("menuitem", name=name, exact=True).click()


def expect_picture(page, name):
    expect(page.locator(".ds-pictures")).to_have_attribute("data-picture", name)


def blamed(page):
    return set(page.locator(".dslab-node:has(.ds-blame)").evaluate_all("all => all.map(node => node.dataset.node)"))


def test_a_dropped_decision_stays_in_the_picture_and_the_accounts_are_marked(page):
    page.emulate_media(reduced_motion="no-preference")
    lab = bank(speed=0.1)
    show(page, lab)
    message(page, COMMIT_TO_N3).click()
    assert blamed(page) == set()
    page.get_by_role("menuitem", name="Drop").click()
    answer(page, lab)
    expect(page.locator("[data-mark=blamed]")).to_have_count(2)
    assert blamed(page) == {"n2", "n3"}
    expect(message(page, COMMIT_TO_N3)).to_have_attribute("aria-label", "Lost: Commit, from n1 to n3")
    label = page.locator(f".ds-lane-label[data-about='{COMMIT_TO_N3}']")
    label.hover()
    expect(message(page, COMMIT_TO_N3).locator(".ds-lane-shaft")).to_have_css("stroke-width", "2.8px")
    label.click()
    page.get_by_role("menuitem", name="Inspect").click()
    expect(page.locator(".ds-pop-title")).to_contain_text("Commit n1 → n3, lost")
    expect(page.locator(".ds-story")).to_be_hidden()
    seek(page, 25_000)
    assert (messages_on_show(page, "past"), blamed(page)) == (set(), set())
    expect(page.locator(".ds-lane-stage")).not_to_contain_text("prepared")


def test_the_mouse_previews_draws_and_heals_a_partition_and_crashes_a_server(page):
    lab = bank()
    show(page, lab)
    open_menu(page, "n3").get_by_role("menuitem", name="Cut off").hover()
    expect(page.locator(".ds-preview .ds-tint-2")).to_have_attribute("data-of", "n3")
    page.keyboard.press("Escape")
    page.locator(".ds-pills [data-verb=partition]").click()
    between = page.locator(".dslab-node[data-node=n1]").bounding_box()["x"] - 40
    page.mouse.move(between, 200)
    page.mouse.down()
    page.mouse.move(between + 10, 320)
    page.mouse.up()
    assert actions(page, lab)[0]["groups"] == [["n1", "n3"], ["n2"]]
    expect(page.locator(".ds-lane-sheet [data-mark=apart]")).to_have_count(1)
    page.locator(".ds-pills [data-verb=heal]").click()
    answer(page, lab)
    act(page, "n2", "crash")
    expect(page.locator(".dslab-node.is-pending")).to_have_attribute("data-node", "n2")
    assert [action["do"] for action in actions(page, lab)] == ["partition", "heal", "crash"]
    assert lane_faults(page) == []


def test_keys_reach_every_server_and_every_message(page):
    lab = bank()
    show(page, lab)
    press = page.keyboard.press
    page.locator(".dslab-node[data-node=n1]").press("ArrowLeft")
    expect(page.locator(".dslab-node[data-node=n2]")).to_be_focused()
    press("m")
    press("h")
    assert actions(page, lab) == [{"do": "hold", "message": COMMIT_TO_N2}]
    expect(message(page, COMMIT_TO_N2)).to_contain_text("held: Commit")
    page.locator(".dslab-node[data-node=n3]").press("Tab")
    walked = set()
    for _ in range(6):
        press("ArrowLeft")
        walked.add(page.evaluate("Number(document.activeElement.dataset.message)"))
    assert walked == set(range(6))
    press("Enter")
    press("End")
    press("Enter")
    expect(page.locator(".ds-inspector")).to_contain_text("Prepare")
    press("Escape")
    expect(message(page, 0)).to_be_focused()
    for key in ("g", "2", "Enter"):
        press(key)
    assert actions(page, lab)[-1]["groups"] == [["n1", "n2"], ["n3"]]


def test_a_finger_scrolls_opens_a_message_and_picks_a_side(browser):
    with browser.new_context(viewport={"width": 390, "height": 800}, has_touch=True) as context:
        page, lab = context.new_page(), duel()
        show(page, lab)
        page.locator(".is-flying").first.tap()
        expect(page.get_by_role("menuitem", name="Drop")).to_be_visible()
        page.locator(".ds-pills [data-verb=partition]").tap()
        page.locator(".dslab-node[data-node=a2]").tap()
        page.locator(".ds-act-bar:visible .ds-solid").tap()
        window = page.locator(".ds-lane-window")
        assert window.evaluate(AT_PRESENT)
        touch, top = context.new_cdp_session(page), window.bounding_box()["y"]
        for kind, y in (("touchStart", 50), ("touchMove", 90), ("touchMove", 150)):
            touch.send("Input.dispatchTouchEvent", {"type": kind, "touchPoints": [{"x": 200, "y": top + y}]})
        page.wait_for_function(f"el => !({AT_PRESENT})(el)", arg=window.element_handle())
        assert any(["a2"] in action.get("groups", []) for action in actions(page, lab))


@pytest.mark.parametrize("gesture", ["click", "tap", "key"])
def test_the_note_of_a_cut_opens_its_link(browser, gesture):
    with browser.new_context(viewport=SIZE, has_touch=gesture == "tap", reduced_motion="reduce") as context:
        page, lab = context.new_page(), bank(schedule=[at(43, "cut", source="n3", target="n2")])
        show(page, lab)
        note = page.get_by_role("button", name="cut n3 → n2")
        if gesture == "key":
            page.locator(".ds-lane-window").press("Tab")
            for key in "Enter", "End", "Enter":
                page.keyboard.press(key)
            expect(note).to_be_focused()
        else:
            getattr(note, gesture)()
            getattr(page.get_by_role("menuitem", name="Inspect"), gesture)()
        page.locator(".ds-lk[tabindex='0']").press("Enter")
        assert actions(page, lab)[-1] == {"do": "mend", "source": "n3", "target": "n2"}


def test_a_long_run_scrolls_under_its_heads_and_leaves_the_wheel_to_the_page_at_its_end(page):
    show(page, duel())
    page.evaluate("document.body.style.height = '3000px'")
    window, head = page.locator(".ds-lane-window"), page.locator(".dslab-node[data-node=a1]")
    place = head.bounding_box()
    assert window.evaluate(AT_PRESENT)
    expect(page.locator(".ds-lane-recalls [data-of=a1]")).to_contain_text("promised")
    expect(message(page, 0)).to_have_count(0)
    window.hover()
    page.mouse.wheel(0, -5000)
    expect(window).to_have_js_property("scrollTop", 0)
    expect(message(page, 0)).to_be_in_viewport()
    assert head.bounding_box() == place
    window.press(".")
    assert window.evaluate(AT_PRESENT)
    for x in (100, 200, 300):  # a turn of the wheel stays with what it began to scroll, until the pointer moves
        page.evaluate(PAINTED)
        page.mouse.move(x, 250)
        page.mouse.wheel(0, 20)
    page.wait_for_function("scrollY > 0")
    window.press("PageUp")
    page.wait_for_function(f"el => !({AT_PRESENT})(el)", arg=window.element_handle())


def test_lanes_keep_their_place_when_a_notebook_takes_them_out_of_the_page(page):
    show(page, duel())
    page.locator(".dslab-lab").evaluate(
        f"async lab => {{ const cell = lab.parentNode; await {PAINTED}; lab.remove(); await {PAINTED}; "
        f"cell.append(lab); await {PAINTED}; }}"
    )
    assert page.locator(".ds-lane-window").evaluate(AT_PRESENT)


@pytest.mark.parametrize("motion", ["no-preference", "reduce"])
def test_play_follows_the_present_and_animates_only_if_motion_is_welcome(page, motion):
    page.emulate_media(reduced_motion=motion)
    show(page, duel())
    window = page.locator(".ds-lane-window")
    before = window.evaluate("el => { el.onanimationstart = () => { window.animated = true; }; return el.scrollTop; }")
    window.press(" ")
    page.wait_for_function(f"el => el.scrollTop > {before} + 60", arg=window.element_handle())
    if motion != "reduce":
        page.wait_for_function("window.animated")  # on a busy machine, one frame can scroll that far
    window.press(" ")
    assert window.evaluate(AT_PRESENT)
    assert lane_faults(page) == []
    assert page.evaluate("Boolean(window.animated)") == (motion != "reduce")


def test_a_guide_can_open_on_lanes(page):
    show(page, Lab(raft.cluster(3), guide=raft.guides.FIRST_MINUTE, picture="Lanes"))
    expect_picture(page, "Lanes")
    for server in ("n1", "n2", "n3"):
        page.locator(f".dslab-node[data-node={server}]").click(trial=True)
    assert lane_faults(page) == []


def test_runs_with_different_futures_look_alike_while_a_question_is_open(page):
    pictures = []
    for future in ([], [at(45, "drop", message=COMMIT_TO_N3)], [at(45, "delay", message=COMMIT_TO_N3, by=200)]):
        show(page, bank(schedule=future, predict=Prediction(**transfer.questions.MONEY)))
        pictures.append(page.locator(".ds-lane-stage").inner_html())
    assert pictures[0] == pictures[1] == pictures[2]


def test_a_short_run_fills_the_height_at_one_scale(page):
    lab = Lab(echo.cluster(), schedule=[at(10, "request", command="hi")], until=100, picture="Lanes")
    show(page, lab)
    request, window = page.locator(".ds-lane-sheet .is-past").first, page.locator(".ds-lane-window").bounding_box()
    seek(page, lab.trace().messages[0].due_us)
    early = request.bounding_box()
    seek(page, 100_000)
    reply = page.locator(".ds-lane-sheet .is-past").last.bounding_box()
    assert request.bounding_box() == early
    assert 0.4 < (reply["y"] + reply["height"] - window["y"]) / window["height"] < 1


def test_nobody_is_blamed_while_a_question_is_open(page):
    system = transfer.bank(transfer.variants.Impatient)
    schedule = [at(45, "drop", message=COMMIT_TO_N3)]
    show(page, Lab(system, schedule=schedule, start=140, until=600, predict=Prediction(**transfer.questions.MONEY)))
    expect(page.locator(".ds-lane-sheet")).to_contain_text("aborted")
    assert blamed(page) == set()


def test_the_menu_switches_pictures_and_a_saved_page_keeps_the_choice(page, tmp_path):
    lab = Lab(raft.cluster(3), start=400, until=500)
    show(page, lab)
    for name in ("Lanes", "Cluster", "Lanes"):
        choose_picture(page, name)
        answer(page, lab)
        expect_picture(page, name)
    page.locator(".ds-pills [data-verb=request]").click()
    page.keyboard.press("Enter")
    answer(page, lab)
    expect(page.locator(".is-flying", has_text="x=1")).to_be_visible()
    lab.export_html(tmp_path / "lab.html")
    page.goto((tmp_path / "lab.html").as_uri())
    expect(page.locator(".ds-lane-foot")).to_contain_text("omitted")
    for name in ("Cluster", "Lanes"):
        choose_picture(page, name)
        expect_picture(page, name)


def test_pbft_shows_filtered_lanes_only_while_it_stands_at_a_disagreement(page):
    lab = edited_lab("liars-play", '["n1"]', '["n1", "n2"]')
    show(page, lab)
    for verdict in lab.verdicts():
        if verdict.name not in ("prepared_agree", "same_order"):
            continue
        us = lab.trace().events[verdict.event].time_us
        seek(page, us - 1)
        expect_picture(page, "Cluster")
        seek(page, us)
        expect(page.locator(".ds-lane-sheet")).to_contain_text("lie")
        assert (blamed(page), lane_faults(page)) == ({"n3", "n4"}, [])
    expect_picture(page, "Lanes")
    page.locator(".ds-pills [data-verb=partition]").click()
    expect_picture(page, "Cluster")


def test_a_presenter_compares_two_branches_on_lanes(page):
    lab = bank()
    show(page, lab)
    seek(page, 60_000)
    seek(page, 35_000)
    act(page, "n1", "crash")
    answer(page, lab)
    seek(page, 55_000)
    page.keyboard.press("w")
    page.set_viewport_size({"width": 1280, "height": 720})
    page.evaluate(PAINTED)
    assert unreadable(page, ".ds-lane-stage") == []
    page.keyboard.press("v")
    expect(page.locator(".ds-twin .ds-lane-sheet")).to_contain_text("committed")
    expect(page.locator(".ds-stage-area .ds-lane-sheet")).not_to_contain_text("committed")


def test_presented_lanes_take_the_room_of_the_view_until_it_is_asked_for(page):
    page.set_viewport_size({"width": 1280, "height": 720})
    show(page, duel())
    for key, picture in (("w", "Lanes"), ("1", "Cluster"), ("1", "Lanes")):
        page.locator(".dslab-lab").press(key)
        page.evaluate(PAINTED)
        expect_picture(page, picture)
        expect(page.locator(".ds-side")).to_be_visible(visible=picture == "Cluster")
        assert unreadable(page, ".ds-headline", ".dslab-node") == []


@pytest.mark.parametrize("theme", ["light", "dark"])
def test_the_legend_explains_lanes_and_axe_finds_nothing(page, axe, theme):
    page.emulate_media(color_scheme=theme)
    show(page, duel())
    page.locator(".ds-lane-window").press("?")
    for word in ("lane", "flying", "arrived", "state"):
        expect(page.locator(f".ds-legend-list [data-word={word}] svg")).to_be_visible()
    expect(page.locator(".ds-legend-list [data-word=island]")).to_be_hidden()
    page.add_script_tag(path=axe)
    assert axe_violations(page, ".dslab-lab") == []


@pytest.mark.parametrize("width", [848, 934])
def test_lanes_stay_beside_the_code_and_a_cross_covers_no_label(page, width):
    page.set_viewport_size({**SIZE, "width": width})
    lab = bank(tab="Code", schedule=[at(44, "drop", message=COMMIT_TO_N3)])
    lab.seek(200)
    show(page, lab)
    answer(page, lab)
    expect(page.locator(".ds-pictures")).to_have_attribute("data-picture", "Lanes")
    expect(page.locator(".ds-lane-cross")).to_be_visible()
    assert lane_faults(page) == []


def test_a_button_leads_to_lanes_whose_heads_show_the_present(page):
    faults = [at(300, "crash", "n1"), at(600, "restart", "n1"), at(650, "crash", "n3")]
    lab = Lab(raft.cluster(5), schedule=faults, start=1100, until=1200)
    show(page, lab)
    page.get_by_role("button", name="Lanes", exact=True).press("Enter")
    answer(page, lab)
    expect_picture(page, "Lanes")
    page.locator(".ds-lane-window").evaluate("el => { el.scrollTop = 20; }")
    page.evaluate(PAINTED)
    for server in ("n1", "n2", "n4", "n5"):
        expect(page.locator(f".ds-lane-recalls [data-of={server}]")).to_contain_text(lab.state()[server]["role"])
    expect(page.locator(".ds-lane-recalls .is-fault")).to_have_text(["crashed"])
    page.keyboard.press("Enter")
    expect_picture(page, "Cluster")
    show(page, Lab(raft.cluster(11), until=10))
    expect(page.get_by_role("button", name="Lanes", exact=True)).to_have_count(0)
