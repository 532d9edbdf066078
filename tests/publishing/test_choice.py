"""A site follows course.toml, also with a lecturer's own parts. Its runs are made up; test_publish.py records some."""

import re
import shutil

import nbformat
import pytest

from dslab.authoring.course import sources_in
from dslab.authoring.folders import notebook_place
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.source import read_source
from dslab.publishing.cli import main
from dslab.publishing.lab.site import given_out
from tests.publishing.test_publish import SOURCE, Page, dead_links, explanations_in, leaks, printed, texts_of
from tests.publishing.test_screens import ASKED

pytestmark = [pytest.mark.slow, pytest.mark.timeout(900)]
LESSON = '# %% [markdown] name="{0}-why" tags=["why"]\n# ## {0}\n#\n# See Theorem 3.6.1, Theorem 3.5.1 and part 3.10.\n'
ONE_FILE = '''# %% [markdown] name="old-title"
# # Queues

# %% [markdown] name="old-why" tags=["why"]
# ## Waiting
#
# Jobs wait. ![They form a row.](row.png)

# %% [markdown] name="old-more"
# A Gizmo serves them.

# %% [markdown] name="old-notes" tags=["notes"]
# ### Notes: waiting ends
#
# **Lemma 1.** Each job ends.
#
# We use Lemma 1 often.
'''
FILES = {
    "03_storage/spares/lesson.py": LESSON.format("spares"),
    "03_storage/spares/part.toml": 'number = "3.10"',
    "11_mine/talk/lesson.py": LESSON.format("talk"),
    "11_mine/talk/slides.md": "## Hello\n- Good morning",
    "12_old.py": ONE_FILE,
    "lectures/12.1.md": "## Jobs\n@claim Lemma 1",
    "lectures/book.toml": 'index = ["Gizmo"]\n["12.1"]\nServing = ["A Gizmo"]',
}
COURSE = '''section = [{name = "11-mine", parts = ["talk"]},
    {name = "03-storage", parts = ["spares", "spanner"], elective = ["spanner"]}, {name = "12-old"}]'''
ORDER = ["11.1", "3.10", "3.6", "12.1"]


@pytest.fixture(scope="module")
def notebooks(tmp_path_factory):
    source = tmp_path_factory.mktemp("notebooks") / "source"
    for name in ("03_storage/transfer", "03_storage/spanner", "07_lab_kafka/orders-in-order"):
        shutil.copytree(SOURCE / name, source / name)
    for name, text in (FILES | {"course.toml": COURSE}).items():
        (source / name).parent.mkdir(parents=True, exist_ok=True)
        (source / name).write_text(text, "utf-8")
    return source.parent


@pytest.fixture(scope="module")
def site(notebooks, tmp_path_factory):
    """Publish the course over an older site that has part 3.5."""
    folder = tmp_path_factory.mktemp("site")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("dslab.publishing.cli.why_outdated", lambda _: None)
        patch.setattr("dslab.publishing.cli.record", lambda _, jobs: dict.fromkeys(jobs, ("It ran.", [], [], ASKED)))
        for course in ('section = [{name = "03-storage", parts = ["transfer"]}]', COURSE):
            (notebooks / "source" / "course.toml").write_text(course)
            assert main([str(folder), "--notebooks", str(notebooks), "--no-lab"]) == 0
    return folder


def test_contents_book_and_turns_have_the_chosen_order(site):
    assert re.findall(r'href="notes/([\d.]+)\.html', (site / "index.html").read_text("utf-8")) == ORDER
    assert re.findall(r"(?m)^(\d+\.\d+)\s", printed(site))[:4] == ORDER
    assert re.findall(r'rel="\w+" href="([\d.]+)\.html', (site / "notes/3.10.html").read_text("utf-8")) == ORDER[::2]
    assert {path.stem for path in site.glob("slides/*.html")} == {"11.1", "3.6", "12.1"}
    assert list(dead_links(site)) == list(site.rglob("3.5*")) == []
    assert "ACID" not in Page(site / "notes/glossary.html").text + printed(site)


def test_spanner_keeps_its_number_and_slides_and_is_marked(site, parts):
    for name in ("index.html", "notes/3.6.html", "slides/3.6.html"):
        assert f"3.6 {parts['3.6'].title} (elective)" in Page(site / name).text
        assert "3.6 3.6" not in Page(site / name).text
    assert "(elective)" in printed(site)
    assert "Theorem 3.6.1 (External consistency)" in Page(site / "slides/3.6.html").text


def test_a_result_is_linked_from_any_part_and_keeps_its_anchor(site):
    assert ("a", "3.6.html#3.6-theorem-1") in Page(site / "notes/11.1.html").links
    page = Page(site / "notes/12.1.html")
    assert ("a", "12.1.html#12.1-lemma-1") in page.links and "12.1-lemma-1" in page.ids and "Lemma 12.1.1" in page.text


def test_own_parts_give_what_they_have(site):
    assert "in the 03-storage notebook" in Page(site / "notes/3.10.html").text
    assert "Jobs wait. They form a row." in Page(site / "notes/12.1.html").text
    assert re.search(r"Gizmo,\s*\d", printed(site))


@pytest.mark.landing
def test_nothing_is_secret(site):
    texts = texts_of(site)
    assert not leaks(texts) and not explanations_in(texts)
    assert not [path for path in site.rglob("*") if path.suffix in (".py", ".md", ".toml")]


def test_the_lab_gets_no_omitted_notebook(notebooks, monkeypatch):
    monkeypatch.setattr("dslab.release.release.why_outdated", lambda _: None)
    for path in (*sources_in(notebooks), notebooks / "source" / "07_lab_kafka"):
        nbformat.write(student_notebook(read_source(path)), notebooks / notebook_place(path))
    assert sorted(given_out(notebooks)) == ["03-storage.ipynb", "11-mine.ipynb", "12-old.ipynb"]


@pytest.mark.parametrize("wish", ["3.5", "transfer", "07", "07-lab-kafka"])
def test_an_omitted_part_is_refused(notebooks, tmp_path, capsys, wish):
    with pytest.raises(SystemExit):
        main([str(tmp_path), "--notebooks", str(notebooks), "--parts", wish])
    assert f"course.toml omits {wish}:" in capsys.readouterr().err


def test_a_changed_course_must_be_built_first(notebooks, tmp_path, capsys):
    assert main([str(tmp_path), "--notebooks", str(notebooks), "--no-lab"]) == 2
    assert "build --changed" in capsys.readouterr().err
