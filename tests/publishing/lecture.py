"""A lecturer gives the lecture on Raft's commits. test_publish.py has the site, and a page without a network."""

import re
import shutil
import tempfile
from itertools import groupby
from pathlib import Path

from playwright.sync_api import expect

from dslab.authoring.pictures import image
from tests.publishing.overflow import open_deck, slides_of

TIME_LINE = "[role=slider][aria-label=Time]"
# Messages keep their order. So when this one has come back, the lab has had its key and the deck has had the reply.
ECHO = "addEventListener('message', ({data}) => data === 'there' && parent.postMessage('back', '*'))"
SETTLED = """(frame) => new Promise((done) => {
    addEventListener('message', ({data}) => data === 'back' && done());
    frame.contentWindow.postMessage('there', '*');
})"""


def check(site, page):
    page.add_init_script(ECHO)
    deck = site.with_name(f"{site.name}-presenter") / "slides" / "2.4.html"
    page.emulate_media(reduced_motion="reduce")     # a lab then stands at its next moment as soon as it has the key
    there_and_back(deck, page)
    keys_work_after_a_click_on_a_run(page)
    the_keyboard_operates_a_run(page)
    page.emulate_media(reduced_motion="no-preference")
    the_speakers_window_leads(page)
    page.get_by_role("link", name="Notes", exact=True).filter(visible=True).last.dispatch_event("click")
    page.wait_for_url((deck.parents[1] / "notes" / "2.4.html").as_uri())
    for one in sorted(site.glob("slides/*.html")):
        open_deck(page, one)
        assert [slide for slide in slides_of(page) if slide["faults"]] == []
    with tempfile.TemporaryDirectory() as folder:
        copy = Path(shutil.copytree(deck.parent, Path(folder, "slides")), deck.name)
        planted_faults_are_found(copy, page)
        long_text_is_divided(copy, page)
        a_wide_table_leaves_its_picture(copy, page)
        rules_come_one_at_a_time(copy, page)
        broken_runs_are_passed(copy, page)


def place(page):
    return page.evaluate("Reveal.getIndices().h")


def walk(page, key, end):
    """Presses one key until that slide. Yields the slide before each press, and the event at which its lab stands."""
    for _ in range(400):
        at, frame = place(page), page.query_selector("section.present iframe")
        if frame:
            page.wait_for_selector("section.present.ready iframe")
        yield at, frame and int(frame.content_frame().locator(TIME_LINE).first.get_attribute("aria-valuenow"))
        if at == end:
            return
        page.keyboard.press(key)
        if frame:
            frame.evaluate(SETTLED)
    raise AssertionError(f"{key} is stuck on slide {place(page) + 1}")


def there_and_back(deck, page):
    open_deck(page, deck, frames=True)
    kinds = page.locator(".sheet").evaluate_all("all => all.map(one => one.classList[1])")
    assert re.fullmatch("title .*question run answer .*proof .*run .*problem solution .*reading", " ".join(kinds))
    there, back = [*walk(page, "PageDown", len(kinds) - 1)], [*walk(page, "PageUp", 0)][::-1]
    for way in (there, back):
        assert [at for at, _ in groupby(at for at, _ in way)] == [*range(len(kinds))]
    for run in (at for at, kind in enumerate(kinds) if kind == "run"):
        played, undone = ([event for at, event in way if at == run] for way in (there, back))
        assert played == sorted(played) and played[0] < played[-1], (run, played)
        assert undone == sorted(undone) and (undone[0], undone[-1]) == (played[0], played[-1]), (run, played, undone)


def first_run(page):
    page.evaluate("Reveal.slide(Reveal.getIndices(document.querySelector('[data-page]')).h)")
    page.wait_for_selector("section.present.ready")
    return page.frame_locator("section.present iframe")


def keys_work_after_a_click_on_a_run(page):
    run = first_run(page)
    slide, play = place(page), run.locator(".ds-play")

    def click_and_press(clicked, key):
        clicked.first.click()
        page.keyboard.press(key)

    for key, state in (("b", "Reveal.isPaused()"), ("o", "Reveal.isOverview()")):
        click_and_press(play, key)
        page.wait_for_function(state)
        page.keyboard.press(key)
        page.wait_for_function(f"!{state}")
    with page.expect_popup() as opened:
        click_and_press(play, "s")
    opened.value.close()
    click_and_press(play, "f")
    page.wait_for_function("document.fullscreenElement")
    page.evaluate("document.exitFullscreen()")
    for clicked in (run.locator(".dslab-node"), run.get_by_role("button", name="Menu")):
        click_and_press(clicked, "n")
        page.wait_for_function(f"Reveal.getIndices().h === {slide + 1}")
        first_run(page)
        page.keyboard.press("Escape")   # which closes what the click has opened
    run.locator(TIME_LINE).first.click(position={"x": 1, "y": 5})
    page.keyboard.press("ArrowLeft")    # no main moment comes earlier
    page.wait_for_function(f"Reveal.getIndices().h === {slide - 1}")


