"""Recognises hand-ins, class lists and what dslab writes, by their content."""

from __future__ import annotations

import json
import re

from dslab.release.cells import is_answered, key, parse
from dslab.release.selection.unpacking import readings_of, words_in

HAND_IN, SOURCE = "a hand-in, or a notebook with answers", "a copy of a source"
EXAM, REPORT, MARKS = "an exam or its key", "a report on students' work", "students' marks"
PROJECT, SITE = "a team's project", "part of a published site"

_JSON_KEYS = {  # the first of each is a key of the outermost object
    "entries schema kind seed": EXAM,
    "questions schema code minutes": EXAM,
    "hand_ins assignment": REPORT,
    "result checks max_points": REPORT,
    "checks max_points flags": REPORT,
    "stdout_visibility tests": REPORT,
    "results_sha256": MARKS,
    "format dslab-marks": MARKS,
    "student mark work": MARKS,
    "downloaded cells is_typed pending": MARKS,
    "passed_checks exercise code helpers": "the answers that somebody has checked",
}
_HEADINGS = {  # as words, so that a table is still known after a spreadsheet has saved it
    b"student code part a right answer": EXAM,
    b"question title taught in points": EXAM,
    b"student name code q1": EXAM,
    b"student name code version": EXAM,
    b"assignment duedate timestamp student_id": MARKS,
    b"question student points max_points": MARKS,
    b"student name id login email total": MARKS,
    b"student name total so far": MARKS,
    b"student_id kind cell text": REPORT,
    b"question row title out of mean": REPORT,
    b"question marker answers out of": REPORT,
    b"template students share of points": REPORT,
}
_PAGES = {
    rb'class="dslab-exam(?: paper| sheet|" data-mode="(?:exam|print|review))': EXAM,
    rb"/Title ?\((?:Exams to print|Answer sheets|.{0,100}examiner's copy)": EXAM,
    rb"default-src \S{1,6}none\S{1,6}; base-uri \S{1,6}none\S{1,6}; form-action": REPORT,
    rb'<testcase classname="[^"]{0,200}ipynb': REPORT,
    rb'href="data:,">\s*<link rel="stylesheet" href="(?:notes|reveal/reveal)\.css"': SITE,
}
_LINES = {  # in lower case: a word that is quick to look for, and patterns that each begin a line of the file
    (b"%%", rb'[# \t]*%%.{0,200}name="', rb"[# \t]*%%.{0,200}tags=\["): SOURCE,
    (
        b"begin",
        rb"[#/= \t]*begin[ _-]*(?:solution|hidden tests|mark scheme)",
    ): "a file containing a solution or a hidden test",
    (
        b"scheme",
        rb"[#*_ ]*mark(?:ing)? scheme[*_:. \r]*$",
        rb"(?:\**\(a\)|minutes:|[-*] .*\(\d+\)\r?$)",
    ): "exam problems",
    (b"[[work]]", rb"\[\[work\]\]", rb"class *="): "a semester file",
    (b"platform", rb"service *=", rb"platform *=", rb"reads *="): PROJECT,
    (b"needs and faults", rb"## needs and faults", rb"## the protocol"): PROJECT,
}
_ANSWER_CELL = re.compile(rb"-- +(?:exercise: +[a-z0-9-]+ +\\?\(write +your|model +answer: +[a-z0-9-]+ +-)")
_RECORD = re.compile(rb'{"kind": "[^"]*", "of": "[^"]*", "key": "')
_STUDENT = re.compile(rb"student([ _]?(id|number|name))?|matrikel\w*|id number|maximum grade|semester total")
_OF_A_TRACE = re.compile(rb"op|operation|event|request|key")
_PERSON = re.compile(rb"(e ?)?mail( add?resse?)?|adresse de courriel|user ?name|login|(sur|last |full |nach)name")
_NAME = re.compile(rb"(first ?|given |family |vor)?name")  # things have names too, so this counts only beside marks
_MARK = re.compile(rb"\b(grade|marks?|points|pts|score|bonus|bewertung|punkte|note)\b")
_COPY = re.compile(
    r"\.(old|backup|kept|tmp)[-\d]*$|\.(bak|orig)/|\.orig\.\w+$|-copy\d+\b|-checkpoint\.ipynb$"
    r"| - (copy|kopie|copie|copia)( \(\d+\))?([./]|$)| copy( \d+)?\.|conflicted copy|\.sync-conflict",
    re.IGNORECASE,
)


