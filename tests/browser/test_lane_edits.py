"""The past on lanes is edited by mouse, key and touch. Python's schedule and run judge each gesture."""

import pytest
from playwright.sync_api import expect

import dslab
from dslab import Lab, Prediction, System, at, paxos, transfer
from dslab.widgets.checks.check_lab import Case, CheckLab

from .acts import act, open_menu
from .beside_python import answer, show
from .course_labs import course_labs, edited_lab
from .edits import Place, click_arrow, drag_head, lift_head
from .lanes import seek
from .tabs import choose_item

SIZE = {"width": 934, "height": 650}
VOTE_OF_N2, COMMIT_TO_N2, COMMIT_TO_N3 = 2, 4, 5
BELOW_TIMEOUT = Place("below", "aborted", "n3")
LIFTED = ".ds-lane-sheet.is-lifted"
PAINTED = "new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))"
BANK = "dslab.Lab(dslab.transfer.bank(dslab.transfer.variants.Impatient), start=60, until=300)"


@pytest.fixture
def page(browser):
    with browser.new_context(viewport=SIZE, has_touch=True) as context:
        page, errors = context.new_page(), []
        page.on("pageerror", lambda error: errors.append(error.stack))
        yield page
        assert errors == []


def shown_bank(page, **options):
    """A finished transfer. A participant that waits too long for the decision aborts alone."""
    lab = Lab(transfer.bank(transfer.variants.Impatient), **{"start": 60, "until": 300} | options)
    show(page, lab)
    return lab


def arrow(page, number):
    return page.locator(f".ds-lane-sheet > g > .dslab-message[data-message='{number}']")


def verbs(page, lab):
    answer(page, lab)
    return [action["do"] for action in lab.trace().schedule]


def commands(page):
    """What the page has asked of Python and not yet been told, apart from what it asks by itself."""
    sent = page.evaluate("outbox.flatMap(({ command }) => command?.do ?? [])")
    return [name for name in sent if name not in ("sign", "foresee")]


def is_broken(lab):
    return any(verdict.status == "violated" for verdict in lab.verdicts())


def choose(page, name):
    page.get_by_role("menuitem", name=name, exact=True).click()


def centre(element):
    box = element.bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def drag_commit_below_the_timeout(page, lab):
    """Drags in the element of `BANK`, with a real kernel."""
    commit = lab.locator(f".dslab-message[data-message='{COMMIT_TO_N3}']")
    lab.scroll_into_view_if_needed()
    drag_head(page, commit, BELOW_TIMEOUT, lambda: None)
    expect(lab.locator(".ds-lane-note[data-of=n3]", has_text="aborted")).to_be_visible()


@pytest.mark.landing
def test_a_commit_that_is_dragged_below_the_timeout_breaks_the_transfer(page):
    lab = shown_bank(page)
    before = lab.digest()
    x = lift_head(page, arrow(page, COMMIT_TO_N3), lambda: answer(page, lab))
    for y in range(200, 400, 20):
        page.mouse.move(x, y)
        page.evaluate(PAINTED)
    assert commands(page) == []
    page.keyboard.press("Escape")
    expect(page.locator(LIFTED)).to_have_count(0)
    page.mouse.up()
    expect(page.get_by_role("menu")).to_have_count(0)
    assert (verbs(page, lab), lab.digest()) == ([], before)

    drag_head(page, arrow(page, COMMIT_TO_N3), BELOW_TIMEOUT, lambda: answer(page, lab))
    assert verbs(page, lab) == ["delay"] and is_broken(lab)
    expect(page.locator(".dslab-lab")).to_have_attribute("data-playing", "false")
    expect(arrow(page, COMMIT_TO_N3)).to_have_attribute("data-fate", "delivered")
    page.keyboard.press("Control+z")
    assert (verbs(page, lab), lab.digest()) == ([], before)


