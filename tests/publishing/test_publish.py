"""The real command builds two parts: its links lead somewhere, nothing in it is secret, and it plays offline."""

import html
import re
import shutil
import tempfile
import zipfile
from functools import cache
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

import nbformat
import pypdf
import pytest
from playwright.sync_api import expect, sync_playwright

from dslab.authoring.course import sources_in
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.source import read_source
from dslab.commands.main import main
from dslab.common.outputs import Output
from tests.browser.conftest import CHROMIUM, FLAGS
from tests.lite.visit import opened, served
from tests.publishing import lecture, reader, student

pytestmark = [pytest.mark.slow, pytest.mark.timeout(900), pytest.mark.notebook("02-consensus", "04-fault-tolerance")]
SOURCE = NOTEBOOKS / "source"
COURSE, LECTURER = 'Systems <b>&amp; #1 $x$ "*II*"', "Zoë O'Brien </title> \\ @ref ]"
OLD_NOTE = '<aside class="notes">Question 3 of the midterm</aside>'


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("a site")
    with Output(folder, "notes and slides") as earlier:
        earlier.write("slides/1.99.html", OLD_NOTE)
        earlier.write("slides/2.4.html", OLD_NOTE)
        earlier.write("slides/4.2.html", OLD_NOTE)
    (folder / "slides" / "4.2.html").write_text(f"{OLD_NOTE} edited")
    (folder / "mine.txt").write_text("mine")
    assert main(["publish", str(folder), "--parts", "4.2,", "2.4", "--course", COURSE, "--lecturer", LECTURER]) == 0
    return folder


class Page(HTMLParser):
    def __init__(self, path):
        super().__init__()
        self.links, self.ids, self.text = [], {"", "embedded", "present"}, ""
        self.feed(path.read_text("utf-8"))

    def handle_starttag(self, tag, attrs):
        self.links += [(tag, value) for name, value in attrs if name.endswith(("href", "src")) and value]
        self.ids.add(dict(attrs).get("id"))

    def handle_data(self, data):
        self.text += data


def dead_links(site):
    pages = {path: Page(path) for path in site.resolve().rglob("*.html")}
    for path, page in pages.items():
        for tag, link in page.links:
            scheme, host, place, _, anchor = urlsplit(link)
            target = (path.parent / unquote(place)).resolve() if place else path
            if scheme != "data" and (tag != "a" if host else not target.is_file() or (
                    target in pages and unquote(anchor) not in pages[target].ids)):
                yield path.name, link


def words_in(text):
    return re.findall(r"[a-z0-9_]+", html.unescape(re.sub(r"</?[a-z][^<>\n]*>|\\n", " ", text)).lower())


def phrases(text):
    words = words_in(text)
    return set(zip(*(words[at:] for at in range(9))))


def printed(site):
    return "\n".join(page.extract_text() for page in pypdf.PdfReader(site / "notes.pdf").pages)


@cache
def public_phrases():
    return set().union(*(phrases(path.read_text("utf-8")) for path in NOTEBOOKS.glob("*.ipynb")))


def explanations_in(texts):
    """The parts of whose answers.md these have nine words in a row that no students' notebook has."""
    found = set().union(*map(phrases, texts)) - public_phrases()
    return {path.parent.name for path in SOURCE.glob("*/*/answers.md") if phrases(path.read_text("utf-8")) & found}


def leaks(texts):
    """The cells of the sources of which these have nine words in a row that no students' notebook has."""
    found = set().union(*map(phrases, texts)) - public_phrases()
    return {cell.name: shared for path in sources_in() if path.name[0].isdigit() for cell in read_source(path).cells
            if ({"solution", "hidden", "mutant"} & set(cell.tags) or cell.is_code("exercise"))
            and (shared := phrases(cell.text) & found)}


def texts_of(site):
    """In lab/, all but the recordings is JupyterLite, or what a release has too."""
    files = (path for path in site.rglob("*") if path.is_file() and path.suffix != ".pdf"
             and (not path.is_relative_to(site / "lab") or path.parent.name == "recorded"))
    return [printed(site), *(path.read_text("utf-8", "replace") for path in files)]


def test_it_holds_the_chosen_parts_and_keeps_other_files(site):
    assert sorted(path.stem for path in site.glob("slides/[0-9]*.html")) == ["2.4", "4.2"]
    assert (site / "mine.txt").read_text() == "mine"


def test_only_the_presenters_decks_have_the_speakers_notes(site):
    presenter = site.with_name(f"{site.name}-presenter")
    note = b"At index 3 they differ, so the follower deletes"  # the manual quotes the sentence before this one
    assert note in (presenter / "slides" / "2.4.html").read_bytes()
    assert (presenter / "4.2.html.kept").read_text() == f"{OLD_NOTE} edited"
    assert presenter.stat().st_mode & 0o777 == 0o700
    for path in filter(Path.is_file, site.rglob("*")):
        assert not any(text in path.read_bytes() for text in (note, b'<aside class="notes">')), path


