"""An algorithm box has the rules that its code marks, every marked line runs, and every cited label exists."""

import ast
import importlib
import re
import sys
from contextlib import suppress
from functools import cache, partial

import pytest

import dslab
from dslab.common.places import PACKAGE
from dslab.sim.proof import Without
from tests.notes.rule_runs import MORE_RUNS
from tests.notes.test_notes import FOLDERS, LABEL, PARTS, each_part, proof_of, with_recalled

pytestmark = pytest.mark.slow

BOXES = {place: boxes for place, cells in PARTS.items()
         if (boxes := [cell for cell in cells if "algorithm" in cell.tags])}
FILES = {place: {file for box in boxes for file in box.keys.get("code", ())} for place, boxes in BOXES.items()}
each_with_code = pytest.mark.parametrize("place", [place for place in FILES if FILES[place]])


def labelled_in(text):
    return set(re.findall(r"^- \*\*([AGMR]\d+)\.\*\*", text, re.MULTILINE))


@cache
def marks(file):
    """The labels by the numbers of their lines."""
    lines = enumerate((PACKAGE / file).read_text("utf-8").split("\n"), 1)
    return {number: found[1] for number, line in lines if (found := re.search(r"  # (R\d+)$", line))}


def statement_at(file, line):
    nodes = ast.walk(ast.parse((PACKAGE / file).read_text("utf-8")))
    return [node for node in nodes if isinstance(node, ast.stmt) and node.lineno <= line <= node.end_lineno][-1]


def run_case(build, case):
    dslab.simulate(build(), seed=case.seed, schedule=case.schedule, until=case.until)


def runs_of(place):
    yield from MORE_RUNS.get(place, ())
    for run in proof_of(place).without.values() if place < "5" else ():
        if isinstance(run, Without):
            case = run.kept or run.case
            yield partial(run_case, partial(proof_of(place).system, case), case)
        else:
            yield partial(run, True)
    for file in sorted(FILES[place]):
        package = "dslab." + file.rpartition("/")[0].replace("/", ".")
        with suppress(ModuleNotFoundError, AttributeError):
            cluster, cases = importlib.import_module(package).cluster, importlib.import_module(f"{package}.cases").CASES
            for case in cases.values() if isinstance(cases, dict) else cases:
                yield partial(run_if_it_fits, cluster, case)


def run_if_it_fits(cluster, case):
    """Some cases are made for another system than the protocol's `cluster`."""
    with suppress(TypeError, dslab.DslabError):
        run_case(partial(cluster, case.nodes, **({"clients": case.clients} if case.clients > 1 else {})), case)


def lines_run_by(run, files):
    names, ran = {str(PACKAGE / file): file for file in files}, set()

    def note(frame, kind, _):
        if frame.f_code.co_filename not in names:
            return None
        ran.add((names[frame.f_code.co_filename], frame.f_lineno))
        return note

    outer = sys.gettrace()
    sys.settrace(note)
    try:
        run()
    finally:
        sys.settrace(outer)
    return ran


def unknown_labels(text, place):
    """A label is of its own part, or of one whose number stands in the same sentence."""
    text = re.sub(r"https?://\S+|<svg.*?</svg>|`[^`]*`|\b[Ss]eats? A\d", "", text, flags=re.DOTALL)
    for sentence in re.split(r"(?<=[.?!])\s+|\n\n|\n(?=[|@-])", text):
        named = {place, *re.findall(r"\b\d\.\d\b", sentence)} & PARTS.keys()
        for label, other in re.findall(rf"({LABEL}|\bG\d\b)(?:\s(?:of|in)\s\[?(?:part\s)?(\d\.\d)\b)?", sentence):
            if not any(label in labelled_in(with_recalled(part)) for part in ({other} & named or named)):
                yield f"{label}: {sentence}"


@pytest.mark.parametrize("place", BOXES)
def test_a_box_has_its_form(place):
    labels = re.findall(rf"^- \*\*({LABEL})\.\*\*", with_recalled(place), re.MULTILINE)
    assert len(labels) == len(set(labels))
    for box in BOXES[place]:
        assert "notes" in box.tags and "-notes-algorithm" in box.name and box.text.startswith("#### Algorithm: ")
        assert {label[0] for label in labelled_in(box.text)} == {"R"}
    whole = "\n".join(box.text for box in BOXES[place])
    assert re.search(r"(?s)\*\*State\.\*\*.*\*\*Messages\.\*\*.*\*\*Departures\.\*\*", whole)


@each_with_code
def test_box_and_code_have_the_same_labels(place):
    for box in BOXES[place]:
        if files := box.keys.get("code"):
            assert not labelled_in(box.text) - {label for file in files for label in marks(file).values()}
    for file in FILES[place]:
        sharing = [box for boxes in BOXES.values() for box in boxes if file in box.keys.get("code", ())]
        assert not set(marks(file).values()) - {label for box in sharing for label in labelled_in(box.text)}, file


def test_no_rule_of_a_file_is_stated_twice():
    stated = [(file, label) for boxes in BOXES.values() for box in boxes for file in box.keys.get("code", ())
              for label in labelled_in(box.text)]
    assert not {rule for rule in stated if stated.count(rule) > 1}


def test_every_marked_file_has_a_box():
    files = [path.relative_to(PACKAGE).as_posix() for folder in ("protocols", "lessons", "services")
             for path in (PACKAGE / folder).rglob("*.py")]
    assert set(filter(marks, files)) == set().union(*FILES.values())


@each_with_code
def test_every_marked_line_runs(place):
    rules = labelled_in(with_recalled(place))
    left = {(file, line): statement_at(file, line) for file in FILES[place] for line, label in marks(file).items()
            if label in rules}
    assert not [at for at, statement in left.items() if hasattr(statement, "body")], "mark the effect, not its test"
    for run in runs_of(place):
        ran = lines_run_by(run, FILES[place])
        left = {(file, line): statement for (file, line), statement in left.items()
                if (file, statement.lineno) not in ran}
        if not left:
            break
    assert not sorted(left), "add a run to tests/notes/rule_runs.py"


@each_part
def test_cited_labels_exist(place):
    texts = [cell.text for cell in PARTS[place] if cell.kind == "markdown" or "notes" in cell.tags]
    texts += [path.read_text("utf-8") for path in FOLDERS[place].path.glob("*.md")]
    texts += [" ".join(re.findall(r">([^<]+)<", path.read_text("utf-8"))) for path in FOLDERS[place].path.glob("*.svg")]
    found = [fault for text in texts for fault in unknown_labels(text, place)]
    assert not found, "\n".join(found)


@pytest.mark.parametrize(("text", "known"), [("By R5.", True), ("@without R17", False), ("See R17 of 2.4.", True),
                                             ("R9 of 1.1 says so.", False), ("By A5.", False)])
def test_a_wrong_citation_is_found(text, known):
    assert (not list(unknown_labels(text, "2.2"))) == known