@pytest.mark.parametrize("escapes", [False, True])
def test_an_arrow_that_is_released_before_python_has_lifted_it_waits(page, escapes):
    lab = shown_bank(page)
    x, y = centre(arrow(page, COMMIT_TO_N3).locator(".ds-lane-grip"))
    page.mouse.move(x, y)
    page.mouse.down()
    page.mouse.move(x, y + 90, steps=3)
    page.mouse.up()
    page.mouse.move(x, y - 50)
    page.evaluate("document.body.style.translate = '0 90px'")  # as if the reader had scrolled up meanwhile
    assert commands(page) == ["lift"]
    if escapes:
        page.keyboard.press("Escape")
    answer(page, lab)
    assert verbs(page, lab) == ([] if escapes else ["delay"])
    assert is_broken(lab) != escapes
    expect(page.locator(LIFTED)).to_have_count(0)


@pytest.mark.parametrize("pixels", [90, -25])
def test_a_finger_drags_a_head_down_or_up(page, pixels):
    lab = shown_bank(page, schedule=[at(40, "delay", message=COMMIT_TO_N3, by=100)] if pixels < 0 else [], start=200)
    number = COMMIT_TO_N3
    was_due = lab.trace().messages[number].due_us
    x, y = centre(arrow(page, number).locator(".ds-lane-grip"))
    touch = page.context.new_cdp_session(page)
    for kind, share in ("touchStart", 0), ("touchMove", 0.8), ("touchMove", 1):
        touch.send("Input.dispatchTouchEvent", {"type": kind, "touchPoints": [{"x": x, "y": y + share * pixels}]})
    page.evaluate(PAINTED)
    answer(page, lab)
    expect(page.locator(LIFTED)).to_have_count(1)
    touch.send("Input.dispatchTouchEvent", {"type": "touchEnd", "touchPoints": []})
    page.wait_for_function("outbox.some(({ command }) => command?.do === 'edit')")
    answer(page, lab)
    assert (lab.trace().messages[number].due_us - was_due) * pixels > 0


def test_a_finger_crashes_and_restarts_a_node_on_its_lane_and_takes_that_away(page):
    lab = shown_bank(page)
    x, y = centre(page.locator(".ds-lane-note[data-of=n3]", has_text="prepared"))
    page.touchscreen.tap(x + 15, y + 22)
    page.get_by_role("menuitem", name="Crash and restart").tap()
    assert verbs(page, lab) == ["crash", "restart"]
    assert all(30 < action["at"] < 50 for action in lab.schedule())
    page.get_by_role("button", name="n3 crashes").tap()
    page.get_by_role("menuitem", name="Take away").tap()
    assert verbs(page, lab) == []


def test_a_lane_takes_the_click_where_an_arrow_leaves_it(page):
    shown_bank(page)
    x, y = centre(arrow(page, VOTE_OF_N2).locator("circle").first)
    page.mouse.click(x + 2, y + 3)
    expect(page.get_by_role("menuitem", name="Crash n2")).to_be_visible()


def test_keys_drop_copy_and_delay_a_past_message_and_take_each_back(page):
    lab = shown_bank(page)
    page.locator(".ds-lane-window").press("ArrowLeft")
    for key, verb in ("d", "drop"), ("u", "duplicate"):
        page.keyboard.press(key)
        assert verbs(page, lab) == [verb]
        expect(arrow(page, COMMIT_TO_N3)).to_be_focused()
        page.keyboard.type("\n\n")  # the first item takes it back
        assert verbs(page, lab) == []
    for key in "Enter", "ArrowDown", "Enter":
        page.keyboard.press(key)
    page.keyboard.type("200\n")
    assert verbs(page, lab) == ["delay"] and is_broken(lab)
    page.keyboard.type("\n\n")
    assert verbs(page, lab) == []


def test_keys_reach_a_point_of_the_past_and_keep_the_later_edits(page):
    lab = shown_bank(page)
    arrow(page, COMMIT_TO_N2).press("Enter")
    page.keyboard.press("d")
    answer(page, lab)

    def step_to_the_votes():
        page.keyboard.press("Home")
        while not page.locator(".is-flying[aria-label*='n3 to n1']").count():
            page.keyboard.press(".")

    step_to_the_votes()
    page.keyboard.type("m\n\n")  # Deliver
    assert verbs(page, lab) == ["deliver", "drop"]
    step_to_the_votes()
    page.locator(".dslab-node[data-node=n3]").press("Enter")
    page.get_by_role("menuitem", name="Crash and restart").press("Enter")
    answer(page, lab)
    assert sorted(verbs(page, lab)) == ["crash", "deliver", "drop", "restart"]
    dropped = lab.trace().messages[lab.schedule()[-1]["message"]]
    assert (dropped.source, dropped.target, dropped.fate) == ("n1", "n2", "dropped")
    assert len(lab.branches) == 2
    page.get_by_role("button", name="n3 crashes").press("Enter")
    page.keyboard.press("Enter")
    assert verbs(page, lab) == ["deliver", "drop"]


