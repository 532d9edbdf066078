"""What a student can reach from the notebooks and the Help menu. Every way of running the course must pass this."""

import json
import posixpath

from dslab.release.selection.links import links_in_file, links_in_text
from dslab.release.selection.manual import FIRST_PAGES
from tests.places import ROOT

from .assertions import expect
from .conftest import IN_FRONT

FRONT = f".jp-MainAreaWidget{IN_FRONT}"


def links_in(path):
    """Yields the paths to which a page leads, or a notebook with its saved cards."""
    name = path.relative_to(ROOT).as_posix()
    yield from links_in_file(name, path.read_bytes())
    if path.suffix == ".ipynb":
        for cell in json.loads(path.read_bytes())["cells"]:
            for output in cell.get("outputs", []):
                html = "".join(output.get("data", {}).get("text/html", ""))
                yield from links_in_text(html, posixpath.dirname(name))


def linked_files():
    """Returns the targets of all relative links in the notebooks and the students' pages, from the course folder."""
    patterns = ("*.ipynb", "*.md", "workshops/*.ipynb", "workshops/*.md", "data/**/*.md")
    documents = [path for pattern in patterns for path in (ROOT / "notebooks").glob(pattern)]
    documents += [ROOT / name for name in FIRST_PAGES]
    targets = {target for document in documents for target in links_in(document)}
    relative = {target for target in targets if ":" not in target and not target.startswith("/")}
    files = {target for target in relative if not (ROOT / target).is_dir()}  # "#heading" yields the page's folder
    assert {"dslab/docs/labs.md", "dslab/docs/pictures/lab.png", "notebooks/glossary.md"} <= files
    return sorted(files)


def dead_links(page, notebooks_url, manual_url):
    """Returns those targets that the server does not send to this browser."""
    dead = []
    for target in linked_files():
        if target.startswith("notebooks/"):
            address = f"{notebooks_url}/{target.removeprefix('notebooks/')}"
        else:
            address = f"{manual_url}/{target}"
        if not page.request.head(address, headers={"Referer": page.url}).ok:
            dead.append(target)
    return dead


def choose_help(page, label):
    page.get_by_role("menuitem", name="Help", exact=True).click()
    page.locator(".lm-Menu").get_by_text(label, exact=True).click()


def follow(page, text):
    page.locator(FRONT).get_by_role("link", name=text, exact=True).first.click()


def expect_heading(page, title):
    expect(page.locator(FRONT).get_by_role("heading", name=title).first).to_be_in_viewport()


def walk_through_help(page):
    """Begins in notebook 00, and follows each kind of link and each entry of the Help menu."""
    expect_heading(page, "Start here")
    page.locator(f"{FRONT} .jp-Cell").last.scroll_into_view_if_needed()
    follow(page, "how to keep your work")
    expect_heading(page, "Take your work with you")
    follow(page, "use restore")
    expect_heading(page, "Without the extension")
    follow(page, "step through the run")
    expect_heading(page, "Debugging")

    choose_help(page, "Studying")
    follow(page, "lab")
    expect_heading(page, "Using a lab")
    assert page.locator(f"{FRONT} img").first.evaluate("picture => picture.naturalWidth") > 0
    page.locator(f'{FRONT} a[href*="offers.py"]').first.click()
    expect_heading(page, "dslab/protocols/offers.py")

    choose_help(page, "Using a Lab")
    page.locator(f'{FRONT} a[href$="#optional-programs"]').first.press("Enter")
    expect_heading(page, "Optional programs")

    choose_help(page, "Glossary")
    expect_heading(page, "Glossary")
    choose_help(page, "Revision Sheet")
    expect_heading(page, "Revision sheet")
    choose_help(page, "dslab Reference")
    page.locator(f'{FRONT} a[href="#simulate"]').first.click()
    expect_heading(page, "simulate")

    choose_help(page, "Using a Lab")
    follow(page, "its notebook")
    expect(page.locator(f"{FRONT}.jp-NotebookPanel h1").first).to_contain_text("playground", ignore_case=True)
    expect(page.locator(".jp-Dialog")).to_have_count(0)
