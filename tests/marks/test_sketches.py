"""Pasted pictures, from a hand-in to the data of the marking page."""

import zipfile
from base64 import b64encode
from urllib.parse import quote

import pytest

from dslab.grading.reading.hand_in_file import HandInCell
from dslab.grading.reading.written_pages import text_of
from dslab.marks import report_pages
from dslab.marks.marking import sketches as module
from dslab.marks.marking.sketches import Sketches
from dslab.project.cli import main as project
from tests.marks.test_marking import data_in, hand_in, points, saved, settle, tick

SVG = '<svg xmlns="http://www.w3.org/2000/svg"/>'
PNG, JPEG, SVG_64 = (b64encode(data).decode() for data in (b"\x89PNG....", b"\xff\xd8\xff....", SVG.encode()))
PNG_URI, JPEG_URI = f"data:image/png;base64,{PNG}", f"data:image/jpeg;base64,{JPEG}"
SVG_URI = f"data:image/svg+xml;base64,{SVG_64}"


def read(*cells):
    sketches = Sketches()
    cells = [HandInCell("markdown", text, "page", raw={"attachments": attachments}) for text, attachments in cells]
    return text_of("page", "", cells, (), sketches), [sketch["uri"] for sketch in sketches.found]


@pytest.mark.parametrize(
    ("text", "attachments", "uri"),
    [
        ("![a.png](attachment:1f-3c.png)", {"1f-3c.png": {"image/png": PNG}}, PNG_URI),
        ("![](attachment:a%20(1).jpg)", {"a (1).jpg": {"image/jpeg": [JPEG[:4] + "\n", JPEG[4:]]}}, JPEG_URI),
        ('![x](<attachment:a b.png> "A run")', {"a b.png": {"image/png": JPEG}}, JPEG_URI),
        ('<img width=300 src="attachment:a.svg"/>', {"a.svg": {"image/svg+xml": [SVG]}}, SVG_URI),
        ("![](attachment:a.svg)", {"a.svg": {"image/svg+xml": SVG_64}}, SVG_URI),
        (f"![image.png]({PNG_URI})", None, PNG_URI),
        (f"[image1]: <{PNG_URI}>", None, PNG_URI),
        (f"![](data:image/svg+xml,{quote(SVG)})", None, SVG_URI),
        ("![](data:text/html,hello)", None, ""),
        ("![](attachment:a)", {"a": {"image/png": "é"}}, ""),
        ("![](attachment:a)", {"a": 3}, ""),
        ("![](beside.png)", [], ""),
    ],
)
def test_a_picture_is_found_as_editors_save_it(text, attachments, uri):
    assert read((text, attachments)) == ("[Sketch 1]", [uri])


def test_each_cell_has_its_own_names():
    cells = [("![](attachment:image.png)", {"image.png": {"image/png": data}}) for data in (PNG, JPEG)]
    assert read(*cells) == ("[Sketch 1]\n\n[Sketch 2]", [PNG_URI, JPEG_URI])


@pytest.mark.parametrize("piece", ["`![](a)`", "![](https://a.invalid/b)", "![](", "![", "<img src=a", " src=a", "`"])
def test_other_text_stays_however_long(piece):
    text = "<img " + piece * 30_000
    assert read((text, None)) == (text, [])


def test_the_limits_leave_out_only_pictures(monkeypatch):
    monkeypatch.setattr(module, "ANSWER_SKETCH_BYTES", 16)
    text, uris = read((f"![]({PNG_URI})" * 21 + "End", None))
    assert uris == [PNG_URI] * 2 + [""] * 18 and text.endswith("[Only 20 sketches are shown]End")
    monkeypatch.setattr(report_pages, "PAGE_SKETCH_BYTES", 5)
    report_pages._drop_largest(sketches := [{"uri": "long"}, {"uri": "ab"}, {"uri": "cde"}])
    assert [sketch["uri"] for sketch in sketches] == ["", "ab", "cde"]


@pytest.mark.parametrize(("seen", "expected"), [({}, 4), ({"sketched": "new"}, 4), ({"sketched": "old"}, None)])
def test_a_changed_sketch_needs_a_new_mark_and_earlier_files_still_count(seen, expected):
    work = hand_in()
    work["checks"][0]["sketches"] = "new"
    assert points(settle([saved("Ada", tick([1, 0], **seen))], [work])) == expected


@pytest.mark.slow
def test_a_design_shows_only_pictures_of_its_project(tmp_path):
    (tmp_path / "teams").mkdir()
    with zipfile.ZipFile(tmp_path / "teams" / "red.zip", "w") as archive:
        archive.writestr("red/claims.toml", "")
        archive.writestr("red/design.md", f"![](./figures/a%20run.svg) ![]({PNG_URI}) ![](../outside.svg)")
        archive.writestr("red/figures/a run.svg", SVG)
        archive.writestr("outside.svg", SVG)
    project([str(tmp_path / "teams"), "--teams", "--out", str(tmp_path / "out"), "--seed", "a", "--allow-reduced"])
    answer = data_in(tmp_path / "out")["answers"][0]
    assert [sketch["uri"] for sketch in answer["sketches"]] == [SVG_URI, PNG_URI, ""] and answer["sketched"]


@pytest.mark.parametrize(
    "text",
    [
        "![clock [1, 0]](attachment:a.png)",
        "![](attachment:a.png 'Ring')",
        '<img alt="a -> b" src = "attachment:a.png" title="b -> c">',
        "[ring]: attachment:a.png",
    ],
)
def test_a_caption_or_reference_does_not_hide_a_sketch(text):
    sketches = Sketches()
    assert sketches.take(text, {"attachment:a.png": b"\x89PNG"}.__getitem__) == "[Sketch 1]"
    assert sketches.found == [{"uri": "data:image/png;base64,iVBORw==", "problem": ""}]