def the_keyboard_operates_a_run(page):
    run = first_run(page)
    slide, line = place(page), run.locator(TIME_LINE).first
    run.locator(".ds-say").first.click()
    for _ in range(30):
        page.keyboard.press("Tab")
        if line.evaluate("line => line.matches(':focus')"):
            break
    page.keyboard.press("End")
    last = int(line.get_attribute("aria-valuenow"))
    page.keyboard.press("ArrowLeft")
    expect(line).to_have_attribute("aria-valuenow", str(last - 1))
    expect(line).to_be_focused()
    for key in ("Home", "Escape", "n"):
        page.keyboard.press(key)
    page.wait_for_function(f"Reveal.getIndices().h === {slide + 1}")
    page.evaluate("Reveal.slide(0)")


def the_speakers_window_leads(page):
    with page.expect_popup() as opened:
        page.keyboard.press("s")
    with opened.value as speaker:
        speaker.keyboard.press("PageDown")
        expect(speaker.locator(".now h2")).to_have_text(page.locator("h2").first.text_content())
        expect(speaker.locator(".said p").first).to_be_visible()
        while not page.query_selector("section.present iframe"):
            speaker.keyboard.press("PageDown")
        line = page.frame_locator("section.present iframe").locator(TIME_LINE).first
        before = line.get_attribute("aria-valuenow")
        speaker.keyboard.press("PageDown")
        expect(line).not_to_have_attribute("aria-valuenow", before, timeout=30_000)


def open_with(deck, page, bodies, pages=()):
    """Opens the deck with these slides in place of its own. The first ones play `pages`."""
    plays = [f'data-page="{one}"' for one in pages] + [""] * len(bodies)
    slides = "".join(f'<section {play}><div class="sheet plain"><header><h2>Title</h2></header>'
                     f'<div class="body">{body}</div></div></section>' for body, play in zip(bodies, plays))
    deck.write_text(re.sub("(?s)<section.*</section>", slides, deck.read_text("utf-8")), "utf-8")
    page.goto("about:blank")
    open_deck(page, deck, frames=True)


def planted_faults_are_found(deck, page):
    drawing = ('<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 560 500" width="560" height="500">'
               '<text x="540" y="50" font-size="22">too far right</text></svg>')
    texts = {"text overflows": '<p style="height: 800px">high</p>',
             "math is cut": f"<math>{'<mi>x</mi><mo>+</mo>' * 60}</math>",
             "table is cut": f"<table><tr>{'<td>wide' * 30}</table>",
             "text under 20 px": '<p class="fragment" style="font-size: 19px">small</p>'}
    planted = {fault: f'<div class="text">{text}</div>' for fault, text in texts.items()}
    planted["text outside its drawing"] = f'<div class="figure">{image(drawing, "")}</div>'
    open_with(deck, page, planted.values())
    for fault, slide in zip(planted, slides_of(page), strict=True):
        assert fault in " ".join(slide["faults"])


def long_text_is_divided(deck, page):
    for start, each in (("<ol>", "<li>Item {} "), ("<p>", "This is <em>sentence {}. And</em> so on. "),
                        ("<p>", "no full stop after {} "), ("<table><thead><tr><th>Head<tbody>", "<tr><td>{} ")):
        text = start + "".join(map(each.format, range(1, 61))) + "</table>" * ("table" in start)
        open_with(deck, page, [f'<div class="text">{text}</div>'])
        slides, texts = slides_of(page), page.locator(".text").all_text_contents()
        assert len(slides) > 1 and not any(slide["faults"] for slide in slides)
        assert re.findall(r"\d+", " ".join(texts)) == [*map(str, range(1, 61))]
        assert all(("Head" in one) == ("Head" in start) for one in texts)
        assert page.locator("ol").evaluate_all("all => all.every(ol => ol.textContent.startsWith(`Item ${ol.start} `))")


def a_wide_table_leaves_its_picture(deck, page):
    drawing = image('<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 560 500"></svg>', "")
    table = f"<table><tr>{'<td>wide' * 8}</table>"
    open_with(deck, page, [f'<div class="text">{table}</div><div class="figure">{drawing}</div>'])
    assert [(slide["plain"], slide["faults"]) for slide in slides_of(page)] == [(False, []), (True, [])]


def rules_come_one_at_a_time(deck, page):
    """Four rules of one event need two slides, each of which names the event once."""
    card = '<div class="card algorithm {}"><p>Event</p> <ul><li>R{} {}</ul></div>'
    cards = [card.format("same-event" * (rule > 1), rule, "a " * 20) for rule in range(1, 5)]
    open_with(deck, page, [f'<div class="text">{"".join(cards)}</div>'])
    shown = []
    for _ in cards:
        texts = page.locator(".present .card:not(.fragment:not(.visible))").all_text_contents()
        shown.append(" ".join(re.findall(r"Event|R\d", " ".join(texts))))
        page.keyboard.press("PageDown")
    assert shown == ["Event R1", "Event R1 R2", "Event R3", "Event R3 R4"]


def broken_runs_are_passed(deck, page):
    deck.with_name("deaf.html").write_text("<script>parent.postMessage({dslab: 'ready'}, '*')</script>", "utf-8")
    open_with(deck, page, [""] * 5, ["missing.html", "deaf.html", "deaf.html"])
    for _ in range(2):
        page.keyboard.press("PageDown")
    assert place(page) == 1
    page.wait_for_selector("section.present.ready")
    for _ in range(41):
        page.keyboard.press("PageDown")
    assert place(page) == 2
    for _ in range(5):      # held down
        page.keyboard.down("PageDown")
    page.keyboard.up("PageDown")
    assert place(page) == 3
