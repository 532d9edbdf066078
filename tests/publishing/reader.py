"""A student reads the notes of parts 2.4 and 4.2, in the book and on the pages. test_publish.py calls `check`."""

import re

import pypdf
from playwright.sync_api import expect

from tests.lite.visit import served

TOO_WIDE = "document.documentElement.scrollWidth > innerWidth"
PHONE = {"viewport": {"width": 390, "height": 712}, "has_touch": True, "is_mobile": True}
# As in Safari, where nothing keeps the text in place when something above it grows.
NO_ANCHORING = "addEventListener('DOMContentLoaded', () => { document.body.style.overflowAnchor = 'none'; })"
OFF_TARGET_PX = """async () => {
  for (const _ of [1, 2, 3]) await new Promise(requestAnimationFrame);
  const target = document.querySelector(":target");
  return target.getBoundingClientRect().top - parseFloat(getComputedStyle(target).scrollMarginTop);
}"""


def check(site, page):
    reads_the_book(site)
    page.goto((site / "index.html").as_uri())
    page.get_by_role("link", name="2.4 Raft").click()
    page.wait_for_url("**/2.4.html")
    follows_a_proof(page)
    plays_a_run(page)
    searches(page)
    enlarges_with_mouse_and_keys(site, page)
    with served(site) as server, page.context.browser.new_context(**PHONE) as phone:
        on_phone = phone.new_page()
        lands_below_a_run(server.url, on_phone)     # from a disk, the page is ready before it is scrolled
        enlarges_with_a_finger(on_phone)
    reads_on_a_phone_at_night(site, page)


def reads_the_book(site):
    pages = ["", *(" ".join(one.extract_text().split()) for one in pypdf.PdfReader(site / "notes.pdf").pages)]
    whole = " ".join(pages)

    def page_after(words):
        return pages[int(re.search(rf"{words}\s*(\d+)", whole)[1])]

    assert not re.search(r"(?i)run the cell|press play|keep=True|next lab", whole)
    assert all(words in whole for words in ("Lemma 2.4.1", "Theorem 4.2.2", "Figure 4.2.1", "The run without R"))
    assert "You pay your rent" in page_after(r"which changes are safe\?[ .]*")
    assert "Problem 4.2.1 (page" in page_after(r"Problem 4\.2\.1 .*?Solution on page")
    assert "lower than some token that the storage has already seen" in page_after(r"Index Bold.*stale token,")


def follows_a_proof(page):
    assert page.locator(".proof math").count() > 10
    assert page.locator(".proof img").first.evaluate("image => image.decode().then(() => image.naturalWidth)") > 0
    page.locator(".proof").get_by_role("link", name="R5").first.click()
    expect(page.locator(":target")).to_contain_text("last_term")
    solution = page.locator(".problem details").first
    expect(solution.locator("li").first).to_be_hidden()
    solution.locator("summary").click()
    expect(solution.locator("li").first).to_be_visible()


def plays_a_run(page):
    proof = page.locator(".dslab-proof")
    switch, lab = proof.get_by_role("switch", name="R17"), proof.frame_locator("iframe")
    switch.click()
    proof.locator("iframe[style*=height]").wait_for()
    expect(proof.get_by_role("status")).to_contain_text("No line is false yet")
    lab.get_by_role("button", name=re.compile("^Play(?! in reverse)")).first.click()
    expect(proof.locator(".is-false")).to_contain_text(re.compile(r"step \d+ fails"), timeout=30_000)
    switch.click()
    expect(proof.get_by_role("status")).to_contain_text("Every line of the proof holds")
    expect(lab.locator(".dslab-lab")).to_have_attribute("aria-label", re.compile("^With R17"))
    assert page.locator("iframe").count() == 1


def searches(page):
    field = page.get_by_role("searchbox")
    field.fill("<b>(nowhere")
    field.press("Enter")
    page.get_by_text("“<b>(nowhere”: none").wait_for()
    field.fill("Fencing tokens")
    expect(page).to_have_url(re.compile(r"search\.html\?q=Fencing\+tokens$"))
    page.reload()
    expect(field).to_have_value("Fencing tokens")
    page.locator("#found a").first.click()
    page.wait_for_url("**/4.2.html#*")
    expect(page.locator(".definition:target")).to_contain_text("fencing token")


def lands_below_a_run(url, page):
    """The problem is far below the proof's run, and the figure so near that the run loads and is resized."""
    page.goto(f"{url}notes/2.4.html")
    figure = page.locator(".dslab-proof ~ figure figcaption > b").first.inner_text().removesuffix(".")
    for has_anchoring in (True, False):
        if not has_anchoring:
            page.add_init_script(NO_ANCHORING)
        for name in ("Problem 2.4.1", figure):
            page.goto(f"{url}notes/search.html?q={name}")
            page.get_by_role("link", name=name, exact=True).tap()
            page.wait_for_url("**/2.4.html#*")
            if name == figure:
                page.locator(".dslab-proof iframe[style*=height]").wait_for()
            assert abs(page.evaluate(OFF_TARGET_PX)) < 2, (name, has_anchoring)


def enlarges_with_a_finger(page):
    small, large = page.locator("figure img[width='800']").first, page.get_by_role("dialog").locator("img")
    small.tap()
    expect(large).to_have_attribute("alt", small.get_attribute("alt"))
    assert large.bounding_box()["width"] >= 800 and large.bounding_box()["x"] >= 0
    scrolled = page.evaluate("scrollY")
    page.get_by_role("dialog").evaluate("dialog => dialog.scrollTo(dialog.scrollWidth, 0)")
    assert large.evaluate("image => image.getBoundingClientRect().right <= innerWidth")
    page.get_by_role("button", name="Close", exact=True).tap()
    expect(large).to_be_hidden()
    assert page.evaluate("scrollY") == scrolled


def enlarges_with_mouse_and_keys(site, page):
    page.goto((site / "notes" / "2.4.html").as_uri())
    link, large = page.locator("figure.run a:has(img)").first, page.get_by_role("dialog").locator("img")
    link.click()
    assert large.bounding_box()["width"] > 1.2 * link.locator("img").bounding_box()["width"]
    expect(large).to_be_in_viewport(ratio=0.99)
    large.click()
    expect(large).to_be_hidden()
    link.press("Enter")
    expect(large).to_be_visible()
    page.keyboard.press("Escape")
    expect(large).to_be_hidden()
    expect(link).to_be_focused()


def reads_on_a_phone_at_night(site, page):
    page.set_viewport_size({"width": 360, "height": 700})
    page.emulate_media(color_scheme="dark")
    for path in (site / "index.html", *site.glob("notes/*.html")):
        page.goto(path.as_uri())
        page.evaluate("for (const fold of document.querySelectorAll('details:not(.run)')) fold.open = true")
        assert not page.evaluate(TOO_WIDE), path.name
    assert max(map(int, re.findall(r"\d+", page.evaluate("getComputedStyle(document.body).backgroundColor")))) < 60
