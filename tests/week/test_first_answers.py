"""`week --answers` counts what a class typed first, names nobody, and runs nothing of theirs."""

import json
import os
import zipfile
from pathlib import Path

import pytest

from dslab.authoring.folders import all_sources_in
from dslab.authoring.source import read_source
from dslab.grading.reading import hand_in_file
from dslab.grading.reading.discovery import find_hand_ins
from dslab.marks.reports_folder import reports_folder
from dslab.problems import Problem, Value
from dslab.week import cli as week
from dslab.week.answers.catalogue import Entry, catalogue_of
from dslab.week.answers.cli import PAGE, class_answers, write_report
from dslab.week.answers.judging import result_of
from dslab.week.answers.uploads import read_uploads
from tests.week.first_answers_class import HABITS, NAME, PLANTED, SOURCE, entries, line_of, notebook_with, write_class

pytestmark = pytest.mark.slow
OLD_LEADER = "raft-question-old-leader"


@pytest.fixture(autouse=True)
def _elsewhere(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def uploads_in(*downloads):
    return read_uploads(find_hand_ins(list(map(Path, downloads)), assignment=NAME))


def write_uploads(notebooks):
    for name, text in notebooks.items():
        Path("uploads", name).parent.mkdir(parents=True, exist_ok=True)
        Path("uploads", name).write_text(text, "utf-8")


def with_term(term):
    return notebook_with(line_of({OLD_LEADER: {"term": term}}))


def terms(uploads):
    return sorted(records[entries()[OLD_LEADER].record_name]["term"] for records in uploads.students)


def rows_of(entry, blank, values):
    result = result_of(entry, [{blank: value} for value in values])
    return result and {row.label: count for row, count in result.tallies[0].counts.items()}


def test_every_tally_of_60_students_equals_what_was_typed_and_the_planted_questions_rank_first():
    typed = write_class(Path("class.zip"), 60)
    answers = class_answers(SOURCE, uploads_in("class.zip"))
    assert [result.question.id for result in answers.results[:3]] == PLANTED
    tallies = {(result.question.id, tally.prompt): tally for result in answers.results for tally in result.tallies}
    assert len(tallies) == len(HABITS)
    for (question, blank), expected in typed.items():
        tally = tallies[question, "" if blank == "choice" else entries()[question].key.blanks[blank].prompt]
        counted = [
            (next(start for start in [*filter(None, expected), ""] if row.label.startswith(start)), count)
            for row, count in tally.counts.items()
            if count
        ]
        assert sorted(counted) == sorted(expected.items())
        assert (tally.right, tally.answered) == (expected[HABITS[question, blank][0][0]], expected.total())
    assert answers.summary == "60 of 60 students uploaded first answers."


def test_the_command_writes_one_page_without_names_and_reads_no_semester_file(capsys):
    write_class(Path("class.zip"), 20)
    Path("semester.toml").write_text("not TOML")
    for _ in range(2):
        assert week.main([NAME, "class.zip", "--answers", "page.html", "--part", "2.1"]) == 0
    assert {path.name for path in Path().glob("[!.]*")} == {"class.zip", "semester.toml", "page.html"}
    page = Path("page.html").read_text("utf-8")
    assert "Leader election: problem 5" in page and "Raft's elections" not in page and "Surname" not in page
    assert capsys.readouterr().out.endswith("The page ranks 1 question.\nopen: page.html\n")


@pytest.mark.parametrize(
    ("flags", "words"),
    [
        ("--answers mine.html", "was not written by this command"),
        ("--answers page.csv", "not the name of a web page"),
        ("--answers uploads/page.html", "among the hand-ins"),
        ("--answers page.html --part 3.1", "choose from 2.1, 2.2"),
        ("--answers page.html --assignment 02-consensus.ipynb", "leave out --assignment"),
        ("--part 2.3", "--part needs --answers"),
    ],
)
def test_a_refusal_names_its_cause_and_writes_nothing(flags, words, capsys):
    write_uploads({"anna.ipynb": with_term("4")})
    Path("mine.html").write_text("mine")
    assert week.main([NAME, "uploads", *flags.split()]) == 2
    assert words in capsys.readouterr().err
    assert set(Path().iterdir()) == {Path("mine.html"), Path("uploads")} and Path("mine.html").read_text() == "mine"


def test_a_question_needs_five_answers_that_the_key_can_read():
    assert rows_of(entries()[OLD_LEADER], "term", ["4"] * 4 + ["'no idea'"]) is None
    assert rows_of(entries()[OLD_LEADER], "term", ["2"] * 5) == {"`2`": 5, "`4`": 0}


def test_a_value_is_shown_if_the_key_foresees_it_or_three_typed_it():
    values = ["5", "71", "71", "72", "9", "9", "'9'", "4"]
    assert rows_of(entries()[OLD_LEADER], "term", values) == {"`9`": 3, "`4`": 1, "`5`": 1, "": 3}


def test_the_order_of_a_set_is_only_a_spelling():
    values = ["['n1', 'n2']", "'n2, n1'", "{'N1', 'n2'}", "['n4']", "['n5']"]
    counts = rows_of(entries()["commit-question-safe"], "before", values)
    assert [count for count in counts.values() if count] == [3, 1, 1] and counts[""] == 1


def test_an_answer_to_a_blank_that_was_turned_round_counts_for_its_opposite():
    key = Problem(opposites={"silent": "alarm"}, silent=Value("True or False", True, "Why?"))
    entry = Entry(entries()[OLD_LEADER].question, key, "")
    assert rows_of(entry, "alarm", ["False", "'no'", "False", "True", "True"]) == {"`True`": 3, "`False`": 2}


@pytest.mark.parametrize(
    ("earlier", "later", "other"),
    [
        (
            "W_anna_attempt_2026-10-09-10-00-00_z",
            "W_anna_attempt_2026-10-10-09-00-00_a",
            "W_ben_attempt_2026-10-09-10-00-00_z",
        ),
        ("ekanna_11_99_z", "ekanna_11_100_a", "lundben_12_98_z"),
        ("anna/z", "anna/a", "ben/z"),
    ],
    ids=["blackboard", "canvas", "by hand"],
)
def test_a_student_counts_once_with_the_earliest_upload(earlier, later, other):
    if "/" in earlier:
        later = f"anna/{NAME}"
    changed = notebook_with(line_of({OLD_LEADER: {"term": "4"}}), cells=[{"cell_type": "code", "source": "more"}])
    write_uploads({f"{later}.ipynb": changed, f"{earlier}.ipynb": with_term("2"), f"{other}.ipynb": with_term("3")})
    if "/" in earlier:
        os.utime(f"uploads/{earlier}.ipynb", (10**9, 10**9))
    assert terms(uploads_in("uploads")) == ["2", "3"]


def test_two_downloads_of_one_class_count_each_student_once():
    for name, day, term in (("friday.zip", 9, "4"), ("monday.zip", 5, "2")):
        with zipfile.ZipFile(name, "w") as archive:
            entry = zipfile.ZipInfo(f"Anna Ek_1_assignsubmission_file/{NAME}.ipynb", (2026, 10, day, 0, 0, 0))
            archive.writestr(entry, with_term(term))
    assert terms(uploads_in("friday.zip", "monday.zip")) == ["2"]


def test_a_notebook_that_is_too_large_for_its_outputs_keeps_its_answers():
    picture = {"output_type": "display_data", "data": {"image/png": "A" * hand_in_file.MAX_BYTES}, "metadata": {}}
    write_uploads({"anna.ipynb": notebook_with(picture, line_of({OLD_LEADER: {"term": "'}]'"}}), picture)})
    assert terms(uploads_in("uploads")) == ["'}]'"]
    assert len(hand_in_file.read_bytes(Path("uploads/anna.ipynb"))) < 1000


ODD = [
    *("open('ran', 'w')", "__import__('os').mkdir('ran')", "9**9**9", "1e999", "'nan'", "9" * 200, "[" * 99 + "]" * 99),
    *(
        "'1-99999999999'",
        "b'4'",
        "1j",
        "...",
        "None",
        "{}",
        "{1: [2]}",
        "[{}, {1}]",
        "'\\ud800'",
        "\ud800",
        "'\0'",
        "''",
    ),
    *("'<script>alert(1)</script>'", "['`<img src=x onerror=alert(1)>`']", "'$\\\\href{x}$ {{ 7 }}'", True, False),
]


def test_no_odd_value_breaks_a_key_of_the_course():
    for source in all_sources_in():
        for entry in catalogue_of(read_source(source)):
            blanks = getattr(entry.key, "blanks", ["choice", "confidence"])
            result = result_of(entry, [dict.fromkeys(blanks, value) for value in ODD * 3])
            for tally in result.tallies if result else ():
                assert tally.answered <= 3 * len(ODD)
                assert all(row.label.count("`") == 2 for row in tally.counts if not row.is_foreseen)
    assert not any(Path().iterdir())


def test_odd_records_neither_run_nor_break_the_page(capsys):
    code = {"cell_type": "code", "source": "open('ran', 'w')", "outputs": 7}
    notebooks = {"cut.ipynb": with_term("4")[:50], "empty.ipynb": json.dumps({"nbformat": 4, "cells": [None]})}
    for number, value in enumerate([*ODD, None, 4, ["4"], {"4": 4}, "4" * 5000] * 3):
        answers = {OLD_LEADER: {"term": value}, "commit-question-safe": {"before": value}, PLANTED[0]: value}
        notebooks[f"student{number}x.ipynb"] = notebook_with(None, {"metadata": 1}, line_of(answers), cells=[code])
    write_uploads(notebooks)
    assert week.main([NAME, "uploads", "--answers", "page.html"]) == 0
    assert "1 upload could not be read" in capsys.readouterr().out
    page = Path("page.html").read_text("utf-8")
    assert "<script>alert" not in page and "<img src=x" not in page and not Path("ran").exists()


def test_answers_to_an_earlier_wording_are_left_out_and_mentioned():
    write_uploads(
        {f"s{number}x.ipynb": with_term("4").replace(f"{OLD_LEADER}@", f"{OLD_LEADER}@0") for number in range(5)}
    )
    answers = class_answers(SOURCE, uploads_in("uploads"))
    assert not answers.results and "an earlier wording of 1 question" in answers.summary
    assert answers.summary.startswith("5 of 5 students uploaded")


@pytest.mark.parametrize(
    ("parts", "sentence"),
    [
        (["2.4"], "None of them answered a question in part 2.4."),
        (["2.3", "2.4"], "5 of them answered a question in part 2.3 or 2.4."),
    ],
)
def test_students_who_answered_only_in_another_part_count_as_having_uploaded(parts, sentence):
    write_uploads({f"s{number}x.ipynb": with_term("4") for number in range(5)} | {"blank.ipynb": notebook_with()})
    answers = class_answers(SOURCE, uploads_in("uploads"), parts)
    assert answers.summary == f"5 of 6 students uploaded first answers. {sentence}"


def test_late_hand_ins_alone_do_not_replace_the_page_among_the_reports():
    write_class(Path("class.zip"), 20)
    found = find_hand_ins([Path("class.zip")])
    with reports_folder(Path("reports"), NAME) as out:
        write_report(SOURCE, found, out, is_whole_class=True)
        write_report(SOURCE, found[:1], out, is_whole_class=False)
        assert "20 of 20 students" in (out.path / PAGE).read_text("utf-8")
        write_report(SOURCE, found[:1], out, is_whole_class=True)
        assert not (out.path / PAGE).exists()


def test_the_catalogue_has_every_question_of_the_course():
    for source in map(read_source, all_sources_in()):
        asked = {cell.name for cell in source.cells if cell.kind == "code" and "=Prediction(" in cell.text}
        asked |= {cell.name for cell, _ in source.checked}
        assert asked <= {entry.question.id for entry in catalogue_of(source)}


def test_a_lab_of_threads_finds_the_source_of_its_cell():
    first, _ = catalogue_of(read_source(SOURCE.parent / "workshops" / "threads.py"))
    assert first.question.lab().spec["title"] == "A first attempt"


def test_the_runs_are_unlocked_and_drop_the_assumption_of_the_question():
    assert not entries()["raft-predict-commit"].question.lab().spec.get("predict")
    assert entries()["commit-notes-without"].question.lab().spec["title"] == "Without R2"