def test_a_held_message_is_released_under_a_later_edit(page):
    later = at(200, "drop", message=0)
    lab = shown_bank(page, schedule=[at(42, "hold", message=COMMIT_TO_N3), later], start=60)
    arrow(page, COMMIT_TO_N3).press("Enter")
    choose(page, "Release")
    assert verbs(page, lab) == ["hold", "release", "drop"]


@pytest.mark.parametrize(
    ("plan", "item"),
    [
        ({"verb": "delay_next", "latency": 30}, "On time"),
        ({"verb": "delay_next", "latency": 30, "type": "Vote"}, "On time"),
        ({"verb": "drop_next"}, "Let it arrive"),
        ({"verb": "duplicate_next", "type": "Vote"}, "Only once"),
    ],
)
def test_a_lessons_plan_for_a_message_is_taken_back(page, plan, item):
    arguments = {name: value for name, value in plan.items() if name != "verb"}
    lab = shown_bank(page, schedule=[at(0, plan["verb"], source="n2", target="n1", **arguments)], start=200)
    click_arrow(page, arrow(page, VOTE_OF_N2))
    choose(page, item)
    assert verbs(page, lab) == []


@pytest.mark.parametrize(
    ("action", "is_advised"), [(at(42, "drop", message=COMMIT_TO_N3), True), (at(0, "drop_next", "n1", "n3"), False)]
)
def test_the_script_points_from_message_numbers_to_a_case(page, action, is_advised):
    shown_bank(page, schedule=[action], start=200)
    choose_item(page, "Script")
    page.get_by_label("Script of this branch").wait_for()
    assert page.get_by_text('lab.case("name")').is_visible() is is_advised


def test_two_servers_crash_together_on_islands(page):
    lab = Lab(dslab.raft.cluster(3), start=400, until=900)
    show(page, lab)
    act(page, "n1", "crash")
    answer(page, lab)
    seek(page, 600_000)
    open_menu(page, "n2").get_by_text("Crash together with n1").click()
    answer(page, lab)
    assert [(action["at"], action["node"]) for action in lab.schedule()] == [(400, "n1"), (400, "n2")]


def test_an_early_arrow_stays_in_sight_when_it_is_dropped(page):
    page.set_viewport_size({"width": 935, "height": 535})
    [(_, lab)] = course_labs("quorum-sizes")
    lab.seek(700)
    show(page, lab)
    window = page.locator(".ds-lane-window")
    page.wait_for_function("el => el.scrollTop > 100", arg=window.element_handle())
    window.evaluate("el => { el.scrollTop = 0; }")
    page.evaluate(PAINTED)
    click_arrow(page, page.locator(".is-past[data-message]").nth(1))
    page.get_by_role("menuitem", name="Drop").first.click()
    assert "drop" in verbs(page, lab)
    page.evaluate(PAINTED)
    assert window.evaluate("el => el.scrollHeight - el.clientHeight") > 100
    assert window.evaluate("el => el.scrollTop") == 0
    expect(page.locator(".ds-lane-cross").first).to_be_in_viewport()


