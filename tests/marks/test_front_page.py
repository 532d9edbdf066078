"""The front page of a folder of reports stays true through marking, lateness and grading again."""

from urllib.parse import unquote

import pytest

from dslab.common.outputs import RECORD
from dslab.marks.front_page import front_page_in
from dslab.marks.reports import write_reports
from dslab.marks.results import flag
from tests.marks import test_marks_and_lateness, test_reports
from tests.marks.test_marks_and_lateness import ANNA, BEN, DUE, fill, mark, report
from tests.marks.test_reports import EVIL, Page, failed, hand_in, passed

assignment, results, folder = test_reports.assignment, test_reports.results, test_marks_and_lateness.folder


def front(folder):
    """Returns the page with its concerns and links, all of which must lead somewhere."""
    page = Page(front_page_in(folder).read_text("utf-8"))
    page.concerns = [given["id"] for _, given in page.elements if "concern" in given.get("class", "")]
    page.links = [unquote(given["href"]) for tag, given in page.elements if tag == "a"]
    assert all((folder / link).is_file() for link in page.links if not link.startswith("#"))
    assert "script" not in dict(page.elements)
    return page


def test_it_follows_marking_lateness_and_grading_again(folder):
    assert front(folder).concerns == ["unread"] and "4 written answers to mark" in front(folder).text
    fill(folder, "--marks", mark(folder, *[(1, "")] * 4))
    page = front(folder)
    assert "Nothing needs your attention" in page.text and "Ben Li 7 of 10" in page.text
    assert {"./filled.csv", "moodle-feedback.zip", "after-marking.html", "by-hand.html"} <= set(page.links)
    fill(folder, *DUE)
    page = front(folder)
    assert page.concerns == ["notes"] and "Ben Li 5 of 10" in page.text and "1 late hand-in" in page.text
    report(folder, {ANNA: 4, BEN: 5})
    assert front(folder).concerns == ["outdated", "replayed"] and "./filled.csv" not in front(folder).links
    fill(folder)
    assert front(folder).concerns == ["notes"]
    (folder / "export.json").write_text("damaged", "utf-8")
    report(folder, {ANNA: 4, BEN: 5})
    assert front(folder).concerns == ["outdated", "replayed"]


def test_it_names_a_hand_in_that_the_grader_could_not_judge(assignment, results, tmp_path):
    write_reports(assignment, results, tmp_path, isolation="full")
    assert "unchecked" not in front(tmp_path).concerns
    results[0]["json"]["checks"][0] |= {"status": "not run", "points": 0, "ungradable": True}
    results[0]["json"]["flags"] = [flag("not-checked", "it could not judge", results[0]["json"]["checks"][0]["id"])]
    write_reports(assignment, results, tmp_path, isolation="full")
    assert "unchecked" in front(tmp_path).concerns


def test_an_old_interrupted_folder_gets_all_its_concerns(assignment, results, tmp_path):
    results.append(hand_in(EVIL, passed(), flags=results[1]["json"]["flags"]))
    write_reports(assignment, results, tmp_path, isolation="reduced: no Landlock", waiting=[{"name": "dan"}])
    assert front(tmp_path).concerns == ["problem", "machine", "integrity", "isolation"]
    for name in ("index.html", RECORD):
        (tmp_path / name).unlink()
    fill(tmp_path, book="login,Grade\nanna,\ndan,\neve,\nfinn,EX\n")
    page = front(tmp_path)
    assert page.concerns == ["whose", "machine", "notes", "integrity", "isolation"]
    assert "no unique matching gradebook row" in page.text and "dan held eve held finn excused" in page.text
    assert "2 hand-ins with something unusual" in page.text
    assert not any("index.html" in path.read_text("utf-8") for path in tmp_path.glob("students/*"))


def test_only_the_attempt_that_counts_is_to_be_marked(tmp_path):
    report(tmp_path, {f"Lab_anna_attempt_2025-12-0{day}-10-00-00_lab": day for day in (1, 2)})
    fill(tmp_path, book="Username,Grade\nanna,\n")
    page = front(tmp_path)
    assert (
        page.concerns == ["unread"]
        and "1 student with several hand-ins" in page.text
        and "2 written answers" in page.text
    )


@pytest.mark.parametrize(("right", "wrong", "concerns"), [(0, 2, []), (0, 4, ["hard-checks"]), (2, 4, [])])
def test_a_check_that_nearly_all_fail(assignment, tmp_path, right, wrong, concerns):
    works = [hand_in(f"student{at}", passed() if at < right else failed()) for at in range(right + wrong)]
    write_reports(assignment, works, tmp_path, isolation="full")
    assert front(tmp_path).concerns == concerns


def test_two_hand_ins_that_claim_one_row_count_for_nobody(tmp_path):
    report(tmp_path, {"anna": 6, "Anna Ek": 5})
    assert fill(tmp_path, book="login,name,Grade\nanna,Anna Ek,\n") == [""]
    assert front(tmp_path).concerns == ["whose"]


def test_a_lecturers_own_index_stays(tmp_path):
    (tmp_path / "index.html").write_text("mine", "utf-8")
    report(tmp_path, {ANNA: 6, BEN: 5})
    fill(tmp_path, *DUE)
    assert (tmp_path / "index.html").read_text("utf-8") == "mine"
    assert front_page_in(tmp_path).name == "index-2.html" and "1 late hand-in" in front(tmp_path).text
