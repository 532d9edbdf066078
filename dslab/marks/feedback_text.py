"""Words a student's feedback: what became of each check, what to do first, and why points were adjusted."""

from collections.abc import Sequence
from typing import Any

from dslab.marks.assignment import AUTOMATIC_ID
from dslab.marks.holds.value import Final, Held, mark_in
from dslab.marks.results import Check, Entry, by_hand, is_unmarked_row, partly, unmarked, waiting_for_python
from dslab.marks.text import points_text, visible
from dslab.sim.feedback import question_first

Data = dict[str, Any]

MOST_STEPS = 200  # of a schedule
# Status: sign, words, whether it is bad, what to do.
_STATUS: dict[str, tuple[str, str, bool, str]] = {
    "passed": ("✓", "passed", False, ""),
    "wrong": ("✗", "wrong", True, ""),
    "error": (
        "✗", "stops with an error", True,
        "Make the same call in your notebook, where the traceback shows how Python reached this line.",
    ),
    "timeout": (
        "✗", "did not finish in time", True,
        "Look for a loop whose condition never becomes false, or for work that grows much faster than the input. "
        "Try it in your notebook with a small input first.",
    ),
    "memory": (
        "✗", "needs too much memory", True,
        "Look for a list, a string or a recursion that grows without limit. Try it in your notebook with a small input "
        "first.",
    ),
    "crashed": (
        "✗", "terminated Python", True,
        "Something in your answer, such as exit() or os._exit(), terminated the whole process. Remove it. Your other "
        "exercises were graded as usual.",
    ),
    "missing": (
        "–", "not answered", True,
        "Write your answer in this exercise's cell, and do not delete that cell: the grader uses it to find your "
        "answer.",
    ),
    "not run": ("–", "not run", True, ""),
    "not judged": ("–", "not judged", False, ""),  # these three are of a design project
    "not stated": ("–", "not stated", False, ""),
    "not found": ("–", "not found", False, ""),
}
_PARTLY = (
    "◐", "partly correct", True,
    "Run this check's cell in your notebook: its last line shows how many points your answer earns there.",
)  # fmt: skip
_HIDDEN = (
    "This check uses hidden cases to test whether your answer works in general. The cases are not disclosed, but they "
    "require nothing beyond what the exercise asks for."
)


def replay(check: Check) -> str:
    """The cell that makes a failing run again."""
    calls = [f"lab.{call}" for call in check.get("schedule", [])[:MOST_STEPS]]
    return "\n".join([f"lab = Lab(system, seed={check['seed']})", *calls, "lab"])


def shown(check: Check) -> Data:
    """A check as its reader may see it; of a hidden one that is its title and points."""
    sign, words, bad, todo = _STATUS.get(check["status"], ("–", str(check["status"]), True, ""))
    if check["status"] == "error" and "line" in check and "call" not in check:
        todo = "Run your answer cell in your notebook to see which line fails and why."
    if check["status"] == "error" and "Hand in " in check.get("message", ""):
        todo = "Ask your lecturer whether you may hand in your notebook again, with its files."
    if partly(check):
        sign, words, bad, todo = _PARTLY
    if check.get("elective") and check["status"] in ("missing", "not run"):  # nobody owes it
        return {**check, "sign": "–", "words": words, "bad": False, "todo": "", "told": True}
    if "needs_python" in check:  # its error is none that the student could see
        keep = {name: check[name] for name in ("id", "exercise", "title", "points", "max_points", "hidden")}
        return keep | {"sign": "–", "words": "needs a newer Python", "bad": False, "todo": "", "told": True}
    if check["hidden"]:
        passed = check["status"] == "passed"
        keep = {name: check[name] for name in ("id", "exercise", "title", "points", "max_points")}
        seen = {"sign": sign, "words": words} if passed or partly(check) else {"sign": "✗", "words": "not passed"}
        return keep | seen | {"bad": not passed, "hidden": True, "todo": "" if passed else _HIDDEN}
    if by_hand(check):
        words, bad, todo = "not marked yet" if is_unmarked_row(check) else "marked by hand", False, ""
        sign = "✓" if "remark" in check and check["points"] == check["max_points"] else sign
    view: Data = {**check, "sign": sign, "words": words, "bad": bad, "todo": todo}
    if "schedule" in view:
        view["schedule"] = view["schedule"][:MOST_STEPS]
    if "message" in view:
        view["message"] = question_first(_without_steps(view["message"], view.get("schedule", [])))
    view["told"] = _one_line(view.get("sentence", "")) in _one_line(view.get("message", ""))
    return view


