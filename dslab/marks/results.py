"""The types of a graded hand-in: a notebook, an exam or a project. At run time they are plain dicts.

They are stored as JSON, and those of earlier years must still open. So a new key is never a required one.
"""

from collections.abc import Mapping
from typing import Any, NotRequired, TypedDict

MACHINE = "this machine could not judge it"  # how a "problem" begins that is not the student's
NOT_A_NOTEBOOK = "this is not a notebook"  # how the "problem" of an upload such as a PDF begins
MISNAMED = "the name of this notebook does not end in .ipynb: add that ending to it"
ANOTHERS_EXAM = "this exam was written for another student: hand in your own"
NO_FULL_SHEET = "no-full-sheet"  # the flag for a question that a quiz could not generate
UNCHANGED = "not answered yet: the answer cell is unchanged"  # the "message" of a check
NO_TEXT = "ve3b0c442"  # the "version" of an empty answer
DESIGN = "design.md"  # among the "answers" of a project
POINTS_HERE = "<!-- the points -->"  # a placeholder in the "page" of a `Result`
MARK_HERE, REMARK_HERE = "<!-- the mark of %s -->", "<!-- the remark on %s -->"  # a written question of an exam


class Flag(TypedDict):
    """One entry of the integrity log: something odd, not an accusation."""

    kind: str
    cell: str
    text: str


class _Check(TypedDict):
    id: str
    exercise: str
    title: str
    status: str
    points: float
    max_points: float
    hidden: bool


class Check(_Check, total=False):
    """What became of one check. A hidden one says nothing of what it asks."""

    message: str
    call: str
    got: str
    wanted: str
    hint: str
    line: int                   # of the answer; `code` is its text
    code: str
    file: str                   # the student's module that has this line, if no cell has it
    property: str               # that a run breaks; `sentence` says how, and `seed` and `schedule` repeat the run
    sentence: str
    seed: int
    schedule: list[str]
    run: bool                   # `Result` has a page that plays it
    builds_on: list[str]        # it was graded again on the instructor's answers to these exercises
    carried_forward: bool       # and got more points then
    needs_python: str           # it has failed in an older Python than this one, so its mark waits
    ungradable: bool            # the grader cannot judge this answer, so the check is "not run"
    elective: bool              # it counts in no mark, so both of its points are 0
    version: str                # of an answer that is marked by hand
    page: str                   # of a row of a rubric: the title of the written page
    remark: str                 # of the person who marked it
    markers: dict[str, float]   # the points that each marker or sheet gave it
    sums: dict[str, float]      # in an answer's first check: what each of them gave the whole answer
    other: float                # and the answer's points that belong to no row of its rubric
    sketches: str               # the fingerprint of the answer's pictures, if it has any
    first_weight: float         # of a rubric's row, before any marker changed it
    disputed: bool              # they disagree, so it has no mark yet
    earned: list[list[float]]   # points and weight of each row of its scheme
    # A question of an exam:
    parts: list[list[float]]    # points and most points of each
    tasks: list[dict[str, str]]  # of each part, as `exam_tasks` identifies them; empty if it cannot
    accepted: list[str]         # the parts whose answer is in accepted.csv
    template: str
    predicted: float
    misconceptions: list[str]
    written: bool               # it is marked by hand, and has none of these
    scheme: list[list[Any]]     # of a written one: fingerprint and points of each row
    row_titles: list[str]       # and how each row begins


class Submission(TypedDict, total=False):
    """What a platform says about a hand-in. A submitter is [student id, e-mail address, name]."""

    handed_in: str
    submitters: list[list[str]]
    nbgrader_folder: str
    nbgrader_secret: str  # under which the student fetches the feedback
    digest: str  # of the file; only `week` notes it
    content: str  # a fingerprint of all that grading reads
    zipped: bool  # it was uploaded to Canvas as a zip
    canvas_user: str  # from the gradebook, if the name has several parses; "" if several students fit


class _Entry(TypedDict):
    name: str
    points: float
    max_points: float
    checks: list[Check]
    flags: list[Flag]


class Entry(_Entry, Submission, total=False):
    """One hand-in in results.json."""

    problem: str                # why it could not be graded
    earlier_names: list[str]    # of this student's hand-in, oldest first
    absent: bool                # the last download lacked it
    former: str                 # its fingerprint in an edition that had no "content"
    failed_code: dict[str, str]  # by exercise, the fingerprint of an answer that lacks points
    # An exam:
    exam: str
    written_for: list[str]
    typed: str                  # it is a row of typed answers, to this version if there are versions
    on_paper: bool              # it stands for a student without a notebook, and has a "problem" until it gets a mark
    # A project:
    findings: list[str]
    marking: int
    service: str
    platform: str
    stated: list[str]
    measures: dict[str, float]
    run_counts: dict[str, int]  # since marking 3
    warnings: list[str]         # those findings that tell of a failure which costs no points
    alias: str
    show_name: bool
    # What `gradebook_rows` adds for the student's page. This never goes into results.json.
    struck: list[dict[str, Any]]
    struck_points: dict[str, float]
    struck_by_position: bool
    total_by_hand: bool
    entered: list[str]          # the ids of the checks whose points a person has set
    appeals: list[float]        # the changes to marks for written answers
    outdated_marks: bool        # a mark was for an earlier version of an answer
    lapsed: list[str]           # the titles of the exercises for which a tutor's mark has stopped counting
    bonus_waits: bool           # a table's bonus or deduction has no mark to adjust yet
    no_paper: bool              # a marker has found that the student was absent
    added: list[dict[str, Any]]
    late: dict[str, float]
    late_days_left: str         # a sentence for the student
    marked_late: bool           # by Canvas, which gives no time, so the day in "late" was not measured
    excused: bool
    members_differ: bool
    replaced_by: str            # the hand-in that counts instead; "" if none does, or if this one is ignored
    held: tuple[str, ...]       # the kinds of doubt that hold its mark


