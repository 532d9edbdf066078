"""Each shipped course can be released, speaks only of what it has, and has no dead link."""

import json
import posixpath
import re
import shutil
import tomllib
from functools import cache
from urllib.parse import unquote

import pytest

from dslab.authoring.course import read_course
from dslab.authoring.folders import NOTEBOOKS, notebook_place
from dslab.authoring.generated import renew_files
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.source import read_source
from dslab.release.files import RELEASED, for_students
from dslab.release.front_page import with_front_page
from dslab.release.given import given_in, to_json
from dslab.release.links import without_omitted
from dslab.release.selection.manual import manual_files
from tests.manuals.pages import anchors, links
from tests.places import ROOT
from tests.release.releases import release_course

COURSES = [NOTEBOOKS / "source/course.toml", *sorted(NOTEBOOKS.glob("source/courses/*.toml"))]


@cache
def read_page(name, data):
    """Return the Markdown texts of a page or a notebook, and its anchors. Labs make theirs when they are shown."""
    if name.endswith(".md"):
        texts, places = [data.decode()], anchors(data.decode())
    else:
        cells = json.loads(data)["cells"]
        texts = ["".join(cell["source"]) for cell in cells if cell["cell_type"] == "markdown"]
        places = {f"cell-id={cell['id']}" for cell in cells}
        places |= {title.replace(" ", "-") for text in texts for title in re.findall(r"(?m)^#+ (.*)", text)}
        shown = [
            "".join(output.get("data", {}).get("text/html", "")) for cell in cells for output in cell.get("outputs", ())
        ]
        texts += [tag.replace('" itemref="#', "#") for html in shown for tag in re.findall(r"<a [^>]*>", html)]
    return texts, places | {place for text in texts for place in re.findall('<a id="(.+?)"', text)}


def dead_links(files):
    pages = {name: read_page(name, data) for name, data in files.items() if name.endswith((".md", ".ipynb"))}
    paths = {*files, *map(posixpath.dirname, files)}
    dead = []
    for name, (texts, _) in pages.items():
        found = [link for text in texts if "](" in text or "]:" in text for link in links(text)]
        found += re.findall(r'<(?:a|img) [^>]*?(?:href|src)="(.+?)"', "\n".join(texts))
        for link in found:
            if not re.match(r"[a-z]+:|#lab-", link):
                path, _, anchor = unquote(link).partition("#")
                target = posixpath.normpath(posixpath.join(name, "..", path)) if path else name
                if target not in paths or (anchor and anchor not in pages[target][1]):
                    dead.append((name, link))
    return dead


def test_planted_dead_links_are_found():
    cell = {"id": "c", "cell_type": "markdown", "source": '[a](../a.md#top) [b](#gone) <img src="x.png">'}
    files = {
        "a.md": b"# Top\n[a](n/b.ipynb#cell-id=c) [b](n) [c](c.md) [d](#end)",
        "n/b.ipynb": json.dumps({"cells": [cell]}).encode(),
    }
    assert [link for _, link in dead_links(files)] == ["c.md", "#end", "#gone", "x.png"]


def adopt(choice, root):
    """Copy the repository, and build another course in it without running any cell."""
    shutil.copytree(ROOT, root, ignore=shutil.ignore_patterns(".*", "tests", "__pycache__"))
    shutil.copy(choice, root / "notebooks/source/course.toml")
    renew_files(root / "notebooks")
    course = read_course(root / "notebooks")
    for path in course.sources:
        notebook = student_notebook(read_source(path, course))
        (course.folder / notebook_place(path)).write_text(json.dumps(notebook), "utf-8")
    return root


@pytest.mark.slow
@pytest.mark.parametrize("choice", COURSES, ids=lambda path: path.stem)
def test_a_shipped_course_is_released_and_all_its_links_lead_somewhere(choice, tmp_path):
    root = ROOT if choice == COURSES[0] else adopt(choice, tmp_path / "repository")
    stated = tomllib.loads(choice.read_text("utf-8"))
    sections = [section["name"] for section in stated["section"]]
    for package in (True, False):
        files = release_course(root, tmp_path / "release", package)
        if package:
            manual = manual_files(files.get)
        # Without the package, JupyterLab opens a notebook's link to the manual from the installed copy.
        assert [link for link in dead_links(manual | files) if link[0] in files] == []
        readme = for_students(files, package)["README.md"].decode()  # as `update` passes it on
        assert f"takes {len(stated['week'])} weeks" in readme and ("dslab lab" in readme) == package
        assert re.findall(r"(?m)^- \[.*\(notebooks/(.*)\.ipynb", readme) == sections
        shares = re.findall(r"(\w+)(?: exam)?: (\d+) %", readme)
        assert {kind.lower(): int(share) for kind, share in shares} == stated["weights"]
        assert f"at least {stated['minimum']['final']} % in this exam" in readme
        assert all(build["name"] in readme for build in stated["build"])
        notebooks = b"".join(data for name, data in files.items() if name.endswith(".ipynb")).decode()
        assert set(re.findall(r"Build \d\w?", notebooks)) == set(re.findall(r"Build \d\w?", readme))
        pages = readme + "".join(files[f"notebooks/{page}.md"].decode() for page in ("README", "studying", "glossary"))
        for word in ("kafka", "zookeeper", "project", "midterm"):
            assert (word in pages.lower()) == (word in " ".join(sections)), word


def test_only_the_repositorys_readme_is_replaced(tmp_path):
    def released(readme):
        return with_front_page({"README.md": readme}, ROOT, tmp_path, True)["README.md"]

    ours, own = (ROOT / "README.md").read_bytes(), "# Systèmes répartis\r\n".encode("cp1252")
    assert released(own) == own
    assert released(ours) == released(ours.replace(b"# dslab", b"# CS 440")) != ours


def test_a_readme_that_was_added_to_released_notebooks_stays(tmp_path):
    (tmp_path / "README.md").write_bytes(b"Welcome")
    assert "README.md" not in with_front_page({}, ROOT, tmp_path, False)
    (tmp_path / RELEASED).write_bytes(to_json(given_in({"README.md": b"The record also has the README in Git"})))
    assert "README.md" not in with_front_page({}, ROOT, tmp_path, False)
    (tmp_path / RELEASED).write_bytes(to_json(given_in({"README.md": b"Welcome"})))
    assert "README.md" in with_front_page({}, ROOT, tmp_path, False)


def test_a_handout_loses_only_its_links_to_what_stays_behind():
    kept = b"`[a](source/course.toml)` [b](added-later.pdf) [c](https://a.example) [d](#top) [e](/) [f](../..) "
    files = without_omitted({"notebooks/week.md": kept + b'[g](source/course.toml) [h](source "Sources")'}, ROOT)
    assert files == {"notebooks/week.md": kept + b"g h"}