def test_a_long_run_stays_in_place_and_scrolls_only_under_a_lifted_arrow(page):
    lab = Lab(paxos.cases.stage(), schedule=paxos.cases.duel(10).schedule, start=200, until=400, picture="Lanes")
    page.set_viewport_size({"width": 1366, "height": 650})  # where longer labels do not shrink the lanes
    show(page, lab)
    window = page.locator(".ds-lane-window")
    window.evaluate("el => { el.scrollTop = 200; }")
    page.evaluate(PAINTED)
    box = window.bounding_box()
    number = page.evaluate(
        """(y) => [...document.querySelectorAll(".is-past[data-fate=delivered] > .ds-lane-grip")].find((grip) => {
          const { x, top, width } = grip.getBoundingClientRect();
          return top > y && document.elementFromPoint(x + width / 2, top + width / 2) === grip;
        }).parentNode.dataset.message""",
        box["y"] + box["height"] / 2,
    )
    x = lift_head(page, arrow(page, number), lambda: answer(page, lab))
    assert window.evaluate("el => el.scrollTop") == 200
    page.mouse.move(x, box["y"] + box["height"] - 2)
    page.wait_for_function("el => el.scrollTop > 260", arg=window.element_handle())
    page.mouse.up()
    page.evaluate(PAINTED)
    top = window.evaluate("el => el.scrollTop")
    answer(page, lab)
    page.evaluate(PAINTED)
    assert any(action.get("message") == int(number) for action in lab.schedule())
    assert window.evaluate("el => el.scrollTop") == top


@pytest.mark.parametrize("is_held", [True, False])
def test_a_window_that_grows_shows_again_what_a_drag_has_scrolled_away(page, is_held):
    page.set_viewport_size(SIZE | {"height": 430})
    lab = shown_bank(page)
    window = page.locator(".ds-lane-window")
    box = window.bounding_box()
    x = lift_head(page, arrow(page, COMMIT_TO_N3), lambda: answer(page, lab))
    page.mouse.move(x, box["y"] + box["height"] - 2)
    page.wait_for_function("el => el.scrollTop > el.scrollHeight - el.clientHeight - 2", arg=window.element_handle())
    if not is_held:
        page.mouse.up()
        assert verbs(page, lab) == ["delay"]
    assert window.evaluate("el => el.scrollTop") > 0
    page.set_viewport_size(SIZE)
    page.wait_for_function("([el, low]) => el.clientHeight > low + 50", arg=[window.element_handle(), box["height"]])
    page.mouse.up()
    assert verbs(page, lab) == ["delay"]
    page.evaluate(PAINTED)
    assert window.evaluate("el => el.scrollTop") == 0


def test_a_lifted_run_has_a_caveat_while_events_lie_below_the_pointer(page):
    lab = shown_bank(page)
    caveat = page.locator(".ds-lane-lifted .ds-lane-hint")
    x = lift_head(page, arrow(page, VOTE_OF_N2), lambda: answer(page, lab))
    expect(caveat).to_be_visible()
    page.mouse.move(x, centre(caveat)[1])
    expect(caveat).to_be_hidden()


def test_a_presenter_drags_and_escape_does_not_leave_the_mode(page):
    lab = shown_bank(page)
    page.locator(".dslab-lab").press("w")
    page.evaluate(PAINTED)
    lift_head(page, arrow(page, COMMIT_TO_N3), lambda: answer(page, lab))
    page.keyboard.press("Escape")
    page.mouse.up()
    drag_head(page, arrow(page, COMMIT_TO_N3), BELOW_TIMEOUT, lambda: answer(page, lab))
    assert is_broken(lab)
    expect(page.locator(".dslab-lab.is-presenting")).to_have_count(1)


def test_an_arrow_of_filtered_lanes_is_dragged(page):
    lab = edited_lab("liars-play", '["n1"]', '["n1", "n2"]')
    show(page, lab)
    verdict = next(verdict for verdict in lab.verdicts() if verdict.name == "same_order")
    seek(page, verdict.time_us)
    last = page.locator(".is-past:not(.is-faint)").last
    number = int(last.get_attribute("data-message"))
    x = lift_head(page, last, lambda: answer(page, lab))
    page.mouse.move(x, centre(page.locator(".ds-lane-lifted .ds-lane-ring > circle"))[1] + 20)
    page.mouse.up()
    answer(page, lab)
    assert any(action.get("message") == number for action in lab.schedule())
    expect(page.locator(".has-lifted")).to_have_count(0)


@dslab.message
class Claim:
    name: str


class FirstComes(dslab.Node):
    """A student's class that declares nothing: n2 believes the first claim that it hears."""

    def on_start(self):
        self.winner = None
        if self.id != "n2":
            self.send("n2", Claim(self.id))

    def on_claim(self, sender, m):
        self.winner = self.winner or m.name


