"""From uploads to the page of first answers, for `week --answers` and for the reports of an ordinary `week`."""

from __future__ import annotations

import sys
from collections import defaultdict
from collections.abc import Sequence
from pathlib import Path

from dslab.authoring.cells import BuildError
from dslab.authoring.folders import notebook_name
from dslab.authoring.parts import parts_of, title_of
from dslab.authoring.source import read_source
from dslab.common.outputs import Output, OutputError, write_file
from dslab.grading.reading.discovery import Found, find_hand_ins
from dslab.sim.wording import count
from dslab.week.answers.catalogue import Entry, catalogue_of
from dslab.week.answers.judging import result_of
from dslab.week.answers.page import answers_page
from dslab.week.answers.results import FEWEST_ANSWERS, ClassAnswers
from dslab.week.answers.uploads import Uploads, read_uploads

PAGE = "answers.html"  # among the reports


def _count_answering(uploads: Uploads, entries: Sequence[Entry]) -> int:
    """Count the students who answered one of these questions, in its present wording or in an earlier one."""
    names = {entry.record_name for entry in entries}
    ids = {entry.question.id for entry in entries}
    return sum(any(name in names or name.partition("@")[0] in ids for name in records) for records in uploads.students)


def class_answers(path: Path, uploads: Uploads, parts: Sequence[str] = ()) -> ClassAnswers:
    """Rank the questions of a source, or of some of its parts. Raises BuildError or OutputError."""
    source = read_source(path)
    numbers = [part.number for part in parts_of(source)]
    if unknown := [part for part in parts if part not in numbers]:
        advice = f"choose from {', '.join(numbers)}" if numbers else "leave out --part"
        raise OutputError(f"{source.name} has no part {unknown[0]}: {advice}")
    catalogue = catalogue_of(source)
    entries = [entry for entry in catalogue if not parts or entry.question.part in parts]
    answers = defaultdict(list)
    for records in uploads.students:
        for name, own in records.items():
            answers[name].append(own)
    results = {entry.record_name: result_of(entry, answers.get(entry.record_name, ())) for entry in entries}
    ranked = sorted(filter(None, results.values()), key=lambda result: (result.hardest.share, -result.hardest.answered))

    answering = _count_answering(uploads, catalogue)
    summary = [f"{answering} of {count(len(uploads.students) + uploads.unreadable, 'student')} uploaded first answers."]
    if parts and answering:
        in_parts = _count_answering(uploads, entries)
        summary.append(f"{in_parts or 'None'} of them answered a question in part {' or '.join(dict.fromkeys(parts))}.")
    if uploads.unreadable:
        summary.append(f"{count(uploads.unreadable, 'upload')} could not be read.")
    if rare := sum(name in answers and not result for name, result in results.items()):
        summary.append(f"{count(rare, 'question')} had fewer than the {FEWEST_ANSWERS} answers needed to appear.")
    earlier = {name.partition("@")[0] for name in answers.keys() - results.keys()}
    if reworded := sum(entry.question.id in earlier for entry in entries):
        summary.append(f"Answers to an earlier wording of {count(reworded, 'question')} were left out.")
    return ClassAnswers(source.name, title_of(source.cells[0]) or source.name, ranked, " ".join(summary))


def write_page(page: Path, source: Path, downloads: Sequence[Path], parts: Sequence[str]) -> None:
    """Write the page alone, and say what it contains. Raises OutputError."""
    found = find_hand_ins(downloads, assignment=notebook_name(source))
    if not found:
        raise OutputError("no .ipynb files were found: pass the folder or zip file that contains the uploads")
    try:
        answers = class_answers(source, read_uploads(found), parts)
    except BuildError as error:
        raise OutputError(str(error)) from None
    write_file(page, answers_page(answers), inputs=downloads, receipt=True)
    print(f"{answers.summary}\nThe page ranks {count(len(answers.results), 'question')}.\nopen: {page}")


def write_report(source: Path, found: Sequence[Found], out: Output, is_whole_class: bool) -> None:
    """Add the page to a week's reports if it has a question to show. Grading goes on even if that fails."""
    if not is_whole_class and PAGE in out.record.files:  # a few late hand-ins must not replace the class's answers
        return
    try:
        uploads = read_uploads(found)
        if any(uploads.students) and (answers := class_answers(source, uploads)).results:
            out.write(PAGE, answers_page(answers))
        else:
            out.remove(PAGE)
    except (BuildError, OutputError) as error:
        print(f"{PAGE} was not written: {error}", file=sys.stderr)
