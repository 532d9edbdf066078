"""The site's first page and its playground in a browser. The oracle for their runs is this machine's Python."""

import gzip
import json
import re
import shutil
from contextlib import closing
from zipfile import ZipFile

import pytest
from playwright.sync_api import expect

from dslab.authoring.folders import NOTEBOOKS
from dslab.common.contents import COURSE_DATA, read_contents
from dslab.playground.controller import Controller
from dslab.playground.page import open_page
from dslab.protocols.offers import names
from dslab.sim import simulate
from tests.browser.tabs import choose_item
from tests.lite.front import write_front
from tests.lite.visit import PLAIN_HOST, SCREEN, opened, served
from tests.publishing.reader import TOO_WIDE

pytestmark = [pytest.mark.slow, pytest.mark.needs("chromium"), pytest.mark.timeout(900)]
MARKUP = "<img src=x onerror=alert(1)>"
PHONE = {"width": 390, "height": 760}
CRASHED = ".dslab-node[data-status=crashed]"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    return write_front(tmp_path_factory.mktemp("a site"), MARKUP)


@pytest.fixture
def server(site):
    with served(site) as server:
        yield server


@pytest.fixture
def page(playwright, tmp_path):
    """With reduced motion, nothing plays until it is asked to."""
    errors = []
    with opened(playwright, tmp_path / "profile", reduced_motion="reduce",
                permissions=["clipboard-read", "clipboard-write"]) as page:
        page.on("pageerror", lambda error: errors.append(error.stack))
        yield page
    assert errors == []


def settled(page):
    page.locator("[data-python=ready] #labs:not([aria-busy])").wait_for()
    expect(page.locator("#status.refused")).to_have_count(0)


def copied(page, button):
    page.get_by_role("button", name=button, exact=True).click()
    expect(page.locator("#status")).to_contain_text("Copied the")
    return page.evaluate("navigator.clipboard.readText()")


def expect_runs(page, link):
    with closing(Controller(link)) as native:
        expect(page.locator(".dslab-lab")).to_have_count(len(native.labs))
        for shown, lab in zip(page.locator(".dslab-lab").all(), native.labs):
            expect(shown).to_have_attribute("data-digest", lab.digest())
            expect(shown).to_have_attribute("data-time-us", str(lab.cursor["time_us"]))
            expect(shown).to_have_attribute("data-event", str(lab.cursor["event"]))
        return native.lab.schedule()


@pytest.mark.parametrize("screen", [SCREEN, PHONE], ids=["laptop", "phone"])
def test_a_visitor_who_only_watches_fetches_no_python_and_meets_no_error(server, page, screen):
    errors = []
    page.on("console", lambda message: message.type == "error" and errors.append(message.text))
    page.set_viewport_size(screen)
    page.emulate_media(reduced_motion="no-preference")
    page.goto(server.url)
    for reached in ("> 1_200_000", "< 1_000_000"):      # the run repeats
        page.wait_for_function(f"document.querySelector('.dslab-lab').dataset.timeUs {reached}")
    page.get_by_role("button", name="Pause").click()
    assert errors == [] and not page.workers and not [path for path in server.sent if "python-" in path]
    page.click(".dslab-node[data-node=n2]")
    page.wait_for_selector("[data-python=ready]")
    page.get_by_role("menuitem", name="Crash n2").click()
    expect(page.locator(CRASHED)).to_have_attribute("data-node", "n2")
    assert errors == []


def test_a_click_on_a_phone_waits_for_python(server, page):
    server.held = ".wasm"
    page.set_viewport_size(PHONE)
    page.goto(server.url)
    expect(page.locator("h1")).to_have_text(MARKUP)
    leader = page.get_attribute(".dslab-node[data-role=leader]", "data-node")
    page.get_by_role("button", name="Crash the leader").click()
    expect(page.locator("#status")).to_contain_text(f"{leader} will crash as soon as")
    server.release.set()
    expect(page.locator(CRASHED)).to_have_attribute("data-node", leader)
    with closing(open_page("cluster", len).labs[0]) as lab:
        trace = simulate(lab._runs.system, seed=1, until=2_000, schedule=[{"at": 500, "do": "crash", "node": leader}])
    expect(page.locator(".dslab-lab")).to_have_attribute("data-digest", trace.digest())
    page.click(CRASHED)
    page.get_by_role("menuitem", name=f"Restart {leader}").click()
    expect(page.locator(CRASHED)).to_have_count(0)
    assert not page.evaluate(TOO_WIDE)


