"""Films real runs in Chromium, and writes pictures for the README and the manual: python -m tests.readme_picture

With the folder of a published site that has part 3.4 as its argument, it writes only the picture of the book and a
slide. That needs Poppler's pdftoppm.
"""

import io
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
from PIL import Image, ImageOps
from playwright.sync_api import sync_playwright
from pypdf import PdfReader

from dslab import Lab, at, failed_lab
from dslab.authoring.parts import parts_in
from dslab.demo import cli as demo
from dslab.demo.sample_class import ASSIGNMENT, HAND_INS, REPORTS, sample_files
from dslab.protocols import chord, kafka, raft, transfer
from dslab.week import cli as week
from dslab.widgets.progress.verdicts import failure_card
from tests.browser import proof_sheets
from tests.browser.beside_python import answer, show
from tests.browser.conftest import CHROMIUM, FLAGS
from tests.browser.edits import LIFTING, lift_head, message_on_lanes
from tests.browser.marking import Marker
from tests.browser.perform_steps import Student
from tests.browser.step_gestures import GESTURES
from tests.browser.test_failed_check import VOTE, WRONG, fail
from tests.places import ROOT
from tests.publishing.overflow import open_deck

PICTURE = ROOT / ".readme/lab.gif"
PROOF, PROOF_SIZE = ROOT / "dslab/docs/pictures/proof.png", {"width": 1100, "height": proof_sheets.HEIGHT}
LESSON = ROOT / "dslab/docs/pictures/lab.png"
FAILED_CHECK = ROOT / "dslab/docs/pictures/failed-check.png"
ANSWERS = ROOT / "dslab/docs/pictures/first-answers.png"
FRONT_PAGE = ROOT / "dslab/docs/pictures/reports-front-page.png"
MARKING_PAGE = ROOT / "dslab/docs/pictures/marking-page.png"
BOOK_AND_SLIDE = ROOT / "dslab/docs/pictures/book-and-slide.png"
WIDTH, HEIGHT, MOST_BYTES = 1000, 522, 2_000_000
FRAME_MS, READING_MS, LAST_MS = 90, 800, 2200
DRAWN = "() => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))"
SLIDING = ".ds-stage.is-sliding"
# Islands slide in real time, which would pass while a frame is taken.
STOP_THE_CLOCK = "() => { window.filmTime = performance.now(); performance.now = () => window.filmTime; }"
# A screenshot leaves out the mouse.
SHOW_THE_MOUSE = """() => {
  document.body.insertAdjacentHTML("beforeend", `<svg id=mouse width=20 height=28 style="position: fixed; z-index: 9999;
    pointer-events: none"><path d="M1 1v21l5-5 4 9 4-2-4-8h7z" stroke=white stroke-width=1.5 /></svg>`);
  const follow = ({ x, y }) => Object.assign(mouse.style, { left: `${x}px`, top: `${y}px` });
  addEventListener("pointermove", follow, true);
}"""


def election():
    schedule = [at(10, "timeout", node="n1", timer="election"), at(100, "request", command="x=1", to="n1"),
                at(330, "crash", node="n1")]
    lab = Lab(raft.cluster(5), seed=7, schedule=schedule, until=800, details=False,
              title="An election after a crash")
    asked = next(sent.sent_us // 1000 for sent in lab.trace().messages
                 if sent.type == "RequestVote" and sent.source != "n1")
    return lab, [*range(320, asked - 2, 12), *range(asked - 2, asked + 44, 2)]


def lookup():
    schedule = [at(2010, "crash", node="n5"), at(2020, "request", command="blues", to="n1")]
    lab = Lab(chord.dht.ring(), seed=1, schedule=schedule, until=3000, details=False,
              title="A lookup round a dead server")
    done = lab.trace().history[-1]["completed_us"] // 1000
    return lab, [*range(2005, 2045, 3), *range(2045, done - 80, 25), *range(done - 80, done + 3, 2)]


def lost_orders():
    lab = Lab(**kafka.scenes.cut_off_leader() | {"title": "Kafka loses acknowledged orders"}, tab="Partitions",
              details=False)
    lost = min(verdict.time_us for verdict in lab.verdicts() if verdict.violation) // 1000
    return lab, [780, *range(800, lost, 25), lost + 1]


def poses(page, lab, time):
    """Shows a simulated time. Where the network changes, it steps there, and yields for each picture of the slide."""
    changes = any(action["at"] == time and action["do"] in ("partition", "heal") for action in lab.schedule())
    lab.seek(time - 1 if changes else time)
    answer(page, lab)
    page.evaluate(DRAWN)
    while changes and not page.locator(SLIDING).count():
        assert int(page.locator(".dslab-lab").get_attribute("data-time-us")) <= 1000 * time, "no server moves"
        page.locator("[data-control=step]").dispatch_event("click")
        page.evaluate(DRAWN)
    yield
    while page.locator(SLIDING).count():
        page.evaluate("ms => { window.filmTime += ms; }", FRAME_MS)
        page.evaluate(DRAWN)
        yield