def looks_like_copy(name: str) -> bool:
    """Tell whether a path is one that people or their file managers give to an earlier version of a file."""
    return bool(_COPY.search(name))


def kind_of_output(text: bytes) -> str:
    """Say which of dslab's confidential files this is, or "". These signs leave no doubt."""
    start = text[:200].lstrip()
    if _RECORD.match(start):
        return "dslab's record of an output folder"
    if start.startswith((b"{", b"[")):
        if b'"cells"' in text and (notebook := parse(text)):
            if key(notebook, "exam"):
                return EXAM
            if key(notebook, "kind") in ("instructor", "solutions"):
                return "a notebook with the solutions"
            return HAND_IN if any(map(is_answered, notebook["cells"])) else ""
        for names, kind in _JSON_KEYS.items():
            if all(f'"{name}"'.encode() in text for name in names.split()) and _has_key(text, names.split()[0]):
                return kind
    if start.startswith((b"<", b"%PDF")):
        for pattern, kind in _PAGES.items():
            if re.search(pattern, text):
                return kind
    head = b" ".join(readings_of(text[:20_000] if start.startswith(b"<") else start)[0].split()[:30])
    return next((kind for heading, kind in _HEADINGS.items() if heading in head), "")


def _has_key(text: bytes, name: str) -> bool:
    try:
        data = json.loads(text)
    except (ValueError, RecursionError):
        return text.lstrip().startswith(b"{")  # a file that was cut short tells as much
    first = data[0] if isinstance(data, list) else data
    return isinstance(first, dict) and name in first


def likely_kind(text: bytes) -> str:
    """Say what a file seems to be that students should not get, or "". A lecturer may know better."""
    if _ANSWER_CELL.search(text.replace(b"{-}", b"-").replace(b"\\PYZhy{}", b"-")):  # LaTeX's hyphens
        return "a copy or export of a notebook, whose cells may contain answers"
    if b'"nbformat"' in text and parse(text):
        return "a notebook that `build` did not create at this path"
    lines = b"\n" + text.lower()
    for (word, *patterns), kind in _LINES.items():
        if word in lines and all(re.search(rb"(?m)\n" + pattern, lines) for pattern in patterns):
            return kind
    return "a class list or gradebook" if _is_gradebook(text) else ""


def _is_gradebook(text: bytes) -> bool:
    """Judge a table by its headings. A column of marks may have any name, so the columns about people decide too."""
    start = text[:50_000]
    if b"spreadsheetml" in start or b"<office:spreadsheet" in start:
        columns = re.findall(rb"<(?:t|text:p)\b[^<>]*>([^<]*)", start)[:12]
    elif start.startswith((b"{", b"[", b"<")):
        return False
    else:
        columns = re.split(rb"[,;](?! )|\t", start.partition(b"\n")[0])
    headings = [b" ".join(words_in(column).split()) for column in columns]
    if len(headings) < 2:
        return False
    if any(map(_STUDENT.fullmatch, headings)):
        return True
    if _PERSON.fullmatch(headings[0]) and not any(map(_OF_A_TRACE.fullmatch, headings)):
        return True
    personal = list(filter(_PERSON.fullmatch, headings))
    # "Note" is German for a mark. A table of remarks is then withheld too, which does less harm than a leak.
    has_names = bool(personal) or any(map(_NAME.fullmatch, headings))
    return len(personal) > 1 or (has_names and any(map(_MARK.search, headings)))