class Sketch(TypedDict):
    """A picture in a written answer: its data URI, or else why it is not shown."""

    uri: str
    problem: str


class Replay(TypedDict):
    """The outcome of replaying a failing run that a team handed in."""

    title: str
    text: str
    diff: NotRequired[str]      # from the code that failed to the code that was handed in
    page: NotRequired[str]      # plays the run


class Dossier(TypedDict):
    """What the marking page shows beside a team's text. It is neither stored nor fingerprinted."""

    notes: list[str]
    figures: list[tuple[str, str]]  # title and value
    files: list[tuple[str, str]]    # path and text
    runs: list[Replay]


class Result(TypedDict):
    """A graded hand-in, with all that its reports need."""

    json: Entry
    answers: dict[str, str]     # the student's text, by exercise
    runs: dict[str, str]        # by check, the page that plays its failing run
    junit: str                  # XML
    sketches: NotRequired[dict[str, list[Sketch]]]  # the pictures of the `answers`
    page: NotRequired[str]      # an exam brings its own
    appeal: NotRequired[str]    # and with written problems, the page for an appeal
    why: NotRequired[str]       # of the instructor's own answers: why points are missing, or ""
    ungradable: NotRequired[dict[str, str]]  # of the same: by check, why it cannot be graded, and the way out
    empty_tests: NotRequired[list[str]]  # of the same: a sentence for each check that tests less than it seems to
    endings: NotRequired[dict[str, Any]]  # of the same: by check, how it has ended
    failing_runs: NotRequired[str]  # of a project: JSON that `watch_project` reads from the page
    dossier: NotRequired[Dossier]  # of a project
    machine: NotRequired[bool]  # of a project: its "problem" is this machine's fault


class MachineFailure(TypedDict):
    """In place of a result: this machine has failed, so there is no mark."""

    machine: str


def result_for(entry: Entry) -> Result:
    """A result without answers and runs."""
    return {"json": entry, "answers": {}, "runs": {}, "junit": ""}


def without_hand_in(most: float) -> Entry:
    """An entry for marks that a student gets without a hand-in. It has no name."""
    return {"name": "", "points": 0, "max_points": most, "checks": [], "flags": []}


def flag(kind: str, text: str, cell: str = "") -> Flag:
    """A flag, for the cell with this id or for the whole hand-in."""
    return {"kind": kind, "cell": cell, "text": text}


def by_hand(check: Mapping[str, Any]) -> bool:
    """Whether a person gives the points."""
    return bool(check["status"] == "not run" and check.get("message") == "marked by hand")


def is_unmarked_row(check: Check) -> bool:
    """Whether a row of a written page still waits for its marker. A mark always brings a remark, perhaps empty."""
    return "page" in check and by_hand(check) and "remark" not in check


def waiting_for_python(hand_in: Mapping[str, Any]) -> list[str]:
    """The ids of the checks that need a newer Python, and on which no person has decided."""
    decided = {*hand_in.get("struck_points", ()), *hand_in.get("entered", ())}
    return [check["id"] for check in hand_in.get("checks", ()) if "needs_python" in check
            and check["id"] not in decided and not hand_in.get("total_by_hand")]


def unmarked(hand_in: Mapping[str, Any]) -> list[str]:
    """The ids of the checks that wait for a person's mark. A struck-out one does not, nor any after a new total."""
    written = [check["id"] for check in hand_in.get("checks", ()) if by_hand(check) and "remark" not in check
               and check["id"] not in hand_in.get("struck_points", ()) and not hand_in.get("total_by_hand")]
    return written + waiting_for_python(hand_in)


def has_no_full_sheet(hand_in: Mapping[str, Any]) -> bool:
    """Whether this is a quiz in which a person's mark takes the place of a question."""
    return any(noted["kind"] == NO_FULL_SHEET for noted in hand_in.get("flags", ()))


def partly(check: Check) -> bool:
    """Whether an answer gets a part of the points."""
    return bool(check["status"] != "passed" and check["points"] > 0)


def is_only_kept(hand_in: Mapping[str, Any]) -> bool:
    """Tell whether an attempt is neither among the present files nor counts by a decision."""
    return "absent" in hand_in and "replaced_by" in hand_in


def is_blank(hand_in: Entry) -> bool:
    """Tell whether it is certain that nothing is answered. A cell that was given out may pass a check unchanged."""
    checks = hand_in.get("checks", [])
    untouched = {check["exercise"] for check in checks if check.get("message") == UNCHANGED}

    def is_unanswered(check: Check) -> bool:
        return check.get("status") == "missing" or check.get("version") == NO_TEXT or check.get("exercise") in untouched

    worth_points = [check for check in checks if check["max_points"]]
    return bool(worth_points) and all(map(is_unanswered, worth_points))