def photograph(page):
    return Image.open(io.BytesIO(page.screenshot(animations="disabled"))).convert("RGB")


def glide(page, start, end, steps):
    """Moves the mouse in a straight line, and yields how long to show each step."""
    for step in range(1, steps + 1):
        page.mouse.move(*(old + (new - old) * step / steps for old, new in zip(start, end, strict=True)))
        yield FRAME_MS


def late_commit(page):
    """Drags a decision below its receiver's timeout, and yields how long to show each moment."""
    lab = Lab(transfer.bank(transfer.variants.Impatient), start=60, until=300, details=False,
              title="Drag a message, and lose money")
    show(page, lab)
    page.evaluate(SHOW_THE_MOUSE)
    commit = message_on_lanes(page, "n1", "n3", "Commit")
    grip = commit.locator(".ds-lane-grip").bounding_box()
    x, y = grip["x"] + grip["width"] / 2, grip["y"] + grip["height"] / 2
    page.mouse.move(x + 90, y + 60)
    yield 2 * READING_MS
    yield from glide(page, (x + 90, y + 60), (x, y), 6)
    lift_head(page, commit, lambda: answer(page, lab))
    yield READING_MS
    aborted = page.locator(".ds-lane-lifted [data-of=n3]", has_text="aborted").first.bounding_box()
    yield from glide(page, (x, y + LIFTING), (x, aborted["y"] + aborted["height"] + 12), 14)
    yield READING_MS
    page.mouse.up()
    answer(page, lab)
    page.locator(".ds-lane-sheet.is-lifted").wait_for(state="detached")
    assert any(verdict.violation for verdict in lab.verdicts())
    yield 2 * LAST_MS


def film(page, lab, times):
    """Returns the frames for these simulated times, and how long to show each: longer where the heading is new."""
    frames, durations, heading = [], [], None
    show(page, lab)
    page.evaluate(STOP_THE_CLOCK)
    for _ in (pose for time in times for pose in poses(page, lab, time)):
        frames.append(photograph(page))
        before, heading = heading, page.locator(".ds-headline").inner_text()
        durations.append(FRAME_MS if heading == before else READING_MS)
    durations[-1] = LAST_MS
    return frames, durations


def with_common_colours(frames):
    """With one palette, the file holds only what changes from frame to frame."""
    samples = frames[::6]
    sheet = Image.new("RGB", (WIDTH, HEIGHT * len(samples)))
    for place, frame in enumerate(samples):
        sheet.paste(frame, (0, HEIGHT * place))
    commonest = sorted(sheet.getcolors(sheet.width * sheet.height), reverse=True)[:40]   # an octree merges pale tints
    palette = sheet.quantize(215, Image.Quantize.FASTOCTREE)
    palette.putpalette([*(part for _, colour in commonest for part in colour), *palette.getpalette()[: 3 * 215]])
    return [frame.quantize(palette=palette, dither=Image.Dither.NONE) for frame in frames]


def write_proof(browser):
    """Photograph the proof of part 2.4 at its first false line, in a run without rule R17."""
    (part,) = (part for part in parts_in() if part.number == "2.4")
    page = browser.new_page(viewport=PROOF_SIZE, bypass_csp=True)
    next(proof_sheets.pictures(page, part, every=False))
    page.mouse.move(PROOF_SIZE["width"] - 1, PROOF_SIZE["height"] - 1)  # it starts over a switch, whose tooltip opens
    page.evaluate(DRAWN)
    picture = Image.open(io.BytesIO(page.screenshot()))
    picture.convert("RGB").quantize(dither=Image.Dither.NONE).save(PROOF, optimize=True)


def write_lesson(browser):
    """Photograph the lab "Two sides" after a request to each side."""
    page = browser.new_page()
    student = Student(page, "raft-play")
    for step, gestures in enumerate(GESTURES["raft-play"][:3]):
        student.perform(step, gestures)
    page.mouse.move(0, 0)  # the last click has left it over a button
    picture = Image.open(io.BytesIO(page.locator(".dslab-lab").screenshot(animations="disabled")))
    with_common_colours([picture.convert("RGB")])[0].save(LESSON, optimize=True)


