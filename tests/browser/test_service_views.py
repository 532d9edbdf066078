"""The tree and the partitions show what the models' own outcomes say, and fit their panel."""

from playwright.sync_api import Page

from dslab import Lab, Node, System
from dslab.protocols.zookeeper import scenes
from dslab.sim.shown_as import attributes_of
from tests.protocols.kafka_outcomes import outcome_of

from .accessibility import axe_violations
from .assertions import expect
from .beside_python import answer, show
from .service_labs import crashed_consumer, cut_off_leader, ten_in_line

OVERFLOW = "el => Math.max(el.scrollHeight - el.clientHeight, el.scrollWidth - el.clientWidth)"


def show_at(page, lab, ms):
    page.set_viewport_size({"width": 934, "height": 520})
    lab.seek(ms)
    show(page, lab)
    assert page.locator(".ds-inset-scroll:visible").evaluate(OVERFLOW) <= 1


def test_ten_clients_stand_in_line_and_each_watches_the_one_ahead(page: Page):
    show_at(page, ten_in_line(), 360)
    owners = [text.split()[0] for text in page.locator(".ds-znode > b").all_text_contents()]
    watchers = [text.split()[-1] for text in page.locator(".ds-watchers").all_text_contents()]
    assert len(owners) == 10 and watchers == owners[1:]
    expect(page.locator(".ds-connection")).to_have_count(10)


def test_a_session_runs_out_while_a_cut_off_follower_keeps_its_node(page: Page, axe):
    lab = Lab(**scenes.cut_off_follower(fencing=True))
    show_at(page, lab, 520)
    session = page.locator(".ds-session[data-row=c1]")
    expect(session).to_contain_text("s left")
    lab.seek(780)
    answer(page, lab)
    expect(session).to_contain_text("no session")
    expect(page.locator(".ds-znodes").first).not_to_contain_text("c1 owns")
    expect(page.locator(".ds-znodes").last).to_contain_text("c1 owns")
    expect(page.locator("[data-mark=refused]")).to_contain_text("c1")
    page.add_script_tag(path=axe)
    assert axe_violations(page, ".ds-side") == []


def test_acknowledged_orders_are_marked_and_then_struck_out(page: Page):
    lab = cut_off_leader()
    lost = list(outcome_of(lab.trace()).lost)
    assert lost
    show_at(page, lab, 1_990)
    expect(page.locator(".ds-partition .ds-crown")).to_have_count(2)
    expect(page.locator(".ds-order.ds-conflicting:has(.ds-acked)")).to_have_text(lost)
    lab.seek(3_000)
    answer(page, lab)
    expect(page.locator(".ds-order.ds-ghost")).to_have_text(lost)
    expect(page.locator(".ds-order.ds-conflicting")).to_have_count(0)


def test_the_legend_explains_a_dashed_entry_only_if_there_is_one(page: Page):
    lab = cut_off_leader()
    show_at(page, lab, 1_990)
    page.locator(".dslab-node").first.press("?")
    dashed = page.locator("li[data-word=above]")
    expect(dashed).to_have_text("dashed entry is above the high-water mark")
    expect(page.locator("li[data-word=order]")).to_be_visible()
    show_at(page, lab, 0)
    page.locator(".dslab-node").first.press("?")
    expect(page.locator("li[data-word=server]")).to_be_visible()
    expect(dashed).to_be_hidden()


def test_repeated_work_is_marked_and_a_long_log_can_be_paged(page: Page, axe):
    lab = crashed_consumer()
    [repeated] = outcome_of(lab.trace()).repeated
    show_at(page, lab, 4_000)
    expect(page.locator(".is-repeated")).to_have_text(f"{repeated} again")
    shipped = [patch[-1][-1][-1] for e in lab.trace().events for patch in e.patch if patch[0] == "done" and patch[-1]]
    listed = page.get_by_role("list", name="Shipped").locator(".ds-entry").all_text_contents()
    assert [text.split()[0] for text in listed[-10:]] == shipped[-10:]
    page.add_script_tag(path=axe)
    assert axe_violations(page, ".ds-side") == []
    page.get_by_label("Earlier offsets of partition 1").click()
    expect(page.get_by_role("table", name="partition 1").locator("thead th").nth(1)).to_have_text("0")


def test_fields_of_any_shape_stay_text_and_break_nothing(page: Page):
    markup = "<img src=x>"
    shapes = [None, 3, markup, [markup], [[markup] * 4], {"0": 2}, {markup: [[markup] * 4]}, {"0": [None]}]

    class Odd(Node):
        shown_as = ("znodes", "session", "broker", "producer", "consumer")
        shows = tuple(sorted(attributes_of(shown_as) - {"role", "epoch"}))

        def on_start(self):
            self.step = -1
            self.on_change_timeout()

        def on_change_timeout(self):
            self.step += 1
            for name in self.shows:
                setattr(self, name, shapes[self.step % len(shapes)])
            self.set_timer("change", after=10)

    errors = []
    page.on("pageerror", lambda error: errors.append(error))
    lab = Lab(System(Odd, nodes=2), until=10 * len(shapes))
    show(page, lab)
    for step in range(len(shapes)):
        lab.seek(10 * step + 5)
        answer(page, lab)
        for title in ("Partitions", "Tree"):
            page.get_by_role("tab", name=title).dispatch_event("click")
        assert (errors, page.locator("main img").count()) == ([], 0)
