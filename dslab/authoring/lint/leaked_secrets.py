"""Finds slips in a source that would give a secret to students, such as a header that was commented out."""

from __future__ import annotations

import difflib
import re
import unicodedata
from collections.abc import Iterator, Sequence
from itertools import pairwise
from pathlib import Path

from dslab.authoring.cells import BuildError, Mistake, Source, SourceCell
from dslab.grading.reading import regions

OFF = "off"  # the tag of a cell that is in no notebook
_SECRET_TAGS = ("solution", "mutant", "hidden", OFF)
_SWITCH_OFF = f'To switch a cell off, keep its header and add "{OFF}" to its tags, as in tags=["hidden", "{OFF}"]'

_SECRET_TAG = rf"""(?:\[|,)\s*+["'“”„‘’]({"|".join(_SECRET_TAGS)})["'“”‘’]"""
_NEAR_HEADER = re.compile(
    rf"""
      ^[^\w%]*+ % \W*+ (?: (?:markdown|md|raw) \] | (?:name|tags) \s*= )   # other signs around the percent signs
    | ^\s*+ \# [#\s]*+ % \s*+ % \s*+ $                                     # only those signs
    | \[markdown\] \s*+ (?:name|tags) \s*=                                 # attributes without them
    | \bname=["'][\w-]++["'] \s++ (?:tags=\[|points=\d)
    | ^\#[#\s]*+ name="\w++-[\w-]++" \s*+ $
    | ^(?:\s*+\#[#%\s]*+)? (?>\w++=(?:"[^"]*+"|[\d.]++)\s++)*+ tags= [^\]]*? {_SECRET_TAG}   # a header's second line
    | ^[#\s]*+ % .*? \btags\b [^\]]{{0,80}}? {_SECRET_TAG}
""",
    re.VERBOSE | re.IGNORECASE,
)
_OPENING_MARKS = [
    words
    for subject in ("solution", "hiddentests", "markscheme")
    for verb in ("begin", "start")
    for words in (verb + subject, subject + verb)
]
_RESERVED_PROBLEM = re.compile(r"(?m)^\*\*Problem \d+ \(\d+ marks?\):")
_DEFINITION = re.compile(r"(?:class|def|async def) [A-Za-z]\w*(?=\(|:$)")
_ASSIGNMENT = re.compile(r"[a-z]\w+ = [\[{\"]")
_QUOTES = re.compile("`{3}|'{3}|\"{3}")
_IMPORT = re.compile(r"import \w[\w.]*(?: as \w+|, .+)?$|from [\w.]+ import .+")


def _plain(line: str) -> str:
    """Return a line as it looks: with ordinary spaces, and without invisible characters."""
    if line.isascii():
        return line
    return "".join(sign for sign in unicodedata.normalize("NFKC", line) if unicodedata.category(sign) != "Cf")


def refuse_near_headers(path: Path, text: str) -> None:
    """Raise BuildError at a line that is nearly a cell's header, since its cell may become part of the one above."""
    for at, line in enumerate(text.split("\n"), start=1):
        if line.isascii() and "%" not in line and "name" not in line.lower() and "tags" not in line.lower():
            continue
        is_header = line == "# %%" or line.startswith(("# %% ", "# %%\t"))
        if not is_header and not _NEAR_HEADER.search(re.sub(r"`[^`]+`", "code", _plain(line))):
            continue
        for sign in re.sub(r'"[^"]*"', "", line).rstrip():
            if _plain(sign) in ("", " ") and sign != " ":
                raise BuildError(
                    path,
                    at,
                    f"this header contains an invisible {unicodedata.name(sign).lower()}: retype the line with "
                    "ordinary spaces",
                )
        if not is_header:
            raise BuildError(
                path,
                at,
                "this line looks like a malformed cell header, so students might get what follows it: write a header "
                f'on one line that begins with exactly "# %% ". {_SWITCH_OFF}',
            )


