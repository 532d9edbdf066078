"""The notes say what the runs do: every assumption is used, is needed, and fails at the line that the table names."""

import ast
import re
from functools import cache

import pytest

from dslab.authoring.course import place_of
from dslab.authoring.parts import definitions_in, parts_of
from dslab.sim.proof import Without, full_label
from dslab.widgets.without import ALL_HOLD, show_without
from tests.notes.played import broken_without
from tests.sections import SHIPPED, section, shipped, shipped_parts

FOLDERS = {part.number: part for part in shipped_parts()}
HEADINGS = ("System model", "Definitions", "Drop an assumption", "What .* not say", "In real systems")
LABEL = r"\b[AMR]\d+\b"
PARTS = {number: section(part.section).numbered[place_of(number)] for number, part in FOLDERS.items()}
each_part = pytest.mark.parametrize("place", PARTS)
each_proof = pytest.mark.parametrize("place", [place for place in PARTS if place < "5"])
each_argument = pytest.mark.parametrize("place", [place for place in PARTS if place > "5"])     # about real programs


def notes(place):
    return "\n\n".join(cell.text for cell in PARTS[place] if cell.kind == "markdown" and "notes" in cell.tags)


def with_recalled(place):
    """The notes, after the boxes that they recall from other parts."""
    return "\n\n".join([*(cell.recalled.text for cell in PARTS[place] if cell.recalled), notes(place)])


def checked_rows(text, proofs):
    """The first false line for each row. Every row is cited, and every assumption has one; a rule need not."""
    rows = dict(re.findall(rf"^\| ({LABEL}) \|.*\| (.+) \|$", text, re.MULTILINE))
    stated, used = set(re.findall(rf"\*\*({LABEL})\.\*\*", text)), set(re.findall(LABEL, proofs))
    assert rows and set(rows) <= used & stated
    assert {label for label in stated | used if label[0] == "A"} <= set(rows)
    assert list(rows) == sorted(rows, key=lambda label: label[0]), "the rows of the model come first"
    return rows


@cache
def lines_broken_without(place, label):
    return broken_without(proof_of(place), label)


@cache
def proof_of(place):
    """What the part's own cell gives to `show_without`."""
    names = {"__name__": "__main__"}
    for cell in PARTS[place]:
        if cell.kind == "code" and not cell.tags:
            exec(cell.text, names)
    found, = [call.args[0] for cell in PARTS[place] if cell.is_code("notes") for call in ast.walk(ast.parse(cell.text))
              if isinstance(call, ast.Call) and ast.unparse(call.func).endswith("show_without")]
    return eval(ast.unparse(found), names)


def test_no_notes_go_untested():
    sections = [shipped(section(name)) for name in SHIPPED if name[0].isdigit()]
    assert {part.number for source in sections for part in parts_of(source) if part.notes} == set(PARTS) != set()


@each_part
def test_every_switch_has_a_short_name_of_its_own(place):
    names = FOLDERS[place].settings.table("switches").values
    assert list(names) == re.findall(rf"^\| ({LABEL}) \|", notes(place), re.MULTILINE)
    assert len(set(names.values())) == len(names)
    assert all(0 < len(name) <= 25 for name in names.values())


@each_proof
def test_every_assumption_is_used_and_fails_where_the_table_says(place):
    text, proof = with_recalled(place), proof_of(place)
    rows = checked_rows(text, " ".join(re.findall(r"\*\*Proof[^*]*\.\*\*.*?∎", text, re.DOTALL)))
    assert set(rows) == set(proof.without)
    assert len({line.__name__ for line in proof.lines.values()}) == len(proof.lines)
    assert proof.part == place
    for label, run in proof.without.items():
        assert full_label(lines_broken_without(place, label)[0], place) == rows[label], label
        assert not broken_without(proof, label, keep=True), label
        assert not isinstance(run, Without) or run.change or run.kept


@each_argument
def test_every_assumption_is_used_and_its_row_names_a_step(place):
    text = notes(place)
    argument = " ".join(re.findall(r"\*\*Argument\.\*\*.*?∎", text, re.DOTALL))
    for label, line in checked_rows(text, argument).items():
        step = re.search(rf"^{line.removeprefix('step ')}\. .*(\n +.*)*", argument, re.MULTILINE)
        assert step and re.search(rf"\b{label}\b", step[0]), f"{line} does not cite {label}"


@each_proof
def test_every_line_is_in_the_text(place):
    text, proof = notes(place), proof_of(place)
    for label in {*proof.lines, *(line for one in proof.without for line in lines_broken_without(place, one))}:
        kind, _, number = label.rpartition(" ")
        written = re.escape(full_label(label, place).removeprefix("the "))
        found = rf"^{number}\. " if kind == "step" else rf"\*\*{written}\b"
        assert re.search(found, text, re.MULTILINE | re.IGNORECASE), label


@pytest.mark.slow
@each_proof
def test_every_run_opens(place, capsys):
    proof = proof_of(place)
    capsys.readouterr()     # a part's set-up may print
    for label in proof.without:
        show_without(proof, label)
        first = full_label(broken_without(proof, label)[0], place)
        assert first.lower() in capsys.readouterr().out.lower().splitlines()[0]
        show_without(proof, label, keep=True)
        assert capsys.readouterr().out.strip() == ALL_HOLD


@each_part
def test_the_fields_terms_are_defined(place):
    found = definitions_in(PARTS[place])
    assert all(one.terms for one in found)
    defined = {term.lower() for one in found for term in one.terms}
    assert not {term.lower() for term in FOLDERS[place].settings.values["terms"]} - defined


@each_part
def test_a_summary_ends_the_lesson_and_the_notes_follow_under_one_heading(place):
    part = PARTS[place]
    first = next(at for at, cell in enumerate(part) if "notes" in cell.tags)
    summary, heading, *folded, reading = part[first - 1:]
    assert summary.name.endswith("-summary") and summary.text.startswith("### In short\n")
    assert re.fullmatch(r"### Notes: .*", heading.text) and reading.text.startswith("### Reading")
    assert all({"notes", "problem"} & set(cell.tags) for cell in folded)
    assert not any(re.search(r"^#{1,3} ", cell.text, re.MULTILINE) for cell in folded if cell.kind == "markdown")
    for title in HEADINGS:
        assert re.search(rf"^#### {title}$", notes(place), re.MULTILINE), title
    assert ("#### Assumptions" in notes(place)) == ("**A1.**" in notes(place)) != ("**M1.**" in notes(place))


@each_part
def test_wording_and_marks(place):
    on_paper = "\n".join(cell.text for cell in PARTS[place] if cell.kind == "markdown" and "notes" in cell.tags
                         and not cell.name.endswith("-without-task") and "algorithm" not in cell.tags)
    on_paper = re.sub(r"!\[.*?\]\(.*?\)", "", on_paper)  # drawings
    assert not re.search(r"(?i)\b(click|clearly|obviously)\b", on_paper)
    problems = [cell for cell in PARTS[place] if "problem" in cell.tags]
    assert 4 <= len(problems) <= 7 and [cell for cell in problems if "solution" in cell.tags] == problems[-1:]
    for cell in problems:
        marks = int(re.search(r"\((\d+) marks(?:, expected)?\)", cell.text)[1])
        assert marks == sum(map(int, re.findall(r"\*\*\((\d)\)\*\*", cell.text))), cell.name