def test_a_copy_of_the_presenters_folder_links_only_to_its_own_files(site, tmp_path):
    copy = shutil.copytree(site.with_name(f"{site.name}-presenter"), tmp_path / "lecture hall")
    assert ("a", "../notes/2.4.html") in Page(copy / "slides" / "2.4.html").links
    assert list(dead_links(copy)) == []
    links = [link for path in copy.rglob("*.html") for _, link in Page(path).links]
    assert [link for link in links if link.startswith(("file:", "/"))] == []


@pytest.mark.parametrize(("options", "refusal"), [
    (["--parts", "2.4"], "would remove 4.2 from the site"),
    (["--parts", "2.4", "4.2", "--no-lab"], "would remove the notebooks from the site"),
    (["--presenter", "slides/mine"], "is inside the site"),
])
def test_publishing_again_neither_removes_nor_reveals_anything(site, options, refusal, monkeypatch, capsys):
    monkeypatch.chdir(site)
    before = sorted(site.rglob("*"))
    assert main(["publish", ".", *options]) == 2
    assert refusal in capsys.readouterr().err and sorted(site.rglob("*")) == before


def test_every_link_leads_somewhere(site, tmp_path):
    assert list(dead_links(site)) == []
    (tmp_path / "a.html").write_text('<a href="b.html"></a><a href="#c"></a><script src="//d.test/e.js"></script>')
    assert len(list(dead_links(tmp_path))) == 3


@pytest.mark.landing
def test_nothing_is_secret(site):
    texts = texts_of(site)
    assert leaks(texts) == {}
    assert not any(str(NOTEBOOKS.parent) in text for text in texts)
    assert explanations_in(texts) == set()
    assert "raft-commit" in explanations_in([(SOURCE / "02_consensus/raft-commit/answers.md").read_text("utf-8")])
    planted = {"raft-commit-exercise", "raft-commit-hidden", "commit-problem-last-term"}
    cells = read_source(NOTEBOOKS / "source" / "02_consensus.py").cells
    assert planted <= leaks(html.escape(cell.text) for cell in cells if cell.name in planted).keys()


@pytest.mark.landing
def test_the_lab_has_the_students_notebooks_and_no_source(site):
    def cells(folder):
        return {path.relative_to(folder): [cell.source for cell in nbformat.read(path, 4).cells]
                for pattern in ("*.ipynb", "workshops/*.ipynb") for path in folder.glob(pattern)}

    assert cells(site / "lab" / "files") == cells(NOTEBOOKS)
    names = [*zipfile.ZipFile(next(site.glob("lab/packages/dslab-*.zip"))).namelist(), *map(str, site.rglob("*"))]
    assert [name for name in names if "/source/" in name] == []
    assert not {Path(name).name for name in names} & {"answers.md", "slides.md", "part.toml", "new_part.txt"}
    settings = (site / "lab" / "jupyter-lite.json").read_text("utf-8")
    assert str(Path.home()) not in settings and tempfile.gettempdir() not in settings


@pytest.mark.needs("chromium")
def test_the_notes_and_the_slides_lead_to_their_part_in_the_lab(site, tmp_path):
    notes, slides = ({link for _, link in Page(site / kind / "2.4.html").links if "lab/" in link}
                     for kind in ("notes", "slides"))
    assert notes == slides and len(notes) == 1
    with served(site) as server, sync_playwright() as playwright, opened(playwright, tmp_path) as page:
        server.held = ".wasm"     # nothing here needs Python
        page.goto(f"{server.url}notes/2.4.html")
        page.get_by_role("link", name="Notebook", exact=True).click()
        expect(page.get_by_role("heading", name=re.compile(r"^2\.4 Raft"))).to_be_in_viewport(timeout=120_000)


def test_a_flag_leaves_the_lab_out(tmp_path):
    with Output(tmp_path, "notes and slides") as earlier:
        earlier.write("notes/2.4.html", "")
    assert main(["publish", str(tmp_path), "--parts", "4.2", "--no-lab", "--replace"]) == 0
    assert not (tmp_path / "notes" / "2.4.html").exists()
    assert not (tmp_path / "lab").exists() and list(dead_links(tmp_path)) == []
    assert (tmp_path / ".nojekyll").is_file()


def test_names_stay_text(site):
    assert not any("<b>&amp;" in path.read_text("utf-8") for path in site.glob("lab/**/index.html"))
    for text in (Page(site / "index.html").text, Page(site / "slides" / "2.4.html").text, printed(site)):
        assert all("".join(name.split()) in "".join(text.split()) for name in (COURSE, LECTURER))


@pytest.mark.needs("chromium")
@pytest.mark.parametrize("visitor", [lecture, reader, student], ids=["lecture", "reader", "student"])
def test_in_a_browser_without_a_network(site, visitor):
    expect.set_options(timeout=30_000)  # on a busy machine
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=FLAGS)
        page, failed = browser.new_context(viewport={"width": 1280, "height": 720}, offline=True).new_page(), []
        page.on("pageerror", lambda error: failed.append(error))
        page.on("request", lambda request: request.url.startswith("http") and failed.append(request.url))
        visitor.check(site, page)
        assert failed == []
