"""Calls that a lecturer's script made in an earlier edition still give the pages."""

from dslab.exams.compose import practice_exam
from dslab.exams.paper import print_pieces
from dslab.marks.report_pages import marking_page
from tests.marks.test_marking import hand_in


def test_marking_page_takes_a_name_and_files():
    results = [{"json": hand_in(rubric=True), "answers": {"essay": "Quorums overlap."}}]
    page = marking_page("quiz", results, {"anna": "anna"})
    assert "Quorums overlap." in page
    assert marking_page("quiz", results, files={"anna": "anna"}) == page


def test_print_pieces_takes_numbered():
    exams = [practice_exam("availability", seed=1)]
    assert list(print_pieces(exams, numbered=True)) == list(print_pieces(exams))