def test_a_run_made_with_the_mouse_opens_in_a_fresh_profile(server, page, playwright, tmp_path):
    server.held = ".wasm"
    page.goto(f"{server.url}playground.html")
    page.get_by_role("button", name="Write x").click()
    server.release.set()
    settled(page)
    page.get_by_role("button", name="Settings").click()
    page.get_by_role("slider", name="Loss").click(position={"x": 30, "y": 8})
    settled(page)
    page.click(".ds-track")
    page.click(".dslab-node[data-node=n2]")
    page.get_by_role("menuitem", name="Crash n2").click()
    page.wait_for_selector(f".dslab-lab:not([data-pending]) {CRASHED}")
    link = copied(page, "Copy link")
    request, crash = expect_runs(page, link)
    assert (request["do"], crash["node"]) == ("request", "n2") and crash["at"] > 0
    with opened(playwright, tmp_path / "friend") as friend:
        friend.set_viewport_size(PHONE)
        friend.goto(link)
        settled(friend)
        expect_runs(friend, link)
        assert not friend.evaluate(TOO_WIDE)
        for selector in ("#protocol", ".ds-stage-area", ".ds-play"):
            expect(friend.locator(selector)).to_be_in_viewport(ratio=1)

    page.goto(link[:-12])       # from here on, only the hash changes
    expect(page.locator("#status.refused")).to_have_text(re.compile(r"^This link [^.]*\.$"))
    expect_runs(page, link)
    with closing(Controller("raft", nodes=3, beside="quorum", load=False, site=link)) as native:
        native.lab.request(f"x={MARKUP}", at=400)
        link = native.link()
    page.goto(link)
    expect_runs(page, link)
    expect(page.locator("#figures tbody tr")).to_have_count(2)
    page.locator(".ds-track").first.click()
    first, second = page.locator(".dslab-lab").all()
    expect(second).to_have_attribute("data-time-us", first.get_attribute("data-time-us"))
    for lab in (first, second):
        expect(lab.get_by_role("button", name="Partition")).to_be_visible()
    choose_item(first, "Script")
    expect(first).to_contain_text(MARKUP)
    assert page.locator("img[src=x]").count() == 0
    a_new_lab_shows_the_same_time(page)


def a_new_lab_shows_the_same_time(page):
    moment = page.get_attribute(".dslab-lab", "data-time-us")
    assert int(moment) > 0
    for control, protocol, labs in (("Compare with", "", 1), ("Compare with", "bully", 2), ("Protocol", "paxos", 2)):
        page.get_by_label(control, exact=True).select_option(protocol)
        settled(page)
        assert [lab.get_attribute("data-time-us") for lab in page.locator(".dslab-lab").all()] == [moment] * labs


def test_both_work_in_a_page_of_another_origin(site, server, page):
    page.goto(f"{server.url}playground.html")
    page.select_option("#protocol", "bully")
    settled(page)
    frames = copied(page, "Embed")
    page.goto(server.url)
    (site / "own.html").write_text(page.text_content("#snippet") + frames)
    page.goto(f"{server.url}own.html".replace("127.0.0.1", PLAIN_HOST))
    cluster, playground = (frame.content_frame for frame in page.locator("iframe").all())
    cluster.get_by_role("button", name="Crash the leader").click()
    expect(cluster.locator(f"[data-python=ready] {CRASHED}")).to_be_visible()
    expect(playground.locator("#protocol")).to_have_value("bully")
    expect(playground.get_by_role("search")).to_be_hidden()
    playground.get_by_role("button", name="Copy link").press("Enter")       # plain http has no clipboard
    expect(playground.locator("#copied")).to_have_value(re.compile(f"^{server.url}playground.html#dslab1"))


def test_the_small_package_runs_every_protocol(server, page):
    page.goto(f"{server.url}playground.html")
    page.get_by_role("button", name="Settings").click()
    page.check("#load")
    for name in names():
        page.select_option("#protocol", name)
        settled(page)
        expect(page.locator("#to-try a")).to_be_visible()
        with closing(Controller(copied(page, "Copy link"))) as native:
            assert (native.setups[0].protocol, native.notice) == (name, "")     # another digest gets a notice


@pytest.mark.parametrize("name", ["index.html", "playground.html"])
def test_without_python_a_sentence_and_a_recording_remain(site, page, tmp_path, name):
    broken = shutil.copytree(site, tmp_path / "broken", ignore=shutil.ignore_patterns("python_stdlib*"))
    with served(broken) as server:
        for address, words in ((server.url + name, "could not be loaded"), ((site / name).as_uri(), "a web server")):
            page.goto(address)
            if address == f"{server.url}index.html":
                page.get_by_role("button", name="Crash the leader").click()
            expect(page.locator("#status")).to_contain_text(words)
            expect(page.locator(".dslab-node[data-node=n5]")).to_be_visible()


@pytest.mark.needs("node")
def test_the_first_page_gets_bytecode(site):
    with gzip.open(next(site.glob("lab/*/dslab.zip.bin"))) as file, ZipFile(file) as archive:
        assert any(name.startswith("dslab/sim/__pycache__/simulation.") for name in archive.namelist())


def test_the_weeks_name_all_of_the_course(site):
    contents, text = read_contents(), (site / "index.html").read_text("utf-8")
    assert sorted(re.findall(r'href="notes/([\d.]+)\.html', text)) == sorted(contents.parts)
    # No plan lists a workshop whose lessons are all taught as parts.
    planned = {notebook.place for notebook in contents.notebooks if notebook.name not in contents.schedule["signposts"]}
    assert set(re.findall(r"path=([^&\"]+)", text)) == planned


def test_an_adapted_course_without_the_lab(page, tmp_path):
    shutil.copytree(NOTEBOOKS / "data", tmp_path / "data")
    course = json.loads((NOTEBOOKS / COURSE_DATA).read_bytes())
    course["schedule"]["weeks"] = [{"parts": [*read_contents().parts][:2], "notebooks": [], "note": MARKUP}]
    (tmp_path / COURSE_DATA).write_text(json.dumps(course))
    site = write_front(tmp_path / "site", lab=False, notebooks=tmp_path)
    assert {path.name for path in site.iterdir()} == {"index.html", "cluster.html", "front"}
    page.goto((site / "index.html").as_uri())
    expect(page.locator("#status")).to_contain_text("This is a recording")
    expect(page.locator("#week-1")).to_contain_text(MARKUP)
    expect(page.locator(".parts li")).to_have_count(2)
    expect(page.locator("a[href^='lab/'], a[href^=playground], #crash:visible")).to_have_count(0)