def write_failed_check(browser):
    """Photograph the card and the lab of a voting rule that refuses every request from the voter's own term."""
    page = browser.new_page(viewport={"width": 960, "height": 900})
    # The marked line must not give the exercise away.
    slip = VOTE.replace("> mine", ">= mine").replace("< server.term", "<= server.term")
    with pytest.MonkeyPatch.context() as monkeypatch:
        monkeypatch.setitem(WRONG, "raft-vote", ("02-consensus", slip, ""))
        failed = fail(monkeypatch, "raft-vote")
        show(page, failed_lab(), above=failure_card(failed))
    page.evaluate(DRAWN)
    picture = Image.open(io.BytesIO(page.locator("main").screenshot(animations="disabled")))
    picture.convert("RGB").quantize(dither=Image.Dither.NONE).save(FAILED_CHECK, optimize=True)


def write_answers(browser):
    """Photograph the reasons on the first sheet of the sample class's first answers."""
    page = browser.new_page(viewport={"width": WIDTH, "height": 440})
    with TemporaryDirectory() as folder:
        uploads, answers = Path(folder, HAND_INS), Path(folder, "answers.html")
        uploads.write_bytes(sample_files()[HAND_INS])
        assert week.main([ASSIGNMENT, str(uploads), "--answers", str(answers)]) == 0
        page.goto(answers.as_uri())
    page.locator("#sheet-1 [value=reasons]").check()
    photograph(page).quantize(dither=Image.Dither.NONE).save(ANSWERS, optimize=True)


def write_reports(browser, reports):
    """Photograph the front page of the sample class's reports, and its answer with a sketch on the marking page."""
    page = browser.new_page(viewport={"width": 900, "height": 754})
    page.goto((reports / "index.html").as_uri())
    photograph(page).quantize(dither=Image.Dither.NONE).save(FRONT_PAGE, optimize=True)
    page = browser.new_page(viewport={"width": 1280, "height": 620})
    marker = Marker(page, reports / "by-hand.html", "lecturer")
    for _ in range(5):
        if not page.locator("#text img").count():
            marker.press("ArrowRight")
    marker.press("1 2 3")
    photograph(page).quantize(dither=Image.Dither.NONE).save(MARKING_PAGE, optimize=True)


def book_page(book, heading, height):
    """Return a picture of the first page that has this heading."""
    pages = enumerate(PdfReader(book).pages, start=1)
    number = next(str(number) for number, page in pages if heading in page.extract_text().splitlines())
    command = ["pdftoppm", "-png", "-f", number, "-l", number, "-scale-to", str(height), book]
    return Image.open(io.BytesIO(subprocess.check_output(command))).convert("RGB")


def write_book_and_slide(site):
    """Photograph the theorem on Chord's lookups in the book, and the slide that plays such a lookup."""
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=[*FLAGS, "--disable-lcd-text"])
        page = browser.new_page()
        open_deck(page, site / "slides/3.4.html", frames=True)
        run = page.locator("section[data-page*=chord-play-lookup]").first
        run.evaluate("slide => { const { h, v } = Reveal.getIndices(slide); Reveal.slide(h, v); }")
        page.wait_for_selector("section.present.ready")
        page.evaluate(DRAWN)
        slide = photograph(page)
    paper = book_page(site / "notes.pdf", "How many hops a lookup takes", slide.height)
    left, right = (ImageOps.expand(picture, border=2, fill="silver") for picture in (paper, slide))
    gap = 24
    sheet = Image.new("RGB", (left.width + gap + right.width, right.height), "white")
    sheet.paste(left)
    sheet.paste(right, (left.width + gap, 0))
    sheet.quantize(dither=Image.Dither.NONE).save(BOOK_AND_SLIDE, optimize=True)


def main():
    frames, durations = [], []
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=[*FLAGS, "--disable-lcd-text"])
        write_proof(browser)
        write_failed_check(browser)
        write_lesson(browser)
        write_answers(browser)
        with TemporaryDirectory() as sample:
            assert demo.main([sample, "--no-browser"]) == 0
            write_reports(browser, Path(sample, REPORTS))
        page = browser.new_page(viewport={"width": WIDTH, "height": HEIGHT})
        for duration in late_commit(page):
            page.evaluate(DRAWN)
            frames.append(photograph(page))
            durations.append(duration)
        for scene in (election, lookup, lost_orders):
            filmed, lengths = film(page, *scene())
            frames += filmed
            durations += lengths
    first, *others = with_common_colours(frames)
    first.save(PICTURE, save_all=True, append_images=others, duration=durations, loop=0, optimize=True)
    print(f"{len(frames)} frames, {sum(durations) / 1000:g} seconds, {PICTURE.stat().st_size:,} bytes")
    assert PICTURE.stat().st_size < MOST_BYTES


if __name__ == "__main__":
    if sys.argv[1:]:
        write_book_and_slide(Path(sys.argv[1]))
    else:
        main()