def _one_line(text: str) -> str:
    return " ".join(text.split())


def _without_steps(message: str, steps: Sequence[str]) -> str:
    """A message without the paragraphs that list the steps, which the page numbers itself."""
    paragraphs = message.split("\n\n")
    return "\n\n".join(one for one in paragraphs if not steps or _one_line(steps[0]) not in _one_line(one))


def first_thing(result: Entry) -> Data:
    """What to do first: a heading, a sentence, and the check to go to, if any."""
    if waiting_for_python(result):
        text = f"These points are not final, because {result['problem']}. You do not need to do anything."
        return {"heading": "Not graded yet", "text": text, "check": ""}
    if any("needs_python" in check for check in result.get("checks", ())):
        text = "The grader's Python was too old for one of your answers, so your lecturer set its points."
        return {"heading": "Marked by hand", "text": text, "check": ""}
    if result.get("problem"):
        return {"heading": "This could not be graded", "text": f"{result['problem']}.", "check": ""}
    failed = [check for check in result["checks"] if shown(check)["bad"] and not check.get("elective")]
    if not failed and result.get("warnings"):
        return {"heading": "What to do first", "text": "No check has failed, but read the warning above.", "check": ""}
    if not failed and "run_counts" in result:  # a project can always be faster, and may have a rarer bug
        return {"heading": "No stated guarantee was violated",
                "text": "Your design's measurements and the points they earn are below.", "check": ""}
    if not failed:
        rest = " The rest is marked by hand." if any(map(by_hand, result["checks"])) else ""
        text = "Every check has passed."
        if any(check.get("elective") and check["status"] != "passed" for check in result["checks"]):
            text = "Only elective exercises remain, and they do not count towards your mark."
        return {"heading": "Nothing left to do", "text": text + rest, "check": ""}
    electives = {check["exercise"] for check in result["checks"] if check.get("elective")}
    causes = [name for check in result["checks"] if check.get("carried_forward") for name in check["builds_on"]]
    if cause := next((name for name in causes if name not in electives), ""):
        return _repair_first(cause, [check for check in failed if check["exercise"] == cause])
    open_ones = [check for check in failed if not check["hidden"]]
    tried = [check for check in open_ones if check["status"] not in ("missing", "not run")]
    if not open_ones:
        text = (
            "Every visible check has passed, so only hidden cases remain. Try your answer on inputs that the visible "
            "checks leave out: empty input, equal values, very large or negative values, or the same call twice."
        )
        return {"heading": "What to do first", "text": text, "check": failed[0]["id"]}
    check = (tried or open_ones)[0]
    where = f'"{visible(check["title"], 120)}"'
    if "run_counts" in result:  # a broken guarantee costs more than the points of its row
        summary = visible(check["message"].partition("\n\n")[0], 600)
        return {"heading": "What to do first", "text": f"{where}: {summary}", "check": check["id"]}
    worth = f"{points_text(check['max_points'])} point{'' if check['max_points'] == 1 else 's'}"
    return {"heading": "What to do first", "text": f"{where} ({worth}): {_reason(check)}", "check": check["id"]}


def _repair_first(exercise: str, failed: Sequence[Check]) -> Data:
    """What to do first, where later answers fail only because of this one."""
    check = next((check for check in failed if not check["hidden"]), failed[0])
    why = "It fails on hidden cases." if check["hidden"] else f"In that exercise, {_reason(check)}"
    text = f'Fix "{exercise_title(exercise, failed)}" first, because later answers build on it. {why}'
    return {"heading": "What to do first", "text": text, "check": check["id"]}


def exercise_title(exercise: str, checks: Sequence[Check]) -> str:
    """What an exercise is called; one with an automatic id has the title of its first check."""
    own = [check for check in checks if check["exercise"] == exercise]
    if own and "page" in own[0]:
        return visible(own[0]["page"], 120)
    return visible(own[0]["title"] if own and AUTOMATIC_ID.fullmatch(exercise) else exercise, 120)


def second_run(checks: Sequence[Check], everything: Sequence[Check]) -> str:
    """What came of grading an exercise on right answers to the ones before it; "" if that was not needed."""
    again = [check for check in checks if "builds_on" in check and "needs_python" not in check]
    if not again:
        return ""
    earlier = " and ".join(f'"{exercise_title(one, everything)}"' for one in again[0]["builds_on"])
    said = f"This exercise builds on {earlier}, where a check fails, so we also graded it on top of our own solution."
    if not any(check["carried_forward"] for check in again):
        return f"{said} It still failed, so it contains a mistake of its own."
    rest = ("" if all(check["status"] == "passed" for check in again)
            else " The remaining failures come from this exercise itself.")
    return f"{said} It earned more points that way, and the higher score counts.{rest}"