def test_a_drag_turns_a_race_in_a_checks_run_of_a_students_class(page):
    lab = CheckLab(System(FirstComes, nodes=3), Case("a race", "", [], 100), "it fails", 100)
    show(page, lab)
    first = min(lab.trace().messages, key=lambda message: message.due_us)
    assert lab.state()["n2"]["winner"] == first.source
    drag_head(page, arrow(page, first.id), Place("below", "winner: n", "n2"), lambda: answer(page, lab))
    assert lab.state()["n2"]["winner"] == ({"n1", "n3"} - {first.source}).pop()


def test_an_edit_closes_the_outcome_of_a_prediction(page):
    lab = shown_bank(page, predict=Prediction(**transfer.questions.MONEY))
    lab.answer(lab.spec["predict"]["options"][0]["id"])
    lab.seek(300)
    show(page, lab)
    expect(page.locator(".ds-outcome")).to_be_visible()
    arrow(page, COMMIT_TO_N3).press("Enter")
    choose(page, "Drop")
    assert verbs(page, lab) == ["drop"]
    expect(page.locator(".ds-outcome")).to_be_hidden()


@pytest.mark.parametrize("lock", ["verbs", "prediction", "recording", "no kernel"])
def test_a_locked_past_says_why(page, lock):
    options = {"verbs": {"verbs": ["request"]}, "prediction": {"predict": Prediction(**transfer.questions.MONEY)}}
    lab = shown_bank(page, **options.get(lock, {}))
    if lock == "recording":
        show(page, Lab.recorded(lab.trace(), system=transfer.bank(), start=60, picture="Lanes"))
    if lock == "no kernel":
        page.set_content(lab.export_html())
    x, y = centre(arrow(page, COMMIT_TO_N2).locator(".ds-lane-grip"))
    page.mouse.move(x + 8, y - 1)
    page.mouse.down()
    page.mouse.move(x, y + 60, steps=3)
    page.mouse.up()
    expect(page.locator("p.ds-notice").first).to_be_visible()
    page.mouse.click(x, y + 60)
    expect(page.locator(".is-lifted, .is-at-lane, [role=menuitem]:not([aria-disabled])")).to_have_count(0)
    assert lock == "no kernel" or commands(page) == []


@pytest.mark.parametrize(
    ("picture", "target", "moves", "why"),
    [
        ("Lanes", ".ds-lane-grip", [(0, 30), (0, 0)], "back where it was"),
        ("Lanes", ".ds-lane-grip", [(60, 0)], "Drag it up or down"),
        ("Lanes", ".ds-lane-note", [(0, 60)], "Only messages can be dragged"),
        ("Cluster", ".dslab-message", [(0, 60)], "press Lanes"),
    ],
)
def test_a_drag_without_effect_says_why(page, picture, target, moves, why):
    lab = shown_bank(page, picture=picture, start=44)
    x, y = centre(page.locator(f".ds-pictures {target}").first)
    page.mouse.move(x, y)
    page.mouse.down()
    for right, down in moves:
        page.mouse.move(x + right, y + down, steps=3)
        answer(page, lab)
    page.mouse.up()
    expect(page.locator(".ds-notice", has_text=why)).to_be_visible()
    expect(page.locator("[aria-live]", has_text=why)).to_have_count(1)
    assert verbs(page, lab) == []


def test_a_vote_that_is_dragged_to_the_bottom_edge_stays_there(page):
    requests = [at(ms, "request", command=f"x={ms}") for ms in range(400, 1400, 100)]
    lab = Lab(dslab.raft.cluster(3), schedule=requests, start=390, until=1500, picture="Lanes")
    show(page, lab)
    vote = next(message.id for message in lab.trace().messages if message.fields.get("granted"))
    box = page.locator(".ds-lane-window").bounding_box()
    x = lift_head(page, arrow(page, vote), lambda: answer(page, lab))
    page.mouse.move(x, box["y"] + box["height"] - 25)
    page.mouse.up()
    assert "delay" in verbs(page, lab)
    expect(arrow(page, vote)).to_have_attribute("data-fate", "delivered")