def refuse_ignored_headers(path: Path, text: str, cells: Sequence[SourceCell]) -> None:
    """Raise BuildError at a header that was wrapped in quotes, or whose secret tag has no effect."""
    tags = {cell.line: cell.tags for cell in cells}
    above = ""
    for at, line in enumerate(text.split("\n"), start=1):
        if line.startswith("# %%"):
            lists = re.sub(r"\b(?:done|targets|needs|needs_any)=\[[^\]]*\]?", "", line)
            lost = [tag for tag in re.findall(_SECRET_TAG, lists) if tag not in tags.get(at, ())]
            if at not in tags and (lost or above in ('"""', "'''")):
                raise BuildError(
                    path,
                    at,
                    "this header does not start a cell, so students might get what follows it: close or remove the "
                    f"triple quotes or the ``` above it. {_SWITCH_OFF}",
                )
            if lost:
                raise BuildError(
                    path,
                    at,
                    f'the tag "{lost[0]}" has no effect here, so students would get the cell: '
                    f'write all tags in one list, as in tags=["{lost[0]}"]',
                )
        above = line.rstrip() or above


def _start_of_another_cell(cell: SourceCell, lines: Sequence[str]) -> tuple[int, str] | None:
    """Find code that cannot belong to this cell. Return its line below the header, and what to do if it does belong."""
    seen: set[str] = set()
    is_quoted = is_cut_out = False
    for at, (above, line) in enumerate(pairwise(["", *lines]), start=1):
        is_quoted ^= len(_QUOTES.findall(above)) % 2 == 1
        if regions.words_of(regions.END if is_cut_out else regions.BEGIN) in line:
            is_cut_out = not is_cut_out
        if is_quoted or above.startswith("@"):
            continue
        definition, imported = _DEFINITION.match(line), _IMPORT.match(line)
        if cell.kind == "markdown" and (definition or imported or _ASSIGNMENT.match(line)):
            return at, 'begin each line with "# "'
        found = imported if "check" in cell.tags else definition
        if found and {"check", "exercise"} & set(cell.tags):
            if found[0] in seen and not is_cut_out:
                return at, f'write "{found[0]}" only once'
            seen.add(found[0])
    return None


def refuse_deleted_header(path: Path, cell: SourceCell, lines: Sequence[str]) -> None:
    """Raise BuildError if a cell for students, with these lines in its file, seems to have swallowed the next one."""
    if set(_SECRET_TAGS).isdisjoint(cell.tags) and (found := _start_of_another_cell(cell, lines)):
        at, remedy = found
        raise BuildError(
            path,
            cell.line + at,
            f'a header seems to be missing here, so students would get this code with the cell "{cell.name}": '
            f"put the header back, or delete the code too. If it is meant for students, {remedy}",
        )


def _is_stray_mark(line: str, kind: str) -> bool:
    """Whether a line looks like the beginning of a secret region, and the build would not cut there."""
    if len(line) > 80 or regions.words_of(regions.BEGIN) in line:
        return False
    is_comment = line.lstrip().startswith(("#", "//"))
    if kind == "code" and not is_comment:
        return False
    letters = re.sub("[^a-z]", "", line.lower())
    if line.isupper() or (kind == "code" and "##" in line):
        return bool(difflib.get_close_matches(letters, _OPENING_MARKS, cutoff=0.85))
    return letters in _OPENING_MARKS


def exposed_secrets(source: Source) -> Iterator[Mistake]:
    """Yield the signs that a cell which students get was meant to be secret, in whole or in part."""
    for cell in (*source.cells, *source.hints):
        if set(_SECRET_TAGS) & set(cell.tags):
            continue
        words = f'students would get the cell "{cell.name}"'
        if cell.kind == "code" and not {"exercise", "check"} & set(cell.tags):
            for key, tag in (("property", '"mutant"'), ("points", '"hidden" or "check"')):
                if key in cell.keys:
                    yield cell, f"{words}, which has the key `{key}`: tag it {tag}, or remove that key", 0
        for at, line in enumerate(cell.text.split("\n"), start=1):
            if _is_stray_mark(line, cell.kind) or re.match(r"[#/=\s]*BEGIN (HIDDEN TESTS|MARK SCHEME)", line):
                yield (
                    cell,
                    (
                        f'{words}, including what follows {line.strip()!r}: write "{regions.BEGIN}" in an exercise, or '
                        'move the confidential text to a cell tagged "hidden" or "solution"'
                    ),
                    at,
                )
        reserved = _RESERVED_PROBLEM.search(cell.text)
        if reserved and "</details>" in (before := cell.text[: reserved.start()]):
            yield (
                cell,
                (
                    f"{words}, including this additional problem: give the problem its own header, with "
                    'tags=["problem", "solution"] if it is reserved for exams'
                ),
                before.count("\n") + 1,
            )