def headline(result: Entry) -> str:
    """Returns the total as a student reads it, or what stands in its place."""
    if "replaced_by" in result:
        return "This hand-in does not count"
    if isinstance(mark := mark_in(result), Final):
        return f"{points_text(mark.points)} of {points_text(result['max_points'])} points"
    return "No mark yet" if isinstance(mark, Held) else "Excused"


def below_headline(result: Entry) -> list[str]:
    """Returns why a mark is held, and its adjustments. A new total or a penalty would give a held total away."""
    if not isinstance(mark := mark_in(result), Held):
        return adjustments(result)
    reasons = [] if "replaced_by" in result else [mark.for_student]
    return reasons + adjustments(result, is_total_secret=True)


def adjustments(result: Entry, is_total_secret: bool = False) -> list[str]:
    """Sentences on what makes the points differ from those of the checks. Changes that do not count are left out."""
    has_total = not (is_total_secret or result.get("excused"))
    lines = list(result.get("findings", ()))
    if waiting := [one for one in result.get("checks", ()) if "written" in one and one["id"] in unmarked(result)]:
        numbers = ", ".join(one["id"].removeprefix("question-") for one in waiting)
        lines.append(f"Not marked yet: question{'s' * (len(waiting) > 1)} {numbers}. Up to "
                     f"{points_text(sum(one['max_points'] for one in waiting))} points are still to come.")
    lines += [f"{one['title']} is struck out. You get {points_text(one['points'])} of {points_text(one['most'])} "
              f"points for it instead of {points_text(one['before'])}." for one in result.get("struck", ())]
    added = [mark for mark in result.get("added", ()) if "title" in mark or (has_total and "replaced" not in mark)]
    lines += [f"{_by_a_person(one)} {one['remark']}".strip() for one in added]
    lines += [f'A tutor\'s mark for "{title}" does not count any more, because your code or its automatic points have '
              "changed since." for title in result.get("lapsed", ())]
    if result.get("excused"):
        lines.append("You are excused from this assignment, so these points do not count.")
    if result.get("members_differ"):
        lines.append("These are the team's points. If a member's points differ, the gradebook shows them.")
    if (late := result.get("late")) and has_total and not result.get("total_by_hand"):
        days = f"{late['days']} day{'s' * (late['days'] > 1)}"
        how = "marked as late in Canvas, which counts as one day" if result.get("marked_late") else f"{days} late"
        spent = f" Late days spent: {late['spent']}." if late.get("spent") else ""
        lines.append(f"This hand-in was {how}.{spent} Points deducted: {points_text(late['penalty'])}.")
    if "late_days_left" in result:
        lines.append(result["late_days_left"])
    if result.get("replaced_by"):
        lines.append(f"Another of your hand-ins counts instead of this one: {result['replaced_by']}.")
    return lines


def _by_a_person(mark: Data) -> str:
    if "title" in mark:
        now, before = points_text(mark["now"]), points_text(mark["before"])
        if now == before and "reviewed" in mark:
            return f"{mark['title']} was reviewed by hand, and its points stay the same."
        return f"{mark['title']} was marked by hand: {now} instead of {before}."
    if "now" in mark:
        return f"The total was set by hand: {points_text(mark['now'])}."
    return f"Points {'deducted' if mark['points'] < 0 else 'added'} by hand: {points_text(abs(mark['points']))}."


def _reason(check: Check) -> str:
    """One sentence on what became of a visible check."""
    if check["status"] == "wrong" and "got" in check and "wanted" in check:
        got, wanted = visible(check["got"], 120), visible(check["wanted"], 120)
        call = visible(check["call"], 120) if "call" in check else "your answer"
        got = got if got.startswith("raises ") else f"returned {got}"
        return f"{call} {got}, but the check expected {wanted}."
    if "property" in check:
        broken = visible(check["property"], 120)
        return f'your answer violates the property "{broken}"; the failing run is shown below.'
    message = visible(_without_steps(check.get("message", ""), check.get("schedule", [])), 300).strip()
    if message:
        return message if message.endswith((".", "!", "?", "…")) else f"{message}."
    return f"{_STATUS.get(check['status'], ('', str(check['status']), True, ''))[1]}."
