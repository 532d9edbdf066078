"""Files and folders are written whole, and never over an input, somebody's own file or another assignment's."""

import os
import sys

import pytest

from dslab.common.outputs import RECORD, Output, OutputError, marked, record_of, write_file


@pytest.mark.skipif(sys.platform == "win32", reason="links need a privilege there")
@pytest.mark.parametrize("link", [os.symlink, os.link])
def test_an_input_is_known_under_any_name(tmp_path, link):
    (history := tmp_path / "h.edn").write_text("<svg")
    link(history, tmp_path / "h.svg")
    with pytest.raises(OutputError, match="overwrite its own input"):
        write_file(tmp_path / "h.svg", "picture", inputs=[None, history], ours=marked(b"<svg"))
    with pytest.raises(OutputError, match="another output"):
        write_file(tmp_path / "new", "picture", others=[tmp_path / "." / "new"])
    assert history.read_text() == "<svg"


def test_only_an_empty_file_or_our_own_is_replaced(tmp_path):
    (file := tmp_path / "x.svg").touch()
    for text in ("<svg 1", "<svg 2"):
        write_file(file, text, ours=marked(b"<svg"))
    file.write_text("mine")
    with pytest.raises(OutputError, match="was not written by this command"):
        write_file(file, "<svg 3", ours=marked(b"<svg"))
    assert file.read_text() == "mine" and {path.name for path in tmp_path.iterdir()} == {"x.svg", ".x.svg.dslab"}


def test_an_edited_file_is_kept_although_it_still_has_our_marks(tmp_path, capsys):
    file = tmp_path / "x.svg"
    for edit in ("<svg from elsewhere", "<svg with a label"):
        file.write_text(edit)
        for text in ("<svg 1", "<svg 2"):
            write_file(file, text, ours=marked(b"<svg"))
    assert [path.read_text() for path in sorted(tmp_path.glob("x.*"))] == [
        "<svg 2", "<svg from elsewhere", "<svg with a label"]
    assert "was changed after dslab wrote it; that version has been kept as x.svg.kept-2" in capsys.readouterr().err


def test_a_table_is_kept_in_a_folder_that_was_copied_without_its_record(tmp_path):
    tables = {"grades.csv": "a mark by hand", "integrity.csv": "ours"}
    for name, text in tables.items():
        (tmp_path / name).write_text(text)
    with Output(tmp_path, "reports", earlier=lambda _: ("", tables)) as out:
        for name in tables:
            out.write(name, "ours")
    assert [path.read_text() for path in tmp_path.glob("*.kept")] == ["a mark by hand"]


def test_a_receipt_allows_a_second_run_until_somebody_edits_the_file(tmp_path):
    for text in ("1", "2"):
        write_file(file := tmp_path / "filled.csv", text, receipt=True)
    file.write_text("2, and a mark by hand")
    with pytest.raises(OutputError, match="was changed"):
        write_file(file, "3", receipt=True)


def test_a_folder_has_one_writer_and_one_owner(tmp_path):
    with Output(tmp_path, "reports", "midterm", key="a") as out:
        out.write("students/ada.html", "page")
        with pytest.raises(OutputError, match="another run"):
            Output(tmp_path, "reports", "midterm")
    for kind, of, key in (("exams", None, ""), ("reports", "final", ""), ("reports", "midterm", "b")):
        with pytest.raises(OutputError, match="already contains the reports for"):
            Output(tmp_path, kind, of, key=key)
    with pytest.raises(OutputError, match="part of the reports"):
        write_file(tmp_path / "students" / "ada.html", "other", ours=lambda _: True)
    (tmp_path / "students" / "ada.html").unlink()
    with Output(tmp_path, "reports", "final") as out:  # somebody has emptied it
        assert out.record.files == {}


def test_nobodys_work_in_a_folder_is_lost(tmp_path, capsys):
    (tmp_path / "mine.csv").write_text("mine")
    with Output(tmp_path, "reports") as out:
        for name in ("mine.csv", "../up.csv"):
            with pytest.raises(OutputError):
                out.write(name, "ours")
        out.remove("mine.csv")
        out.write("grades.csv", "1").write_text("edited")
        with pytest.raises(KeyError), out.writing("grades.csv") as file:
            file.write(b"half")
            raise KeyError
        out.write("grades.csv", "2")
    assert {path.name: path.read_text() for path in tmp_path.iterdir() if path.name != RECORD} == {
        "mine.csv": "mine", "grades.csv": "2", "grades.csv.kept": "edited"}
    assert "grades.csv.kept" in capsys.readouterr().err


def test_a_record_that_was_cut_short_goes_on_and_an_unused_folder_leaves_nothing(tmp_path):
    Output(tmp_path / "a" / "b", "reports").close()
    assert list(tmp_path.iterdir()) == []
    for name in ("one", "two"):
        with Output(tmp_path, "reports") as out:
            out.write(name, "text")
        with (tmp_path / RECORD).open("a") as record:
            record.write('\n["thr')
    assert set(record_of(tmp_path).files) == {"one", "two"}
